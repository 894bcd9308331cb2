#!/bin/bash
# Failover time, switchover time and memory of heartbeat4j and of Pacemaker with Corosync, in turn,
# in one run.
#
#   usage: pacemaker.sh [ROUNDS]     default: 5, about four minutes; as root
#
# Both clusters run one group of a virtual IP, an ext4 file system and nginx, without fencing and
# with the same detection time. A client at the switch requests the page every 10 ms.
#
# Group       The address is built in, or IPaddr2 under Pacemaker. Both clusters use
#             ocf:heartbeat:Filesystem on a loop device and one init script, and monitor every 10 s.
#             heartbeat4j calls status before each start; Pacemaker runs monitor after it.
# Detection   Corosync's defaults, token 3 s plus consensus 3.6 s, against deadtime 6600ms. It ends
#             when the survivor logs "is dead" or "Members left"; the logs are polled every 1 ms.
# Rounds      The owner loses power, reboots, and gets the group back by hb_standby or
#             crm_resource --move. It is not Pacemaker's DC, so no election is needed.
# Memory      The daemon, against Corosync and the seven Pacemaker daemons, within a minute of their
#             start. PSS divides shared pages among all processes of the machine, including the
#             other node. "Distinct" counts each page of a node once and in full.
#
# Result: target/bench/pacemaker.txt.
set -u
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$(dirname "$0")/common.sh"

rounds=${1:-5}
[[ $rounds =~ ^[1-9][0-9]{0,2}$ ]] || die "\"$rounds\" is not a number of rounds from 1 to 999"
check_machine
for program in corosync pacemakerd crm_resource; do
    need "$program" "pacemaker corosync pacemaker-cli-utils"
done
need nginx nginx
need curl curl
need mkfs.ext4 e2fsprogs
# The Filesystem agent requires these two.
need fuser psmisc
need modprobe kmod
losetup --find >/dev/null || die "no free loop device for the shared disk"
# The package creates the AOT cache when it is installed; a build does not, and outdates an old one.
"$home/lib/make-archives" >&2 || die "the AOT cache cannot be created"
{
    machine | head -n 1
    printf 'heartbeat4j %s, %s, Corosync %s\n\n' "$("$home/bin/heartbeat" -V)" \
        "$(pacemakerd --version | head -n 1)" "$(corosync -v | sed -n "1s/.*'\(.*\)'.*/\1/p")"
    run_java heartbeat4j.live.bench.PacemakerBench "$rounds"
} | tee "$results/pacemaker.txt"
