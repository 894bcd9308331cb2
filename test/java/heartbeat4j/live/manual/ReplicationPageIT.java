package heartbeat4j.live.manual;

import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.replication.DatabaseLab;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Follows the recipe for a replicated PostgreSQL database, from installed packages. */
@LabTest
@Tag("services")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ReplicationPageIT {
  private static final Path PAGE = Path.of("src/site/markdown/postgresql-replication.md");
  private static final String SETUP = "3. Set up replication";
  private static final String POWER_CUT = "5. Cut the power";
  private static final String INIT = "ha replica init " + DatabaseLab.DATABASE + " --yes";
  private static final String START_TIME = "select pg_postmaster_start_time()";

  @Test
  void recipeLeadsToAFailoverAndBack() throws IOException {
    ManualPage page = ManualPage.read(PAGE);
    try (DatabaseLab hosts = DatabaseLab.withPackages(Carol.WITNESS)) {
      Guide.of(page.before(SETUP), hosts.lab).follow();
      // Guide repeats a command until its output matches, but these steps are printed only once.
      for (ManualPage.Step step : page.section(SETUP).steps()) {
        String output = sh(hosts.alice, step.command());
        assertTrue(step.matchesOutput(output), output);
      }
      assertEquals(1, stopsOfTheServer(hosts.alice), "only the announced restart");
      assertFalse(hosts.bob.log("ha-log").contains("Acquiring resource group"), "the group moved");
      Guide.of(page.after(SETUP).before(POWER_CUT), hosts.lab).follow();

      hosts.alice.powerCut();
      Guide.of(page.section(POWER_CUT), hosts.lab).follow();
      hosts.powerOn(hosts.alice);
      Guide.of(page.after(POWER_CUT), hosts.lab).follow();
    }
  }

  private static long stopsOfTheServer(LabHost host) {
    return host.log("postgresql/postgresql-" + DatabaseLab.VERSION + "-main.log")
        .lines()
        .filter(it -> it.contains("shutdown request"))
        .count();
  }

  @Test
  void reinstalledNodeBecomesAReplicaWhileThePrimaryKeepsRunning() {
    try (DatabaseLab hosts = DatabaseLab.replicated(Carol.DATA_NODE)) {
      hosts.sql(DatabaseLab.VIP, "create table orders as select 42 as id").mustSucceed();
      String started = localSql(hosts.alice, START_TIME);
      assertTrue(sh(hosts.bob, INIT).contains("Nothing to do"));

      sh(hosts.carol, "systemctl stop heartbeat; systemctl stop " + DatabaseLab.UNIT);
      sh(hosts.carol, "rm -r /var/lib/heartbeat/* /etc/ha.d/ha* /etc/ha.d/authkeys");
      DatabaseLab.reinstallPostgresql(hosts.carol);
      String refusal = hosts.alice.run("ha", "node", "replace", "carol", "carol", "--yes").text();
      assertTrue(refusal.contains("carol: " + DatabaseLab.RESOURCE + " is running"), refusal);
      sh(hosts.carol, "pg_ctlcluster " + DatabaseLab.VERSION + " main stop");
      String replacement = sh(hosts.alice, "ha node replace carol carol --yes");
      assertTrue(replacement.contains("To make carol a replica"), replacement);
      assertFalse(replacement.contains("still incomplete"), replacement);
      sh(hosts.alice, INIT);

      hosts.awaitOk();
      assertEquals("42", hosts.sql(hosts.carol.address(), "select id from orders").line());
      assertEquals(started, localSql(hosts.alice, START_TIME));
    }
  }
}
