#!/bin/bash
# The outage of TCP clients under heartbeat4j, keepalived, Heartbeat 3 and Pacemaker with portblock, in
# turn, in one run; and the CPU time that connections cost heartbeat4j.
#
#   usage: clients.sh [NAME=VALUE]...     as root; these are the defaults:
#
#     parts=outage,cpu  rounds=1  faults=power,move  sizes=10,1000,20000
#     products=heartbeat4j,keepalived,heartbeat3,pacemaker
#     limit=10          seconds after which a client without an answer counts as hanging
#     seconds=20        of each CPU measurement under load; the idle one takes twice as long
#     baseline=DIR      the build whose idle CPU time is compared; default: the previous release
#
# Clients     They set no socket option and no timeout, and connect again after an error. Half of them,
#             but at most 250, are busy: each sends its next request 10 to 100 ms after an answer. The
#             others wait in a read. All connections are at least 2 s old at the fault. One thread
#             runs up to 10,000 clients, and one serves them; they share the CPUs with the cluster.
# Server      It runs on both hosts, outside the cluster's control, so no stop closes its connections.
# Outage      From the old owner's last answer to any client until a client's first answer from the new
#             owner. "Address" ends when the new owner's kernel has the address. A connection is
#             "missed" if it gets no error within the limit.
# Detection   1.8 s: 3.6 heartbeats or advertisements of 500 ms, or Corosync's token plus consensus.
#             The power cut falls anywhere between two heartbeats; subtract "Address" to remove that.
# Move        hb_standby, crm_resource --move, or SIGTERM for keepalived.
# Pacemaker   The group is portblock, IPaddr2 and portblock, with tickle_dir on a directory that both
#             hosts share, and a monitor that saves the connections every second. The owner is not the
#             DC. reset_local_on_unblock_stop is off, because it only delays this move.
# CPU         Each daemon's process, from the age of a minute. The server closes a new connection after 2 s.
#             All hosts share one kernel, so a listing of sockets also passes over those of the clients.
#
# HEARTBEAT_HOME selects the build under test. Result: target/bench/clients.txt. Each trial is printed
# to standard error.
set -u
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$(dirname "$0")/common.sh"

parts=outage,cpu rounds=1 faults=power,move sizes=10,1000,20000 limit=10 seconds=20
products=heartbeat4j,keepalived,heartbeat3,pacemaker
baseline=
for argument; do
    case ${argument%%=*} in
        parts) item='outage|cpu' ;;
        faults) item='power|move' ;;
        products) item='heartbeat4j|keepalived|heartbeat3|pacemaker' ;;
        sizes) item='[2-9]|[1-9][0-9]{1,4}' ;;
        rounds | limit | seconds) item='[1-9][0-9]{0,2}$' ;;
        baseline) item='.+' ;;
        *) die "unknown argument \"$argument\"; the header of this script lists them" ;;
    esac
    [[ $argument =~ ^[a-z]+=($item)(,($item))*$ ]] || die "invalid value in \"$argument\""
    declare "$argument"
done

check_machine
if [[ $parts = *outage* ]]; then
    [[ $products != *keepalived* ]] || need keepalived keepalived
    if [[ $products = *pacemaker* ]]; then
        for program in corosync pacemakerd crm_resource iptables; do
            need "$program" "pacemaker corosync pacemaker-cli-utils iptables"
        done
    fi
fi
ensure_aot_caches || exit
if [[ $parts = *cpu* ]]; then
    if [ -z "$baseline" ]; then
        "$here/../lab/release.sh" >&2 || die "the previous release cannot be built"
        baseline=$project/target/releases/$(sed -n 's/^commit=\([0-9a-f]*\).*/\1/p' "$here/../lab/release.sh")
    fi
    [ -x "$baseline/bin/heartbeat" ] || die "$baseline is no build of heartbeat4j"
    baseline=$(realpath "$baseline")
    home=$baseline ensure_aot_caches || exit
fi
{
    programs
    if [[ $parts = *outage* ]]; then
        [[ $products != *pacemaker* ]] || pacemakerd --version | sed -n 1p
        echo
        run_java heartbeat4j.live.bench.ClientsBench "$rounds" "$limit" "$products" "$faults" "$sizes" || exit
    fi
    if [[ $parts = *cpu* ]]; then
        printf '\nBaseline: heartbeat4j %s\n\n' "$("$baseline/bin/heartbeat" -V)"
        run_java heartbeat4j.live.bench.ConnectionCostBench "$seconds" "$baseline"
    fi
} | tee "$results/clients.txt"
