#!/bin/bash
# Many nodes on this machine: their start, what they cost at rest, and a power cut of one.
# They run with keepalive 500ms and deadtime 5.
#
#   usage: nodes.sh [NODES [GROUPS [ADDRESSES-IN-EACH]]]     16, 250 and 4 when left out; as root
#
# Result: target/bench/nodes.txt.
set -u
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$(dirname "$0")/common.sh"

set -- "${1:-16}" "${2:-250}" "${3:-4}"
[[ $* =~ ^[0-9]{1,4}(\ [0-9]{1,4}){2}$ ]] || die "usage: nodes.sh [NODES [GROUPS [ADDRESSES-IN-EACH]]]"
[ "$(id -u)" = 0 ] || die "run it as root: hosts are made of network namespaces"
mkdir -p "$results"
run_java heartbeat4j.live.NodesBench "$@" | tee "$results/nodes.txt"
