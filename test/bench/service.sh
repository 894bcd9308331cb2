#!/bin/bash
# Measures the client's outage after the web server on the owner of the virtual IP is stopped:
# heartbeat4j with track_script and keepalived, in turn, in one run.
#
#   usage: service.sh [ROUNDS]     10 by default, about five minutes; as root
#
# Both run a health check every second (pgrep -x nginx) and act on the second failure (fall 2). A
# client at the switch requests the page every 10 ms. Result: target/bench/service.txt.
set -u
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$(dirname "$0")/common.sh"

rounds=${1:-10}
[[ $rounds =~ ^[1-9][0-9]{0,2}$ ]] || die "\"$rounds\" is no number of rounds"
check_machine
command -v keepalived >/dev/null || die "no keepalived: apt-get install keepalived"
command -v nginx >/dev/null || die "no nginx: apt-get install nginx"
run_java heartbeat4j.live.bench.ServiceBench "$rounds" | tee "$results/service.txt"
