#!/bin/bash
# Fetches PostgreSQL 17 into target/postgresql, for the test of a major upgrade. Debian 12 has only
# version 15, so this is conda-forge's build, in Debian's layout. Only the hosts of that test mount it.
# Without micromamba, that test is skipped.
set -eu
cd "$(dirname "$0")/../.."

result=$PWD/target/postgresql
prefix=/usr/lib/postgresql/17
[ ! -e "$result" ] || exit 0
if ! command -v micromamba >/dev/null; then
    echo "${0##*/}: micromamba is missing; install it to test a major upgrade of PostgreSQL" >&2
    exit 0
fi

umask 022
root=$result.partial
rm -rf "$root"
mkdir -p "$root/usr/share/postgresql"
micromamba create --quiet --yes --always-copy --override-channels --channel conda-forge \
    --prefix "$root$prefix" --relocate-prefix $prefix postgresql=17
ln -s $prefix/share "$root/usr/share/postgresql/17"
# Debian's clients look for the socket in this directory, and conda-forge's in /tmp.
for client in psql vacuumdb; do
    mv "$root$prefix/bin/$client"{,.real}
    # shellcheck disable=SC2016 # Expanded by the wrapper.
    printf '#!/bin/sh\nPGHOST=${PGHOST:-/var/run/postgresql} exec "$0.real" "$@"\n' >"$root$prefix/bin/$client"
    chmod 755 "$root$prefix/bin/$client"
done
# Moved last, so that an interrupted download is repeated.
mv "$root" "$result"
