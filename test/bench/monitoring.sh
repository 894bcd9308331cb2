#!/bin/bash
# What the metrics listener costs: the time of a scrape and the memory with many groups, and the
# failover time with and without 100 requests a second. They go to the standby node, and a quarter
# of them are scrapes. With many groups, deadtime is 5 s and the last address counts.
#
#   usage: monitoring.sh [GROUPS [ROUNDS]]     default 500 and 5, under three minutes; as root
#
# Result: target/bench/monitoring.txt.
set -u
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$(dirname "$0")/common.sh"

groups=${1:-500}
rounds=${2:-5}
number='^[1-9][0-9]{0,3}$'
[[ $groups =~ $number && $rounds =~ $number ]] || die "usage: monitoring.sh [GROUPS [ROUNDS]]"
[ "$(id -u)" = 0 ] || die "run it as root: hosts are made of network namespaces"
mkdir -p "$results"
await_idle_machine
run_java heartbeat4j.live.bench.MonitoringBench "$groups" "$rounds" | tee "$results/monitoring.txt"
