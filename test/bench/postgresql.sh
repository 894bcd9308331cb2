#!/bin/bash
# Outages of a replicated PostgreSQL database under heartbeat4j and under Patroni, in turn, in one
# run, and the cost of heartbeat4j in throughput and CPU time.
#
#   usage: postgresql.sh [ROUNDS [PART]... [CLUSTER]...]     default: 3 rounds; as root
#
#   PART      primary-cut, replica-cut, switchover, throughput, idle, and only if named: calm
#   CLUSTER   heartbeat4j, heartbeat4j-fast, patroni-defaults, patroni-fastest, and only if named:
#             heartbeat4j-archive, heartbeat4j-large
#
# Clusters    Each has a primary, a synchronous replica and a third host, which is the witness or
#             only an etcd member. heartbeat4j runs with the files of ha init and ha replica init.
#             Its variants have keepalive 60ms and deadtime 500ms (fast), an archive_command that
#             takes 0.5 s (archive), or the fast timing and 100 databases with 10 GB in all (large).
#             Patroni has synchronous_mode, etcd on all three hosts, and the PostgreSQL settings of
#             ha replica init. Its defaults are ttl 30, loop_wait 10 and retry_timeout 10; the
#             fastest timing that its current releases allow is 20, 1 and 3.
# Load        The database is pgbench's, at scale 70 (1 GB). Four connections to each address commit
#             every 25 ms, and retry at that interval. A commit inserts a row and updates five random
#             accounts. The addresses are the virtual IP, or both of Patroni's nodes, so that neither
#             a proxy nor a dead node delays Patroni's client.
# Outage      The longest gap between acknowledged rows, for a fault after 4 s of load. The run fails
#             if an acknowledged row is missing. A power cut keeps the page cache, so it does not
#             test fsync. Each measurement waits until all clusters have recovered and the machine is idle.
# Throughput  pgbench with 8 clients for 8 s, on the same hosts and data: twice a round with
#             heartbeat4j, and twice with all its daemons stopped and PostgreSQL started by hand.
#             Two unmeasured runs follow each start, on both sides.
# Idle        CPU time of the daemon's unit, which includes psql, and of that session's backend, for
#             30 s in two further clusters, with and without a database, at least 3 minutes old.
# Calm        The failovers, and the nodes declared dead, in 30 minutes of pgbench with 8 clients, a
#             checkpoint each minute and three compressed base backups on the primary.
#
# Results in target/bench: postgresql.txt, and the hosts' logs in postgresql-logs.
set -u
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$(dirname "$0")/common.sh"

rounds=${1:-3}
[[ $rounds =~ ^[1-9][0-9]{0,2}$ ]] || die "\"$rounds\" is not a number of rounds from 1 to 999"
for word in "${@:2}"; do
    [[ $word =~ ^((primary|replica)-cut|switchover|throughput|idle|calm|heartbeat4j(-(fast|archive|large))?|patroni-(defaults|fastest))$ ]] ||
        die "\"$word\" is neither a part nor a cluster; the head of this script lists them"
done
check_machine
need pg_createcluster postgresql
need patroni "patroni python3-etcd"
need etcd etcd-server
need sshd openssh-server
need sudo sudo
need systemctl systemd
need mvn maven
version=$(find /usr/lib/postgresql/*/bin/postgres | cut -d/ -f5 | sort -n | tail -n 1)
# The lab with PostgreSQL is that of the live tests, which refers to JUnit.
libraries=$(cd "$project" && mvn -B -q exec:exec -Dexec.classpathScope=test \
    -Dexec.args='-classpath %classpath -XshowSettings:properties -version' 2>&1 |
    grep -o '/.*\.jar$' | paste -sd:) || die "Maven does not find the libraries of the tests"
ensure_aot_caches || die "the AOT cache cannot be created"
# The daemons run with the JVM options of production.
unset HEARTBEAT_LAZY_JIT
rm -rf "$results/postgresql-logs"
{
    hardware
    printf 'heartbeat4j %s, %s, %s, %s\n' "$("$home/bin/heartbeat" -V)" "$(patroni --version)" \
        "$(etcd --version | head -n 1)" "$("/usr/lib/postgresql/$version/bin/postgres" --version)"
    run_java -Dpostgresql.version="$version" heartbeat4j.live.bench.PostgresqlBench \
        "$results/postgresql-logs" "$rounds" "${@:2}"
    status=$?
    printf '\n%s s, load %s\n' "$SECONDS" "$(cut -d' ' -f1-3 /proc/loadavg)"
    exit $status
} | tee "$results/postgresql.txt"
