package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;

/**
 * A PostgreSQL server on the client's host, which ends with the lab. It publishes numbered rows to
 * the cluster, and subscribes to those of the {@link RowClient}, with a failover slot if the
 * version has them. Its host also runs pg_receivewal on a physical slot, and clients that stall.
 */
final class OutsideServer {
  static final boolean HAS_FAILOVER_SLOTS = Integer.parseInt(DatabaseLab.VERSION) >= 17;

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

  /** It has no timeout of its own for a primary that has vanished. */
  private static final String RECEIVER =
      """
      install -d HOME/received
      echo $$ >HOME/receiver
      exec PROGRAMS/pg_receivewal --synchronous --slot=received -D HOME/received \\
        -d 'host=%s user=outside connect_timeout=3 tcp_user_timeout=15000' 2>HOME/receiver.log
      """
          .formatted(DatabaseLab.VIP);

  private static final String SLOTS =
      "select string_agg(slot_name, ' ' order by slot_name) from pg_replication_slots"
          + " where not temporary and slot_name !~ '^heartbeat_node_'";

  private static final String TIMELINE = "select left(pg_walfile_name(pg_current_wal_lsn()), 8)";

  private final DatabaseLab cluster;
  private final LabHost host;
  private int subscriptions;
  private boolean stalled;

  /** Set when pg_receivewal begins again; cleared by the next assertion. */
  private boolean receiverRestarted;

  /** The primary's timeline when all replicas last had the slots. */
  private long timeline;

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
    if (HAS_FAILOVER_SLOTS) {
      sh(
          primary,
          "pg_conftool %s main set sync_replication_slots on".formatted(DatabaseLab.VERSION));
    }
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
    sql(CLUSTER, "select pg_create_physical_replication_slot('received', true)");
    host.runInBackground("receiver", "sh", "-c", expand(RECEIVER));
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

  /**
   * Asserts that pg_receivewal gets the primary's newest log. Returns false if it had log that a
   * failover has discarded, which the status must report; it then begins again.
   */
  boolean assertReceiverFollows() {
    assertEquals("received", sql(CLUSTER, SLOTS + " and slot_type = 'physical'"));
    String follows =
        "select count(*) = 1 from pg_stat_replication join pg_replication_slots on pid = active_pid"
            + " where slot_name = 'received' and flush_lsn >= '%s'"
                .formatted(sql(CLUSTER, "select pg_current_wal_flush_lsn()"));
    Await.until(
        "pg_receivewal follows, or the status says that it cannot",
        () -> sh(host, expand("tail HOME/receiver.log")) + "\n" + cluster.diagnostics(),
        () -> sql(CLUSTER, follows).equals("t") || restartReceiverIfAhead());
    await("pg_receivewal follows", CLUSTER, follows);
    boolean restarted = receiverRestarted;
    receiverRestarted = false;
    return !restarted;
  }

  /** As the status advises, once the reader's own log confirms the cause. */
  boolean restartReceiverIfAhead() {
    boolean ahead =
        sh(host, expand("tail -n 5 HOME/receiver.log")).contains("not in this server's history")
            && cluster.alice.command("ha", "status").text().contains("(received)");
    if (ahead) {
      sh(host, expand("kill -KILL $(cat HOME/receiver); rm -r HOME/received HOME/receiver.log"));
      sql(CLUSTER, "select pg_drop_replication_slot('received')");
      sql(CLUSTER, "select pg_create_physical_replication_slot('received', true)");
      host.runInBackground("receiver", "sh", "-c", expand(RECEIVER));
      receiverRestarted = true;
    }
    return ahead;
  }

  /**
   * Asserts that the subscriber has exactly the primary's rows, and then waits until the replicas
   * have the slots that can survive, and no others. Returns false if it has needed a new
   * subscription. A failover slot may be lost only by a second change of the primary in a row.
   */
  boolean assertSubscriberFollows() {
    long now = Long.parseLong(sql(CLUSTER, TIMELINE), 16);
    boolean kept =
        !sql(CLUSTER, SLOTS + " and slot_type = 'logical' and wal_status <> 'lost'").isEmpty();
    if (!kept) {
      assertTrue(
          subscriptions == 0 || !HAS_FAILOVER_SLOTS || now > timeline + 1,
          () -> "the failover slot is lost\n" + cluster.diagnostics());
      subscribeAgain();
    }
    String sum =
        "select count(*), sum(n) from rows where n <= " + sql(CLUSTER, "select max(n) from rows");
    Await.until(
        "the subscriber has exactly the primary's rows",
        () -> sql(LOCAL, sum) + " instead of " + sql(CLUSTER, sum) + "\n" + diagnostics(),
        () -> sql(LOCAL, sum).equals(sql(CLUSTER, sum)));
    String surviving = "received" + (HAS_FAILOVER_SLOTS ? " rows" + subscriptions : "");
    for (LabHost node : cluster.dataNodes()) {
      cluster.await(
          node.name() + " has the slots " + surviving,
          () -> node.holds(DatabaseLab.VIP) || DatabaseLab.localSql(node, SLOTS).equals(surviving));
    }
    timeline = now;
    return kept;
  }

  private void subscribeAgain() {
    if (subscriptions > 0) {
      sql(LOCAL, "alter subscription rows disable; alter subscription rows set (slot_name = none)");
      sql(LOCAL, "drop subscription rows; truncate rows");
      sql(
          CLUSTER,
          "select pg_drop_replication_slot(slot_name) from pg_replication_slots"
              + " where slot_type = 'logical'");
    }
    sql(
        LOCAL,
        "create subscription rows connection '%s' publication rows with (slot_name = rows%d%s)"
            .formatted(CLUSTER, ++subscriptions, HAS_FAILOVER_SLOTS ? ", failover" : ""));
    await("the initial copy ends", LOCAL, "select srsubstate = 'r' from pg_subscription_rel");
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
        this::diagnostics,
        () -> host.run("timeout", "10", "psql", "-XqAtc", condition, server).line().equals("t"));
  }

  private String diagnostics() {
    return sh(host, "tail -n 30 " + HOME + "/log") + "\n" + cluster.diagnostics();
  }

  private String sql(String server, String statement) {
    return host.run("timeout", "90", "psql", "-XqAtc", statement, server).mustSucceed().line();
  }
}
