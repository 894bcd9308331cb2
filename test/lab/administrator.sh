# shellcheck shell=bash disable=SC2034 # The callers use the variables.
# The tools of a database administrator on a lab host. AdministratorShell sources this file, with
# the variables version, vip, PGPASSWORD and step, which labels the edits and sessions of one step.
# shellcheck disable=SC2154
unit=postgresql@$version-main
config=/etc/postgresql/$version/main
data=/var/lib/postgresql/$version/main
programs=/usr/lib/postgresql/$version
psql=$programs/bin/psql
export PGUSER=admin PGDATABASE=postgres PGCONNECT_TIMEOUT=3
cd / || exit

# The configured port may not be in effect yet.
port() { sed -n 4p "$data/postmaster.pid"; }

statements() { # statements HOST PORT STATEMENT...
    local host=$1 port=$2 statement options=()
    shift 2
    for statement; do options+=(-c "$statement"); done
    timeout 15 "$psql" -XqAt -v ON_ERROR_STOP=1 -h "$host" -p "$port" "${options[@]}"
}

sql() { statements /run/postgresql "$(port)" "$@"; }
sql_on_primary() { statements "$vip" 5432 "$@"; }

# Like most administrators, these two do not check the result.
reload() { systemctl reload "$unit" || true; }
restart() { timeout 30 systemctl try-restart "$unit" || true; }

append() { # append FILE LINE
    echo "$2 # $step" >>"$config/$1"
    reload
}

prepend() { # prepend FILE LINE
    sed -i "1i $2 # $step" "$config/$1"
    reload
}

setting() { append postgresql.conf "$1"; }

revert() {
    sed -i "/ # $step\$/d" "$config/postgresql.conf" "$config/pg_hba.conf"
    reload
}

hide() { mv "$1" "$1.hidden"; }

# An upgrade may have installed the file again.
unhide() { if [ -e "$1" ]; then rm -rf "$1.hidden"; else mv "$1.hidden" "$1"; fi; }

# A boot also ends the mount.
unmount_config() { ! mountpoint -q "$config" || umount -l "$config"; }

background() { # background COMMAND...: runs until end_background or a power cut
    systemd-run -q --collect --unit "$step" -E PGUSER -E PGDATABASE -E PGPASSWORD -E PGPORT="$(port)" \
        -E PGAPPNAME="$step" -E PGOPTIONS='-c client_connection_check_interval=500' "$@"
}

end_background() { ! systemctl -q is-active "$step" || systemctl stop "$step"; }

await_row() { # await_row QUERY
    for _ in {1..20}; do
        [ -z "$(sql "$1" 2>/dev/null)" ] || return 0
        sleep 0.2
    done
    return 1
}

hold_transaction() { # hold_transaction STATEMENT: its transaction in the database shop stays open
    background "$psql" -X -d shop -c begin -c "$1" -c 'select pg_sleep(3600)'
    await_row "select 1 from pg_stat_activity where application_name = '$step' and wait_event = 'PgSleep'"
}

fill_connections() { # fill_connections SECONDS: idle sessions take all but the reserved connections
    local count
    count=$(sql 'show max_connections' 2>/dev/null)
    background bash -c "for _ in {1..$count}; do sleep $1 | $psql -X -U pool & sleep 0.05; done; wait"
    sleep 3
}
