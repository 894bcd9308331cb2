#!/bin/bash
# Builds every release from the history into target/releases/COMMIT, for ReleaseIT.
# With --deb, it builds the Debian package that DatabaseIT upgrades instead: target/releases/COMMIT.deb.
# Without the commit, that release's tests are skipped.
set -eu -o pipefail
cd "$(dirname "$0")/../.."

commits='18442bc 8a47d4b e0c9c8b8 3221d79b 4c4773bc 6340c86e' suffix=''
# ReleaseIT needs neither the man pages nor the annotation processor's files for native images.
options=(-Dexec.skip -Dmaven.compiler.proc=none)
[ "${1:-}" != --deb ] || commits=8a47d4b suffix=.deb options=(-Pdeb)

# Under sudo, another user owns the repository.
read_git() { git -c safe.directory="$(pwd -P)" "$@"; }

for commit in $commits; do
    result=target/releases/$commit$suffix
    source=$result.source
    [ ! -e "$result" ] || continue
    if ! read_git cat-file -e "$commit^{commit}" 2>/dev/null; then
        echo "${0##*/}: commit $commit is missing; use a full clone (git fetch --unshallow)" >&2
        continue
    fi
    rm -rf "$source"
    mkdir -p "$source"
    read_git archive "$commit" | tar -x -C "$source"
    # The first release runs Error Prone in every compilation, which does not change the classes.
    sed -i '/<arg>-Xplugin:ErrorProne .*<\/arg>/d' "$source/pom.xml"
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
done
