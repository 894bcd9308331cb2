#!/bin/bash
# How long an address is on two hosts, and how long on none, when its owner is stopped, killed, cut
# off or loses power: heartbeat4j, Heartbeat 3.0.6 and keepalived side by side.
#
#   usage: ownership.sh [TIMES|FAULT]...     all by default, about a quarter of an hour; as root
#
#   TIMES   fast second default
#   FAULT   stall freeze kill power parted cluster-cut service-cut all-cut mute deaf down
#
# Each product has its own two hosts, and the products are measured in parallel. eth0 serves clients
# and carries the virtual IP; eth1 carries only cluster traffic. A listener at the switch of eth0
# sends an ARP probe every 10 ms. The measurement runs from the fault until failback is complete,
# including planned moves. "± s" is the longest pause of the listener itself.
#
# The first host is preferred, and the count ends when it has been the only owner for eight seconds.
# Heartbeat 3.0.6 and heartbeat4j use the same files and address script; no program fences or is
# configured to track eth0. Signals and the freezer hit all daemon processes and leave the kernel
# running; the switch cuts links and drops packets. Detection after 3.6 s means keepalive 500ms with
# deadtime 3600ms, and a keepalived that advertises every second.
#
# Results: target/bench/ownership.txt, who answered when: target/bench/ownership.timelines.
set -u
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$(dirname "$0")/common.sh"

known=" fast second default stall freeze kill power parted cluster-cut service-cut all-cut mute deaf down "
for word; do
    [[ $known == *" $word "* ]] || die "what is \"$word\"? known are:$known"
done
check_machine
command -v keepalived >/dev/null || die "no keepalived: apt-get install keepalived"
command -v nft >/dev/null || die "no nft: apt-get install nftables"
rm -f "$results/ownership.timelines"
{
    programs
    run_java heartbeat4j.live.bench.OwnershipBench "$results/ownership.timelines" "$@"
} | tee "$results/ownership.txt"
