package heartbeat4j.linux.database;

import static heartbeat4j.linux.database.PostgresqlNode.shell;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.data.HostFiles;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation.Checkpoint;
import heartbeat4j.protocol.replication.model.DriverOperation.Copy;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.DriverOperation.Require;
import heartbeat4j.protocol.replication.model.DriverOperation.Rewind;
import heartbeat4j.protocol.replication.model.DriverOperation.Start;
import heartbeat4j.protocol.replication.model.DriverOperation.Stop;
import heartbeat4j.protocol.replication.model.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** What belongs to a host survives a rewind and a copy of real data. */
class HostFilesIT extends ServerPair {
  private static final String ENTRIES = "server.crt server.key tls keytab phrase own.conf logs";

  @Test
  void rewindAndCopyKeepTheConfiguredFilesWithTheirModesAndOwners() throws IOException {
    bob.copyAndFollow(alice);
    addHostFiles(alice);
    addHostFiles(bob);
    shell("cd %s && chown root:postgres tls/key && chmod 640 tls/key".formatted(alice.data));
    String before = describeHostFiles(alice);
    failOver();

    alice.done(new Rewind(bob.source()));
    assertEquals(before, describeHostFiles(alice));
    rejoin();
    assertEquals("on", alice.sql("SHOW ssl"));

    alice.done(new Stop());
    String remark = alice.done(new Copy(bob.source()));
    assertEquals(before, describeHostFiles(alice));
    rejoin();
    assertFalse(Files.exists(alice.cluster().sibling(".host-files")));
    Path former = Path.of(remark.replace("the former data is kept in ", ""));
    assertTrue(Files.exists(former.resolve("postgresql.auto.conf")), remark);
  }

  @Test
  void eachNodeKeepsItsOwnAlterSystemValuesExceptRecoveryTargets() throws IOException {
    alice.sql("ALTER SYSTEM SET temp_buffers = '9MB'");
    bob.copyAndFollow(alice);
    assertEquals("9MB", bob.sql("SHOW temp_buffers"));
    alice.sql("ALTER SYSTEM RESET temp_buffers");
    alice.sql("ALTER SYSTEM SET work_mem = '7MB'");
    alice.sql("ALTER SYSTEM SET recovery_target_name = 'restored'");
    bob.sql("ALTER SYSTEM SET work_mem = '5MB'");
    failOver();

    alice.done(new Rewind(bob.source()));
    rejoin();
    String query =
        "SELECT current_setting('work_mem'), current_setting('temp_buffers'),"
            + " current_setting('recovery_target_name')";
    assertEquals("7MB|8MB|", alice.sql(query));

    alice.done(new Stop());
    alice.copyAndFollow(bob);
    assertEquals("7MB|8MB|", alice.sql(query));
  }

  @Test
  void newNodeAddsItsValuesToTheSourcesAndIsToldWhoseKeyItHas() throws IOException {
    shell("cp -a %s %s".formatted(directory.resolve("template"), bob.data));
    shell(
        "rm -r %1$s/global; echo 'work_mem = 5MB' >>%1$s/postgresql.auto.conf".formatted(bob.data));
    certify(alice, "server.key", "server.crt");
    shell("cd %s && chown root server.key && chmod 640 server.key".formatted(alice.data));
    alice.sql("ALTER SYSTEM SET ssl = on");
    alice.sql("ALTER SYSTEM SET work_mem = '7MB'");

    String remark = bob.done(new Copy(alice.source()));
    bob.follow(alice);

    assertContains(
        "this node had no %s/server.key, and now has the TLS key of the server at %s"
            .formatted(bob.data, alice.inspect().address()),
        remark);
    assertEquals("on|5MB", bob.sql("SELECT current_setting('ssl'), current_setting('work_mem')"));
  }

  @Test
  void filesThatAPowerFailureHasLeftAsideReturnWithTheNextCopy() throws IOException {
    bob.copyAndFollow(alice);
    addHostFiles(alice);
    addHostFiles(bob);
    bob.sql("ALTER SYSTEM SET work_mem = '5MB'");
    bob.done(new Stop());
    String before = describeHostFiles(bob);

    // The first failure comes after pg_rewind has fetched files, the second between the renames.
    HostFiles.of(bob.cluster()).setAside(/* forRewind= */ true);
    shell("cd %s && cp -a %s postgresql.auto.conf %s".formatted(alice.data, ENTRIES, bob.data));
    bob.forgetPositions();
    assertInstanceOf(Outcome.NeedsCopy.class, bob.run(new Rewind(alice.source())));
    bob.copyAndFollow(alice);
    assertEquals(before, describeHostFiles(bob));

    bob.done(new Stop());
    HostFiles.of(bob.cluster()).setAside(/* forRewind= */ false);
    shell("mv %1$s %1$s.before-failure".formatted(bob.data));
    bob.copyAndFollow(alice);
    assertEquals(before, describeHostFiles(bob));
    assertEquals("5MB", bob.sql("SHOW work_mem"));
  }

  @Test
  void directoryOfRootIsRefusedBeforeTheCopyAndAPathInTheDataIsNotKept() throws IOException {
    bob.copyAndFollow(alice);
    bob.done(new Stop());
    bob.configure("ssl_ca_file = 'tls/ca'\nssl_crl_dir = 'base'\nlog_directory = '.'\n");
    shell("mkdir " + bob.data.resolve("tls"));
    alice.done(new Require(Requirement.NOBODY));
    alice.sql("CREATE TABLE later AS SELECT 1; CHECKPOINT");

    assertContains("/tls must be writable", bob.failure(new Copy(alice.source())));
    assertEquals(Data.REPLICA, bob.inspect().data());

    shell("chown postgres " + bob.data.resolve("tls"));
    bob.copyAndFollow(alice);
    assertEquals("1", bob.sql("TABLE later"));
  }

  /** The key is behind a link and in a subdirectory, and some paths are absolute. */
  private static void addHostFiles(PostgresqlNode node) throws IOException {
    shell("install -d -o postgres -m 750 %1$s/tls %1$s/logs".formatted(node.data));
    certify(node, "tls/key", "server.crt");
    shell(
        """
        cd %s && ln -s tls/key server.key && chmod 400 tls/key
        for it in keytab phrase own.conf logs/%2$s; do echo '# %2$s' >$it; chown postgres $it; done
        """
            .formatted(node.data, node.port));
    node.configure(
        """
        ssl = on
        ssl_passphrase_command = 'cat "phrase"'
        krb_server_keyfile = 'FILE:%1$s/keytab'
        log_directory = 'logs'
        ssl_crl_dir = ''
        include '%1$s/own.conf'
        """
            .formatted(node.data));
  }

  private static void certify(PostgresqlNode node, String key, String certificate)
      throws IOException {
    shell(
        """
        cd %s && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=db \
          -keyout %2$s -out %3$s && chown postgres: %2$s %3$s
        """
            .formatted(node.data, key, certificate));
  }

  private static String describeHostFiles(PostgresqlNode node) throws IOException {
    String script =
        "cd %s && find %s -printf '%%p %%m %%u %%l\\n' -type f -exec cat {} ';'"
            .formatted(node.data, ENTRIES);
    return ProgramErrors.outputOf(
        "find", HelperProcess.of("sh", "-c", script).run(PostgresqlNode.TIMEOUT));
  }

  private void failOver() throws IOException {
    alice.done(new Require(Requirement.NOBODY));
    bob.done(new Stop());
    alice.sql("INSERT INTO rows VALUES (1)");
    alice.crash();
    bob.done(new Start());
    bob.await(Activity.READY);
    bob.promote();
    bob.done(new Checkpoint());
  }

  private void rejoin() throws IOException {
    alice.forgetPositions();
    alice.follow(bob);
    assertEquals("0", alice.sql("SELECT count(*) FROM rows"));
  }
}
