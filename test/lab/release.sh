#!/bin/bash
# Builds every release from the history into target/releases/COMMIT, for ReleaseIT.
# Without the commit, that release's tests are skipped; with CI=true that is an error.
set -eu -o pipefail
cd "$(dirname "$0")/../.."

for commit in 18442bc 8a47d4b; do
    result=target/releases/$commit
    source=$result.source
    [ ! -x $result/bin/heartbeat ] || continue
    if [ "${CI:-}" = true ] && [ "$(git rev-parse --is-shallow-repository)" = true ]; then
        git fetch --quiet --unshallow
    fi
    if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
        echo "${0##*/}: commit $commit is missing; use a full clone (git fetch --unshallow)" >&2
        [ "${CI:-}" != true ] || exit 1
        continue
    fi
    rm -rf $source $result
    mkdir -p $source
    git archive $commit | tar -x -C $source
    (cd $source && mvn -q -DskipTests -Dmaven.test.skip package)
    # Moved last, so that an interrupted build is repeated.
    mv $source/target/heartbeat $result
    rm -rf $source
done
