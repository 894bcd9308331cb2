#!/bin/sh
# Checks that a resource script follows the LSB rules that a cluster relies on: start and stop are
# idempotent, and status reports the state correctly in both its output and its exit code.
#
#   lsb-test.sh /etc/ha.d/resource.d/IPaddr2 192.0.2.10/24/eth0
#
# It really starts and stops the resource. Exits with 0 if all six steps pass.

[ $# -ge 1 ] || { echo "usage: $0 SCRIPT [argument...]" >&2; exit 2; }
[ -x "$1" ] || { echo "$0: $1 is not executable; run: chmod +x $1" >&2; exit 2; }

wrong=0

# Heartbeat's rule for status output: "not ... running" means stopped; otherwise "running" or "OK"
# means running.
reads_as() {
    case $1 in
        *[Nn][Oo][Tt]\ *[Rr]unning*) echo stopped ;;
        *[Rr]unning*|*OK*) echo running ;;
        *) echo stopped ;;
    esac
}

# step WANTED_EXIT WANTED_TEXT_OR_EMPTY SCRIPT [argument...] ACTION
step() {
    wanted=$1 text=$2
    shift 2
    for action in "$@"; do :; done
    output=$("$@" 2>/dev/null </dev/null)
    code=$?
    verdict=ok
    [ "$code" -eq "$wanted" ] || verdict="WRONG, exit $wanted wanted"
    if [ -n "$text" ] && [ "$(reads_as "$output")" != "$text" ]; then
        verdict="$verdict; WRONG, \"$output\" does not read as $text"
    fi
    echo "$action: exit $code, $verdict"
    [ "$verdict" = ok ] || wrong=$((wrong + 1))
}

step 0 '' "$@" start
step 0 '' "$@" start
step 0 running "$@" status
step 0 '' "$@" stop
step 0 '' "$@" stop
step 3 stopped "$@" status

[ "$wrong" -eq 0 ] || { echo "$wrong of 6 steps are wrong"; exit 1; }
