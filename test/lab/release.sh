#!/bin/bash
# Builds the first release from the history, for the tests that change between it and this build.
# Result: target/release/target/heartbeat. A copy without that commit has none, and those tests are skipped.
set -eu -o pipefail
cd "$(dirname "$0")/../.."
commit=18442bc
folder=target/release

[ ! -x $folder/target/heartbeat/bin/heartbeat ] || exit 0
if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
    echo "${0##*/}: commit $commit is not here; a whole clone has it" >&2
    exit 0
fi
mkdir -p $folder
git archive $commit | tar -x -C $folder
cd $folder
mvn -q -DskipTests -Dmaven.test.skip package
