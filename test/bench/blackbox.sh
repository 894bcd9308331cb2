#!/bin/bash
# Random faults against clusters with a shared disk. Exits with 1 if two hosts ever write to it at
# the same time, or if a cluster does not recover.
#
#   usage: blackbox.sh [FAULTS [SEED [SETUP...]]]     default: 300 faults, seed 1, six labs; as root
#
#   SETUP   FENCED_PAIR FENCED_THREE FENCED_FIVE WATCHDOG_THREE
#
# Each SETUP is one lab; the labs run in parallel, share the faults, and use consecutive seeds.
# HEARTBEAT_HOME selects another build.
# Results: target/bench/blackbox.txt; each fault, and the logs of failures: target/bench/blackbox-*.log.
set -u
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$(dirname "$0")/common.sh"

faults=${1:-300} seed=${2:-1} setups=("${@:3}")
[ $# -gt 2 ] || setups=(FENCED_PAIR FENCED_THREE WATCHDOG_THREE FENCED_FIVE FENCED_PAIR FENCED_THREE)
[[ "$faults $seed ${setups[*]}" =~ ^[1-9][0-9]{0,5}\ [0-9]{1,18}(\ (FENCED_(PAIR|THREE|FIVE)|WATCHDOG_THREE))+$ ]] ||
    die "usage: blackbox.sh [FAULTS [SEED [FENCED_PAIR|FENCED_THREE|FENCED_FIVE|WATCHDOG_THREE]...]]"
[ "$(id -u)" = 0 ] || die "run it as root: hosts are made of network namespaces"
command -v nft >/dev/null || die "no nft: apt-get install nftables"
mkdir -p "$results"
{
    run_java heartbeat4j.live.BlackBoxBench "$results" "$faults" "$seed" "${setups[@]}"
    status=$?
    echo "$SECONDS s, $(nproc) CPUs, kernel $(uname -r), load $(cut -d' ' -f1-3 /proc/loadavg)"
    exit $status
} | tee "$results/blackbox.txt"
