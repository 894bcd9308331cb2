package heartbeat4j.live.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Sandbox;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The respawn, failfast and watchdog directives with a single daemon. */
@LabTest
class RespawnAndWatchdogIT {
  private static final String PROGRAM =
      """
      #!/bin/sh
      echo "$$ $(id -un) $HA_SITE" >>%s
      exec sleep 100000
      """;

  private static String program(Sandbox sandbox, String name) {
    Path log = sandbox.directory.resolve(name + ".log");
    sandbox.write(name, "rwxr-xr-x", PROGRAM.formatted(log));
    // Other users than root write there too.
    sandbox.write(name + ".log", "rw-rw-rw-", "");
    return sandbox.directory.resolve(name).toString();
  }

  private static List<String> lines(Sandbox sandbox, String name) {
    return sandbox.read(name + ".log").lines().toList();
  }

  private static String pid(String line) {
    return line.split(" ")[0];
  }

  private static boolean isAlive(Sandbox sandbox, String pid) {
    return sandbox.run("kill", "-0", pid).exit() == 0;
  }

  private static void await(Sandbox sandbox, String name, int starts) {
    Await.until(
        name + " was started " + starts + " times",
        () -> sandbox.read("ha-log"),
        () -> lines(sandbox, name).size() == starts);
  }

  @Test
  void programsRunAsTheirUsersAreRespawnedFollowReloadsAndEndWithTheDaemon() {
    try (Sandbox sandbox = new Sandbox()) {
      String first = program(sandbox, "first");
      String second = program(sandbox, "second");
      String config =
          sandbox.haCf()
              + "env SITE=north\nrespawn nobody %s\nrespawn root %s\n".formatted(first, second);
      String removed = "respawn root " + program(sandbox, "removed") + "\n";
      sandbox.write("etc/ha.cf", "rw-r--r--", config + removed);
      sandbox.start();
      await(sandbox, "first", 1);
      await(sandbox, "second", 1);
      String firstPid = pid(lines(sandbox, "first").getFirst());
      assertEquals(List.of(firstPid + " nobody north"), lines(sandbox, "first"));

      sandbox.run("kill", "-9", firstPid).mustSucceed();
      await(sandbox, "first", 2);
      // The program may write its line before the daemon has recorded its start.
      Supplier<String> status = () -> sandbox.command("ha", "status", "--verbose").text();
      Await.until("it is counted", status, () -> status.get().contains("restarted 1x"));

      aReloadStartsAddedProgramsEndsRemovedOnesAndLeavesTheOthersAlone(sandbox, config);

      sandbox.heartbeat("-k").mustSucceed();
      assertFalse(isAlive(sandbox, pid(lines(sandbox, "first").getLast())));
      assertFalse(isAlive(sandbox, pid(lines(sandbox, "second").getLast())));
      String log = sandbox.read("ha-log");
      int secondEnds = log.indexOf("killing " + second + " process group");
      int firstEnds = log.indexOf("killing " + first + " process group");
      assertTrue(secondEnds > 0 && secondEnds < firstEnds, log);
    }
  }

  private static void aReloadStartsAddedProgramsEndsRemovedOnesAndLeavesTheOthersAlone(
      Sandbox sandbox, String config) {
    await(sandbox, "removed", 1);

    String added = "respawn root " + program(sandbox, "added") + "\n";
    sandbox.write("etc/ha.cf", "rw-r--r--", config + added);
    sandbox.heartbeat("-r").mustSucceed();

    await(sandbox, "added", 1);
    assertFalse(isAlive(sandbox, pid(lines(sandbox, "removed").getFirst())));
    assertEquals(1, lines(sandbox, "second").size());
    assertTrue(isAlive(sandbox, pid(lines(sandbox, "second").getFirst())));
  }

  @Test
  void argumentsOfCommandsReachNeitherOtherUsersNorTheLog(@TempDir Path copy) {
    try (Sandbox sandbox = new Sandbox()) {
      sandbox.write("fails", "rwxr-xr-x", "#!/bin/sh\necho refused >&2\nexit 1\n");
      String lines =
          """
          respawn root %1$s hunter2
          notify %2$s hunter2
          track_script check weight=1 %2$s hunter2
          """
              .formatted(program(sandbox, "helper"), sandbox.directory.resolve("fails"));
      sandbox.write("etc/ha.cf", "rw-------", sandbox.haCf() + lines);
      sandbox.start();
      Await.until(
          "root sees the arguments",
          () -> sandbox.read("ha-log"),
          () -> {
            String status = sandbox.command("ha", "status", "--json").text();
            return status.contains("fails hunter2 failed") && status.contains("helper hunter2");
          });

      String asNobody =
          "setpriv --reuid=65534 --regid=65534 --clear-groups "
              + Program.publicCopy(copy)
              + "/bin/ha ";
      for (String query : List.of("status --verbose", "status --json", "explain")) {
        String text = sandbox.run("sh", "-c", asNobody + query).text();
        assertTrue(text.contains("fails [arguments hidden]"), text);
        assertFalse(text.contains("hunter2"), text);
      }
      sandbox.heartbeat("-k").mustSucceed();
      assertTrue(sandbox.hasLogged("helper [arguments hidden]"), sandbox.read("ha-log"));
      assertFalse(sandbox.hasLogged("hunter2"), sandbox.read("ha-log"));
    }
  }

  @Test
  void theDeathOfAFailfastProgramRebootsTheHost() {
    try (Sandbox sandbox = new Sandbox()) {
      Path rebooted = sandbox.directory.resolve("rebooted");
      sandbox.write("reboot", "rwxr-xr-x", "#!/bin/sh\necho \"$HA_REASON\" >" + rebooted + "\n");
      sandbox.set("HA_REBOOT", sandbox.directory.resolve("reboot"));
      String program = program(sandbox, "vital");
      sandbox.write("etc/ha.cf", "rw-r--r--", sandbox.haCf() + "failfast root " + program + "\n");
      sandbox.start();
      await(sandbox, "vital", 1);

      sandbox.run("kill", "-9", pid(lines(sandbox, "vital").getFirst())).mustSucceed();

      Await.until(
          "the host is told to reboot",
          () -> sandbox.read("ha-log"),
          () -> sandbox.read("rebooted").contains("killed by signal 9"));
      sandbox.awaitLog("CRIT: Program");
    }
  }

  @Test
  void theWatchdogIsFedWithEachHeartbeatAndDisarmedAtTheEndOnly() {
    try (Sandbox sandbox = new Sandbox()) {
      sandbox.write("watchdog", "rw-------", "");
      Path device = sandbox.directory.resolve("watchdog");
      Path seen = sandbox.directory.resolve("seen");
      // The watchdog must still be armed while the last stop script runs.
      sandbox.write(
          "etc/resource.d/Web",
          "rwxr-xr-x",
          "#!/bin/sh\ncase $1 in\nstop) tail -c 1 %s | tr '\\0' f >%s ;;\n".formatted(device, seen)
              + "status) echo stopped; exit 3 ;; esac\n");
      sandbox.write("etc/ha.cf", "rw-r--r--", sandbox.haCf() + "watchdog " + device + "\n");
      sandbox.start();
      sandbox.awaitLog("Acquiring resource group");
      int before = sandbox.read("watchdog").length();
      Await.until(
          "it is fed",
          () -> sandbox.read("ha-log"),
          () -> sandbox.read("watchdog").length() > before + 3);
      assertFalse(sandbox.read("watchdog").contains("V"));
      assertTrue(
          sandbox.command("ha", "status", "--verbose").text().contains("watchdog " + device));

      sandbox.heartbeat("-k").mustSucceed();

      assertEquals("f", sandbox.read("seen"));
      assertTrue(sandbox.read("watchdog").matches("\0+V"), sandbox.read("ha-log"));
    }
  }

  @Test
  void aKilledDaemonLeavesTheWatchdogArmed() {
    try (Sandbox sandbox = new Sandbox()) {
      sandbox.write("watchdog", "rw-------", "");
      Path device = sandbox.directory.resolve("watchdog");
      sandbox.write("etc/ha.cf", "rw-r--r--", sandbox.haCf() + "watchdog " + device + "\n");
      sandbox.start();
      Await.until(
          "it is fed", () -> sandbox.read("ha-log"), () -> !sandbox.read("watchdog").isEmpty());

      sandbox.signal("KILL");

      assertTrue(sandbox.read("watchdog").matches("\0+"));
    }
  }
}
