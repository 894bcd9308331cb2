# shellcheck shell=bash
# A disk with ext4 that all lab hosts see as /dev/shm/disk. Sourced by hosts.sh, for hosts without systemd.
#
# Each host has a loop device of its own on one image, and so has its own caches, as with a SAN. It uses a
# partition that spans the device. A power cut shrinks that partition to one unused sector: from then on,
# every request fails, whether the file system is mounted, frozen or being mounted. The unmount at the end of
# the host's namespaces thus writes nothing. The kernel deletes the partition only after it has dropped the
# file system and its caches, and the next boot gets a new one.
# shellcheck disable=SC2015,SC2154 # As in hosts.sh, which also sets lab.
# shellcheck disable=SC2030,SC2031 # The functions run in the subshell of with_shared_disk.

# 1 GiB, most of which stays sparse.
shared_sectors=2097152
# On the host's tmpfs, so that a freeze without the mount cannot reach the machine's file system.
shared_directory=/run/data

check_shared_disk() {
    need addpart util-linux
    need e2fsck e2fsprogs
    need fuser psmisc
    need modprobe kmod
    [ -x /usr/lib/ocf/resource.d/heartbeat/Filesystem ] ||
        fail "the agent Filesystem is missing; apt-get install resource-agents" 4
}

make_shared_disk() { # make_shared_disk HOST..., before they boot
    local host
    mkdir -p "$lab/shared.content/files" && truncate -s $((shared_sectors * 512)) "$lab/shared.img" &&
        mkfs.ext4 -q -e remount-ro -J size=16 -N 262144 -d "$lab/shared.content" "$lab/shared.img" ||
        fail "no shared disk" 4
    for host; do
        losetup --find --show "$lab/shared.img" >"$lab/$host/loop" || fail "no loop device for $host" 4
    done
}

# Runs "FUNCTION" with the variables host, loop and partition, and never twice at once for a host.
with_shared_disk() ( # with_shared_disk HOST FUNCTION
    host=$1
    [ -s "$lab/$host/loop" ] || exit 0
    exec 9<"$lab/$host/loop"
    flock 9 && read -r loop <&9 && partition=/sys/class/block/${loop##*/}p1 && "$2"
)

# --- power ----------------------------------------------------------------------------------------------

connect_shared() {
    wait_until release_shared && rm -f "$lab/$host/frozen" && addpart "$loop" 1 0 $shared_sectors
}

# Inside the booting host. Its reboot command runs /run/lab-reset first.
arrange_shared() {
    mount -t tmpfs tmpfs /dev/shm && make_node /dev/shm/disk && mkdir $shared_directory &&
        echo "resizepart $loop 1 1 || exit; fsfreeze -u $shared_directory/lost+found; exit 0" >/run/lab-reset &&
        separate_agent_log
}

# OCF agents append to the daemon's logs themselves, and would wait while the host's own disk is frozen.
separate_agent_log() {
    local settings=/usr/lib/ocf/lib/heartbeat/ocf-directories
    { cat $settings && echo 'HA_LOGFILE=/var/log/agents HA_DEBUGLOG='; } >/run/ocf-directories &&
        mount --bind /run/ocf-directories $settings
}

make_node() { # make_node PATH
    local number
    read -r number <"$partition/dev" && mknod "$1" b "${number%:*}" "${number#*:}"
}

disconnect_shared() { [ ! -e "$partition" ] || resizepart "$loop" 1 1; }

# False while the kernel still uses the partition. A frozen file system outlives its last mount, and the
# processes that wait for it cannot die.
release_shared() {
    disconnect_shared || return 1
    [ ! -e "$partition" ] || delpart "$loop" 1 2>/dev/null || { thaw_open 2>/dev/null; return 1; }
}

remove_shared() { wait_until release_shared && losetup --detach "$loop" && : >"$lab/$host/loop"; }

# --- freezes --------------------------------------------------------------------------------------------

# Outside the host's processes, so that a power cut cannot hide the result.
freeze_shared() {
    local pid
    find_pid "$host" && nsenter -t "$pid" -m fsfreeze --freeze $shared_directory/lost+found &&
        : >"$lab/$host/frozen"
}

# Without that mark, the host may unmount at any moment, and thaw_open would then mount the disk itself.
thaw_shared() {
    [ -e "$lab/$host/frozen" ] || return 0
    rm "$lab/$host/frozen"
    # A reset has thawed it already.
    thaw_open || [ "$(cat "$partition/size" 2>/dev/null)" != $shared_sectors ]
}

# The host may have unmounted it, so it is mounted once more, in a namespace that ends with the thaw.
thaw_open() {
    local node=$lab/$host/thaw/disk
    [ -e "/sys/fs/ext4/${partition##*/}" ] || return 0
    mkdir -p "${node%/*}"
    # shellcheck disable=SC2016 # For the shell inside.
    partition=$partition unshare --mount --propagation private bash -c "$(declare -f make_node)"'
        mount -t tmpfs tmpfs "${1%/*}" && make_node "$1" && mkdir "$1.d" &&
            mount -t ext4 "$1" "$1.d" && fsfreeze --unfreeze "$1.d"' _ "$node"
}
