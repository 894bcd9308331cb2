#!/bin/bash
# Provides other major versions of PostgreSQL for the tests. Debian 12 has only version 15, so these are
# conda-forge's builds, in Debian's layout and, for LayoutIT, in PGDG's. They are kept in target/postgresql,
# and are not installed.
#
#   test/lab/postgresql.sh fetch VERSION...        without micromamba, it only says so
#   test/lab/postgresql.sh run VERSION COMMAND...  the command sees that version as installed; needs root
set -eu
cd "$(dirname "$0")/../.."

versions=$PWD/target/postgresql

fetch() { # fetch VERSION DIRECTORY PREFIX
    local result=$versions/$2 prefix=$3
    [ ! -e "$result" ] || return 0
    if ! command -v micromamba >/dev/null; then
        echo "${0##*/}: micromamba is missing; install it to test PostgreSQL $1" >&2
        return 0
    fi

    umask 022
    local root=$result.partial
    rm -rf "$root"
    mkdir -p "$root"
    micromamba create --quiet --yes --always-copy --override-channels --channel conda-forge \
        --prefix "$root$prefix" --relocate-prefix "$prefix" "postgresql=$1"
    if [ "$2" = "$1" ]; then adapt_to_debian "$1" "$root" "$prefix"; fi
    # Moved last, so that an interrupted download is repeated.
    mv "$root" "$result"
}

adapt_to_debian() {
    local root=$2 prefix=$3
    mkdir -p "$root/usr/share/postgresql"
    ln -s "$prefix/share" "$root/usr/share/postgresql/$1"
    # Debian's clients look for the socket in this directory, and conda-forge's in /tmp.
    for client in psql vacuumdb; do
        mv "$root$prefix/bin/$client"{,.real}
        # shellcheck disable=SC2016 # Expanded by the wrapper.
        printf '#!/bin/sh\nPGHOST=${PGHOST:-/var/run/postgresql} exec "$0.real" "$@"\n' >"$root$prefix/bin/$client"
        chmod 755 "$root$prefix/bin/$client"
    done
}

# The mounts exist only for the command and the lab hosts that it starts.
run() {
    # shellcheck disable=SC2016 # Expanded in the namespace.
    exec unshare --mount --propagation private sh -ec '
        for directory in /usr/lib/postgresql /usr/share/postgresql; do
            mount -t overlay -o "lowerdir=$0$directory:$directory" overlay "$directory"
        done
        exec "$@"' "$versions/$1" "${@:2}"
}

case ${1:-} in
    fetch)
        for version in "${@:2}"; do
            fetch "$version" "$version" "/usr/lib/postgresql/$version"
            fetch "$version" "pgdg-$version" "/usr/pgsql-$version"
        done
        ;;
    run) run "${@:2}" ;;
    *)
        sed -n '2,/^set /s/^# \?//p' "$0" >&2
        exit 2
        ;;
esac
