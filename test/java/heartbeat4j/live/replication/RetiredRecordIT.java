package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.DATABASE;
import static heartbeat4j.live.replication.DatabaseLab.RESOURCE;
import static heartbeat4j.live.replication.DatabaseLab.VERSION;
import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Removes a replicated database from haresources in several ways, and brings it back. */
@LabTest
@Tag("services")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class RetiredRecordIT {
  private static final String INIT = "ha replica init " + DATABASE;
  private static final String START_TIME = "select pg_postmaster_start_time()";
  private static final String REMOVE =
      "cp /etc/ha.d/ha.cf /etc/ha.d/haresources /run/; sed -i 's| %s||' /etc/ha.d/haresources;"
              .formatted(RESOURCE)
          + " sed -i '/^monitor primary/d' /etc/ha.d/ha.cf";
  private static final String PUT_BACK = "cp /run/ha.cf /run/haresources /etc/ha.d/; ha reload";
  private static final String RETIRED =
      "/var/lib/heartbeat/retired-replication-postgresql-" + VERSION + "-main";

  @Test
  void adviceAfterAnUndoneSetupStartsTheDatabaseAndTheSetupCanBeRepeated() {
    try (DatabaseLab hosts = DatabaseLab.replicated(Carol.WITNESS)) {
      String output = sh(hosts.alice, "ha apply --undo --yes");

      hosts.lab.hosts().forEach(it -> awaitRetirement(hosts, it));
      sh(hosts.bob, "pg_ctlcluster " + VERSION + " main stop");
      sh(hosts.alice, commandsAfter("and run on alice:", output));
      hosts.sql(hosts.alice.address(), "create table orders as select 42 as id").mustSucceed();

      sh(hosts.alice, INIT + " --yes");
      assertBobTakesOverWithTheRow(hosts);
    }
  }

  private static String commandsAfter(String introduction, String output) {
    assertTrue(output.contains(introduction), output);
    return output
        .lines()
        .dropWhile(it -> !it.endsWith(introduction))
        .skip(1)
        .takeWhile(it -> it.startsWith("  "))
        .collect(Collectors.joining("\n"));
  }

  @Test
  void lineThatReturnsChangesNoServerAlthoughTheReplicaHasMissedItsRemoval() {
    try (DatabaseLab hosts = DatabaseLab.replicated(Carol.WITNESS)) {
      hosts.bob.powerCut();
      for (LabHost host : List.of(hosts.alice, hosts.carol)) {
        sh(host, "systemctl stop heartbeat; " + REMOVE);
      }
      for (LabHost host : List.of(hosts.alice, hosts.carol)) {
        sh(host, "systemctl start heartbeat");
        awaitRetirement(hosts, host);
      }
      sh(hosts.alice, "rm " + DatabaseLab.CONFIG_DIRECTORY + "/conf.d/*-synchronous.conf");
      sh(hosts.alice, "pg_ctlcluster " + VERSION + " main start");
      hosts.sql(hosts.alice.address(), "create table orders as select 42 as id").mustSucceed();
      String started = localSql(hosts.alice, START_TIME);

      sh(hosts.carol, PUT_BACK);
      sh(hosts.alice, PUT_BACK);
      hosts.powerOn(hosts.bob);

      for (LabHost host : hosts.lab.hosts()) {
        hosts.await(host.name() + " names the setup", () -> namesTheSetup(host));
      }
      assertEquals(started, localSql(hosts.alice, START_TIME));
      sh(hosts.alice, INIT + " --yes");
      assertBobTakesOverWithTheRow(hosts);
    }
  }

  private static boolean namesTheSetup(LabHost host) {
    String status = host.command("ha", "status").text().replaceAll("\\s+", " ");
    return status.contains("3 of 3 nodes online, 0 of 1 group") && status.contains(INIT);
  }

  @Test
  void memberThatLosesTheLineByMistakeVotesAgain() {
    try (DatabaseLab hosts = DatabaseLab.replicated(Carol.WITNESS)) {
      hosts.sql(VIP, "create table orders as select 42 as id").mustSucceed();

      for (LabHost host : List.of(hosts.carol, hosts.bob, hosts.alice)) {
        sh(host, REMOVE + "; ha reload");
        awaitRetirement(hosts, host);
        sh(host, PUT_BACK);
        hosts.awaitOk();
      }

      assertBobTakesOverWithTheRow(hosts);
    }
  }

  private static void awaitRetirement(DatabaseLab hosts, LabHost host) {
    hosts.await(
        host.name() + " retires its record", () -> host.run("test", "-e", RETIRED).exit() == 0);
  }

  private static void assertBobTakesOverWithTheRow(DatabaseLab hosts) {
    hosts.awaitOk();
    hosts.alice.powerCut();
    hosts.await(
        "bob is the primary", () -> hosts.sql(VIP, "insert into orders values (43)").exit() == 0);
    assertEquals("42", hosts.sql(VIP, "select min(id) from orders").line());
  }
}
