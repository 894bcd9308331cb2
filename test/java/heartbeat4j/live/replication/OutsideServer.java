package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;

/**
 * A PostgreSQL server on the client's host, which ends with the lab. It publishes numbered rows to
 * the cluster, and subscribes to those of the {@link RowClient}. It also runs clients that stall.
 */
final class OutsideServer {
  private static final String HOME = "/var/lib/postgresql";
  private static final String PROGRAMS = "/usr/lib/postgresql/" + DatabaseLab.VERSION + "/bin";
  private static final String LOCAL = "host=" + Lab.ROUTER + " user=postgres dbname=postgres";

  /** Without the timeout, a stalled client is like one that answers only the keepalives. */
  private static final String CLUSTER =
      "host=%s user=outside dbname=shop connect_timeout=3 options=-cwal_sender_timeout=0"
          .formatted(DatabaseLab.VIP);

  private static final String CREATE =
      """
      install -d -o postgres -g postgres $DISK
      mount --bind $DISK HOME
      runuser -u postgres -- PROGRAMS/initdb --no-sync --auth=trust HOME/data
      echo 'host all all samenet trust' >>HOME/data/pg_hba.conf
      cat >>HOME/data/postgresql.conf <<END
      listen_addresses = '*'
      unix_socket_directories = ''
      dynamic_shared_memory_type = mmap
      shared_buffers = 16MB
      fsync = off
      wal_level = logical
      wal_sender_timeout = 5s
      END
      runuser -u postgres -- PROGRAMS/pg_ctl -s -D HOME/data -l HOME/log start >/dev/null 2>&1
      """;

  /** A replica, a backup and a query; their shell leads a process group. */
  private static final String STALLED_CLIENTS =
      """
      echo $$ >HOME/clients
      PROGRAMS/pg_basebackup -d "$0" --checkpoint=fast --wal-method=none -Ft -D- | sleep 3600 &
      PROGRAMS/psql -X "$0" -c 'copy (select generate_series(1, 10000000)) to stdout' | sleep 3600 &
      PROGRAMS/pg_receivewal -d "$0" --no-loop --no-sync -D $(mktemp -d -p HOME) &
      sleep 1
      kill -STOP $!
      wait
      """;

  private final DatabaseLab cluster;
  private final LabHost host;
  private int subscriptions;
  private boolean stalled;

  /** Changes the settings of the first primary, before the replication is set up. */
  static void admit(LabHost primary) {
    sh(
        primary,
        """
        pg_conftool %s main set wal_level logical
        printf 'host %%s outside %s/32 trust\\n' shop replication >>%s/pg_hba.conf
        runuser -u postgres -- psql -c 'create role outside login superuser'
        """
            .formatted(DatabaseLab.VERSION, Lab.ROUTER, DatabaseLab.CONFIG_DIRECTORY));
  }

  /** The cluster's subscription has PostgreSQL's defaults, and is newer than the replication. */
  OutsideServer(DatabaseLab cluster) {
    this.cluster = cluster;
    this.host = cluster.lab.client();
    sh(host, "DISK=" + cluster.lab.directory().resolve("outside") + "\n" + expand(CREATE));
    sql(LOCAL, "create table rows (n bigint); create table feed (n bigserial)");
    sql(LOCAL, "create publication feed for table feed");
    sql(CLUSTER, "create table feed (n bigint); create publication rows for table rows");
    sql(CLUSTER, "create subscription feed connection '%s' publication feed".formatted(LOCAL));
    host.runInBackground(
        "feed",
        "sh",
        "-c",
        "printf %s \"$1\" | psql -Xq \"$0\"",
        LOCAL,
        "insert into feed default values \\watch 0.1\n");
  }

  private static String expand(String script) {
    return script.replace("HOME", HOME).replace("PROGRAMS", PROGRAMS);
  }

  /** The publisher never repeats a row that has been confirmed to it, so a gap would stay. */
  int assertClusterHasEveryPublishedRow() {
    String last = sql(LOCAL, "select max(n) from feed");
    await(
        "the cluster has the published row " + last,
        CLUSTER,
        "select max(n) >= %s from feed".formatted(last));
    String missing =
        "select count(*) || ' from ' || min(n) || ' to ' || max(n) from"
            + " (select generate_series(1, %s) n except select n from feed) missing";
    assertEquals("", sql(CLUSTER, missing.formatted(last)), "published rows are missing");
    return Integer.parseInt(last);
  }

  /** As an operator must after a change of the primary, which does not carry a slot over. */
  void subscribeAgain() {
    if (subscriptions > 0) {
      sql(LOCAL, "alter subscription rows disable; alter subscription rows set (slot_name = none)");
      sql(LOCAL, "drop subscription rows; truncate rows");
    }
    for (LabHost node : cluster.dataNodes()) {
      DatabaseLab.localSql(
          node,
          "select pg_drop_replication_slot(slot_name) from pg_replication_slots where not active");
    }
    sql(
        LOCAL,
        "create subscription rows connection '%s' publication rows".formatted(CLUSTER)
            + " with (copy_data = false, slot_name = rows%d)".formatted(++subscriptions));
    await("the subscriber receives rows", LOCAL, "select count(*) > 0 from rows");
  }

  /** The subscriber and some new clients stop reading; false if they have already. */
  boolean stallClients() {
    if (stalled) {
      return false;
    }
    host.runInBackground("clients", "sh", "-c", expand(STALLED_CLIENTS), CLUSTER);
    signalSubscriber("STOP");
    stalled = true;
    return true;
  }

  void releaseClients() {
    cluster.await("the clients have begun", () -> host.namespaces().has(HOME + "/clients"));
    sh(host, expand("kill -KILL -$(cat HOME/clients) || true; rm -rf HOME/clients HOME/tmp.*"));
    signalSubscriber("CONT");
    stalled = false;
  }

  /** The worker exists only while the subscription's slot does. */
  private void signalSubscriber(String signal) {
    String worker = sql(LOCAL, "select pid from pg_stat_subscription");
    if (!worker.isEmpty()) {
      sh(host, "kill -%s %s || true".formatted(signal, worker));
    }
  }

  private void await(String fact, String server, String condition) {
    Await.until(
        fact,
        () -> sh(host, "tail -n 30 " + HOME + "/log") + "\n" + cluster.diagnostics(),
        () -> host.run("timeout", "10", "psql", "-XqAtc", condition, server).line().equals("t"));
  }

  private String sql(String server, String statement) {
    return host.run("timeout", "90", "psql", "-XqAtc", statement, server).mustSucceed().line();
  }
}
