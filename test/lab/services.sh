#!/bin/bash
# Builds the Debian 12 system of the tests with real services, unless it is up to date. As root.
# Nothing is installed on this machine: the lab hosts boot from overlays of the system (image.sh).
#
#   services.sh build    writes target/services/root.tar
set -euo pipefail
self=$(readlink -f "$0")
dir=$(realpath -m "${self%/*/*/*}/target/services")

# The labs reach no mirror, so the files of these stay in /var/cache/services for a reinstallation.
servers='apache2 apache2-bin bind9 docker.io haproxy mariadb-server nginx postfix postgresql-15
    redis-server samba'
clients='bind9-dnsutils curl mariadb-client postgresql-client redis-tools smbclient'
host='busybox-static dbus dnsmasq-base e2fsprogs iproute2 iputils-arping kmod logrotate nftables
    procps psmisc resource-agents rsyslog systemd-sysv'

die() {
    echo "${0##*/}: $*" >&2
    exit 2
}

# An archive, so that the owners of its files survive when target is given to a user.
bootstrap() {
    local mirror packages
    # shellcheck disable=SC2016 # Expanded by apt-get.
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Identifier: Packages' | sed -n 1p)
    [ -n "$mirror" ] || die "no Debian mirror is known; run apt-get update"
    packages="$servers $clients $host"
    # shellcheck disable=SC2016 # Expanded by the hook's shell.
    SERVERS=$servers unshare --mount mmdebstrap --variant=apt --dpkgopt=force-unsafe-io \
        --include="${packages//$'\n'/}" --skip=essential/unlink \
        --customize-hook='mkdir "$1/var/cache/services" && for name in $SERVERS; do
            cp "$1/var/cache/apt/archives/$name"_*.deb "$1/var/cache/services/$name.deb" || exit; done' \
        bookworm "$dir/root.tar" "$mirror" </dev/null
}

build() {
    local recipe
    recipe=$({ echo "$servers $clients $host" && declare -f bootstrap; } | cksum)
    [ "$(cat "$dir/recipe" 2>/dev/null)" != "$recipe" ] || return 0
    rm -rf --one-file-system "$dir"
    mkdir -p "$dir"
    bootstrap
    echo "$recipe" >"$dir/recipe"
}

case $#:${1:-} in
    1:build) build ;;
    *)
        sed -n '2,/^set /s/^# \?//p' "$0" >&2
        exit 2
        ;;
esac
