package heartbeat4j.live.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Sandbox;
import heartbeat4j.live.lab.Shell;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A daemon that cannot start names cause and fix, sets the exit code and leaves no files. */
@LabTest
class StartupErrorsIT {
  private static void assertRefused(Sandbox sandbox, int exit, String... messages) {
    Shell.Output output = sandbox.heartbeat("-f");
    for (String text : messages) {
      assertTrue(output.text().contains(text), () -> text + " not in:\n" + output.text());
    }
    assertEquals(exit, output.exit(), output::text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-f", "-d"})
  void authkeysThatOthersMayReadAreRefused(String foregroundOrNot) {
    try (Sandbox sandbox = new Sandbox()) {
      sandbox.write("etc/authkeys", "rw-r--r--", sandbox.read("etc/authkeys"));

      Shell.Output output = sandbox.heartbeat(foregroundOrNot);

      assertEquals(6, output.exit(), output::text);
      assertTrue(output.text().contains("chmod 600"), output::text);
      assertEquals(List.of(), sandbox.leftoverFiles());
    }
  }

  @Test
  void hostThatIsNoNodeIsRefused() {
    try (Sandbox sandbox = new Sandbox()) {
      String host = Sandbox.host();
      sandbox.write("etc/ha.cf", "rw-r--r--", sandbox.haCf().replace("node " + host, "node bob"));

      assertRefused(sandbox, 6, "this node, \"" + host + "\", is not among the nodes", "uname -n");
      assertEquals(List.of(), sandbox.leftoverFiles());
    }
  }

  @Test
  void allErrorsOfAllFilesAreReportedAtOnce() {
    try (Sandbox sandbox = new Sandbox()) {
      sandbox.write("etc/ha.cf", "rw-r--r--", sandbox.haCf() + "deadtme 3\nwarntime soon\n");
      sandbox.write("etc/authkeys", "rw-------", "auth 2\n1 sha1 x\n");
      sandbox.write("etc/haresources", "rw-r--r--", "carol Web\n");

      assertRefused(
          sandbox,
          6,
          "did you mean \"deadtime\"",
          "\"soon\" is not a time",
          "authkeys:1",
          "haresources:1",
          "heartbeat not started");
      assertEquals(List.of(), sandbox.leftoverFiles());
    }
  }

  @Test
  void portOfAnotherProgramIsNamed() throws Exception {
    try (DatagramSocket other = new DatagramSocket(0);
        Sandbox sandbox = new Sandbox(other.getLocalPort())) {
      assertRefused(sandbox, 1, "Address already in use", "ss -lnup", other.getLocalPort() + "");
      assertEquals(List.of("lib/hb_generation", "lib/hb_uuid"), sandbox.leftoverFiles());
    }
  }

  @Test
  void ordinaryUserIsToldToBeRoot(@TempDir Path directory) {
    try (Sandbox sandbox = new Sandbox()) {
      String program = Program.publicCopy(directory) + "/bin/heartbeat";
      String[] user = {"setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"};

      Shell.Output unreadable = sandbox.run(user[0], user[1], user[2], user[3], program, "-f");
      assertEquals(4, unreadable.exit(), unreadable::text);
      assertTrue(unreadable.text().contains("start heartbeat as root"), unreadable::text);
      checkNamesWhatTheUserCannotRead(sandbox, Path.of(program).resolveSibling("ha"));

      sandbox.run("chown", "65534", sandbox.directory("etc") + "/authkeys").mustSucceed();
      Shell.Output unwritable = sandbox.run(user[0], user[1], user[2], user[3], program, "-f");
      assertEquals(1, unwritable.exit(), unwritable::text);
      assertTrue(unwritable.text().contains("start heartbeat as root"), unwritable::text);
      assertEquals(List.of(), sandbox.leftoverFiles());
    }
  }

  private static void checkNamesWhatTheUserCannotRead(Sandbox sandbox, Path ha) {
    String[] check = {
      "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", ha.toString(), "check", "-v"
    };
    String resources = sandbox.read("etc/haresources");
    Path hidden = sandbox.directory("hidden");
    sandbox.write("hidden/notify", "rwx------", "#!/bin/sh\n");
    sandbox.run("chmod", "700", hidden.toString()).mustSucceed();
    sandbox.write("etc/ha.cf", "rw-r--r--", sandbox.haCf() + "notify " + hidden + "/notify\n");
    sandbox.write("etc/haresources", "rw-r--r--", resources.strip() + " director::lb.cf\n");
    sandbox.write("etc/lb.cf", "rw-------", "");

    String partly = sandbox.run(check).mustSucceed().text();
    sandbox.write("etc/ha.cf", "rw-------", sandbox.haCf());
    Shell.Output unchecked = sandbox.run(check);

    for (String file : List.of("authkeys", "hidden/notify", "lb.cf")) {
      assertTrue(partly.contains(file + ": warning: this user cannot read"), partly);
    }
    assertFalse(
        partly.contains(ProductText.FILE_INVALID.text())
            || partly.contains(ProductText.SIGNING_KEY.text()),
        partly);
    assertEquals(4, unchecked.exit(), unchecked::text);
    assertTrue(unchecked.text().contains("ha.cf: warning: this user"), unchecked::text);
    sandbox.write("etc/ha.cf", "rw-r--r--", sandbox.haCf());
    sandbox.write("etc/haresources", "rw-r--r--", resources);
  }

  @Test
  void fullDiskKeepsTheOldGenerationAndIsNamed() throws Exception {
    try (Sandbox sandbox = new Sandbox()) {
      Path disk = sandbox.mount("lib", "size=64k");
      sandbox.start();
      sandbox.heartbeat("-k").mustSucceed();
      String generation = sandbox.read("lib/hb_generation");
      sandbox.run("sh", "-c", "dd if=/dev/zero of=" + disk + "/filler bs=1k 2>/dev/null");

      assertRefused(sandbox, 1, "hb_generation: No space left on device", "df -h " + disk);
      assertEquals(generation, sandbox.read("lib/hb_generation"));

      Files.delete(disk.resolve("filler"));
      sandbox.start();
    }
  }

  @Test
  void readOnlyStateDirectoryIsNamed() {
    try (Sandbox sandbox = new Sandbox()) {
      sandbox.mount("lib", "ro");

      assertRefused(sandbox, 1, "Read-only file system", "mount it read-write");
      assertEquals(List.of(), sandbox.leftoverFiles());
    }
  }

  @Test
  void tooLongPathOfTheControlSocketIsNamed() {
    try (Sandbox sandbox = new Sandbox()) {
      sandbox.set("HA_RUN_DIR", sandbox.directory("run/" + "x".repeat(100)));

      assertRefused(sandbox, 1, "cannot open control socket", "too long", "HA_RUN_DIR");
    }
  }

  @Test
  void directoryInThePlaceOfTheFifoIsNamed() {
    try (Sandbox sandbox = new Sandbox()) {
      sandbox.directory("lib/fifo");

      assertRefused(sandbox, 1, "lib/fifo: it is a directory; remove it");
      assertEquals(
          List.of("lib/fifo", "lib/hb_generation", "lib/hb_uuid"), sandbox.leftoverFiles());
    }
  }

  @Test
  void unusableScriptsAndASecondDaemonAreReported() {
    try (Sandbox sandbox = new Sandbox()) {
      sandbox.write("etc/resource.d/Web", "rw-r--r--", sandbox.read("etc/resource.d/Web"));
      sandbox.write(
          "etc/haresources",
          "rw-r--r--",
          sandbox.read("etc/haresources") + Sandbox.host() + " Nosuch\n");

      sandbox.start();

      aSecondDaemonFindsTheFirstAndSucceeds(sandbox);
      aScriptThatIsNotExecutableIsReportedWithTheRemedy(sandbox);
      aMissingScriptIsReportedWithTheRemedy(sandbox);
    }
  }

  private static void aSecondDaemonFindsTheFirstAndSucceeds(Sandbox sandbox) {
    String pid = sandbox.pid();

    assertRefused(sandbox, 0, "heartbeat: already running [pid " + pid + "].");
    assertTrue(sandbox.start().text().contains("already running"));
    assertEquals(pid, sandbox.pid());
  }

  private static void aScriptThatIsNotExecutableIsReportedWithTheRemedy(Sandbox sandbox) {
    sandbox.awaitLog("Giving up resources due to failure of Web");
    sandbox.awaitLog("run: chmod +x " + sandbox.directory("etc") + "/resource.d/Web");
    Shell.Output status = sandbox.command("ha", "status", "--verbose");
    assertTrue(status.text().contains("chmod +x"), status::text);
  }

  private static void aMissingScriptIsReportedWithTheRemedy(Sandbox sandbox) {
    sandbox.awaitLog("Giving up resources due to failure of Nosuch");
    sandbox.awaitLog("install the script, or correct its name in haresources");
  }

  @Test
  void logFileInAMissingDirectoryIsReportedAndWrittenOnceThatExists() {
    try (Sandbox sandbox = new Sandbox()) {
      String log = sandbox.directory + "/ha-log";
      String elsewhere = sandbox.directory + "/logs/ha-log";
      sandbox.write("etc/ha.cf", "rw-r--r--", sandbox.haCf().replace(log, elsewhere));

      Shell.Output start = sandbox.start();
      assertTrue(start.text().contains("Cannot write the log file " + elsewhere));

      sandbox.directory("logs");
      Await.until(
          "the log is written", start::text, () -> sandbox.read("logs/ha-log").contains("acquir"));
    }
  }
}
