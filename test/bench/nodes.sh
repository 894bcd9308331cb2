#!/bin/bash
# Measures a cluster of many nodes: startup time, idle cost, and failover after one loses power.
# They run with keepalive 500ms and deadtime 5.
#
#   usage: nodes.sh [NODES [GROUPS [ADDRESSES-IN-EACH]]]     16, 250 and 4 by default; as root
#
# Result: target/bench/nodes.txt.
set -u
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$(dirname "$0")/common.sh"

set -- "${1:-16}" "${2:-250}" "${3:-4}"
[[ $* =~ ^[0-9]{1,4}(\ [0-9]{1,4}){2}$ ]] || die "usage: nodes.sh [NODES [GROUPS [ADDRESSES-IN-EACH]]]"
[ "$(id -u)" = 0 ] || die "run it as root: hosts are made of network namespaces"
mkdir -p "$results"
ensure_aot_caches || exit
await_idle_machine
run_java heartbeat4j.live.bench.NodesBench "$@" | tee "$results/nodes.txt"
