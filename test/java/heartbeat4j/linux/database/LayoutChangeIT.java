package heartbeat4j.linux.database;

import static heartbeat4j.linux.database.PostgresqlNode.TIMEOUT;
import static heartbeat4j.linux.database.PostgresqlNode.shell;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.cluster.NamedLayout;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.server.ServerControl;
import heartbeat4j.linux.database.setup.LayoutChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Moves the configuration of an own build, without systemd. Each program notes its user. */
class LayoutChangeIT extends ServerPair {
  private static final String BUILD =
      """
      mkdir HOME HOME/bin; cd HOME; cp -a ../template data; : >users
      for it in PROGRAMS/*; do
        printf '#!/bin/sh\\nid -un >>HOME/users\\nexec %s "$@"\\n' $it >bin/${it##*/}
      done
      chmod 755 bin/*; cd data; mkdir -p site empty
      cat >>postgresql.conf <<END
      listen_addresses = ''
      unix_socket_directories = 'HOME'
      hba_file = 'HOME/data/pg_hba.conf'
      include_dir 'site'
      include_dir 'empty'
      END
      echo "include 'HOME/data/memory.conf'" >site/a.conf
      echo 'work_mem = 5MB' >memory.conf
      echo 'local all @admins peer' >pg_hba.conf; echo postgres >admins
      chown -R postgres: HOME/data HOME/users; chown postgres: HOME
      """;

  private Path home;
  private Path data;
  private PostgresqlInstance instance;
  private NamedLayout layout;

  @BeforeEach
  void build() throws IOException {
    home = directory.resolve("own");
    data = home.resolve("data");
    shell(
        BUILD
            .replace("PROGRAMS", alice.instance.programDirectory().toString())
            .replace("HOME", home.toString()));
    instance =
        new PostgresqlInstance(
            alice.instance.version(),
            "own" + alice.port,
            directory.resolve("etc"),
            directory.resolve("absent"));
    layout = new NamedLayout(home + "/bin", data.toString(), List.of());
  }

  @AfterEach
  void removeFromTheMachine() throws IOException {
    if (instance != null) {
      shell(asOwner("pg_ctl stop -m immediate -D " + data) + " || true");
      Files.deleteIfExists(instance.logFile());
      Files.deleteIfExists(Path.of("/run/heartbeat-postgresql", instance.flatName()));
    }
  }

  @Test
  void runningReplicaReadsTheMovedFilesAndObeysTheAdvisedCommands() throws IOException {
    shell("install -o postgres /dev/null " + data + "/standby.signal");
    start();
    String started = sql("SELECT pg_postmaster_start_time()");

    run();
    Path config = instance.configDirectory();
    Files.writeString(config.resolve("memory.conf"), "work_mem = 6MB\n");
    Files.writeString(config.resolve("admins"), "postgres, auditor\n");
    Files.writeString(config.resolve("environment"), "PGAPPNAME=x PGTZ=UTC SITE='a b'\n");
    shell("chown -R postgres: " + config + "; cd /; " + instance.resolve().command("reload"));

    awaitTrue("the setting applies", () -> sql("SHOW work_mem").equals("6MB"));
    assertEquals(started, sql("SELECT pg_postmaster_start_time()"));
    assertEquals("", sql("SELECT error FROM pg_file_settings WHERE error IS NOT NULL"));
    assertEquals(List.of(), change().plan());
    assertFalse(Files.exists(data.resolve("memory.conf")));

    shell("cd /; " + instance.resolve().command("restart"));
    assertEquals(config + "/pg_hba.conf", sql("SHOW hba_file"));
    assertEquals("{postgres,auditor}", sql("SELECT user_name FROM pg_hba_file_rules"));
    PostgresqlCluster cluster = PostgresqlCluster.require(instance);
    assertEquals("a b\n", cluster.asServer(List.of("printenv", "SITE")).run(TIMEOUT).output());
    assertEquals(Set.of("postgres"), Set.copyOf(Files.readAllLines(home.resolve("users"))));
  }

  @Test
  void interruptedChangeIsRepeatedAndOnlyTheDriverCanStartTheData() throws IOException {
    Path obstacle = instance.configDirectory().resolve("pg_ident.conf/x");
    shell("mkdir -p %s; chown -R postgres: %s".formatted(obstacle, instance.configDirectory()));
    assertThrows(IOException.class, this::run);
    start();
    shell(asOwner("pg_ctl stop -D " + data) + "; rm -r " + obstacle.getParent());

    run();

    assertThrows(IOException.class, this::start);
    new ServerControl().startAndWait(PostgresqlCluster.require(instance));
    assertEquals("5MB", sql("SHOW work_mem"));
  }

  @Test
  void mistakesAreRefusedBeforeAnyChange() throws IOException {
    NamedLayout right = layout;
    layout = new NamedLayout(home.toString(), right.data(), List.of());
    assertRefused("postgres is missing; correct --bindir");
    layout = new NamedLayout(right.programs(), home.toString(), List.of());
    assertRefused("has no data of PostgreSQL");
    layout = new NamedLayout(right.programs(), home + "/absent", List.of());
    assertRefused("install -d -o postgres");
    layout = right;

    shell("echo \"include '../../other.conf'\" >" + data + "/site/b.conf");
    assertRefused("write an absolute path");
    Files.delete(data.resolve("site/b.conf"));
    Files.writeString(home.resolve("bin/pg_rewind"), "#!/bin/sh\necho 'x (PostgreSQL) 14.1'\n");
    assertRefused("pg_rewind is not of PostgreSQL");
    assertFalse(Files.exists(instance.configRoot()) || Files.exists(instance.layoutFile()));

    instance = new PostgresqlInstance(instance.version(), "test", bob.instance.configRoot(), home);
    assertRefused("give this one another name");
  }

  private void assertRefused(String text) {
    String message = String.valueOf(assertThrows(IOException.class, this::run).getMessage());
    assertTrue(message.contains(text), message);
  }

  private void run() throws IOException {
    assertFalse(change().plan().isEmpty());
    change().run();
  }

  private LayoutChange change() throws IOException {
    return new LayoutChange(instance.resolve(), layout);
  }

  private void start() throws IOException {
    shell(asOwner("pg_ctl start -D %s -l %s/log".formatted(data, home)));
  }

  private String sql(String statement) throws IOException {
    String psql = asOwner("psql -XAt -h " + home + " -c \"$0\"");
    return ProgramErrors.outputOf(
            "psql", HelperProcess.of("sh", "-c", psql, statement).run(TIMEOUT))
        .strip();
  }

  private String asOwner(String command) {
    return "cd /; runuser -u postgres -- " + home + "/bin/" + command;
  }
}
