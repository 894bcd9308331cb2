#!/bin/bash
# Starts systemd as process 1 of a lab host (LAB_INIT=systemd). Its only services are that of the
# heartbeat package and those that a test puts into /etc/systemd/system. It sees only the host's
# processes, mounts and cgroup, and cannot change the machine's clock, modules or kernel settings.
set -eu

units=/usr/lib/systemd/system
# Hide the real machine's generators and units, which would otherwise start here.
mount -t tmpfs tmpfs /usr/lib/systemd/system-generators
heartbeat=$(cat "$units/heartbeat.service" 2>/dev/null || true)
mount -t tmpfs tmpfs "$units"
[ -z "$heartbeat" ] || printf '%s\n' "$heartbeat" >"$units/heartbeat.service"
rm -rf /etc/systemd/system
mkdir -p /etc/systemd/system
for target in basic sysinit multi-user network network-online time-sync shutdown; do
    printf '[Unit]\nDescription=%s\n' "$target" >"$units/$target.target"
done
: >/etc/machine-id
if [ -n "${HEARTBEAT_LAZY_JIT:-}" ]; then
    mkdir -p /run/systemd/system.conf.d
    printf '[Manager]\nDefaultEnvironment=HEARTBEAT_LAZY_JIT=1\n' >/run/systemd/system.conf.d/lab.conf
fi

mount -t tmpfs tmpfs /sys/fs/cgroup
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mount --bind /proc/sys /proc/sys
mount --bind /proc/sys/net /proc/sys/net # It is the host's own.
mount -o remount,bind,ro /proc/sys
mount --bind /dev/null /dev/console

exec env -i container=lab PATH="$PATH" \
    setpriv --bounding-set -sys_time,-sys_module,-sys_boot,-syslog,-mac_admin \
    /lib/systemd/systemd --system --unit=multi-user.target --log-target=null --show-status=false
