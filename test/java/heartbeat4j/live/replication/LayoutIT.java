package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.sh;
import static heartbeat4j.live.replication.SharedDatabaseLab.countInLog;
import static heartbeat4j.live.replication.SharedDatabaseLab.moveTo;
import static heartbeat4j.live.replication.SharedDatabaseLab.startHeartbeat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes a database in PGDG's layout from its setup to its removal, while a client writes. */
@LabTest
@Tag("services")
@ResourceLock(SharedDatabaseLab.THIRD_LAB)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class LayoutIT {
  /** With these settings, replication needs no restart. */
  private static final String APPLICATION =
      """
      cd %1$s
      echo "listen_addresses = '*'" >site.conf; echo 'wal_log_hints = on' >>site.conf
      echo "include 'site.conf'" >>postgresql.conf
      echo 'host shop shop %2$s/32 trust' >>pg_hba.conf
      mkdir /etc/systemd/system/%3$s.service.d
      printf '[Service]\\nEnvironment="SITE=a $b"\\n' >/etc/systemd/system/%3$s.service.d/site.conf
      systemctl daemon-reload; systemctl enable --now %3$s
      """;

  private static final String INTERRUPT =
      """
      %s >/run/init 2>&1 &
      until grep -q 'alice: changed the layout' /run/init; do kill -0 $!; sleep .02; done
      kill -KILL $!
      """;

  private static final String START_TIME = "select pg_postmaster_start_time()";

  private PgdgHost pgdg;
  private DatabaseLab cluster;
  private LabHost alice;
  private LabHost bob;
  private String init;
  private String config;
  private String unit;

  @ParameterizedTest
  @ValueSource(ints = {18, 17})
  void databaseIsReplicatedAndReturnsToItsVendorsUnit(int version) throws IOException {
    pgdg = new PgdgHost(version);
    LabCondition.need(
        Files.isDirectory(pgdg.packageRoot()), "run test/lab/postgresql.sh fetch " + version);
    init = "ha replica init postgresql::" + version + "/main --yes";
    config = "/etc/postgresql/" + version + "/main";
    unit = "heartbeat-postgresql-" + version + "-main";
    try (DatabaseLab lab = DatabaseLab.withoutDatabase(DatabaseLab.Carol.WITNESS, pgdg::boot)) {
      cluster = lab;
      alice = lab.alice;
      bob = lab.bob;
      createDatabase();
      setUpAfterRefusalsAndAnInterruption();
      try (RowClient client = RowClient.start(cluster)) {
        for (Runnable step :
            new Runnable[] {
              this::settingsReachTheServerThatStillRunsInTheVendorsUnit,
              this::formerPrimaryBootsWithoutAServerAndIsRewound,
              this::copyKeepsTheConfiguration,
              this::restartAndSwitchoverUseTheNewUnit,
              this::reinstalledNodeNeedsNoOptions
            }) {
          step.run();
          client.awaitCommit();
          cluster.awaitOk();
          client.assertNoneMissing();
        }
      }
      removeAsAdvised();
      returnToTheVendorsUnit();
    }
  }

  /** With 18, bob is a replica already. Otherwise it has new data of its own. */
  private void createDatabase() {
    cluster.dataNodes().forEach(pgdg::install);
    pgdg.initdb(alice);
    sh(alice, APPLICATION.formatted(pgdg.data(), Lab.ROUTER, pgdg.unit()));
    pgdg.sql(alice, "create role shop login");
    pgdg.sql(alice, "create database shop owner shop");
    if (pgdg.version() == 17) {
      pgdg.initdb(bob);
    } else {
      sh(alice, "echo 'host replication postgres samenet trust' >>" + pgdg.data() + "/pg_hba.conf");
      pgdg.sql(alice, "select pg_reload_conf()");
      String backup = "runuser -u postgres -- %s/pg_basebackup -NR -c fast -h %s -D %s";
      sh(bob, backup.formatted(pgdg.programs(), alice.address(), pgdg.data()));
    }
    sh(bob, "systemctl enable --now " + pgdg.unit());
    cluster.createCluster();
  }

  private void setUpAfterRefusalsAndAnInterruption() {
    String started = pgdg.sql(alice, START_TIME);
    String places = init + " --bindir " + pgdg.programs() + " --data " + pgdg.data() + "/";
    String complete = places + " --unit " + pgdg.unit();
    expect(alice, init, 1, "add --bindir and --data");
    expect(alice, places, 1, "add --unit " + pgdg.unit());
    expect(alice, complete + " --dry-run", 0, "site.conf from " + pgdg.data(), "IGNORE");
    sh(alice, "test ! -e /etc/postgresql");

    sh(alice, INTERRUPT.formatted(complete));
    cluster.await("the repeated command succeeds", () -> run(alice, complete).exit() == 0);

    assertEquals(started, pgdg.sql(alice, START_TIME));
    assertEquals("on", pgdg.sql(bob, "show wal_log_hints"));
    expect(bob, "ls -d " + pgdg.data() + ".before-*", pgdg.version() == 17 ? 0 : 2);
    expect(alice, init, 0, "Nothing to do");
    expect(alice, "ha check --strict", 0);
  }

  private void settingsReachTheServerThatStillRunsInTheVendorsUnit() {
    sh(bob, "echo 'work_mem = 12MB' >>%s/site.conf".formatted(config));
    sh(bob, "echo 'host shop billing 192.0.2.0/24 reject' >>%s/pg_hba.conf".formatted(config));

    String output = expect(bob, "ha replica apply --yes", 0, "alice: reloaded");

    assertFalse(output.contains("restart"), output);
    for (LabHost host : cluster.dataNodes()) {
      assertEquals("12MB", pgdg.sql(host, "show work_mem"));
      assertEquals(
          "1",
          pgdg.sql(host, "select count(*) from pg_hba_file_rules where user_name = '{billing}'"));
    }
    sh(alice, "systemctl is-active " + pgdg.unit());
  }

  private void formerPrimaryBootsWithoutAServerAndIsRewound() {
    SharedDatabaseLab.blockReplication(alice, bob);
    pgdg.sql(
        alice,
        "set synchronous_commit = local; create table lost as select generate_series(1, 50000)");
    pgdg.powerCut(alice);
    cluster.await("bob is primary", () -> pgdg.sql(bob, "select pg_is_in_recovery()").equals("f"));
    cluster.powerOnWithoutHeartbeat(alice);

    expect(alice, "systemctl enable %1$s && systemctl start %1$s".formatted(pgdg.unit()), 1);
    String byHand = "timeout 30 runuser -u postgres -- %s/postgres -D %s";
    expect(alice, byHand.formatted(pgdg.programs(), pgdg.data()), 1, "/run/heartbeat-postgresql");
    expect(alice, "systemctl disable " + pgdg.unit() + "; pgrep -x postgres", 1);

    startHeartbeat(alice);
    cluster.awaitOk();
    assertNotEquals(0, countInLog(alice, SharedDatabaseLab.REWIND_BEGINS));
    assertEquals("", pgdg.sql(alice, "select to_regclass('lost')"));
  }

  private void copyKeepsTheConfiguration() {
    sh(alice, "echo 'temp_buffers = 16MB' >%s/conf.d/local.conf".formatted(config));
    sh(alice, "systemctl stop heartbeat; systemctl stop %s".formatted(unit));
    sh(alice, "rm " + pgdg.data() + "/global/pg_control");
    startHeartbeat(alice);
    cluster.await(
        "alice needs a copy",
        () -> alice.command("ha", "status", "--json").text().contains("replica_needs_copy"));

    expect(alice, "ha replica copy --yes", 0, "The copy is complete");

    cluster.awaitOk();
    assertEquals("16MB", pgdg.sql(alice, "show temp_buffers"));
  }

  private void restartAndSwitchoverUseTheNewUnit() {
    sh(alice, "echo 'max_connections = 150' >>%s/postgresql.conf".formatted(config));

    expect(alice, "ha replica apply --restart --yes", 0, "OK: 3 of 3");
    moveTo(alice);

    cluster.awaitOk();
    for (LabHost host : cluster.dataNodes()) {
      assertEquals("150", pgdg.sql(host, "show max_connections"));
      sh(host, "systemctl is-active " + unit);
    }
    String site = "create temp table t (v text); copy t from program 'echo $SITE'; table t";
    assertEquals("a $b", pgdg.sql(alice, site));
  }

  private void reinstalledNodeNeedsNoOptions() {
    sh(bob, "systemctl stop heartbeat; systemctl stop " + unit);
    sh(bob, "rm -r /etc/postgresql /etc/heartbeat-postgresql /etc/systemd/system/*postgresql*");
    sh(bob, "rm -r /var/lib/pgsql/" + pgdg.version());
    pgdg.install(bob);
    startHeartbeat(bob);
    cluster.await(
        "the status advises the command",
        () -> flatten(alice.command("ha", "status")).contains("as on the other data nodes"));

    cluster.await("the command succeeds", () -> run(alice, init).exit() == 0);
  }

  private void removeAsAdvised() {
    String output =
        expect(
            alice,
            """
            sed -i 's| primary::[^ ]*||' /etc/ha.d/haresources
            sed -i '/^monitor primary/d' /etc/ha.d/ha.cf
            ha apply --yes
            """,
            0);
    Matcher advice =
        Pattern.compile("other data nodes with (.*), and run on alice:\n((?:  .*\n)+)")
            .matcher(output);
    assertTrue(advice.find(), output);

    sh(bob, advice.group(1));
    sh(alice, advice.group(2));

    expect(bob, "pgrep -x postgres", 1);
    pgdg.powerCut(alice);
    cluster.powerOnWithoutHeartbeat(alice);
    pgdg.sql(alice, "create table alone ()");
  }

  /** Runs the manual's commands. */
  private void returnToTheVendorsUnit() throws IOException {
    String page = Files.readString(Path.of("src/site/markdown/postgresql-operations.md"));
    Matcher block =
        Pattern.compile("(?s)```sh\n(systemctl disable --now heartbeat-postgresql.*?)```")
            .matcher(page);
    assertTrue(block.find());

    sh(alice, block.group(1).replace("17", Integer.toString(pgdg.version())));

    sh(alice, "systemctl is-active " + pgdg.unit());
    assertEquals(pgdg.data() + "/postgresql.conf", pgdg.sql(alice, "show config_file"));
    assertEquals("12MB", pgdg.sql(alice, "show work_mem"));
    pgdg.sql(alice, "drop table alone");
  }

  private String expect(LabHost host, String command, int exit, String... texts) {
    Shell.Output output = run(host, command);
    assertEquals(exit, output.exit(), () -> output.text() + cluster.diagnostics());
    for (String text : texts) {
      assertTrue(flatten(output).contains(text), () -> text + " is not in: " + output.text());
    }
    return output.text();
  }

  private static Shell.Output run(LabHost host, String command) {
    Shell.Output output = host.run("sh", "-c", "cd /; " + command);
    System.out.println(host.name() + "# " + command + "\n" + output.text());
    return output;
  }

  private static String flatten(Shell.Output output) {
    return output.text().replaceAll("\\s+", " ");
  }
}
