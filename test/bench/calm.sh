#!/bin/bash
# Measures false failure detections and memory of an idle pair, beside a keepalived pair. BEAT-MS is
# the heartbeat interval; 0 selects the default timing.
#
#   usage: calm.sh [MINUTES [BEAT-MS [BUSY-PROCESSES]]]     10, 10 and 8 by default; as root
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
ensure_aot_caches || exit
run_java heartbeat4j.live.bench.CalmBench "$@" | tee "$results/calm.txt"
