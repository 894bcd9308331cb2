package heartbeat4j.live.bench;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.replication.DatabaseLab;
import java.nio.file.Path;

/** A PostgreSQL data directory with pgbench's tables, which is built once and copied to labs. */
final class SampleDatabase implements AutoCloseable {
  private static final int SCALE = 70;
  static final int ACCOUNTS = SCALE * 100_000;

  /** The bulk load writes no log. Patroni cannot start such data before one ordinary run. */
  private static final String BUILD =
      """
      mkdir "$0"
      chown postgres: "$0"
      mount --bind "$0" /var/lib/postgresql
      cd /var/lib/postgresql
      runuser -u postgres -- sh -ec '
          export PATH=/usr/lib/postgresql/%s/bin:$PATH PGDATA=$PWD/data PGHOST=$PWD
          initdb --no-sync
          pg_ctl start -l log -o "-k $PGHOST -c listen_addresses= -c fsync=off \\
              -c wal_level=minimal -c max_wal_senders=0"
          pgbench --initialize --quiet --scale=%d
          psql -c "CREATE TABLE written (id bigint PRIMARY KEY)"
          pg_ctl restart -l log -o "-k $PGHOST -c listen_addresses= -c fsync=off"
          pg_ctl stop
          rm data/postgresql.conf data/pg_hba.conf data/pg_ident.conf'
      """
          .formatted(DatabaseLab.VERSION, SCALE);

  /** Its only host confines the server that builds the database. */
  private final Lab lab = Lab.build(Pair.BOTH_HEARTBEAT4J, 1, "builder");

  private final Path directory = lab.directory().resolve("sample");

  SampleDatabase() {
    lab.host("builder").run("sh", "-ec", BUILD, directory.toString()).mustSucceed();
  }

  /** Stops the lab's servers, admits the client to them, and replaces alice's data by a copy. */
  void install(DatabaseLab hosts) {
    String prepare =
        """
        systemctl stop %s
        pg_conftool %s main set listen_addresses '*'
        echo 'host postgres postgres %s/32 trust' >>%s/pg_hba.conf
        """
            .formatted(
                DatabaseLab.UNIT, DatabaseLab.VERSION, Lab.ROUTER, DatabaseLab.CONFIG_DIRECTORY);
    hosts.dataNodes().forEach(host -> DatabaseLab.sh(host, prepare));
    hosts.alice.run("rm", "-r", DatabaseLab.DATA_DIRECTORY).mustSucceed();
    hosts.alice.run("cp", "-a", directory + "/data", DatabaseLab.DATA_DIRECTORY).mustSucceed();
  }

  @Override
  public void close() {
    lab.close();
  }
}
