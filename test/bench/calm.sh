#!/bin/bash
# A pair at rest, beside one of keepalived: false deaths and memory. A beat of 0 means default times.
#
#   usage: calm.sh [MINUTES [BEAT-MS [BUSY-PROCESSES]]]     10, 10 and 8 when left out; as root
#
# Result: target/bench/calm.txt.
set -u
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$(dirname "$0")/common.sh"

set -- "${1:-10}" "${2:-10}" "${3:-8}"
[[ $* =~ ^[0-9]{1,4}(\ [0-9]{1,4}){2}$ ]] || die "usage: calm.sh [MINUTES [BEAT-MS [BUSY-PROCESSES]]]"
[ "$(id -u)" = 0 ] || die "run it as root: hosts are made of network namespaces"
command -v keepalived >/dev/null || die "no keepalived: apt-get install keepalived"
mkdir -p "$results"
run_java heartbeat4j.live.CalmBench "$@" | tee "$results/calm.txt"
