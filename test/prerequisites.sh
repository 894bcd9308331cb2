# shellcheck shell=bash
# Sourced by test/demo and test/run in the project's directory. It finds the build tools, obtains root
# through sudo, and installs Debian packages.

# An ordinary user's PATH lacks the directories of programs such as ip.
PATH=$PATH:/usr/sbin:/sbin

# The launchers' rule for the version of a JDK applies here too.
home=.
# shellcheck source=src/main/launcher/heartbeat-java.sh
. src/main/launcher/heartbeat-java.sh
maven_wanted=3.10

# Puts the first JDK that is new enough into JAVA_HOME and onto the PATH.
find_jdk() {
    local on_path jdk
    on_path=$(readlink -f "$(command -v javac)") || on_path=
    for jdk in "${JAVA_HOME:-}" "${on_path%/bin/javac}" "${HEARTBEAT_JVM_DIR:-/usr/lib/jvm}"/*; do
        read_java_major "$jdk"
        if [ "$java_major" -ge "$java_wanted" ] && [ -x "$jdk/bin/javac" ]; then
            export JAVA_HOME=$jdk PATH=$jdk/bin:$PATH
            return
        fi
    done
    echo "No JDK $java_wanted or newer was found in JAVA_HOME, on the PATH or in /usr/lib/jvm."
    echo "  Unpack Eclipse Temurin $java_wanted from https://adoptium.net into /usr/lib/jvm, or set JAVA_HOME to it."
    echo "  On Debian 13, you can run this instead: apt-get install openjdk-$java_wanted-jdk-headless"
    return 1
}

# Puts the first Maven that is new enough onto the PATH.
find_maven() {
    local mvn version
    for mvn in "$(command -v mvn)" "${HEARTBEAT_MAVEN_DIR:-/opt}"/*/bin/mvn; do
        [ -x "$mvn" ] || continue
        version=$("$mvn" --batch-mode --version 2>/dev/null | sed -n 's/^Apache Maven //p')
        # Without any Java, Maven cannot report its version.
        if printf '%s\n' "$maven_wanted" "${version:-$maven_wanted}" | sort -CV; then
            [ "$mvn" = "$(command -v mvn)" ] || PATH=${mvn%/mvn}:$PATH
            return
        fi
    done
    echo "No Maven $maven_wanted or newer was found on the PATH or in /opt."
    echo "  Unpack it from https://maven.apache.org/download.cgi into /opt, or add its bin directory to the PATH."
    return 1
}

# Says how to get each build tool that is missing, and then fails.
find_build_tools() {
    local status=0
    find_jdk || status=1
    find_maven || status=1
    return $status
} >&2

is_root() { [ "$(id -u)" = 0 ]; }

# may_sudo REASON: succeeds if sudo grants root. It gives the reason before sudo asks for a password.
may_sudo() {
    command -v sudo >/dev/null || return 1
    echo "$1 Asking sudo for it."
    sudo -n true 2>/dev/null || { [ -t 0 ] && sudo -v; }
}

# as_root COMMAND...: runs the command through sudo, which would otherwise lose the build tools.
as_root() { sudo env JAVA_HOME="$JAVA_HOME" PATH="$PATH" "$@"; }

# hand_back DIRECTORY...: gives what root has built in a user's checkout to that user. The files of a
# build that runs beside this one may vanish meanwhile.
hand_back() {
    if is_root && [ ! -O . ]; then
        chown -f --reference=. target || true
        chown -Rf --reference=. "$@" || true
    fi
}

# confirm QUESTION: asks on a terminal, and succeeds without one.
confirm() {
    local answer
    [ -t 0 ] || return 0
    read -r -p "$1 [Y/n] " answer
    [[ $answer =~ ^([yY].*)?$ ]]
}

# apt_install PACKAGE...: installs them as root, or else through sudo.
apt_install() {
    local run=(as_root)
    ! is_root || run=(env)
    "${run[@]}" apt-get update -qq &&
        "${run[@]}" DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@"
}
