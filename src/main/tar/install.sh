#!/bin/sh
# Installs, upgrades or removes heartbeat4j, with the paths and steps of the packages.
#
# The archive has the files below "root" and lists them in "manifest", one per line, as
# "MODE SHA256 PATH" or "link TARGET PATH". A copy of the manifest records what is installed.
set -eu
PATH=$PATH:/usr/sbin:/usr/bin:/sbin:/bin
umask 022

version=@version@
machine=@machine@
glibc_min=@glibc@
home=/usr/lib/heartbeat4j
installed=$home/manifest
archive=$(dirname "$(readlink -f "$0")")
init_script=/etc/init.d/heartbeat
# Marks a copy that is not yet in place. Logrotate and run-parts ignore such names.
pending=.new~

usage() {
    cat <<END
usage: $0 [--remove]

Installs heartbeat4j $version with its Java runtime, or upgrades an earlier installation from an
archive. A running daemon is restarted while its resources keep running. Files that you have
changed in /etc are kept.

  --remove  stop the daemon, which moves its groups to a peer, and remove the program;
            the configuration, /var/lib/heartbeat and the logs stay
END
}

fail() {
    echo "${0##*/}: $*" >&2
    exit 1
}

install_or_upgrade() {
    [ -d "$archive/root" ] || fail "run the install.sh of an unpacked archive; this copy only supports --remove"
    check_platform
    check_archive
    [ -e $installed ] || check_no_manual_installation
    check_no_foreign_files

    # All copies are made first, so that a full disk leaves the old version intact.
    trap delete_copies EXIT
    trap 'exit 1' HUP INT TERM
    for_each_new copy_file
    for_each_new rename_copy
    trap - EXIT
    load_functions
    prepare_host
    if [ -e $installed ]; then
        new_manifest | awk 'NR == FNR { new[$3]; next } !($3 in new)' - $installed | for_each delete_file
        record_installation
        finish_upgrade
    else
        enable_service
        record_installation
        # The daemon of a manual installation may still be running.
        if is_running; then finish_upgrade; else finish_installation; fi
    fi
    echo "heartbeat4j $version is installed. To remove it, run: $home/install.sh --remove"
    [ -e /etc/ha.d/ha.cf ] || echo "To create a cluster, run: ha init NODE... --vip ADDRESS"
}

remove() {
    [ -e $installed ] || fail "heartbeat4j is not installed from an archive: there is no $installed"
    load_functions
    prepare_removal || fail "heartbeat could not be stopped, so nothing was removed"
    set_at_boot disable
    for_each delete_file <$installed
    if [ ! -e $init_script ] && command -v update-rc.d >/dev/null; then update-rc.d heartbeat remove; fi
    rm $installed
    rmdir $home 2>/dev/null || true
    reload_units
    echo "heartbeat4j is removed. Your files in /etc/ha.d, /var/lib/heartbeat and the logs were kept."
}

# --- checks, which change nothing ---------------------------------------------------------------

# The packages of both heartbeat4j and Heartbeat 3 have this command.
check_not_packaged() {
    if dpkg-query -S /usr/bin/cl_status >/dev/null 2>&1 || rpm -qf /usr/bin/cl_status >/dev/null 2>&1; then
        fail "/usr/bin/cl_status belongs to a package; upgrade or remove it with the package manager"
    fi
}

check_platform() {
    [ "$(uname -m)" = $machine ] || fail "this archive is for $machine, but this host is $(uname -m)"
    libc=$(getconf GNU_LIBC_VERSION 2>/dev/null) || libc="another C library"
    case $libc in
    "glibc "*) printf '%s\n' $glibc_min "${libc#glibc }" | sort -C -V ;;
    *) false ;;
    esac || fail "heartbeat4j needs glibc $glibc_min or newer, but this host has $libc"
    missing=
    for program in arping awk flock groupadd ip sha256sum useradd; do
        command -v $program >/dev/null || missing="$missing $program"
    done
    [ -z "$missing" ] || fail "these programs are missing:$missing." \
        "Install iproute2, iputils (arping), util-linux, coreutils, awk and the shadow utilities."
}

check_archive() {
    awk '$1 != "link" { print $2 "  root" $3 }' "$archive/manifest" | (cd "$archive" && sha256sum --check --quiet) ||
        fail "the files in $archive are incomplete or damaged; unpack the archive again"
}

# The links and the unit of an installation in /opt would take precedence over the new ones.
check_no_manual_installation() {
    for path in /usr/local/sbin/heartbeat /usr/local/sbin/ha /usr/local/bin/ha /etc/systemd/system/heartbeat.service; do
        [ ! -f $path ] || fail "$path would hide this installation. Delete the links and the unit" \
            "of the earlier one, and run this script again. Its daemon may keep running meanwhile."
    done
}

check_no_foreign_files() { for_each_new check_not_foreign; }

check_not_foreign() {
    case $path in /etc/*) return ;; esac
    ! exists "$path" || [ -n "$(installed_content)" ] || [ "$(content "$path")" = "$wanted" ] ||
        fail "$path exists and is not from a heartbeat4j archive; remove the program that it belongs to"
}

# --- files --------------------------------------------------------------------------------------

# for_each FUNCTION: calls it for each manifest line of the input, with mode, wanted and path set.
for_each() {
    while read -r mode wanted path; do "$1"; done
}

for_each_new() { new_manifest | for_each "$1"; }

# The init script is only for hosts without systemd, where "systemctl enable" could fail on it.
new_manifest() {
    if [ -d /etc/init.d ] && ! command -v systemctl >/dev/null; then
        cat "$archive/manifest"
    else
        grep -v " $init_script\$" "$archive/manifest"
    fi
}

exists() { [ -e "$1" ] || [ -L "$1" ]; }

# Prints the second field that a manifest would have for the file.
content() {
    if [ -L "$1" ]; then
        readlink "$1"
    elif [ -f "$1" ]; then
        sha256sum <"$1" | cut -d ' ' -f 1
    else
        echo other
    fi
}

installed_content() {
    [ ! -e $installed ] || awk -v path="$path" '$3 == path { print $2 }' $installed
}

is_changed_by_operator() {
    case $path in
    /etc/*) exists "$path" && [ "$(content "$path")" != "$(installed_content)" ] ;;
    *) false ;;
    esac
}

copy_file() {
    # An interrupted run may have left a copy.
    rm -f "$path$pending"
    if is_changed_by_operator; then
        [ "$(content "$path")" = "$wanted" ] || echo "Keeping your $path; the new version is $archive/root$path"
    elif [ "$mode" = link ]; then
        mkdir -p "${path%/*}"
        ln -s "$wanted" "$path$pending"
    else
        install -D -p -m "$mode" "$archive/root$path" "$path$pending"
    fi
}

# A running JVM would crash if its files were overwritten in place. Where /usr/sbin is a link to
# /usr/bin, two lines of the manifest name the same copy.
rename_copy() {
    if exists "$path$pending"; then mv -f -T "$path$pending" "$path"; fi
}

delete_copies() { for_each_new delete_copy; }

delete_copy() { rm -f "$path$pending"; }

delete_file() {
    if is_changed_by_operator; then
        echo "Keeping your $path"
        return
    fi
    rm -f "$path"
    # Only heartbeat4j's own directories are deleted once they are empty.
    path=${path%/*}
    while case $path in */heartbeat* | /etc/ha.d/* | *.scope.d) rmdir "$path" 2>/dev/null ;; *) false ;; esac do
        path=${path%/*}
    done
}

record_installation() {
    new_manifest >$installed$pending
    mv $installed$pending $installed
    # After a power failure, the node must not boot with empty files.
    sync -f $home
}

# --- the service --------------------------------------------------------------------------------

load_functions() {
    # shellcheck source=src/main/deb/package-functions.sh
    . $home/lib/package-functions.sh
}

enable_service() {
    if command -v systemctl >/dev/null; then
        set_at_boot enable
    elif [ -x $init_script ] && command -v update-rc.d >/dev/null; then
        update-rc.d heartbeat defaults
    else
        echo "This host has no systemd. Have its init system run $home/share/heartbeat.init at boot and shutdown."
    fi
}

case $#:${1:-} in
0:) action=install_or_upgrade ;;
1:--remove) action=remove ;;
1:-h | 1:--help)
    usage
    exit
    ;;
*)
    usage >&2
    exit 2
    ;;
esac
[ "$(id -u)" = 0 ] || fail "run this script as root"
check_not_packaged
$action
