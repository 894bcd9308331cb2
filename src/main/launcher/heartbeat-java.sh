# shellcheck shell=sh
# Sourced by the launchers, which set "home" to the parent of bin. Finds Java 25 or newer without
# starting a JVM, and runs a heartbeat4j class with it.

java_wanted=25
: "${home:?}"

# Sets java_major to the version of the JDK or JRE in directory $1, or to 0 if there is none.
# Reading its "release" file avoids starting a JVM.
read_java_major() {
    java_major=0
    [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 0
    while IFS='=' read -r java_key java_value; do
        if [ "$java_key" = JAVA_VERSION ]; then
            java_value=${java_value#\"}
            java_major=${java_value%%[!0-9]*}
            [ -n "$java_major" ] || java_major=0
            return 0
        fi
    done <"$1/release"
}

# Sets java and java_home to the JVM to use: JAVA_HOME, the bundled runtime, the PATH, /usr/lib/jvm.
find_java() {
    java_on_path=$(command -v java 2>/dev/null) && java_on_path=$(readlink -f "$java_on_path")
    for java_home in "${JAVA_HOME:-}" "$home/runtime" "${java_on_path%/bin/java}" \
        "${HEARTBEAT_JVM_DIR:-/usr/lib/jvm}"/*; do
        [ -n "$java_home" ] || continue
        read_java_major "$java_home"
        if [ "$java_major" -ge "$java_wanted" ]; then
            java=$java_home/bin/java
            return 0
        fi
    done
    echo "${0##*/}: no Java $java_wanted or newer found. Install openjdk-25-jre-headless" \
        "(or Temurin 25), or set JAVA_HOME to one." >&2
    if [ -n "${SUDO_USER:-}" ] && [ -z "${JAVA_HOME:-}" ]; then
        echo "${0##*/}: sudo removes JAVA_HOME; to keep it, use: sudo --preserve-env=JAVA_HOME $0" >&2
    fi
    exit 1
}

# Keeps settings meant for other Java programs from changing a command's output.
forget_java_settings() {
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS CLASSPATH
}

# Sets class_path to all jars, with heartbeat4j's first because it is searched most. All commands
# use the same class path, because an AOT cache is valid for only one.
set_class_path() {
    class_path=
    for jar in "$home"/lib/heartbeat4j-*.jar; do
        class_path=$jar
    done
    if [ ! -r "$class_path" ]; then
        echo "${0##*/}: no heartbeat4j jar in $home/lib; the installation is incomplete." >&2
        exit 1
    fi
    own_jar=$class_path
    for jar in "$home"/lib/*.jar; do
        # Copying a new version over an old one leaves the old jar behind.
        case $jar in "$home"/lib/heartbeat4j-*) [ "$jar" = "$own_jar" ] || continue ;; esac
        # Earlier releases shipped Logback, a second SLF4J provider, and these older libraries.
        case ${jar##*/} in
        logback-* | bcprov-*[0-9].jar | bcprov*-1.8[26]-trimmed.jar) continue ;;
        commons-codec-1.19.0.jar | commons-exec-1.5.0.jar | commons-io-2.20.0.jar) continue ;;
        commons-lang3-3.18.0.jar | error_prone_annotations-2.41.0.jar | gson-2.13.2.jar) continue ;;
        jedis-7.5.3.jar | slf4j-api-2.0.17.jar) continue ;;
        error_prone_annotations-2.53.0.jar | httpcore5-5.4.4.jar) continue ;;
        esac
        class_path=$class_path:$jar
    done
}

# Sets archive to the JVM option for AOT cache $1, which speeds up startup. The daemon has one cache,
# and the commands share another. A cache is used only if neither it nor its inputs have changed since
# lib/make-archives wrote its checksum file, because a damaged cache crashes the JVM, even with
# -XX:+VerifySharedSpaces. HEARTBEAT_MAKE_ARCHIVE is "record" or "verify" for that script's own JVMs.
set_archive() {
    archive=-Xshare:auto
    case ${HEARTBEAT_MAKE_ARCHIVE:-} in
    record) archive=-XX:AOTCacheOutput=$training_directory/$1.aot ;;
    verify)
        archive=-XX:AOTCache=$training_directory/$1.aot
        archive_options="$archive_options -XX:AOTMode=on --dry-run"
        jvm_log=-Xlog:all=warning:stderr
        ;;
    *)
        if { read -r checksums <"$home/lib/$1.aot.cksum" &&
            [ "$(cksum <"$home/lib/$1.aot") $(checksum_of_inputs)" = "$checksums" ]; } 2>/dev/null; then
            archive=-XX:AOTCache=$home/lib/$1.aot
        fi
        ;;
    esac
}

# Prints one checksum of the inputs of a cache: the jars, the launchers with their JVM options, and the
# JVM's version. The JVM itself compares only the size and the time of a jar, which two builds can
# share, and some builds of Java 25 do not compare them at all (JDK-8377932).
checksum_of_inputs() {
    # The order of the jars must not depend on the caller's locale.
    LC_ALL=C sh -c 'cd "$0/lib" && exec cksum ./*.jar heartbeat-java.sh ../bin/heartbeat -' "$home" \
        <"$java_home/release" | cksum
}

# Holds the caches until they are verified.
training_directory=$home/lib/training.aot.d

# By default an AOT cache holds machine code for the CPU that built it, which crashes on an older
# one.
archive_options="-XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching"

# With the profiles of the training run, the JVM would queue thousands of methods for compilation at
# startup, ahead of those that the heartbeats need.
archive_options="$archive_options -XX:-AOTRecordTraining -XX:-AOTReplayTraining"

# The JVM logs errors to standard error, except those about CDS and AOT caches.
jvm_log="-Xlog:all=error,cds*=off,aot*=off:stderr"

# run_tool CLASS ARGUMENT...: execs a short-lived command.
run_tool() {
    find_java
    forget_java_settings
    set_archive commands
    # ha plan simulates every node: 16 nodes with 500 groups need about 50 MB for each of two models.
    tool_heap=64
    case ${2:-} in plan | apply | node | serve) tool_heap=256 ;; esac
    terminal_out=false
    terminal_err=false
    [ -t 1 ] && terminal_out=true
    [ -t 2 ] && terminal_err=true
    # shellcheck disable=SC2086 # Several options.
    exec "$java" $archive_options "$archive" -Xlog:disable "$jvm_log" \
        -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData "-Xmx${tool_heap}m" --enable-native-access=ALL-UNNAMED \
        -Dheartbeat.command="$0" -Dheartbeat.home="$home" \
        -Dheartbeat.terminal="$terminal_out" -Dheartbeat.terminal.err="$terminal_err" \
        -cp "$class_path" "$@"
}
