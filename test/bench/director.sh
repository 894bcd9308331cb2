#!/bin/bash
# Measures the load balancer: distribution by weight; failed requests during a drain, a reload and a
# handover; how long a dead real server gets connections; the load time of 1,000 services with
# 10,000 real servers; and requests per second compared with HAProxy in TCP mode.
#
#   usage: director.sh              everything: about six minutes, as root
#          director.sh scale        only loads the many services
#          director.sh throughput   only requests per second: about two minutes
#
# ROUND_SECONDS (default 3) is the length of each throughput round.
#
# keepalived and ldirectord need IPVS to balance. Without it, keepalived runs no health checks;
# ldirectord does, against a stub of ipvsadm. LDIRECTORD is the command that runs ldirectord where
# it is not installed.
# Results: target/bench/director.txt
set -u
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$(dirname "$0")/common.sh"

case $* in
    "" | scale | throughput) ;;
    *) die "usage: $0 [scale | throughput]" ;;
esac
[[ ${ROUND_SECONDS-3} =~ ^[1-9][0-9]?$ ]] || die "ROUND_SECONDS must be a number from 1 to 99"
check_machine
command -v nft >/dev/null || die "no nft: apt-get install nftables"
command -v nginx >/dev/null || die "no nginx: apt-get install nginx"
if [ "$*" != scale ]; then
    command -v haproxy >/dev/null || die "no haproxy: apt-get install haproxy"
    command -v wrk >/dev/null || die "no wrk: apt-get install wrk"
fi
{
    programs
    [ "$*" = scale ] || haproxy -v | sed -n '1s/ - .*//p'
    [ -e /proc/net/ip_vs ] || echo "this kernel has no IPVS: keepalived does not run"
    echo
    run_java heartbeat4j.live.bench.DirectorBench "$@"
} | tee "$results/director.txt"
