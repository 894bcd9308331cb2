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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** The commands and signals that start, stop, query and reload a daemon. */
@LabTest
class DaemonControlIT {
  private static final String STOPPED = "heartbeat is stopped. No process\n";

  @Test
  void aDaemonIsStartedSignalledReloadedAndStopped() {
    try (Sandbox sandbox = new Sandbox()) {
      assertEquals(STOPPED, sandbox.heartbeat("-s").text());
      assertEquals(3, sandbox.heartbeat("-s").exit());

      sandbox.start();

      String pid = sandbox.pid();
      Shell.Output status = sandbox.heartbeat("-s").mustSucceed();
      String host = Sandbox.host();
      assertEquals(
          "heartbeat OK [pid %s et al] is running on %s [%s]...\n"
              .formatted(pid, host, host.toLowerCase(Locale.ROOT)),
          status.text());
      sandbox.awaitJoined();
      assertTrue(sandbox.command("cl_status", "hbstatus").text().contains("is running"));

      signalsRaiseAndLowerTheDebugLevel(sandbox);
      anInvalidConfigurationIsRefusedWithTheReason(sandbox);
      aReloadAppliesChangedTimings(sandbox);
      haReloadAcceptsATimeWithAUnitAndClientsSeeMilliseconds(sandbox);

      sandbox.heartbeat("-k").mustSucceed();

      assertFalse(runs(pid));
      assertEquals(STOPPED, sandbox.heartbeat("-s").text());
      assertEquals("INFO: Heartbeat already stopped.\n", sandbox.heartbeat("-k").text());
    }
  }

  private static void anInvalidConfigurationIsRefusedWithTheReason(Sandbox sandbox) {
    String pid = sandbox.pid();
    sandbox.write("etc/ha.cf", "rw-r--r--", sandbox.haCf() + "keepalive soon\n");

    sandbox.signal("HUP");

    sandbox.awaitLog("Configuration not reloaded; the previous one remains in effect");
    sandbox.awaitLog("keepalive \"soon\" is not a time");
    Shell.Output reload = sandbox.heartbeat("-r");
    assertEquals(1, reload.exit());
    assertTrue(reload.text().contains("NOT restarted"), reload::text);
    Shell.Output refused = sandbox.command("ha", "reload");
    assertEquals(1, refused.exit());
    assertTrue(refused.text().contains("is not a time"), refused::text);
    assertEquals("200ms", sandbox.command("cl_status", "hbparameter", "-p", "keepalive").line());
    assertEquals(pid, sandbox.pid());
  }

  private static void haReloadAcceptsATimeWithAUnitAndClientsSeeMilliseconds(Sandbox sandbox) {
    sandbox.write("etc/ha.cf", "rw-r--r--", sandbox.haCf() + "keepalive 0.1s\n");

    assertEquals(0, sandbox.command("ha", "reload").exit());

    assertEquals("100ms", sandbox.command("cl_status", "hbparameter", "-p", "keepalive").line());
  }

  private static void aReloadAppliesChangedTimings(Sandbox sandbox) {
    sandbox.write("etc/ha.cf", "rw-r--r--", sandbox.haCf().replace("deadtime 2", "deadtime 3"));

    sandbox.heartbeat("-r").mustSucceed();

    assertEquals("3", sandbox.command("cl_status", "hbparameter", "-p", "deadtime").line());
    sandbox.awaitLog("Configuration reloaded.");
  }

  private static void signalsRaiseAndLowerTheDebugLevel(Sandbox sandbox) {
    String pid = sandbox.pid();

    sandbox.signal("USR1");
    sandbox.awaitLog("debug now set to 1 [pid " + pid + "]");
    sandbox.signal("USR2");
    sandbox.awaitLog("debug now set to 0 [pid " + pid + "]");

    assertEquals(0, sandbox.heartbeat("-s").exit());
  }

  @Test
  void commandsWorkThroughSymlinksInAnotherDirectory() throws IOException {
    try (Sandbox sandbox = new Sandbox()) {
      Path sbin = sandbox.directory("sbin");
      for (String name : List.of("heartbeat", "cl_status", "hb_standby", "hb_takeover", "ha")) {
        Files.createSymbolicLink(sbin.resolve(name), Path.of(Program.HEARTBEAT4J.command(name)));
      }
      sandbox.run(sbin + "/heartbeat").mustSucceed();
      sandbox.awaitLog("local resource transition completed");

      sandbox.awaitJoined();
      assertTrue(sandbox.run(sbin + "/cl_status", "hbstatus").exit() == 0);
      Await.until(
          "ha status names the group",
          () -> sandbox.read("ha-log"),
          () -> sandbox.run(sbin + "/ha", "status").text().contains("Web"));
      for (String name : List.of("hb_standby", "hb_takeover")) {
        Shell.Output output = sandbox.run(sbin + "/" + name, "everything");
        assertFalse(
            output.text().contains(ProductText.INSTALLATION_INCOMPLETE.text()), output::text);
        assertFalse(output.text().contains("Exception"), output::text);
      }
      sandbox.run(sbin + "/heartbeat", "-k").mustSucceed();
    }
  }

  /** SIGKILL ends only the daemon; its scripts keep running. */
  @Test
  void scriptOfAKilledDaemonIsEndedBeforeTheNextOneRunsAnyScript() {
    try (Sandbox sandbox = new Sandbox()) {
      sandbox.write(
          "etc/resource.d/Web",
          "rwxr-xr-x",
          """
          #!/bin/sh
          [ -e %1$s/quick ] && seconds=0 || seconds=600
          echo "$1 $$" >>%1$s/calls
          case $1 in
          status) echo stopped; exit 3 ;;
          start) sleep $seconds ;;
          esac
          """
              .formatted(sandbox.directory));
      sandbox.start();
      Await.until(
          "the start runs",
          () -> sandbox.read("ha-log"),
          () -> sandbox.read("calls").contains("start "));
      String calls = sandbox.read("calls");
      String script = calls.substring(calls.indexOf("start ") + 6).strip();
      sandbox.signal("KILL");
      sandbox.write("quick", "rw-r--r--", "");
      assertTrue(runs(script));

      sandbox.start();

      sandbox.awaitLog(
          "Web start (pid %s) was left running by a killed heartbeat daemon".formatted(script));
      assertFalse(runs(script));
      Await.until(
          "the group is started again",
          () -> sandbox.read("ha-log"),
          () -> sandbox.read("calls").lines().filter(l -> l.startsWith("start")).count() > 1);
    }
  }

  /** A zombie does not count as running. */
  private static boolean runs(String pid) {
    try {
      return Files.readAllBytes(Path.of("/proc", pid, "cmdline")).length > 0;
    } catch (IOException e) {
      return false;
    }
  }
}
