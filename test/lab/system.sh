# shellcheck shell=bash
# Gives a lab host a private overlay of the root file system, so that it can install packages. All
# changes stay in memory. Sourced by the host's process 1 (hosts.sh) with LAB_SYSTEM=own.
own_system() {
    local memory=/run/system root=/run/system/root folder
    mkdir -p $memory/{upper,work,root}
    mount -t overlay overlay -o lowerdir=/,upperdir=$memory/upper,workdir=$memory/work $root
    # Keep the host's existing mounts and the lab scripts; other mounts become unreachable.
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
    # The kernel allows the later mount of /proc only while one is still mounted.
    mount -t proc proc /proc
    umount -l /run/before
    rmdir /run/before
    # A container's policy that forbids services to start.
    rm -f /usr/sbin/policy-rc.d
    # Every dpkg call would index the man pages, and every apt call parse the lists of an unreachable mirror.
    rm -f /var/lib/man-db/auto-update
    if [ -d /var/lib/apt/lists ]; then mount -t tmpfs -o mode=755 tmpfs /var/lib/apt/lists; fi
}
