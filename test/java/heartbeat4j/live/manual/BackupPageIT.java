package heartbeat4j.live.manual;

import static heartbeat4j.live.replication.DatabaseLab.DATA_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.lab.ManualPage.Step;
import heartbeat4j.live.replication.DatabaseLab;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Follows the page on backups of a replicated database, with the real tools. */
@LabTest
@Tag("services")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class BackupPageIT {
  private static final Path PAGE = Path.of("src/site/markdown/postgresql-backups.md");
  private static final String EXAMPLE_TIME = "2027-01-04 09:30:00+00";
  private static final String BACKUP = "systemctl start db-backup.service";

  private static final String LOSE_DATA =
      "systemctl stop %s; rm -r %s; find %s -name '*heartbeat*' -delete"
          .formatted(DatabaseLab.UNIT, DATA_DIRECTORY, DatabaseLab.CONFIG_DIRECTORY);

  /** The numbers are those of the blocks in the step "Restore the files". */
  @SuppressWarnings("ImmutableEnumChecker") // List.of makes immutable lists.
  enum Tool {
    PGBACKREST("With pgBackRest", List.of(0), List.of(1)),
    PG_BASEBACKUP("With pg_basebackup", List.of(2), List.of(2, 3));

    private final String heading;
    private final List<Integer> newestState;
    private final List<Integer> pointInTime;

    Tool(String heading, List<Integer> newestState, List<Integer> pointInTime) {
      this.heading = heading;
      this.newestState = newestState;
      this.pointInTime = pointInTime;
    }
  }

  private ManualPage page;
  private DatabaseLab hosts;

  @BeforeEach
  void startCluster() throws IOException {
    page = ManualPage.read(PAGE);
    hosts = DatabaseLab.replicated(Carol.WITNESS);
    BackupShare.mount(hosts);
    hosts.sql(VIP, "create table orders (id int)").mustSucceed();
  }

  @AfterEach
  void stopCluster() {
    if (hosts != null) {
      hosts.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void backupsFollowThePrimaryAndRestoreAPointInTimeAndLostDirectories(Tool tool) {
    setUp(tool);
    assertBacksUp(tool, hosts.alice, hosts.bob);
    sh(hosts.alice, "ha move --wait " + VIP + " bob");
    hosts.awaitOk();
    assertBacksUp(tool, hosts.bob, hosts.alice);
    hosts.bob.powerCut();
    insert(1);
    hosts.powerOn(hosts.bob);
    hosts.awaitOk();
    assertBacksUp(tool, hosts.alice, hosts.bob);

    // pgBackRest chooses a backup by whole seconds.
    localSql(hosts.alice, "select pg_sleep(1)");
    insert(2);
    String time = localSql(hosts.alice, "select now()");
    insert(3);
    BackupShare.archiveAll(hosts, hosts.alice);
    follow("1. Stop the database");
    restoreAndRecover(tool.pointInTime, time);
    finishRestore("1,2");
    String targets = "select name from pg_file_settings where name = 'recovery_target_time'";
    assertEquals("", localSql(hosts.alice, targets));

    insert(4);
    BackupShare.archiveAll(hosts, hosts.alice);
    follow("1. Stop the database");
    sh(hosts.bob, "systemctl stop " + DatabaseLab.UNIT + "; rm -r " + DATA_DIRECTORY);
    restoreAndRecover(tool.newestState, time);
    finishRestore("1,2,4");
  }

  @Test
  void restoreFollowsTheStaleReplicaWhoseLossWasAccepted() {
    setUp(Tool.PGBACKREST);
    insert(1);
    loseNewestCommits(hosts.alice, hosts.bob);

    assertRestoreFollows(hosts.bob, hosts.alice);
  }

  @Test
  void restoreFollowsTheFormerPrimaryWhoseLossWasAccepted() {
    setUp(Tool.PGBACKREST);
    insert(1);
    loseNewestCommits(hosts.bob, hosts.alice);

    assertRestoreFollows(hosts.alice, hosts.bob);
  }

  @Test
  void restoreCanBeAbandonedAndNeedsOnlyTheRepository() {
    setUp(Tool.PGBACKREST);
    localSql(hosts.alice, "select pg_sleep(1)");
    insert(1);
    String time = localSql(hosts.alice, "select now()");
    insert(2);
    BackupShare.archiveAll(hosts, hosts.alice);
    follow("1. Stop the database");
    restoreAndRecover(Tool.PGBACKREST.pointInTime, time);

    sh(hosts.alice, "ha enable --wait " + VIP + "; ha replica copy --yes");
    hosts.awaitOk();
    assertEquals("1,2", rows());

    insert(3);
    BackupShare.archiveAll(hosts, hosts.bob);
    hosts.lab.hosts().forEach(it -> sh(it, "systemctl stop heartbeat"));
    hosts.dataNodes().forEach(it -> sh(it, LOSE_DATA));
    hosts.lab.hosts().forEach(it -> sh(it, "rm /var/lib/heartbeat/replication-*"));
    hosts.lab.hosts().forEach(it -> sh(it, "systemctl start heartbeat"));
    hosts.await(
        "the group is disabled",
        () -> hosts.alice.command("ha", "disable", "--wait", VIP).exit() == 0);
    restoreAndRecover(Tool.PGBACKREST.newestState, time);
    follow("If the hosts are lost too");
    hosts.awaitOk();
    assertEquals("1,2,3", rows());
  }

  /** The survivor boots without the other node, which has archived a commit of its own. */
  private void loseNewestCommits(LabHost lost, LabHost survivor) {
    BackupShare.archiveAll(hosts, hosts.alice);
    survivor.powerCut();
    insert(99);
    BackupShare.archiveAll(hosts, lost);
    lost.powerCut();
    hosts.powerOnWithoutHeartbeat(survivor);
    // An archive that the survivor can read would let it recover that commit.
    sh(survivor, "mkdir /mnt/backup/away; mv /mnt/backup/archive/main/*/0000*/ /mnt/backup/away/");
    sh(survivor, "systemctl start heartbeat");
    hosts.await(
        "the loss is accepted",
        () -> survivor.command("ha", "replica", "accept-loss", "--yes").exit() == 0);
    insert(2);
    sh(survivor, "cp -a /mnt/backup/away/* /mnt/backup/archive/main/*/");
  }

  private void assertRestoreFollows(LabHost survivor, LabHost lost) {
    assertEquals("1,2", rows());
    hosts.powerOn(lost);
    hosts.await(
        "the copy is made", () -> lost.command("ha", "replica", "copy", "--yes").exit() == 0);
    hosts.awaitOk();
    if (!survivor.equals(hosts.alice)) {
      sh(survivor, "ha move --wait " + VIP + " alice");
    }

    BackupShare.archiveAll(hosts, hosts.alice);
    follow("1. Stop the database");
    restoreAndRecover(Tool.PGBACKREST.newestState, "");
    finishRestore("1,2");
  }

  private void setUp(Tool tool) {
    List.of(tool.heading, "Start archiving", "Schedule the backups").forEach(this::follow);
    // A lab host loses its units at each boot.
    String units = page.subsection("Schedule the backups").steps().getFirst().command();
    hosts.runAtEachBoot(it -> sh(it, units));
    hosts.awaitOk();
  }

  private void assertBacksUp(Tool tool, LabHost primary, LabHost replica) {
    assertTrue(hasTimer(primary));
    assertFalse(hasTimer(replica));
    sh(primary, BACKUP + " || { journalctl -u db-backup; false; }");
    if (tool == Tool.PGBACKREST) {
      sh(primary, "runuser -u postgres -- pgbackrest --stanza=main check");
    }
  }

  private static boolean hasTimer(LabHost host) {
    return host.run("systemctl", "is-active", "db-backup.timer").exit() == 0;
  }

  private void restoreAndRecover(List<Integer> blocks, String time) {
    List<Step> steps = page.subsection("2. Restore the files").steps();
    blocks.forEach(it -> sh(hosts.alice, steps.get(it).command().replace(EXAMPLE_TIME, time)));
    boolean pauses = blocks.stream().anyMatch(it -> steps.get(it).command().contains(EXAMPLE_TIME));
    ManualPage recovery = page.subsection("3. Recover and check");
    List<String> lines =
        recovery.lines().stream()
            .filter(it -> pauses || !(it.contains("wal_replay") || it.equals("paused")))
            .toList();
    Guide.of(new ManualPage(recovery.name(), lines), hosts.lab).follow();
  }

  private void finishRestore(String expectedRows) {
    follow("4. Keep the restored data");
    hosts.awaitOk();
    assertEquals(expectedRows, rows());
    String source = "select sourcefile from pg_settings where name = 'restore_command'";
    assertEquals(
        DatabaseLab.CONFIG_DIRECTORY + "/conf.d/archive.conf", localSql(hosts.alice, source));
  }

  private void follow(String heading) {
    Guide.follow(page.subsection(heading), hosts);
  }

  /** An attempt that has timed out may have succeeded too. */
  private void insert(int id) {
    hosts.await(
        "row " + id + " is committed",
        () -> hosts.sql(VIP, "insert into orders values (" + id + ")").exit() == 0);
  }

  private String rows() {
    String query = "select string_agg(distinct id::text, ',') from orders";
    return hosts.sql(VIP, query).mustSucceed().line();
  }
}
