#!/bin/bash
# Small clusters of "hosts" on one machine: each host has its own network, host name, processes, /run,
# /etc/ha.d, /etc/init.d, /var/lib/heartbeat and /var/log. "ha demo" and the live tests are built on it.
# It changes only its own namespaces, cgroups and files. Works as root, and without root inside a user
# namespace ("unshare -Ur"). Needs bash, iproute2, util-linux; nftables for one-way cuts only.
# shellcheck disable=SC2015,SC2016  # "A && B || fail": fail unless A and B; '$x' is for a shell inside
set -u -o pipefail

usage() {
    cat <<'TEXT'
usage: [LAB=name] hosts.sh COMMAND ...
  up HOST...               one switch, and a host each at 198.51.100.5, .6, ... (eth0);
                           with LAB_LINKS=2 a second switch at 192.0.2.5, .6, ... (eth1)
  run HOST CMD...          run CMD on the host and wait for it; HOST "switch" is the client
  start HOST CMD...        run CMD in the background as the host's daemon; output: /var/log/console
  daemon HOST              print the daemon's process id as the host sees it (exit 1: not running)
  kill HOST                kill -9 of the daemon only; its resources stay active
  pause HOST | resume HOST stop and continue the daemon's processes
  freeze HOST | thaw HOST  the same with the cgroup freezer, which sends no signal; with
                           LAB_INIT=systemd it freezes all services of the host
  short HOST KIND          a shortage of tasks, descriptors or memory, or a frozen disk, until
                           standard input closes (shortages.sh); check_shortages tests the machine
  freeze_shared HOST       freeze the shared disk's file system, if the host has mounted it;
                           thaw_shared HOST undoes that; check_shared_disk tests the machine
  power_cut HOST           power loss: every process, address and route is gone, the disk stays
  power_on HOST            boot it again (nothing is started)
  cut HOST [LINK] [WAY]    pull the cable of eth0 or eth1; WAY out: drop only outbound packets,
                           in: only inbound packets (the carrier stays up)
  heal HOST [LINK]         plug it in again
  part HOST OTHER [WAY]    drop packets from HOST to OTHER (WAY out), from OTHER to HOST (in), or
                           both; other hosts are not affected
  join HOST OTHER          undo part
  card HOST [LINK]         recreate the host's network interface, after "ip link del eth0" there
  seat [LINK]              create an interface for a listener on the switch, and print its name
  lose PERCENT             drop that share of the heartbeat packets at random; 0 stops dropping
  lost                     print how many packets the command lose has dropped
  state HOST               print "on" or "off"
  dir [HOST]               print the directory of the lab or of a host (ha.d, init.d, lib, log inside)
  down                     remove the lab; safe to repeat
LAB names the lab, so that several run side by side. LAB_ROOT is the parent directory of all labs.
LAB_ETC, except authkeys, is copied to each host's /etc/ha.d; LAB_PATH comes first in its PATH.
With LAB_PACKAGES, only the files of those Debian packages are copied from the machine's /etc/ha.d and /etc/init.d.
With LAB_INIT=systemd each host has a systemd of its own as process 1 (systemd.sh).
HEARTBEAT_LAZY_JIT is passed to the hosts' commands and to the services of their systemd.
With LAB_SYSTEM=own a host has a private overlay of the root file system (system.sh).
With LAB_IMAGE=ARCHIVE and LAB_INIT=systemd the hosts boot that Debian system instead (image.sh).
With LAB_DISK=own the daemon's state and logs are on a disk that the command short can freeze.
With LAB_SHARED_DISK=on all hosts have one disk with ext4, to mount on /run/data (shared-disk.sh).
Exit codes: 0 success, 1 failure, 2 usage error, 4 not possible on this machine.
TEXT
}

# An unprivileged user's PATH lacks the directories of ip and nft.
PATH=$PATH:/usr/sbin:/sbin
LAB=${LAB:-lab}
LAB_ROOT=${LAB_ROOT:-${TMPDIR:-/tmp}/heartbeat-lab-$EUID}
LAB_LINKS=${LAB_LINKS:-1}
self=$0
[[ $self = /* ]] || self=$PWD/$self
lab=$LAB_ROOT/$LAB
boot_seconds_max=60
# How often wait_until polls, 20 ms apart, before it gives up.
polls_max=500

fail() { # fail TEXT [EXITCODE]
    printf 'hosts.sh: %s\n' "$1" >&2
    exit "${2:-1}"
}

need() { # need PROGRAM PACKAGE
    command -v "$1" >/dev/null ||
        fail "the program \"$1\" is missing; install the Debian package $2 (apt-get install $2)" 4
}

check_names() {
    [[ $LAB =~ ^[a-z0-9][a-z0-9-]{0,30}$ ]] ||
        fail "LAB=$LAB: a lab's name is lower-case letters, digits and minus" 2
    case $lab/ in
        /run/* | /etc/* | /var/log/* | /var/lib/*)
            fail "LAB_ROOT=$LAB_ROOT: a host has its own $LAB_ROOT; use a folder elsewhere" 2 ;;
    esac
}

# --- namespaces -------------------------------------------------------------------------------

# The tests call this script thousands of times, and every $(...) costs a process. So each find_NAME
# function prints nothing and sets the variable NAME, which its caller declares local.

find_pid() { # find_pid HOST: its process 1 as seen from outside; false when the host is off
    local recorded started
    [ -r "$lab/$1/init" ] && read -r pid recorded <"$lab/$1/init" || return 1
    # Process ids are reused: the start time identifies the process.
    find_started "$pid" && [ "$started" = "$recorded" ]
}

find_started() { # find_started PID: its start time; false when it has ended
    local line fields
    { read -r line <"/proc/$1/stat"; } 2>/dev/null || return 1
    read -r -a fields <<<"${line##*) }"
    started=${fields[19]}
    [ "${fields[0]}" != Z ]
}

is_on() {
    local pid
    find_pid "$1"
}

boot() { # boot HOST: makes the namespaces and waits until process 1 has arranged the mounts
    local host=$1 group=
    if [ "${LAB_INIT:-}" = systemd ] && [ "$host" != switch ]; then
        find_group "$host" && mkdir -p "$group" || fail "this machine has no control groups of version 2" 4
    fi
    on_shared_disk "$host" connect_shared || fail "the shared disk cannot be connected to $host" 4
    read -r -t $boot_seconds_max _ < <(
        exec </dev/null 2>"$lab/$host/boot.error"
        # systemd manages the cgroup that it starts in.
        if [ -n "$group" ]; then echo "$BASHPID" >"$group/cgroup.procs"; fi
        exec setsid unshare --net --uts --mount --ipc --pid --fork --kill-child \
            --propagation private ${group:+--cgroup} bash "$self" process-one "$host"
    ) || fail "$(boot_failure "$host")" 4
}

wait_until() { # wait_until CONDITION...: false on timeout
    local polls=0
    until "$@"; do
        [ $polls -lt $polls_max ] || return 1
        polls=$((polls + 1))
        sleep 0.02
    done
}

boot_failure() {
    echo "host $1 does not boot: $(tr '\n' ' ' <"$lab/$1/boot.error")"
    [ $EUID = 0 ] || echo "Run it as root, or inside \"unshare -Ur\"."
    echo "Namespaces may not be allowed here. In a container, run it with --privileged;" \
        "without root, see sysctl kernel.unprivileged_userns_clone, user.max_user_namespaces" \
        "and kernel.apparmor_restrict_unprivileged_userns."
}

# The hosts' reboot command: it logs the reason, and reboots only inside a lab host.
reboot='echo "$HA_REASON" >>/var/log/reboots
    grep -q process-one /proc/1/cmdline && { [ ! -e /run/lab-reset ] || sh /run/lab-reset; } &&
        exec /sbin/reboot -n -f -f'

inside() { # inside HOST CMD...: all namespaces, a clean environment
    local pid path host=$1
    shift
    find_pid "$host" || fail "host $host is off (power_on $host) or unknown (lab $LAB)"
    read -r path <"$lab/path"
    nsenter -t "$pid" -m -u -i -n -p -- env -i \
        PATH="$path:/usr/sbin:/usr/bin:/sbin:/bin" \
        HOME=/root LANG=C.UTF-8 TERM="${TERM:-dumb}" HA_REBOOT="$reboot" ${JAVA_HOME:+JAVA_HOME="$JAVA_HOME"} \
        ${HEARTBEAT_LAZY_JIT:+HEARTBEAT_LAZY_JIT=1} "$@"
}

net_of() { # net_of HOST CMD...: the network only; used for wiring
    local pid host=$1
    shift
    find_pid "$host" || fail "host $host is off"
    nsenter -t "$pid" -n "$@"
}

# --- inside a host: process 1 ---------------------------------------------------------------------

process_one() {
    local host=$1 pid started
    # The old /proc is still mounted, so this is the pid as seen from outside.
    read -r pid _ </proc/self/stat
    set -e
    if [ -z "${LAB_IMAGE:-}" ]; then
        [ "$host" = switch ] || arrange_disk "$host"
        on_shared_disk "$host" arrange_shared
    fi
    if [ "${LAB_SYSTEM:-}" = own ] && [ "$host" != switch ]; then
        # shellcheck source=/dev/null
        . "${self%/*}/system.sh"
        own_system "$host"
    fi
    mount -t proc proc /proc
    # A fence agent's write to sysrq-trigger must not reach the real machine.
    if [ -e /proc/sysrq-trigger ]; then mount --bind /dev/null /proc/sysrq-trigger; fi
    hostname "$host"
    set_sysctls "$host"
    find_started $$
    echo "$pid $started" >"$lab/$host/init.new"
    mv "$lab/$host/init.new" "$lab/$host/init"
    if [ -n "${LAB_IMAGE:-}" ]; then
        load_image
        enter_image "$host"
    fi
    # The function boot waits for this line.
    echo booted
    if [ "${LAB_INIT:-}" = systemd ] && [ "$host" != switch ]; then
        if [ -n "${LAB_IMAGE:-}" ]; then boot_image >&2; fi
        exec bash "${self%/*}/systemd.sh" >&2
    fi
    exec >/dev/null 2>&1
    set +e
    # While it waits, bash reaps the orphans that process 1 inherits.
    while :; do sleep 86400 & wait $!; done
}

# A host's packets carry a time-to-live of 64 plus its number, so a client sees which host answered.
set_sysctls() {
    local index
    if [ "$1" = switch ]; then
        echo 1 >/proc/sys/net/ipv4/ip_forward
    else
        find_index "$1"
        echo $((64 + index)) >/proc/sys/net/ipv4/ip_default_ttl
        echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore
    fi
}

arrange_disk() {
    local host=$1 disk=$lab/$1
    if [ ! -e "$disk/etc.made" ]; then
        overlay_etc "$disk" 2>/dev/null || cp -r --preserve=mode,links /etc/. "$disk/etc/" 2>/dev/null || true
        clean_etc "$disk/etc"
        : >"$disk/etc.made"
    elif [ ! -e "$disk/etc/passwd" ]; then
        # A volatile overlay refuses a work directory that was used before.
        rm -rf --one-file-system "$disk/etc.work"
        overlay_etc "$disk"
    fi
    mount --bind "$disk/etc" /etc
    echo "$host" >/etc/hostname
    printf '%s\n' "$(<"$lab/hosts")" >/etc/hosts
    [ -d /etc/ha.d ] && [ -d /etc/init.d ] || mkdir -p /etc/ha.d /etc/init.d
    mount --bind "$disk/ha.d" /etc/ha.d
    mount --bind "$disk/init.d" /etc/init.d
    if [ ! -d /var/lib/heartbeat ]; then
        mkdir -p "$disk/var/heartbeat"
        mount --bind "$disk/var" /var/lib
    fi
    mount --bind "$disk/lib" /var/lib/heartbeat
    mount --bind "$disk/log" /var/log
    # /run is empty after every boot, so the real machine's syslog and init system are unreachable.
    mount -t tmpfs -o mode=755 tmpfs /run
    mkdir -p /run/lock /run/heartbeat/rsctmp /run/heartbeat/ccm /run/heartbeat/dopd /run/resource-agents
    chown -R hacluster:haclient /run/heartbeat 2>/dev/null || true
    if [ -S /dev/log ] && [ ! -L /dev/log ]; then mount --bind /dev/null /dev/log; fi
    # Without syslog, keepalived logs to the console. A VM's serial console can block a CPU for seconds.
    if [ -c /dev/console ]; then mount --bind /dev/null /dev/console; fi
}

# Mounts the machine's /etc at DISK/etc, with all changes going to DISK/etc.upper. That is much cheaper
# than a copy, but in a user namespace most of /etc could not be changed through it.
overlay_etc() (
    read -r _ _ mapped_users </proc/self/uid_map
    # Relative paths, because options cannot contain commas. Without "volatile", each power cut would
    # wait until the machine's whole file system is written to disk.
    [ "$mapped_users" = 4294967295 ] && cd "$1" && (umask 022 && mkdir -p etc.upper etc.work) &&
        exec mount -t overlay -o lowerdir=/etc,upperdir=etc.upper,workdir=etc.work,index=off,volatile overlay etc
)

# Removes what would make a host depend on the machine: its enabled services, network and cluster settings.
clean_etc() {
    local etc=${1:?} level name names=()
    for name in "$etc"/{rc?.d,rc.d,systemd,netplan,NetworkManager,keepalived,network,sysconfig,default} \
        "$etc"/{dhcpcd.conf,ldirectord.cf}; do
        if [ -e "$name" ] || [ -L "$name" ]; then names+=("./${name##*/}"); fi
    done
    # Only names without a slash: then find follows no link, which could lead to the machine's files.
    (cd "$etc" && exec find "${names[@]}" -regextype posix-extended ! -type d \( \
        -regex '\./(rc\.d/)?rc.\.d/.*' -o -regex '\./systemd/(system|network)/.*' -o \
        -regex '\./(netplan|NetworkManager|keepalived)/.*' -o -regex '\./(network/interfaces|sysconfig/network).*' -o \
        -regex '\./(dhcpcd\.conf|ldirectord\.cf|(default|sysconfig)/heartbeat)' \) -delete)
    # The package heartbeat enables its service.
    for level in "$etc"/rc[2-5].d; do
        if [ -d "$level" ] && [ ! -L "$level" ]; then ln -s ../init.d/heartbeat "$level/S01heartbeat"; fi
    done
}

# --- wiring -------------------------------------------------------------------------------------------

find_index() { # find_index HOST: its position in the lab, from 1
    local name
    index=0
    while read -r name; do
        index=$((index + 1))
        [ "$name" != "$1" ] || return 0
    done <"$lab/names"
    fail "lab $LAB has no host $1; it has: $(tr '\n' ' ' <"$lab/names")" 2
}

find_links() { read -r links <"$lab/links"; }

find_port() { # find_port HOST LINK: the switch's end of that cable
    local index
    find_index "$1"
    case $2 in
        eth0 | eth1) port=p${index}e${2#eth} ;;
        *) fail "there is no link $2; eth0 or eth1" 2 ;;
    esac
}

find_cards() { # the interfaces of every host
    local link links
    find_links
    cards=()
    for ((link = 0; link < links; link++)); do cards+=("eth$link"); done
}

networks=(198.51.100 192.0.2)

# Without a MAC address of its own, a bridge adopts the lowest of its ports. A power cut could then
# change it, and the other hosts would reply to the old one for seconds.
wire_switch() {
    local link commands='link set lo up'
    for ((link = 0; link < LAB_LINKS; link++)); do
        commands+="
            link add br$link address 02:00:00:00:0$link:ff type bridge forward_delay 0 mcast_snooping 0
            addr add ${networks[link > 0]}.254/24 brd + dev br$link
            link set br$link up"
    done
    net_of switch ip -batch - <<<"$commands" || fail "the switch cannot be made" 4
}

wire() { # wire HOST LINK...: each with its cable, address and, for eth0, the default route
    local host=$1 card link index port pid on_switch='' on_host=''
    shift
    find_index "$host"
    find_pid "$host" || fail "host $host is off"
    for card; do
        link=${card#eth}
        find_port "$host" "$card"
        on_switch+="
            link add $port type veth peer name $card netns $pid address 02:00:00:00:0$link:0$index
            link set $port master br$link up"
        on_host+="
            addr add ${networks[link]}.$((index + 4))/24 brd + dev $card
            link set $card up"
        [ "$link" != 0 ] || on_host+=$'\n'"route add default via ${networks[0]}.254"
    done
    net_of switch ip -batch - <<<"$on_switch" || fail "no cable for $host" 4
    net_of "$host" ip -batch - <<<"$on_host"$'\nlink set lo up' || fail "no address for $host" 4
    for card; do
        find_port "$host" "$card"
        await_cable "$port"
    done
}

# Runs a batch of ip or bridge commands on the switch. A port that is gone already is no error.
on_ports() { # on_ports PROGRAM FORMAT HOST LINK...
    local program=$1 format=$2 host=$3 card port commands=
    shift 3
    for card; do
        find_port "$host" "$card"
        commands+=${format/PORT/$port}$'\n'
    done
    ! is_on switch || net_of switch "$program" -force -batch - <<<"$commands" 2>/dev/null
}

unplug() { on_ports ip 'link del PORT' "$@"; } # unplug HOST LINK...

# A bridge starts forwarding on a new port after a delay; without the wait, the first packets are
# lost.
await_cable() { wait_until forwarding "$1" || fail "the switch does not use the cable $1"; }

forwarding() {
    local pid
    find_pid switch && [[ $(nsenter -t "$pid" -n ip -o -d link show "$1") = *'state forwarding'* ]]
}

# --- commands --------------------------------------------------------------------------------------------

up() {
    local host cards index=0
    [ $# -gt 0 ] || fail "up needs the names of the hosts" 2
    need ip iproute2
    need unshare util-linux
    need nsenter util-linux
    [ ! -e "$lab/names" ] || fail "lab $LAB exists already; remove it: LAB=$LAB hosts.sh down" 1
    # Twice: another lab's "down" may remove the empty parent in between.
    (umask 077 && mkdir -p "$lab" 2>/dev/null || mkdir -p "$lab") && [ -O "$LAB_ROOT" ] ||
        fail "$LAB_ROOT cannot be used (another user's?); set LAB_ROOT to a folder of your own" 4
    # Remove a partly built lab on failure.
    trap down EXIT
    printf '#!/bin/sh\n' >"$lab/try" && chmod +x "$lab/try" && "$lab/try" 2>/dev/null ||
        fail "$LAB_ROOT does not let programs run (noexec); set LAB_ROOT to another folder" 4
    echo 127.0.0.1 localhost >"$lab/hosts"
    for host in "$@"; do
        [[ $host =~ ^[a-z][a-z0-9-]{0,30}$ && $host != switch ]] || fail "bad host name $host" 2
        index=$((index + 1))
        echo "198.51.100.$((index + 4)) $host" >>"$lab/hosts"
    done
    seed "$1"
    for host in "${@:2}"; do cp -aT "$lab/$1" "$lab/$host" || fail "no disk for $host"; done
    echo "$LAB_LINKS" >"$lab/links"
    echo "${LAB_PATH:-/usr/share/heartbeat}" >"$lab/path"
    printf '%s\n' "$@" >"$lab/names"
    if [ "${LAB_SHARED_DISK:-}" = on ]; then load_shared_disk && make_shared_disk "$@"; fi
    if [ -n "${LAB_IMAGE:-}" ]; then
        load_image
        unpack_image
        # shellcheck disable=SC2181 # As a condition, the function would ignore its "set -e".
        [ $? = 0 ] || fail "LAB_IMAGE=$LAB_IMAGE cannot be unpacked"
    fi
    boot switch
    wire_switch
    find_cards
    for host in "$@"; do
        if [ "${LAB_DISK:-}" = own ]; then load_shortages && own_disk "$host"; fi
        boot "$host"
        wire "$host" "${cards[@]}"
    done
    trap - EXIT
}

# The first content of a host's disk: the shipped /etc/ha.d and the machine's init scripts.
seed() {
    local disk=$lab/$1 packaged=init
    mkdir -p "$lab/switch" "$disk"/{ha.d,init.d,lib/cores/root,log,etc}
    # Without authkeys, which only its owner can read; each lab writes its own.
    if [ -n "${LAB_PACKAGES:-}" ] && [ "${LAB_ETC:-}" = /etc/ha.d ]; then
        packaged+='|ha'
    elif [ -n "${LAB_ETC:-}" ]; then
        tar -C "$LAB_ETC" --exclude=./authkeys -c . |
            tar -C "$disk/ha.d" --no-same-owner -x || fail "LAB_ETC=$LAB_ETC cannot be read"
    fi
    if [ -n "${LAB_PACKAGES:-}" ]; then
        # A package that is not installed has no files.
        # shellcheck disable=SC2086  # A list of names.
        { dpkg-query -L $LAB_PACKAGES 2>/dev/null || true; } | sed -En "s,^/etc/(($packaged)\.d/),\1,p" |
            tar -C /etc --no-recursion -c -T - | tar -C "$disk" --no-same-owner -x ||
            fail "/etc lacks files of the packages $LAB_PACKAGES; reinstall them"
    elif [ -d /etc/init.d ]; then
        cp -r --preserve=mode,links /etc/init.d/. "$disk/init.d/" 2>/dev/null
    fi
}

power_on() {
    local cards
    ! is_on "$1" || return 0
    find_cards
    # A host that switched itself off may have left its cables.
    unplug "$1" "${cards[@]}"
    # After a shutdown, its cgroups remain too.
    [ -z "${LAB_IMAGE:-}" ] || await_off "$1"
    boot "$1"
    wire "$1" "${cards[@]}"
}

power_cut() {
    local pid cards=()
    find_pid "$1" || return 0
    [ "$1" = switch ] || find_cards
    echo "$EPOCHREALTIME" >"$lab/$1/power_cut"
    # A host without power answers nothing, so disable its ports before its processes end.
    on_ports bridge 'link set dev PORT state 0' "$1" "${cards[@]}"
    on_shared_disk "$1" disconnect_shared || fail "the shared disk cannot be disconnected from $1"
    # Killing process 1 kills all processes of the host; none can clean up.
    kill -9 "$pid" 2>/dev/null
    unplug "$1" "${cards[@]}"
    await_off "$1"
    rm -f "$lab/$1/init"
}

await_off() {
    local group finder
    # A process that waits for a frozen disk cannot die.
    thaw_disk "$1"
    wait_until on_shared_disk "$1" release_shared || fail "the kernel keeps the shared disk of $1 open"
    wait_until is_off "$1" || fail "host $1 does not die (its process 1 is in $lab/$1/init)"
    for finder in find_group find_task_group; do
        ! $finder "$1" || [ ! -d "$group" ] || wait_until remove_group "$group"
    done
}

is_off() { ! is_on "$1"; }

# Another caller, such as a fence device, may remove it at the same time.
remove_group() { find "$1" -depth -type d -exec rmdir {} + 2>/dev/null || [ ! -d "$1" ]; }

cut_cable() {
    local port way=${3:-both}
    find_port "$1" "${2:-eth0}"
    case $way in
        both) net_of switch ip link set "$port" down ;;
        out) one_way "$port" "prerouting" "iifname" ;;
        in) one_way "$port" "postrouting" "oifname" ;;
        *) fail "cut: which way is \"$way\"? both, in or out" 2 ;;
    esac
}

one_way() { # one_way PORT HOOK MATCH
    need nft nftables
    net_of switch nft "table bridge cut_$1 { chain $2 {
        type filter hook $2 priority 0; $3 $1 counter drop; }; }"
}

heal_cable() {
    local port
    find_port "$1" "${2:-eth0}"
    net_of switch ip link set "$port" up
    await_cable "$port"
    # No such table when the cable was pulled altogether.
    ! command -v nft >/dev/null || net_of switch nft delete table bridge "cut_$port" 2>/dev/null
    return 0
}

# Drops packets between two hosts, on all links.
part_hosts() {
    local first second index link links rules='' way=${3:-both}
    case $way in both | in | out) ;; *) fail "part: which way is \"$way\"? both, in or out" 2 ;; esac
    need nft nftables
    find_index "$1" && first=$index
    find_index "${2:-}" && second=$index
    find_links
    for ((link = 0; link < links; link++)); do
        [ "$way" = in ] || rules+=" iifname p${first}e$link oifname p${second}e$link counter drop;"
        [ "$way" = out ] || rules+=" iifname p${second}e$link oifname p${first}e$link counter drop;"
    done
    net_of switch nft "table bridge part_${first}_$second { chain forward {
        type filter hook forward priority 0; ${rules//;/
        } }; }" || fail "$1 and $2 cannot be parted"
}

join_hosts() {
    local first second index
    find_index "$1" && first=$index
    find_index "${2:-}" && second=$index
    net_of switch nft delete table bridge "part_${first}_$second" ||
        fail "$1 and ${2:-} are not parted"
}

# Drops packets in the bridge's forward hook, so that each receiver loses them independently.
lose() {
    local share=${1:-}
    [[ $share =~ ^[0-9]{1,2}$ ]] || fail "lose needs a percentage of 0 to 99" 2
    need nft nftables
    net_of switch nft 'table bridge loss { counter lost { }; chain forward {
        type filter hook forward priority 0; }; }' &&
        net_of switch nft flush chain bridge loss forward || fail "packets cannot be lost here" 4
    [ "$share" = 0 ] || net_of switch nft add rule bridge loss forward udp dport 694 \
        numgen random mod 100 '<' "$share" counter name lost drop || fail "no rule for loss" 4
}

lost() {
    net_of switch nft list counter bridge loss lost 2>/dev/null |
        awk '$1 == "packets" { print $2; found = 1 } END { if (!found) print 0 }'
}

# Creates an interface on the switch for a listener. It has no address, answers no ARP, and is
# connected through its own bridge port, like another host.
seat() {
    local link=${1:-eth0} number
    number=${link#eth}
    # It may be there already, or be made by another caller right now.
    net_of switch ip link add "port$number" \
        type veth peer name "seat$number" address "02:00:00:00:0$number:fe" 2>/dev/null
    net_of switch ip link set "seat$number" arp off addrgenmode none up &&
        net_of switch ip link set "port$number" addrgenmode none master "br$number" up ||
        fail "no seat at the switch of $link" 4
    await_cable "port$number"
    echo "seat$number"
}

start() {
    local host=$1
    shift
    [ $# -gt 0 ] || fail "start needs a command" 2
    inside "$host" bash -c '
        setsid "$@" </dev/null >>/var/log/console 2>&1 &
        echo $! >/run/lab-daemon.pid' _ "$@"
}

# The host's cgroup. Only cgroup v2 is used, because processes frozen by v1 cannot be killed.
find_group() {
    local top root=${LAB_ROOT%/}
    for top in /sys/fs/cgroup /sys/fs/cgroup/unified; do
        [ -e "$top/cgroup.subtree_control" ] && group=$top/${root##*/}-$LAB-$1 && return 0
    done
    return 1
}

# The host's cgroup for the controller pids, of version 1 or 2.
find_task_group() {
    local root=${LAB_ROOT%/} controllers
    group=/sys/fs/cgroup/pids/${root##*/}-$LAB-$1
    [ ! -e /sys/fs/cgroup/pids/cgroup.procs ] || return 0
    find_group "$1" && read -r controllers <"${group%/*}/cgroup.subtree_control" &&
        [[ " $controllers " = *" pids "* ]]
}

freeze() {
    local group
    find_group "$1" || fail "this machine has no control groups of version 2" 4
    if [ "${LAB_INIT:-}" != systemd ]; then
        mkdir -p "$group" && on_daemon "$1" visit_family is_helper join_group "$group" ||
            fail "the daemon of $1 cannot be put into $group" 4
    fi
    echo 1 >"$group/cgroup.freeze"
    wait_until frozen "$group" || fail "the daemon of $1 does not freeze"
}

frozen() { grep -q '^frozen 1' "$1/cgroup.events"; }

thaw() {
    local group
    find_group "$1" && echo 0 >"$group/cgroup.freeze"
}

# shellcheck source=/dev/null
load_shortages() { . "${self%/*}/shortages.sh"; }

# shellcheck source=/dev/null
load_shared_disk() { . "${self%/*}/shared-disk.sh"; }

# shellcheck source=/dev/null
load_image() { . "${self%/*}/image.sh"; }

# on_shared_disk HOST FUNCTION: does nothing for a host without one
on_shared_disk() { [ ! -s "$lab/$1/loop" ] || { load_shared_disk && with_shared_disk "$@"; }; }

has_own_disk() { [ -e "$lab/$1/disk.img" ] && mountpoint -q "$lab/$1/lib"; }

# fsfreeze acts on whatever file system contains the path. lost+found exists only on the host's disk,
# so the machine's is safe even if another caller unmounts that disk right now.
on_own_disk() { has_own_disk "$1" && fsfreeze "$2" "$lab/$1/lib/lost+found"; }

# A disk that is not frozen is no error.
thaw_disk() { on_own_disk "$1" --unfreeze 2>/dev/null || true; }

# --- inside a host: the daemon's processes ----------------------------------------------------------

on_daemon() { # on_daemon HOST FUNCTION ARG...: runs one of the functions below on the host
    local code
    code=$(declare -f find_daemon print_daemon visit_family is_helper join_group \
        pause_family stop_process resume_family kill_family)
    inside "$1" bash -c "$code"'; find_daemon && "$@"' _ "${@:2}"
}

find_daemon() { # false when none runs
    local file
    for file in /run/heartbeat.pid /run/lab-daemon.pid; do
        { read -r daemon <$file; } 2>/dev/null
        [ -z "${daemon:-}" ] || [ ! -e "/proc/$daemon/exe" ] || return 0
    done
    return 1
}

print_daemon() { echo "$daemon"; }

# Runs "ACTION... PID" for the daemon and each descendant that passes "FILTER PID", and lists them in
# the array family. Processes start and exit meanwhile: a parent is visited before its children are
# listed, so that no new child escapes, and a child that has exited is no error.
visit_family() { # visit_family FILTER ACTION...
    local filter=$1 parents=("$daemon") children stat line parent pid
    shift
    "$@" "$daemon" || return 1
    family=()
    while [ ${#parents[@]} -gt 0 ]; do
        family+=("${parents[@]}")
        children=()
        for stat in /proc/[0-9]*/stat; do
            { read -r line <"$stat"; } 2>/dev/null || continue
            pid=${line%% *} line=${line##*) ? }
            parent=${line%% *}
            [[ " ${parents[*]} " = *" $parent "* ]] && "$filter" "$pid" || continue
            "$@" "$pid" 2>/dev/null || [ ! -e "/proc/$pid/exe" ] || return 1
            children+=("$pid")
        done
        parents=("${children[@]}")
    done
}

is_helper() { [ "/proc/$1/exe" -ef "/proc/$daemon/exe" ]; }

join_group() { echo "$2" >"$1/cgroup.procs"; }

pause_family() { visit_family is_helper stop_process; }

# A fork that is in progress completes despite the signal, so wait until no thread is runnable or in
# the kernel. Only then are all children listed in /proc.
stop_process() {
    local polls
    kill -STOP "$1" || return 1
    for ((polls = 0; polls < 1000; polls++)); do
        grep -qs '^State:.[RD]' "/proc/$1"/task/*/status || return 0
        sleep 0.01
    done
    return 1
}

# All descendants: a child may have executed another program just before it was stopped.
# The kill command of bash succeeds if any of the processes exists.
resume_family() { visit_family true true && kill -CONT "${family[@]}" 2>/dev/null; }

# Stops all processes first, so that none reacts to the death of another.
kill_family() { pause_family && kill -KILL "${family[@]}" 2>/dev/null; }

# --- removal and dispatch ---------------------------------------------------------------------------

down() {
    local host hosts=() pid
    [ -d "$lab" ] || return 0
    [ ! -r "$lab/names" ] || mapfile -t hosts <"$lab/names"
    # The cables go with the namespaces.
    for host in "${hosts[@]}" switch; do
        if find_pid "$host"; then kill -9 "$pid" 2>/dev/null; fi
    done
    for host in "${hosts[@]}" switch; do
        await_off "$host"
        on_shared_disk "$host" remove_shared
        ! has_own_disk "$host" || umount --lazy "$lab/$host/lib"
    done
    if ! rm -rf --one-file-system "$lab" 2>/dev/null; then
        chmod -R u+rwx "$lab" 2>/dev/null
        rm -rf --one-file-system "$lab"
    fi
    rmdir "$LAB_ROOT" 2>/dev/null
    return 0
}

main() {
    local command=${1:-}
    [ $# -gt 0 ] && shift
    check_names
    case $command in
        run | start | daemon | kill | pause | resume | freeze | thaw | card | short | \
            freeze_shared | thaw_shared | power_cut | power_on | cut | heal | part | join | state)
            [ $# -gt 0 ] || fail "$command: which host?" 2
            [ -e "$lab/names" ] || fail "there is no lab $LAB in $LAB_ROOT; make it with: up HOST..." ;;
    esac
    case $command in
        up | down | lose | lost | seat) "$command" "$@" ;;
        run) inside "$@" ;;
        start) start "$@" ;;
        daemon) on_daemon "$1" print_daemon ;;
        kill | pause | resume) on_daemon "$1" "${command}_family" || fail "no daemon runs on $1" ;;
        power_cut | power_on | freeze | thaw) "$command" "$1" ;;
        short | check_shortages) load_shortages && "$command" "$@" ;;
        freeze_shared | thaw_shared) on_shared_disk "$1" "$command" ;;
        check_shared_disk) load_shared_disk && check_shared_disk ;;
        card) unplug "$1" "${2:-eth0}"; wire "$1" "${2:-eth0}" ;;
        cut) cut_cable "$@" ;;
        heal) heal_cable "$@" ;;
        part) part_hosts "$@" ;;
        join) join_hosts "$@" ;;
        state) if is_on "$1"; then echo on; else echo off; fi ;;
        dir) echo "$lab${1:+/$1}" ;;
        process-one) process_one "$1" ;;
        help | -h | --help) usage ;;
        *) usage >&2 && exit 2 ;;
    esac
}

main "$@"
