# shellcheck shell=bash
# Read by process 1 of a host (hosts.sh) with LAB_SYSTEM=own: the host gets a system of its own, on which packages can be
# installed. It begins as the machine's; what the host writes or deletes, wherever that is, stays in its memory.
own_system() {
    local memory=/run/system root=/run/system/root folder
    mkdir -p $memory/{upper,work,root}
    mount -t overlay overlay -o lowerdir=/,upperdir=$memory/upper,workdir=$memory/work $root
    # The disk that the host has already, and the script that goes on here. What is not named is not reachable any more.
    # shellcheck disable=SC2154 # lab and self are those of hosts.sh.
    for folder in /etc /var/lib/heartbeat /var/log /dev /sys "$lab/$1" "${self%/*}"; do
        mkdir -p "$root$folder"
        mount --rbind "$folder" "$root$folder"
    done
    mount -o remount,bind,ro "$root${self%/*}"
    mount -t tmpfs -o mode=755 tmpfs $root/run
    mkdir $root/run/before
    cp -a /run/lock /run/heartbeat /run/resource-agents $root/run/
    pivot_root $root $root/run/before
    cd /
    # Still there for the mount of /proc that follows.
    mount -t proc proc /proc
    umount -l /run/before
    rmdir /run/before
    # A container's policy that forbids services to start.
    rm -f /usr/sbin/policy-rc.d
    # Every dpkg call would index the man pages, and every apt call parse the lists of an unreachable mirror.
    rm -f /var/lib/man-db/auto-update
    if [ -d /var/lib/apt/lists ]; then mount -t tmpfs -o mode=755 tmpfs /var/lib/apt/lists; fi
}
