# shellcheck shell=sh
# Functions that IPaddr2 and IPv6addr share. This file is sourced; it is not a resource script.
#
# If you change the code here, the daemon runs those scripts instead of its built-in implementation.
#
# The sourcing script sets address, prefix, interface, label and action, and defines usage, places,
# network, announcer, send_round, start, stop and status.
# shellcheck disable=SC2154

if [ "${0##*/}" = address-functions.sh ]; then
    echo "$0: not a resource script; use IPaddr2 or IPv6addr" >&2
    exit 2
fi

LC_ALL=C
export LC_ALL

say() {
    echo "$0: $*" >&2
}

# Rejects an invalid argument. stop still succeeds: an invalid address cannot be configured here,
# and a failed stop would block the whole group.
refuse() {
    say "$*"
    [ "$action" != stop ] || exit 0
    exit 2
}

require_ip() {
    command -v ip >/dev/null 2>&1 || { say "command \"ip\" not found; install iproute2"; exit 5; }
}

# haresources may use an alternative interface name (altname); "ip" reports only the primary name.
use_main_name() {
    if [ -z "$interface" ] || [ -e "/proc/sys/net/ipv4/conf/$interface" ]; then
        return 0
    fi
    main=$(ip -o link show dev "$interface" 2>/dev/null |
        awk '{ sub(/[@:].*/, "", $2); print $2; exit }')
    [ -n "$main" ] || return 0
    [ -z "$label" ] || label=$main:${label#*:}
    interface=$main
}

# Sets master to the bridge, bond or team of which the interface is a port; fails if there is none.
is_port() {
    [ -n "$interface" ] || return 1
    master=$(ip -d -o link show dev "$interface" 2>/dev/null)
    case $master in
        *" bridge_slave "* | *" bond_slave "* | *" team_slave "*) ;;
        *) return 1 ;;
    esac
    master=${master#* master }
    master=${master%% *}
}

# A port receives no IP traffic, and a route through it cuts the host off, so the address belongs on
# its master. An address that is still on the port counts as running; start and stop remove it.
follow_master() {
    while is_port; do
        case $action in
            start | stop) stop ;;
            *) [ -z "$(places)" ] || return 0 ;;
        esac
        interface=$master
        [ -z "$label" ] || label=$master:${label#*:}
        # The kernel's limit.
        [ ${#label} -le 15 ] || label=
    done
}

# fill_in HOST_PREFIX EXAMPLE_PREFIX: takes a missing interface or prefix from the routing table.
fill_in() {
    if [ -n "$interface" ] && [ -n "$prefix" ]; then
        return 0
    fi
    # shellcheck disable=SC2046
    set -- "$1" "$2" $(network)
    if [ -z "$interface" ]; then
        interface=${3:-}
        if [ -z "$interface" ]; then
            say "no interface has a route to $address; specify the interface: $address/$2/eth0"
            exit 1
        fi
        follow_master
    fi
    if [ -z "$prefix" ]; then
        prefix=${4:-0}
        # An address outside all local subnets becomes a host address.
        [ "$prefix" -gt 0 ] || prefix=$1
    fi
}

# Prints the time since boot in hundredths of a second, as the start time of a new process. In a
# container /proc/uptime may count from the container's start.
since_boot() {
    stat=$(cat /proc/self/stat)
    # The program name, in parentheses, may contain spaces.
    # shellcheck disable=SC2086
    set -- ${stat##*) }
    echo "${20}"
}

# Sets life to the seconds left of the lease; returns 1 if there is no lease. HA_ADDRESS_LEASE is its
# length in seconds, and HA_ADDRESS_UNTIL its end (hundredths of a second since boot) unless the
# daemon renews it. Too close to that end the address must not be added: the daemon may have stalled,
# and another node may have taken over.
remaining_lease() {
    [ -n "${HA_ADDRESS_LEASE:-}" ] || return 1
    life=$HA_ADDRESS_LEASE
    if [ -n "${HA_ADDRESS_UNTIL:-}" ]; then
        left=$((HA_ADDRESS_UNTIL - $(since_boot)))
        least=100
        [ "$HA_ADDRESS_LEASE" -gt 1 ] || least=25
        if [ "$left" -lt "$least" ]; then
            say "not adding $address: no recent heartbeat has renewed its lease"
            exit 75
        fi
        life=$((left / 100))
        [ "$life" -ge 1 ] || life=1
    fi
}

# announce MESSAGE: announces the address in the background, or logs MESSAGE if no tool can.
# There are several rounds because a switch that is still learning the new port may drop the first.
# Each round checks the address first: an announcement after stop would divert clients from the next
# owner.
announce() {
    tool=$(announcer)
    if [ -z "$tool" ]; then
        say "$1"
        return
    fi
    (
        for pause in 0 0 0 1 2; do
            [ -n "$(places)" ] || exit 0
            send_round "$tool"
            sleep "$pause"
        done
    ) </dev/null >/dev/null 2>&1 &
}

# An address on an interface that is down is unreachable.
bring_up() {
    ip link set dev "$interface" up || say "cannot bring $interface up"
}

verify_removed() {
    if [ -n "$(places)" ]; then
        say "$address is still configured; remove it with \"ip addr del\", then clear the resource"
        exit 1
    fi
}

run_action() {
    use_main_name
    follow_master
    case $action in
        start) start ;;
        stop) stop ;;
        status) status 3 ;;
        monitor) status 7 ;;
        *) usage ;;
    esac
}
