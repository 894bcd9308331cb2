# shellcheck shell=sh
# The steps of an installation, an upgrade and a removal. Sourced by the scripts of the Debian
# package, by the scriptlets of the RPM package and by install.sh of the archive.

home=/usr/lib/heartbeat4j
# The administrator's shell must not choose the daemon's JVM; only /etc/default/heartbeat does.
# shellcheck source=/dev/null
JAVA_HOME=$(
    unset JAVA_HOME
    [ ! -r /etc/default/heartbeat ] || . /etc/default/heartbeat >/dev/null 2>&1
    echo "${JAVA_HOME:-}"
) || JAVA_HOME=
export JAVA_HOME

# Runs whenever the files have been unpacked.
prepare_host() {
    mkdir -p /var/lib/heartbeat
    getent group haclient >/dev/null || add_account group --gid groupadd --system haclient
    getent passwd hacluster >/dev/null ||
        add_account passwd --uid useradd --system --no-create-home --home-dir /var/lib/heartbeat \
            --shell /bin/false --gid haclient --comment "Heartbeat System Account" hacluster
    reload_units
}

# add_account DATABASE OPTION COMMAND...: the RHEL family reserves the ID 189 for both accounts.
add_account() {
    database=$1 id_option=$2
    shift 2
    if [ -e /etc/redhat-release ] && ! getent "$database" 189 >/dev/null; then
        "$@" "$id_option" 189
    else
        "$@"
    fi
}

# The start does not wait for the caches, because the node may be replacing Heartbeat 3.
finish_installation() {
    start_if_configured
    make_caches
}

# The old version keeps running while the caches are built. A daemon that an operator has stopped
# stays stopped.
finish_upgrade() {
    make_caches
    is_running || return 0
    if is_restart_allowed; then
        echo "Restarting heartbeat; resources keep running."
        # Without systemd, "ha restart" leaves the old daemon running when a peer cannot wait, where
        # the init script would move the groups.
        "$home/bin/ha" restart --within "$restart_window" ||
            echo "heartbeat was not restarted. Correct the cause, then run: ha restart"
    fi
}

# Fails if the daemon cannot be stopped; its files must then stay.
prepare_removal() {
    control_service stop || return
    keep_firewalld_service
    rm -rf "$home"/lib/*.aot*
}

# If its configuration names a service that it does not know, firewalld discards all of it at its
# next start.
keep_firewalld_service() {
    definition=/etc/firewalld/services/heartbeat.xml
    [ ! -e $definition ] || return 0
    grep -Rqs --include='*.xml' -E "(name|service) *= *[\"']heartbeat[\"']" /etc/firewalld || return 0
    if install -D -m 644 /usr/lib/firewalld/services/heartbeat.xml $definition; then
        echo "firewalld still uses the service heartbeat, so its definition stays in $definition."
    else
        echo "firewalld still uses the service heartbeat, and will not start properly without it."
    fi
    echo "To close the port, run for each zone: firewall-cmd --permanent --zone=ZONE --remove-service=heartbeat"
}

reload_units() {
    [ ! -d /run/systemd/system ] || systemctl daemon-reload || true
}

# set_at_boot enable|disable. An ha.cf is not needed yet: without one, the daemon exits.
set_at_boot() {
    if command -v systemctl >/dev/null; then
        systemctl "$1" heartbeat.service >/dev/null 2>&1 || true
    fi
}

start_if_configured() {
    if [ -e /etc/ha.d/ha.cf ]; then
        control_service start || echo "heartbeat did not start; run ha check to find the cause."
    fi
}

# The AOT caches halve the work of every start. They are valid only for the installed files, so they
# are built here. Sets restart_window: a host that builds them slowly or not at all may also need
# more than the usual 30 s to restart, and would be fenced.
make_caches() {
    restart_window=2m
    caches_started=$(date +%s)
    if nice -n 3 "$home/lib/make-archives" && [ $(($(date +%s) - caches_started)) -le 45 ]; then
        restart_window=30s
    fi
}

is_running() {
    "$home/bin/heartbeat" -s >/dev/null 2>&1
}

# The Debian package redefines the next two functions, to follow the policy of invoke-rc.d.

# control_service start|stop
control_service() {
    if [ -d /run/systemd/system ]; then
        systemctl "$1" heartbeat.service || return
    elif [ -x /etc/init.d/heartbeat ]; then
        /etc/init.d/heartbeat "$1" || return
    elif [ "$1" = start ]; then
        echo "systemd is not running. To start the daemon, run: heartbeat"
    fi
    # The daemon may have been started by hand.
    if [ "$1" = stop ] && is_running; then "$home/bin/heartbeat" -k; fi
}

is_restart_allowed() { true; }
