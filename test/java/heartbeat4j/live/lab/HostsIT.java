package heartbeat4j.live.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The lab itself: what the other live tests rely on. */
@LabTest
class HostsIT {
  private static final int ROUNDS = 3;

  /**
   * Starts two helpers every few milliseconds. One exits by itself; the other stays until the
   * daemon ends it, so it is left over if a command misses it.
   */
  private static final String FORKING_DAEMON =
      """
      #!/bin/bash
      sleep 1000 &
      echo $! >/run/other.pid
      until [ "$(cat /proc/$!/comm)" = sleep ]; do :; done
      [ -p /run/silent ] || mkfifo /run/silent
      exec 3<>/run/silent
      for ((i = 0; i < 20000; i++)); do
          (read -r -t 0.01 -u 3) &
          (read -r -u 3) &
          [ $i -lt 20 ] || kill "${helpers[i % 20]}"
          helpers[i % 20]=$!
          [ $i != 20 ] || : >/run/ready
          read -r -t 0.002 -u 3
      done
      """;

  private static boolean reaches(LabHost from, LabHost to) {
    return from.run("ping", "-n", "-c1", "-W1", to.address()).exit() == 0;
  }

  private static void awaitReach(Lab lab, LabHost from, LabHost to) {
    lab.await(from.name() + " reaches " + to.name(), () -> reaches(from, to));
  }

  @Test
  void hostCannotWriteToTheConsoleOfTheMachine() {
    try (Lab lab = Lab.up(Pair.underTest(), 1, "primary", "secondary")) {
      String isDiscarded = "[ ! -c /dev/console ] || [ /dev/console -ef /dev/null ]";
      assertEquals(0, lab.host("primary").run("bash", "-c", isDiscarded).exit());
    }
  }

  @Test
  void powerCutTakesProcessesAndAddressesAndKeepsTheDisk() {
    try (Lab lab = Lab.up(Pair.underTest(), 2, "primary", "secondary")) {
      LabHost primary = lab.host("primary");
      primary.write("ha.d/note", "rw-r--r--", "kept\n");
      lab.script("start", "primary", "sleep", "1000").mustSucceed();
      primary.run("ip", "addr", "add", Cluster.FLOATING + "/24", "dev", "eth1");
      primary.run("touch", "/run/volatile").mustSucceed();
      assertTrue(primary.daemonRuns());
      assertTrue(primary.holds(Cluster.FLOATING));

      primary.powerCut();
      assertEquals("off", primary.power());
      assertFalse(reaches(lab.client(), primary));
      awaitReach(lab, lab.client(), lab.host("secondary"));

      primary.powerOn();
      awaitReach(lab, lab.client(), primary);
      assertFalse(primary.daemonRuns());
      assertFalse(primary.holds(Cluster.FLOATING));
      assertEquals("kept", primary.run("cat", "/etc/ha.d/note").line());
      assertNotEquals(0, primary.run("test", "-e", "/run/volatile").exit());
    }
  }

  @Test
  void etcIsPrivateToAHostAndSurvivesAPowerCut() {
    try (Lab lab = Lab.up(Pair.underTest(), 1, "primary", "secondary")) {
      LabHost primary = lab.host("primary");
      String file = "/etc/" + lab.directory().getFileName();
      String enabled = "find /etc/rc?.d /etc/systemd/system ! -type d ! -name S01heartbeat";
      assertEquals("", primary.run("sh", "-c", enabled + " 2>/dev/null").line());
      primary.write(file.substring(1), "rw-r--r--", "kept\n");
      assertEquals("kept", primary.run("cat", file).line());
      assertFalse(Files.exists(Path.of(file)));

      primary.powerCut();
      primary.powerOn();

      assertEquals("kept", primary.run("cat", file).line());
      assertEquals("", primary.run("sh", "-c", enabled + " 2>/dev/null").line());
      assertNotEquals(0, lab.host("secondary").run("test", "-e", file).exit());
    }
  }

  @Test
  void interfaceIsRemovedAndRecreated() {
    try (Lab lab = Lab.up(Pair.underTest(), 1, "primary", "secondary")) {
      LabHost primary = lab.host("primary");

      primary.removeInterface("eth0");
      assertFalse(reaches(lab.client(), primary));

      primary.restoreInterface("eth0");
      awaitReach(lab, lab.client(), primary);
      assertEquals(
          "default via " + Lab.ROUTER + " dev eth0",
          primary.run("ip", "route", "show", "default").line());
    }
  }

  @Test
  void frozenDaemonDoesNothingUntilItIsThawed() {
    try (Lab lab = Lab.up(Pair.underTest(), 1, "primary")) {
      LabHost primary = lab.host("primary");
      // It ends as soon as it runs after the signal.
      String ends =
          "trap 'echo over >/run/word; exit' TERM; : >/run/ready;"
              + " while :; do sleep 0.01; done";
      lab.script("start", "primary", "bash", "-c", ends).mustSucceed();
      lab.await("its trap is set", () -> primary.run("test", "-e", "/run/ready").exit() == 0);
      String daemon = lab.script("daemon", "primary").mustSucceed().line();

      primary.freeze();
      primary.run("kill", daemon).mustSucceed();
      assertTrue(primary.daemonRuns());
      assertNotEquals(0, primary.run("test", "-e", "/run/word").exit());

      primary.thaw();
      lab.await("it ends", () -> !primary.daemonRuns());
      assertEquals("over", primary.run("cat", "/run/word").line());
    }
  }

  @Test
  void freezeReachesEveryHelperWhileHelpersStartAndExit() {
    try (Lab lab = Lab.up(Pair.underTest(), 1, "primary")) {
      LabHost host = lab.host("primary");
      for (int round = 0; round < ROUNDS; round++) {
        startForkingDaemon(lab, host);

        host.freeze();

        // A process that exits meanwhile has no cgroup to print.
        String cgroups =
            "for p in $(pgrep -x forking -r RSD); do grep -s ^0: /proc/$p/cgroup; done";
        String found = host.run("sh", "-c", cgroups).text();
        assertEquals(1, found.lines().distinct().count(), found);
        host.thaw();
        killForkingDaemon(lab, host);
      }
    }
  }

  @Test
  void pauseResumeAndKillReachEveryHelperWhileHelpersStartAndExit() {
    try (Lab lab = Lab.up(Pair.underTest(), 1, "primary")) {
      LabHost host = lab.host("primary");
      for (int round = 0; round < ROUNDS; round++) {
        startForkingDaemon(lab, host);

        host.pause();
        lab.await("all are stopped", () -> !anyProcess(host, "-x", "forking", "-r", "RSD"));
        // As a child that was stopped just after it had executed another program.
        host.run("sh", "-c", "kill -STOP $(cat /run/other.pid)").mustSucceed();
        host.resume();
        assertFalse(anyProcess(host, "-r", "T"));

        killForkingDaemon(lab, host);
      }
    }
  }

  private static void startForkingDaemon(Lab lab, LabHost host) {
    host.write("ha.d/forking", "rwxr-xr-x", FORKING_DAEMON);
    lab.script("start", host.name(), "/etc/ha.d/forking").mustSucceed();
    lab.await("it has helpers", () -> host.run("rm", "/run/ready").exit() == 0);
  }

  private static void killForkingDaemon(Lab lab, LabHost host) {
    host.kill();
    lab.await("no helper is left", () -> !anyProcess(host, "-x", "forking"));
  }

  private static boolean anyProcess(LabHost host, String... criteria) {
    List<String> command = new ArrayList<>(List.of("pgrep"));
    command.addAll(List.of(criteria));
    Shell.Output found = host.run(command.toArray(String[]::new));
    assertTrue(found.exit() <= 1, found::text);
    return found.exit() == 0;
  }

  @Test
  void cableIsCutWhollyOrOneWayAndHealed() {
    try (Lab lab = Lab.up(Pair.underTest(), 2, "primary", "secondary")) {
      LabHost primary = lab.host("primary");
      LabHost secondary = lab.host("secondary");
      for (String direction : new String[] {"out", "in", "both"}) {
        primary.cut("eth0", direction);
        assertFalse(reaches(secondary, primary), direction);
        assertEquals(
            0,
            secondary.run("ping", "-n", "-c1", "-W1", "192.0.2.5").exit(),
            "eth1 is another cable");

        primary.heal("eth0");
        awaitReach(lab, secondary, primary);
      }
    }
  }

  @Test
  void daemonIsPausedResumedAndKilled() {
    try (Lab lab = Lab.up(Pair.underTest(), 1, "primary")) {
      LabHost primary = lab.host("primary");
      lab.script("start", "primary", "sleep", "1000").mustSucceed();

      primary.pause();
      lab.await("paused", () -> processState(primary).equals("T"));
      primary.resume();
      lab.await("resumed", () -> processState(primary).equals("S"));
      primary.kill();
      lab.await("killed", () -> !primary.daemonRuns());
    }
  }

  private static String processState(LabHost host) {
    String pid = host.run("cat", "/run/lab-daemon.pid").line();
    return host.run("ps", "-o", "state=", "-p", pid).line();
  }

  @Test
  void clientSeesWhichHostAnswers() {
    try (Lab lab = Lab.up(Pair.underTest(), 1, "primary", "secondary")) {
      lab.host("secondary")
          .run("ip", "addr", "add", Cluster.FLOATING + "/24", "dev", "eth0")
          .mustSucceed();

      ClientProbe probe = ClientProbe.start(lab, Cluster.FLOATING);

      probe.awaitAnswerFrom("secondary");
    }
  }

  @Test
  void rebootOfAHostSwitchesOffThatHostOnly() {
    try (Lab lab = Lab.up(Pair.underTest(), 1, "primary", "secondary")) {
      lab.host("primary").run("/sbin/reboot", "-nf");

      lab.await("primary is off", () -> lab.host("primary").power().equals("off"));
      assertEquals("on", lab.host("secondary").power());

      lab.host("primary").powerOn();
      awaitReach(lab, lab.client(), lab.host("primary"));
    }
  }

  @Test
  void closedLabLeavesNothingAndMayBeClosedTwice() {
    Lab lab = Lab.up(Pair.underTest(), 1, "primary");
    lab.close();
    lab.close();

    assertFalse(Files.exists(lab.directory()));
    assertNotEquals(0, lab.script("run", "primary", "true").exit());
  }
}
