# shellcheck shell=bash
# Lab hosts with a root file system of their own, in which systemd boots with its journal, D-Bus and the
# units of the packages. Sourced by hosts.sh with LAB_IMAGE, the archive of a Debian system (services.sh).
#
# Each host, and the switch, has an overlay of the system that survives its reboots. It has no file or
# device of the machine, and its services cannot change the machine's clock, modules or kernel settings.
# shellcheck disable=SC2154 # lab is that of hosts.sh.

# Installs heartbeat4j from LAB_PATH, with the JVM in LAB_JAVA, and disables all other services.
unpack_image() (
    set -e
    umask 022
    mkdir "$lab/image"
    cd "$lab/image"
    tar --numeric-owner --exclude='./dev/*' -xf "$LAB_IMAGE"
    cp -a "$LAB_PATH/.." usr/lib/heartbeat4j
    mkdir -p usr/lib/heartbeat4j/runtime var/lib/heartbeat
    cp -aL "$LAB_JAVA"/{bin,conf,release} usr/lib/heartbeat4j/runtime
    # A distribution's JVM has links to files that are not installed.
    cp -aL "$LAB_JAVA/lib" usr/lib/heartbeat4j/runtime 2>/dev/null || true
    chmod -R a+rX usr/lib/heartbeat4j
    ln -sr usr/lib/heartbeat4j/bin/* usr/sbin/
    cp usr/lib/heartbeat4j/share/heartbeat.service usr/lib/systemd/system/
    disable_services
    cp "$lab/hosts" etc/hosts
    : >etc/resolv.conf
)

disable_services() {
    local link unit wants=etc/systemd/system/sysinit.target.wants
    for link in etc/rc[2-5].d/S*; do mv "$link" "${link/\/S//K}"; done
    # A unit whose alias remains counts as enabled.
    rm -r etc/systemd/system/*.{wants,service} usr/lib/systemd/system/{sysinit,sockets,timers,multi-user}.target.wants
    mkdir $wants
    for unit in systemd-{journald,journal-flush,tmpfiles-setup}.service systemd-journald-dev-log.socket dbus.socket; do
        ln -s "/usr/lib/systemd/system/$unit" $wants/
    done
    # The kernel's messages and audit records are the machine's.
    printf '[Journal]\nReadKMsg=no\nAudit=no\n' >etc/systemd/journald.conf
    sed -i '/imklog/d' etc/rsyslog.conf
    ln -s /dev/null etc/systemd/system/systemd-journald-audit.socket
}

enter_image() { # enter_image HOST, in its process 1
    cd "$lab/$1" || return
    # A volatile overlay refuses a work directory that was used before.
    rm -rf --one-file-system work
    (umask 022 && mkdir -p upper work root)
    mount -t overlay -o lowerdir=../image,upperdir=upper,workdir=work,index=off,volatile overlay root
    if [ "$1" != switch ]; then
        [ -e upper/etc/hostname ] || first_boot "$1"
        mount --bind ha.d root/etc/ha.d
        mount --bind lib root/var/lib/heartbeat
        mount --bind log root/var/log
    fi
    cd root || return
    mount_kernel_files
    make_devices
    on_shared_disk "$1" add_shared_device
    mount -t tmpfs -o mode=755 tmpfs run
    mount -t tmpfs -o size=64m tmpfs tmp
    mkdir run/before
    pivot_root . run/before
    cd /
    hash -r
    umount -l /run/before
    rmdir /run/before
    # As systemd does outside a container: an unmount must reach the services with private mounts.
    mount --make-rshared /
}

first_boot() {
    echo "$1" >root/etc/hostname
    tr -d - </proc/sys/kernel/random/uuid >root/etc/machine-id
    cp -a root/var/log/. log/
}

mount_kernel_files() {
    local file
    mount -t proc proc proc
    mount --bind proc/sys proc/sys
    mount --bind proc/sys/net proc/sys/net # It is the host's own.
    mount -o remount,bind,ro proc/sys
    for file in proc/sysrq-trigger proc/kmsg; do
        if [ -e $file ]; then mount --bind /dev/null $file; fi
    done
    mount -t sysfs -o ro sysfs sys
    mount -t cgroup2 cgroup2 sys/fs/cgroup
}

make_devices() {
    mount -t tmpfs -o mode=755 tmpfs dev
    cp -a /dev/{null,zero,full,random,urandom,tty,fd,stdin,stdout,stderr} dev/
    cp -a /dev/null dev/console
    mkdir -m 1777 dev/pts dev/shm
    mount -t devpts -o newinstance,ptmxmode=666,gid=5,mode=620 devpts dev/pts
    ln -s pts/ptmx dev/ptmx
}

add_shared_device() { make_node dev/sdb1; }

# Without the capability to reboot, systemd exits at the end of a shutdown, which switches the host off.
boot_image() {
    exec env -i container=lab \
        setpriv --bounding-set -sys_time,-sys_module,-sys_boot,-syslog,-mac_admin,-sys_rawio,-mknod \
        /lib/systemd/systemd --system --unit=multi-user.target --show-status=false
}
