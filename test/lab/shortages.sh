# shellcheck shell=bash
# Makes the kernel refuse tasks, descriptors or memory to a lab host's daemon and its scripts, or
# block their writes. Sourced by hosts.sh, for hosts without systemd.
#
# For each KIND of shortage, begin_KIND refuses every request, "ease_KIND SPARE" grants a little more
# than is in use, and end_KIND undoes both. Where the kernel counts them, refusals_KIND prints the
# number of refused or blocked requests.
# shellcheck disable=SC2015,SC2016,SC2154 # As in hosts.sh, which also sets lab.

check_shortages() {
    local group
    need prlimit util-linux
    need fsfreeze util-linux
    need mkfs.ext4 e2fsprogs
    losetup --find >/dev/null 2>&1 || fail "this machine has no free loop device" 4
    find_task_group any || fail "this machine's control groups lack the controller pids" 4
}

# The shortage lasts until standard input closes, so it also ends when the caller is killed.
short() { # short HOST KIND
    local request spare
    declare -gA usual_limits
    host=$1 kind=${2:-}
    case $kind in tasks | descriptors | memory | disk) ;; *) fail "short: of what is \"$kind\"?" 2 ;; esac
    daemon=$(on_daemon "$host" print_daemon) || fail "no daemon runs on $host"
    trap '"end_$kind"' EXIT
    "begin_$kind" || fail "$host cannot be made short of $kind"
    echo begun
    while read -r request spare; do
        case $request in
            # The daemon or the host may have died meanwhile.
            ease) "ease_$kind" "$spare" 2>/dev/null; echo eased ;;
            refusals) ("refusals_$kind") 2>/dev/null || echo 0 ;;
            *) fail "short: unknown request \"$request\"" 2 ;;
        esac
    done
}

# --- tasks: the controller pids, because RLIMIT_NPROC does not apply to root --------------------------

begin_tasks() {
    find_task_group "$host" && mkdir -p "$group" && read -r _ refused_before <"$group/pids.events" &&
        on_daemon "$host" visit_family true join_group "$group" && echo 0 >"$group/pids.max"
}

ease_tasks() {
    local used
    read -r used <"$group/pids.current" && echo $((used + $1)) >"$group/pids.max"
}

refusals_tasks() {
    local refused
    read -r _ refused <"$group/pids.events" && echo $((refused - refused_before))
}

# A power cut removes the group.
end_tasks() { [ -z "${group:-}" ] || { echo max >"$group/pids.max"; } 2>/dev/null || [ ! -d "$group" ]; }

# --- descriptors and memory: resource limits, which scripts inherit -----------------------------------

# The JVM holds the descriptors below 8 for good. A lower limit could make poll(2) fail, as no real
# shortage does.
begin_descriptors() { lower_limit nofile 8; }

ease_descriptors() {
    set_limit nofile "$(inside "$host" bash -c '
        for ((fd = 0, free = 0; free < $2; fd++)); do [ -L "/proc/$1/fd/$fd" ] || ((++free)); done
        echo $fd' _ "$daemon" "$1")"
}

end_descriptors() { restore_limit nofile; }

# The scripts are hit first, as by the OOM killer: no new program gets a stack. The JVM's threads have
# stacks of their own, to which this limit does not apply.
begin_memory() { lower_limit stack 4096; }

# Then the daemon's allocations fail, as on a host that does not overcommit. SPARE counts steps of
# 256 KiB, half of a thread's stack; the first two steps only pay for what is in use.
ease_memory() {
    local used
    restore_limit stack
    used=$(inside "$host" awk '$1 == "VmData:" { print $2 }' "/proc/$daemon/status") &&
        lower_limit data $(((used + ($1 - 2) * 256) * 1024))
}

end_memory() {
    restore_limit stack
    restore_limit data
}

lower_limit() { # lower_limit RESOURCE VALUE
    usual_limits[$1]=$(inside "$host" prlimit --pid "$daemon" "--$1" --raw --noheadings --output SOFT) &&
        set_limit "$@"
}

set_limit() { (inside "$host" prlimit --pid "$daemon" "--$1=$2:"); }

# On every process of the host: a service that was started meanwhile has inherited the limit.
restore_limit() {
    local usual=${usual_limits[$1]:-}
    [ -z "$usual" ] || (
        set_limit "$1" "$usual"
        inside "$host" bash -c 'cd /proc && for pid in [0-9]*; do prlimit --pid "$pid" "$1"; done' \
            _ "--$1=$usual:"
    ) 2>/dev/null
    return 0
}

# --- disk: a frozen file system ---------------------------------------------------------------------

# Moves the daemon's state, logs and console to a file system of their own. The logs of the mock
# resources and fence device stay outside, so only the daemon waits for it.
own_disk() { # own_disk HOST, before it boots
    local disk=$lab/$1 log
    truncate -s 256M "$disk/disk.img" &&
        mkfs.ext4 -q -O ^has_journal -N 1024 -d "$disk/lib" "$disk/disk.img" &&
        mount -o loop,nobarrier "$disk/disk.img" "$disk/lib" || fail "no disk for $1" 4
    for log in ha-log ha-debug console; do
        : >"$disk/lib/$log"
        ln -sf "$disk/lib/$log" "$disk/log/$log"
    done
}

begin_disk() { on_own_disk "$host" --freeze; }

# The daemon's threads that wait for the file system. The kernel makes them wait without timeout.
refusals_disk() {
    inside "$host" bash -c 'grep -lsE "rwsem|sb_start_write" /proc/"$1"/task/*/wchan | wc -l' _ "$daemon"
}

end_disk() { thaw_disk "$host"; }
