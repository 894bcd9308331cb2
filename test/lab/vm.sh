#!/bin/bash
# Debian 12 virtual machines in a network namespace with no route out: the nodes alice and bob, and
# dave, a client that needs a kernel with NFS or VLANs. As root.
#
#   vm.sh build                  build the disk images, unless they are up to date
#   vm.sh up                     create the network and the BMCs, and power on the nodes with new disks
#   vm.sh down                   power off all, remove their disks and the network
#   vm.sh run HOST COMMAND       run a shell command as root; standard input is passed on
#   vm.sh put HOST FILE          copy a file to the guest's home directory
#   vm.sh client COMMAND...      run a program on the network, as 198.51.100.1
#   vm.sh farm                   add the real servers w1 and w2, and the client cl behind a router
#   vm.sh in w1|w2|cl COMMAND... run a program there
#   vm.sh on|off HOST            switch the power
#   vm.sh pause|resume HOST      stop or continue the CPU and its clocks
#   vm.sh link HOST ethN up|down connect or disconnect a port at the switch
#   vm.sh cable HOST ethN on|off plug or unplug a cable; unlike with link, the guest loses the carrier
#
#          eth0 (LAN)    eth1 (replication)  eth2 (ssh)        BMC (IPMI, admin/SECRET)
#   alice  198.51.100.5  203.0.113.5/25      203.0.113.205/25  198.51.100.60
#   bob    198.51.100.6  203.0.113.6/25      203.0.113.206/25  198.51.100.61
#   dave   198.51.100.9  203.0.113.9/25      203.0.113.209/25
#   w1     198.51.100.7  203.0.113.7/25      default route: 203.0.113.100
#   w2     198.51.100.8  203.0.113.8/25
#   cl     192.0.2.10 to 192.0.2.29, behind 198.51.100.1
#
# w1, w2 and cl are network namespaces of this machine, because emulation is slow.
# Each guest has an empty /dev/vdb, an i6300esb watchdog, and the unconfigured ports eth3 and eth4 on a
# switch that passes VLAN tags. The nodes share /dev/vdc. Consoles are logged to $VM_DIR/HOST.console.
# VM_DIR defaults to target/vm. VM_ACCEL=kvm replaces software emulation, which runs anywhere.
set -euo pipefail
self=$(readlink -f "$0")
dir=$(realpath -m "${VM_DIR:-${self%/*/*/*}/target/vm}")
namespace=heartbeat-vm-$(cksum <<<"$dir" | cut -d' ' -f1)
# Without address randomisation, the emulator reuses translated code between processes.
kernel_line='root=/dev/vda console=ttyS0 loglevel=4 net.ifnames=0 norandmaps nokaslr mitigations=off tsc=reliable'
# The kernel panics if the emulator stalls while it tests the timer interrupt.
kernel_line+=' no_timer_check'
# The bridge of each guest's eth0, eth1 and so on.
switches=(eth0 eth1 eth2 trunk trunk)
# The guests reach no mirror, so the image has every package that a test installs.
packages='linux-image-amd64 systemd-sysv udev dbus ifupdown iproute2 iputils-arping iputils-ping
    openssh-server openssl procps psmisc e2fsprogs curl logrotate nftables
    drbd-utils postgresql resource-agents fence-agents ipmitool ipvsadm ldirectord python3
    lvm2 nfs-kernel-server ifenslave'

die() {
    echo "${0##*/}: $*" >&2
    exit 2
}

number() {
    case $1 in
        alice) echo 5 ;;
        bob) echo 6 ;;
        dave) echo 9 ;;
        *) die "no host $1; there are alice, bob and dave" ;;
    esac
}

client() { ip netns exec "$namespace" "$@"; }

# alive NAME: whether NAME.pid names a process of this lab, and not a reused pid.
alive() { [ -s "$dir/$1.pid" ] && grep -qsaF "$dir/$1" "/proc/$(<"$dir/$1.pid")/cmdline"; }

terminate() {
    ! alive "$1" || kill -9 "$(<"$dir/$1.pid")" 2>/dev/null || ! alive "$1"
    while alive "$1"; do sleep 0.1; done
}

monitor() { echo "$2" | socat - "UNIX-CONNECT:$dir/$1.monitor" >/dev/null; }

run() {
    client ssh -F none -i "$dir/key" -o IdentitiesOnly=yes -o BatchMode=yes -o StrictHostKeyChecking=no \
        -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR -o ConnectTimeout=20 -o ServerAliveInterval=10 \
        -o KexAlgorithms=curve25519-sha256 -o ControlMaster=auto -o ControlPersist=60 \
        -o "ControlPath=/run/$namespace.$1" "root@203.0.113.20$(number "$1")" "$2"
}

install_debian() {
    local root=$1 mirror
    # shellcheck disable=SC2016 # Expanded by apt-get.
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Identifier: Packages' | sed -n 1p)
    [ -n "$mirror" ] || die "no Debian mirror is known; run apt-get update"
    unshare --mount debootstrap --variant=minbase bookworm "$root" "$mirror"
    printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d"
    # A small initramfs boots much faster under emulation.
    echo MODULES=list | install -Dm644 /dev/stdin "$root/etc/initramfs-tools/conf.d/lab"
    printf '%s\n' virtio_pci virtio_blk ext4 crc32c_generic |
        install -Dm644 /dev/stdin "$root/usr/share/initramfs-tools/modules.d/lab"
    printf 'APT::Get::Assume-Yes 1;\nAPT::Install-Recommends 0;\n' >"$root/etc/apt/apt.conf.d/99lab"
    DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8 unshare --mount --pid --fork --mount-proc="$root/proc" \
        chroot "$root" sh -ec "
            apt-get update
            apt-get install -o Dpkg::Options::=--force-unsafe-io ${packages//$'\n'/}
            apt-get clean
            rm -r /var/lib/apt/lists/*
            systemctl mask apt-daily.timer apt-daily-upgrade.timer e2scrub_reap.service \
                ipvsadm.service ldirectord.service
            systemctl disable nfs-server.service nfs-client.target rpcbind.service rpcbind.socket"
    rm "$root/etc/ha.d/ldirectord.cf"
    rm -f "$root/usr/sbin/policy-rc.d" "$root/etc/hostname" "$root/var/lib/dbus/machine-id"
    : >"$root/etc/machine-id"
    : >"$root/etc/resolv.conf"
}

build() {
    local root=$dir/root recipe host n home
    recipe=$({ echo "$packages" && declare -f install_debian build; } | cksum)
    [ "$(cat "$dir/recipe" 2>/dev/null)" != "$recipe" ] || return 0
    mkdir -p "$dir"
    rm -rf --one-file-system "$root" "$dir"/{recipe,key,key.pub,*.base}
    install_debian "$root"
    echo '/dev/vda / ext4 defaults 0 1' >"$root/etc/fstab"
    printf '127.0.0.1 localhost\n198.51.100.5 alice\n198.51.100.6 bob\n' >"$root/etc/hosts"
    ssh-keygen -q -t ed25519 -N '' -C lab -f "$dir/key"
    home=$root$(chroot "$root" sh -c 'echo ~root')
    install -Dm600 "$dir/key.pub" "$home/.ssh/authorized_keys"
    install -m600 "$dir/key" "$home/.ssh/id_ed25519"
    echo 'StrictHostKeyChecking accept-new' >"$home/.ssh/config"
    cp -L "$root/vmlinuz" "$root/initrd.img" "$dir"
    for host in alice bob dave; do
        n=$(number $host)
        echo $host >"$root/etc/hostname"
        printf 'auto %s\niface %s inet static\n  address %s\n' eth0 eth0 "198.51.100.$n/24" \
            eth1 eth1 "203.0.113.$n/25" eth2 eth2 "203.0.113.20$n/25" >"$root/etc/network/interfaces"
        mke2fs -qF -t ext4 -d "$root" "$dir/$host.base" 4G
    done
    rm -rf --one-file-system "$root"
    echo "$recipe" >"$dir/recipe"
}

create_network() {
    local host i
    ip netns add "$namespace"
    client ip link set lo up
    for i in 0 1 2; do
        client ip link add eth$i address 52:54:00:00:01:0$i up type bridge
    done
    client ip link add trunk up type bridge
    for host in alice bob dave; do
        for i in "${!switches[@]}"; do
            client ip tuntap add "$host$i" mode tap
            client ip link set "$host$i" up master "${switches[i]}"
        done
    done
    client ip address add 198.51.100.1/24 dev eth0
    client ip address add 203.0.113.129/25 dev eth2
}

# plug NAME INTERFACE ADDRESS: connects a namespace to the bridge with the interface's name.
plug() {
    client ip link add name "$1-$2" up master "$2" type veth peer name "$2" netns "$namespace-$1"
    ip -n "$namespace-$1" address add "$3" dev "$2"
    ip -n "$namespace-$1" link set "$2" up
}

farm() {
    local name n=7
    for name in w1 w2 cl; do
        ip netns add "$namespace-$name"
        ip -n "$namespace-$name" link set lo up
    done
    for name in w1 w2; do
        plug $name eth0 198.51.100.$n/24
        plug $name eth1 203.0.113.$n/25
        ip -n "$namespace-$name" address add 2001:db8::$n/64 dev eth0 nodad
        ip -n "$namespace-$name" route add default via 203.0.113.100
        ip netns exec "$namespace-$name" sysctl -qw net.ipv4.conf.{all,eth0,eth1}.rp_filter=0
        ip netns exec "$namespace-$name" python3 "${self%/*}/traffic.py" serve $name "$dir" \
            </dev/null >"$dir/$name.log" 2>&1 &
        n=$((n + 1))
    done
    client ip link add eth3 up type bridge
    client ip address add 192.0.2.1/24 dev eth3
    client ip address add 2001:db8::1/64 dev eth0 nodad
    client sysctl -qw net.ipv4.ip_forward=1
    plug cl eth3 192.0.2.10/24
    seq -f 'address add 192.0.2.%g/24 dev eth3' 11 29 | ip -n "$namespace-cl" -batch -
    ip -n "$namespace-cl" route add default via 192.0.2.1
}

start_bmc() {
    local host=$1 address=$2 state=$dir/$1-bmc
    mkdir -p "$state"
    client ip address add "$address/24" dev eth0
    cat >"$state/lan.conf" <<END
name "$host"
set_working_mc 0x20
startlan 1
 addr $address 623
 priv_limit admin
 allowed_auths_admin md5
 guid 00112233445566778899aabbccddeeff
endlan
chassis_control "$self chassis $host"
user 2 true "admin" "SECRET" admin 10 md5
END
    printf '%s\n' 'mc_setbmc 0x20' 'mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02' \
        'mc_enable 0x20' >"$state/commands"
    VM_DIR=$dir ip netns exec "$namespace" ipmi_sim -n -c "$state/lan.conf" -f "$state/commands" \
        -s "$state" </dev/null >"$state/log" 2>&1 &
    echo $! >"$state.pid"
}

# chassis HOST REQUEST...: called by the BMC.
chassis() {
    case "${*:2}" in
        'get power') if alive "$1"; then echo power:1; else echo power:0; fi ;;
        'set power 0') power_off "$1" && echo "$1" >>"$dir/fenced" ;;
        'set power 1') power_on "$1" ;;
    esac
}

power_on() {
    local host=$1 n i cards=() shared=()
    n=$(number "$host")
    ! alive "$host" || return 0
    [ "$host" = dave ] || shared=(-drive "file=$dir/shared.data,if=virtio,format=raw,file.locking=off")
    for i in "${!switches[@]}"; do
        cards+=(-netdev "tap,id=eth$i,ifname=$host$i,script=no,downscript=no"
            -device "virtio-net-pci,netdev=eth$i,mac=52:54:00:00:0$n:0$i,romfile=")
    done
    client qemu-system-x86_64 -accel "${VM_ACCEL:-tcg}" -m 1536 -nodefaults -display none -daemonize \
        -pidfile "$dir/$host.pid" -monitor "unix:$dir/$host.monitor,server,nowait" \
        -chardev "file,id=console,path=$dir/$host.console,append=on" -serial chardev:console \
        -kernel "$dir/vmlinuz" -initrd "$dir/initrd.img" -append "$kernel_line" \
        -drive "file=$dir/$host.disk,if=virtio" -drive "file=$dir/$host.data,if=virtio,format=raw" \
        "${shared[@]}" -device virtio-rng-pci -device i6300esb "${cards[@]}"
}

power_off() {
    terminate "$1"
    ssh -F none -o "ControlPath=/run/$namespace.$1" -O exit "$1" 2>/dev/null || true
}

up() {
    local host
    [ -e "$dir/recipe" ] || die "no images in $dir; run: $0 build"
    down
    rm -f "$dir"/*.console
    : >"$dir/fenced"
    create_network
    start_bmc alice 198.51.100.60
    start_bmc bob 198.51.100.61
    for host in alice bob dave; do
        qemu-img create -q -f qcow2 -F raw -b "$dir/$host.base" "$dir/$host.disk"
        truncate -s 256M "$dir/$host.data"
    done
    truncate -s 256M "$dir/shared.data"
    power_on alice
    power_on bob
}

down() {
    local host
    for host in alice bob dave; do
        terminate $host-bmc
        power_off $host
        rm -f "$dir/$host.disk" "$dir/$host.data"
    done
    rm -f "$dir/shared.data"
    for host in w1 w2 cl; do
        [ -e "/run/netns/$namespace-$host" ] || continue
        ip netns pids "$namespace-$host" | xargs -r kill || true
        ip netns delete "$namespace-$host"
        rm -f "$dir/$host.sick"
    done
    [ ! -e "/run/netns/$namespace" ] || ip netns delete "$namespace"
}

# Files in the directory get deleted, so it must be new, empty or made by this script.
claim_directory() {
    mkdir -p "$dir"
    [ -e "$dir/.vm-lab" ] || [ -z "$(ls -A "$dir")" ] || die "$dir has other files; set VM_DIR to a new directory"
    : >"$dir/.vm-lab"
}

case $#:${1:-} in
    1:build | 1:up | 1:farm | 1:down)
        claim_directory
        "$1"
        ;;
    3:run) run "$2" "$3" ;;
    3:put) run "$2" "cat >'${3##*/}'" <"$3" ;;
    *:client) exec ip netns exec "$namespace" "${@:2}" ;;
    *:in) exec ip netns exec "$namespace-$2" "${@:3}" ;;
    2:on) power_on "$2" ;;
    2:off) power_off "$2" ;;
    2:pause) monitor "$2" stop ;;
    2:resume) monitor "$2" cont ;;
    4:link) client ip link set "$2${3#eth}" "$4" ;;
    4:cable) monitor "$2" "set_link $3 $4" ;;
    *:chassis) chassis "${@:2}" ;;
    *)
        sed -n '2,/^set /s/^# \?//p' "$0" >&2
        exit 2
        ;;
esac
