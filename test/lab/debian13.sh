#!/bin/bash
# Debian 13 for the tests of other platforms. As root, on amd64.
#
#   debian13.sh build            build both systems, unless they are up to date
#   debian13.sh run COMMAND...   run a program with Debian 13 as its root file system, so that the hosts
#                                of its labs are Debian 13 too; this machine's files are below /machine
#   debian13.sh boot             on the second host of a lab (hosts.sh): replace the host by an emulated
#                                arm64 guest with the same address, and run until the power is cut
#   debian13.sh ssh COMMAND      on the switch of that lab: run a shell command on the guest as root;
#                                standard input is passed on
#
# The guest is called bob. It has the watchdog softdog, and forgets all changes when it is switched off.
# "boot" prints the guest's console, and the name of the terminal that is connected to its /dev/hvc0.
# The systems are kept in target/debian13.
set -euo pipefail
self=$(readlink -f "$0")
dir=$(realpath -m "${self%/*/*/*}/target/debian13")
guest_address=198.51.100.6

# The labs reach no mirror, so each system has every package that a test needs.
common_packages='systemd-sysv iproute2 iputils-arping iputils-ping nftables procps openssh-server
    openjdk-25-jre-headless'
amd64_packages="$common_packages heartbeat cluster-glue resource-agents curl kmod logrotate man-db
    nginx postgresql sudo tcpdump"
arm64_packages="$common_packages linux-image-cloud-arm64 mawk"

die() {
    echo "${0##*/}: $*" >&2
    exit 2
}

# bootstrap ROOT PACKAGES OPTION...
bootstrap() {
    local mirror
    # shellcheck disable=SC2016 # Expanded by apt-get.
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Identifier: Packages' | sed -n 1p)
    [ -n "$mirror" ] || die "no Debian mirror is known; run apt-get update"
    unshare --mount mmdebstrap --include="${2//$'\n'/}" "${@:3}" trixie "$1" "$mirror" </dev/null
    : >"$1/etc/resolv.conf"
    : >"$1/etc/machine-id"
}

# An archive, so that the owners of its files survive when target is given to a user.
build_amd64() {
    bootstrap "$1/root" "$amd64_packages" --variant=apt --dpkgopt=force-unsafe-io
    tar -C "$1/root" --numeric-owner -cf "$1/root.tar" .
}

# The packages are only unpacked, because their scripts would have to run under emulation.
build_arm64() {
    local root=$1/root
    bootstrap "$root" "$arm64_packages" --variant=extract --architectures=arm64 --include='?essential'
    ssh-keygen -q -t ed25519 -N '' -C lab -f "$1/key"
    configure_guest "$root" "$1/key"
    mv "$root"/boot/vmlinuz-* "$1/vmlinuz"
    mke2fs -qF -t ext4 -d "$root" "$1/disk" 1G
}

# configure_guest ROOT KEY: does the essential work of the packages' scripts, and sets up the network.
configure_guest() (
    local unit
    cd "$1"
    cp usr/share/base-passwd/passwd.master etc/passwd
    cp usr/share/base-passwd/group.master etc/group
    cp usr/share/libc-bin/nsswitch.conf etc/
    ln -s mawk usr/bin/awk
    mkdir -p opt usr/local/{bin,sbin}
    depmod -b . "$(ls usr/lib/modules)"
    printf '%s\n' virtio_net softdog >etc/modules-load.d/lab.conf
    echo bob >etc/hostname
    printf '127.0.0.1 localhost\n198.51.100.5 alice\n%s bob\n' $guest_address >etc/hosts
    # The time-to-live by which the lab's client recognises the second host.
    echo net.ipv4.ip_default_ttl=66 >etc/sysctl.d/lab.conf
    install -Dm600 "$2.pub" root/.ssh/authorized_keys
    install -m600 "$2" etc/ssh/ssh_host_ed25519_key
    : >etc/ssh/sshd_config
    cat >etc/systemd/system/lab.service <<END
[Service]
ExecStartPre=ip address add $guest_address/24 brd + dev eth0
ExecStartPre=ip link set eth0 up
ExecStart=/usr/sbin/sshd -D
RuntimeDirectory=sshd
END
    mkdir -p etc/systemd/system/multi-user.target.wants
    ln -s ../lab.service etc/systemd/system/multi-user.target.wants/
    # These would only prolong the boot.
    for unit in getty.target ldconfig.service systemd-{hwdb-update,journal-catalog-update,logind}.service \
        systemd-{udevd,udev-trigger}.service systemd-udevd-{control,kernel}.socket; do
        ln -s /dev/null "etc/systemd/system/$unit"
    done
    rm usr/lib/systemd/system-generators/*
)

# build ARCHITECTURE RECIPE: builds one system, unless it was built from the same recipe.
build() {
    local system=$dir/$1 recipe
    recipe=$({ echo "$2" && declare -f bootstrap "build_$1"; } | cksum)
    [ "$(cat "$system/recipe" 2>/dev/null)" != "$recipe" ] || return 0
    rm -rf --one-file-system "$system"
    mkdir -p "$system"
    "build_$1" "$system"
    rm -rf --one-file-system "$system/root"
    echo "$recipe" >"$system/recipe"
}

need_system() { [ -s "$dir/$1/recipe" ] || die "no system in $dir/$1; run: $0 build"; }

# The root file system is a new copy in memory. Not chroot, because the hosts of a lab are entered through
# their mount namespaces.
run() {
    mkdir -p "$dir/amd64/root"
    # shellcheck disable=SC2016 # Expanded in the new namespace.
    exec unshare --mount bash -euc '
        working=$(pwd -P)
        mount -t tmpfs tmpfs "$0"
        tar -C "$0" --numeric-owner -xf "$0.tar"
        for directory in dev proc sys; do mount --rbind "/$directory" "$0/$directory"; done
        mkdir "$0/machine"
        pivot_root "$0" "$0/machine"
        cd "/machine$working"
        exec /usr/bin/env -u JAVA_HOME -u TMPDIR PATH=/usr/sbin:/usr/bin "$@"' "$dir/amd64/root" "$@"
}

boot() {
    [[ $(ip -o address show to $guest_address) = *' eth0 '* ]] || die "this is not the second host of a lab"
    ip -batch - <<END
address flush dev eth0
link add guest type bridge mcast_snooping 0
tuntap add tap0 mode tap
link set eth0 master guest
link set tap0 master guest up
link set guest addrgenmode none up
END
    # The kernel has NVMe and ext4 built in, and so needs no initramfs. Without address randomisation,
    # the emulator reuses translated code between processes.
    exec qemu-system-aarch64 -machine virt -cpu cortex-a72 -m 1536 -nodefaults -display none \
        -kernel "$dir/arm64/vmlinuz" -serial stdio \
        -append 'root=/dev/nvme0n1 rw rootwait console=ttyAMA0 quiet norandmaps nokaslr mitigations=off
            systemd.default_timeout_start_sec=600' \
        -drive "id=disk,file=$dir/arm64/disk,if=none,format=raw,snapshot=on" -device nvme,drive=disk,serial=lab \
        -netdev tap,id=eth0,ifname=tap0,script=no,downscript=no \
        -device virtio-net-pci,netdev=eth0,mac=52:54:00:00:00:06,romfile= \
        -chardev pty,id=cable -device virtio-serial-pci -device virtconsole,chardev=cable
}

guest_ssh() {
    [ -e /proc/sys/net/ipv4/conf/p2e0 ] || die "this is not the switch of a lab"
    # All commands share one connection. The path of its socket must be short.
    cd "$dir/arm64"
    exec ssh -F none -i key -o IdentitiesOnly=yes -o BatchMode=yes -o StrictHostKeyChecking=no \
        -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR -o ConnectTimeout=60 \
        -o KexAlgorithms=curve25519-sha256 -o ControlMaster=auto -o ControlPersist=yes \
        -o ControlPath=ssh root@$guest_address "$1"
}

case $#:${1:-} in
    1:build)
        build amd64 "$amd64_packages"
        build arm64 "$arm64_packages $(declare -f configure_guest)"
        ;;
    *:run)
        need_system amd64
        run "${@:2}"
        ;;
    1:boot)
        need_system arm64
        boot
        ;;
    2:ssh) guest_ssh "$2" ;;
    *)
        sed -n '2,/^set /s/^# \?//p' "$0" >&2
        exit 2
        ;;
esac
