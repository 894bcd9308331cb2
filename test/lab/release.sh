#!/bin/bash
# Builds the previous release from the history into target/releases/COMMIT, for the upgrade tests.
# With --deb, it builds the Debian package of that release instead: target/releases/COMMIT.deb.
# Without the commit, those tests are skipped.
set -eu -o pipefail
cd "$(dirname "$0")/../.."

# Release 4.5.0, as in PreviousRelease.java.
commit=e4348fa3 suffix=''
# The tests need neither the man pages nor the annotation processor's files for native images.
options=(-Dexec.skip -Dmaven.compiler.proc=none)
[ "${1:-}" != --deb ] || suffix=.deb options=(-Pdeb)
result=target/releases/$commit$suffix
source=$result.source
[ ! -e "$result" ] || exit 0

# Under sudo, another user owns the repository.
read_git() { git -c safe.directory="$(pwd -P)" "$@"; }

if ! read_git cat-file -e "$commit^{commit}" 2>/dev/null; then
    echo "${0##*/}: commit $commit is missing; use a full clone (git fetch --unshallow)" >&2
    exit 0
fi
rm -rf "$source"
mkdir -p "$source"
read_git archive "$commit" | tar -x -C "$source"
# In a build this short, the optimising compiler costs more than it saves.
(cd "$source" && JAVA_TOOL_OPTIONS="${JAVA_TOOL_OPTIONS:-} -XX:TieredStopAtLevel=1 -XX:+UseSerialGC" \
    mvn -q -DskipTests -Dmaven.test.skip "${options[@]}" package)
# Moved last, so that an interrupted build is repeated.
if [ -n "$suffix" ]; then
    mv "$source"/target/*.deb "$result"
else
    mv "$source/target/heartbeat" "$result"
fi
rm -rf "$source"
