#!/bin/bash
# How long a pair takes to add many addresses, at a cold start and after a power cut of their owner:
# each in a group of its own ("lines"), and all in one group ("line").
#
#   usage: many.sh [ADDRESSES [ROUNDS]]     500 and 3 by default, about five minutes; as root
#
# Result: target/bench/many.txt.
set -u
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$(dirname "$0")/common.sh"

addresses=${1:-500}
rounds=${2:-3}
number='^[1-9][0-9]{0,3}$'
[[ $addresses =~ $number && $rounds =~ $number ]] || die "usage: many.sh [ADDRESSES [ROUNDS]]"
[ "$(id -u)" = 0 ] || die "run it as root: hosts are made of network namespaces"
mkdir -p "$results"
await_idle_machine
run_java heartbeat4j.live.bench.ManyBench "$addresses" "$rounds" lines line | tee "$results/many.txt"
