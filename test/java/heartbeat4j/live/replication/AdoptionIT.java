package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.CONFIG_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.DATA_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.UNIT;
import static heartbeat4j.live.replication.DatabaseLab.VERSION;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code ha replica init} adopts replicas that have been set up by hand. */
@LabTest
@Tag("services")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class AdoptionIT {
  private static final String INIT = "ha replica init " + DatabaseLab.DATABASE + " --yes";
  private static final String START_TIME = "select pg_postmaster_start_time()";
  private static final String SLOTS = "select string_agg(slot_name, ' ') from pg_replication_slots";
  private static final String FORMER_DATA = "find " + DATA_DIRECTORY + "/.. -name 'main.before-*'";

  private static final String SETTINGS =
      """
      printf '%%s\\n' "listen_addresses = '*'" 'wal_log_hints = on' >>%1$s/postgresql.conf
      echo 'host shop shop samenet trust' >>%1$s/pg_hba.conf
      echo 'host replication replicator samenet scram-sha-256' >>%1$s/pg_hba.conf
      systemctl restart %2$s
      """
          .formatted(CONFIG_DIRECTORY, UNIT);

  @Test
  void synchronousPairIsAdoptedWithoutARestart() {
    try (DatabaseLab hosts = withPrimary(Carol.WITNESS)) {
      makeReplica(hosts.bob, hosts.alice, "second");
      localSql(hosts.alice, "select pg_create_physical_replication_slot('backup')");
      localSql(hosts.alice, "alter system set synchronous_standby_names = 'second'");
      localSql(hosts.alice, "select pg_reload_conf()");
      hosts.createCluster();
      List<String> started = startTimes(hosts);
      try (RowClient client = RowClient.start(hosts)) {
        long start = System.nanoTime();

        System.out.println(sh(hosts.alice, INIT));

        System.out.println("longest time without a commit: " + client.longestGapSince(start));
        assertEquals(started, startTimes(hosts));
        assertEquals("backup", localSql(hosts.alice, SLOTS));
        assertEquals("", sh(hosts.bob, FORMER_DATA));
        hosts.awaitOk();
        hosts.alice.powerCut();
        client.assertNoneMissing();
      }
    }
  }

  @Test
  void cascadeWithAStoppedReplicaIsAdoptedByARepeatedCommand() {
    try (DatabaseLab hosts = withPrimary(Carol.DATA_NODE)) {
      makeReplica(hosts.bob, hosts.alice, "second");
      makeReplica(hosts.carol, hosts.bob, "third");
      localSql(hosts.alice, "alter system set synchronous_standby_names = 'second'");
      localSql(hosts.alice, "select pg_reload_conf()");
      hosts.createCluster();
      try (RowClient client = RowClient.start(hosts)) {
        sh(hosts.carol, "systemctl stop " + UNIT + "; rm " + DATA_DIRECTORY + "/standby.signal");
        sh(hosts.carol, "ip route add prohibit " + hosts.alice.address() + " table 7");
        sh(hosts.carol, "ip rule add ipproto tcp dport 5432 table 7");
        assertFails(hosts, "carol: cannot log in to " + hosts.alice.address());
        client.awaitCommit();
        assertEquals(
            "bob|quorum",
            localSql(
                hosts.alice,
                "select application_name, sync_state from pg_stat_replication"
                    + " where state = 'streaming'"));
        sh(hosts.carol, "ip rule del table 7");

        System.out.println(sh(hosts.alice, INIT));

        for (LabHost host : hosts.dataNodes()) {
          assertEquals("", localSql(host, SLOTS) + sh(host, FORMER_DATA));
        }
        hosts.awaitOk();
        hosts.alice.powerCut();
        client.assertNoneMissing();
      }
    }
  }

  @Test
  void divergedReplicaIsCopiedOnlyByThePrintedCommand() {
    try (DatabaseLab hosts = withPrimary(Carol.WITNESS)) {
      makeReplica(hosts.bob, hosts.alice, "second");
      hosts.createCluster();
      localSql(hosts.bob, "select pg_promote()");
      assertFails(hosts, "bob: it cannot be adopted, because its server runs as a primary too");
      sh(hosts.bob, "systemctl stop " + UNIT);
      sh(hosts.alice, "systemctl stop " + UNIT);
      sh(hosts.alice, "pg_ctlcluster -o '-c max_connections=50' " + VERSION + " main start");
      assertFails(hosts, "alice: its server has max_connections = '50' only from its");
      sh(hosts.alice, "echo max_connections = 50 >>" + CONFIG_DIRECTORY + "/postgresql.conf");

      String refusal = assertFails(hosts, "because its timeline 2 is not in the history of alice");
      assertEquals("", sh(hosts.bob, FORMER_DATA));
      sh(hosts.alice, refusal.replaceFirst("(?s).*(ha replica init[^\n]*).*", "$1"));

      assertFalse(sh(hosts.bob, FORMER_DATA).isEmpty());
      assertEquals("", localSql(hosts.alice, SLOTS));
      hosts.awaitOk();
    }
  }

  private static DatabaseLab withPrimary(Carol role) {
    DatabaseLab hosts = DatabaseLab.withPackages(role);
    try {
      hosts.dataNodes().forEach(it -> sh(it, SETTINGS));
      localSql(hosts.alice, "create role replicator login replication password 'secret'");
      localSql(hosts.alice, "create role shop login");
      localSql(hosts.alice, "create database shop owner shop");
      return hosts;
    } catch (RuntimeException | AssertionError e) {
      hosts.close();
      throw e;
    }
  }

  /** The name is that of its slot and of its connection. */
  private static void makeReplica(LabHost host, LabHost upstream, String name) {
    sh(
        host,
        """
        systemctl stop %1$s
        rm -r %2$s
        runuser -u postgres -- pg_basebackup -D %2$s -NR -c fast -C -S %4$s \\
            -d 'host=%3$s user=replicator password=secret application_name=%4$s'
        systemctl start %1$s
        """
            .formatted(UNIT, DATA_DIRECTORY, upstream.address(), name));
  }

  private static List<String> startTimes(DatabaseLab hosts) {
    return hosts.dataNodes().stream().map(it -> localSql(it, START_TIME)).toList();
  }

  private static String assertFails(DatabaseLab hosts, String cause) {
    String output = hosts.alice.run("sh", "-c", INIT).text();
    assertTrue(output.contains(cause), output);
    return output;
  }
}
