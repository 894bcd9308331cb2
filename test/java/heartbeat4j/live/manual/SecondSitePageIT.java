package heartbeat4j.live.manual;

import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.replication.DatabaseLab;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Follows the page on a second site; the lab's client stands for dave. */
@LabTest
@Tag("services")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class SecondSitePageIT {
  private static final Path PAGE = Path.of("src/site/markdown/postgresql-second-site.md");
  private static final String ROWS = "select string_agg(distinct id::text, ',') from orders";

  /** The mounts hide the machine's own databases. */
  private static final String INSTALL =
      """
      mkdir -p "$0" /var/log/postgresql /run/postgresql
      mount --bind "$0" /var/lib/postgresql
      for directory in /etc/postgresql /var/log/postgresql /run/postgresql /dev/shm; do
        mount -t tmpfs tmpfs $directory
      done
      chown postgres: /var/lib/postgresql
      pg_createcluster --port 5432 -o listen_addresses='*' $1 main -- --no-sync
      pg_ctlcluster $1 main start
      """;

  private DatabaseLab hosts;
  private LabHost dave;

  @Test
  void secondSiteFollowsTakesOverAndHandsBack() throws IOException {
    ManualPage page = readPage();
    try (DatabaseLab lab = DatabaseLab.replicated(Carol.WITNESS)) {
      hosts = lab;
      dave = hosts.lab.client();
      String disk = hosts.lab.directory().resolve("dave").toString();
      dave.run("sh", "-ec", INSTALL, disk, DatabaseLab.VERSION).mustSucceed();
      hosts.sql(VIP, "create table orders (id int)").mustSucceed();

      Guide.follow(page.section("Set it up"), hosts);
      assertDaveFollowsAMoveAndAFailover();

      hosts.lab.hosts().forEach(LabHost::powerCut);
      Guide.follow(page.section("After a disaster"), hosts);
      onDave("insert into orders values (3)");

      hosts.lab.hosts().forEach(hosts::powerOn);
      hosts.await(
          "the first site serves its old rows", () -> hosts.sql(VIP, ROWS).line().equals("1,2"));
      Guide.follow(page.subsection("1. Copy the data to the first site"), hosts);
      onDave("insert into orders values (4)");
      Guide.follow(page.subsection("2. Switch over"), hosts);
      Guide.follow(page.subsection("3. Restore the replicas"), hosts);

      insertAndAwaitOnDave(5, "1,2,3,4,5");
      hosts.awaitOk();
      assertEquals("1,2,3,4,5", hosts.sql(VIP, ROWS).line());
      assertEquals("dave", localSql(hosts.bob, "select slot_name from pg_replication_slots"));
    }
  }

  private static ManualPage readPage() throws IOException {
    List<String> lines =
        ManualPage.read(PAGE).lines().stream()
            .map(it -> it.replace("```sh dave", "```sh client").replaceFirst("^dave#", "client#"))
            .map(it -> it.replace("203.0.113.10", Lab.ROUTER))
            .toList();
    return new ManualPage(PAGE.toString(), lines);
  }

  private void assertDaveFollowsAMoveAndAFailover() {
    hosts.await(
        "bob's copy is complete",
        () -> hosts.alice.command("ha", "move", "--wait", VIP, "bob").exit() == 0);
    insertAndAwaitOnDave(1, "1");
    hosts.awaitOk();

    hosts.bob.powerCut();
    insertAndAwaitOnDave(2, "1,2");
    hosts.powerOn(hosts.bob);
    hosts.awaitOk();
    hosts.await(
        "the rewound node has the slot",
        () -> localSql(hosts.bob, "select slot_name from pg_replication_slots").equals("dave"));
    assertTrue(sh(hosts.carol, "ha replica --json").contains("\"slot\":\"dave\""));
    assertFalse(sh(hosts.carol, "ha history").contains("slots"));
  }

  /** An attempt that has timed out may have succeeded too. */
  private void insertAndAwaitOnDave(int id, String rows) {
    hosts.await(
        "row " + id + " is committed",
        () -> hosts.sql(VIP, "insert into orders values (" + id + ")").exit() == 0);
    hosts.await("dave has the rows " + rows, () -> onDave(ROWS).equals(rows));
  }

  private String onDave(String statement) {
    return sh(dave, "runuser -u postgres -- psql -XqAt -d shop -c \"" + statement + "\"");
  }
}
