# shellcheck shell=bash
# Shared by the benchmarks: a pair of hosts made by test/lab/hosts.sh, with heartbeat4j ("java") or
# Debian's Heartbeat 3.0.6 ("c") on both. Only the daemon and its own commands differ: the files,
# the address script, the network and the client are the same.
set -u -o pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
project=$(cd "$here/../.." && pwd)
home=${HEARTBEAT_HOME:-$project/target/heartbeat}
results=$project/target/bench
hosts=$here/../lab/hosts.sh
floating=198.51.100.100
# How long any awaited state may take, in seconds.
# shellcheck disable=SC2034  # Used by the scripts that source this file.
patience=40

KEEPALIVE=${KEEPALIVE:-100ms}
DEADTIME=${DEADTIME:-500ms}
# Only a node without a peer waits this long; with less, a slow start would count as a failure.
INITDEAD=${INITDEAD:-10}

die() {
    echo "${0##*/}: $*" >&2
    exit 1
}

need() { # need PROGRAM PACKAGES
    command -v "$1" >/dev/null || die "$1 is missing: apt-get install --no-install-recommends $2"
}

check_machine() {
    [ "$(id -u)" = 0 ] || die "run it as root: hosts are made of network namespaces"
    [ -x "$home/bin/heartbeat" ] || die "no $home; build it: mvn -q -DskipTests package"
    [ -x /usr/libexec/heartbeat/heartbeat ] || die "no Heartbeat 3: apt-get install heartbeat"
    command -v ping >/dev/null || die "no ping: apt-get install iputils-ping"
    command -v arping >/dev/null || [ -x /usr/libexec/heartbeat/send_arp ] ||
        die "nothing to announce an address with: apt-get install iputils-arping"
    mkdir -p "$results"
    # Concurrent benchmarks would distort each other's results.
    exec 9>"$results/lock"
    flock -n 9 || die "another benchmark of this folder is running"
}

# Builds the AOT caches, unless the launchers would use the present ones.
ensure_aot_caches() (
    # shellcheck source=../../src/main/launcher/heartbeat-java.sh
    . "$home/lib/heartbeat-java.sh"
    find_java
    set_archive heartbeat-daemon
    # shellcheck disable=SC2154  # set_archive sets it.
    [[ $archive == -XX:AOTCache=* ]] || "$home/lib/make-archives" >&2
)

# lab PROGRAM COMMAND...: hosts.sh for that program's own pair of hosts.
lab() {
    local program=$1 commands etc
    shift
    case $program in
        java) commands=$home/bin etc=$home/etc/ha.d ;;
        c) commands=/usr/share/heartbeat etc=/etc/ha.d ;;
        *) die "no program $program" ;;
    esac
    LAB=bench-$program-$$ LAB_ROOT=${TMPDIR:-/tmp}/heartbeat-bench LAB_ETC=$etc LAB_PATH=$commands \
        bash "$hosts" "$@"
}

build() { # build PROGRAM: two hosts with their files; nothing runs yet
    local host disk
    lab "$1" up primary secondary || die "the hosts cannot be built"
    for host in primary secondary; do
        disk=$(lab "$1" dir "$host")/ha.d
        rm -f "$disk"/{ha.cf,authkeys,haresources} "$disk"/resource.d/IPaddr{,2}
        cat >"$disk/ha.cf" <<TEXT
logfile /var/log/ha-log
keepalive $KEEPALIVE
deadtime $DEADTIME
initdead $INITDEAD
auto_failback on
bcast eth0
node primary secondary
TEXT
        (umask 077 && printf 'auth 1\n1 sha1 only-a-benchmark\n' >"$disk/authkeys")
        echo "primary $floating/24/eth0" >"$disk/haresources"
        install -m 755 "$project"/resources.d/{IPaddr,IPaddr2,address-functions.sh} "$disk/resource.d/"
    done
}

# remove_labs: safe to repeat; called at the end and on Ctrl-C.
remove_labs() {
    local program
    for program in java c; do lab "$program" down >/dev/null 2>&1; done
}

# Waits until the machine is idle, or says that it is not.
await_idle_machine() {
    run_java heartbeat4j.live.bench.IdleMachine
}

hardware() {
    await_idle_machine
    printf '%s, %s processors (%s), kernel %s, load %s\n' "$(date -u +%FT%TZ)" "$(nproc)" \
        "$(LC_ALL=C lscpu | sed -n '/^Model name:/ { s/^[^:]*: *//p; q; }')" \
        "$(uname -r)" "$(cut -d' ' -f1-3 /proc/loadavg)"
}

machine() {
    hardware
    printf 'keepalive %s, deadtime %s, initdead %s, bcast on one link, one address\n' \
        "$KEEPALIVE" "$DEADTIME" "$INITDEAD"
}

programs() { # this machine, and what is compared on it
    hardware
    printf 'heartbeat4j %s, Heartbeat %s, %s\n' "$("$home/bin/heartbeat" -V 2>/dev/null)" \
        "$(/usr/libexec/heartbeat/heartbeat -V 2>/dev/null)" \
        "$(keepalived --version 2>&1 | head -n 1)"
}

# run_java [-DNAME=VALUE]... CLASS ARGUMENT...: one of the benchmarks that are written in Java.
# The variable libraries, if set, is added to the class path.
run_java() {
    local classes=$project/target/test-classes class
    for class; do [[ $class = -D* ]] || break; done
    [ -e "$classes/${class//.//}.class" ] || die "no $classes; build it: mvn -q -DskipTests package"
    # Finds Java as the commands do.
    # shellcheck source=../../src/main/launcher/heartbeat-java.sh
    . "$home/lib/heartbeat-java.sh"
    find_java
    # The benchmarks need this build's classes, also with an older HEARTBEAT_HOME.
    # shellcheck disable=SC2154  # find_java sets it.
    (cd "$project" && exec "$java" -XX:+UseSerialGC -Xmx128m --enable-native-access=ALL-UNNAMED \
        -Dheartbeat.home="$home" -cp "$classes:$project/target/classes:$home/lib/*${libraries:+:$libraries}" "$@")
}
