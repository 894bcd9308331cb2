package heartbeat4j.live.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Scripts inherit what an init script expects at boot, however the daemon was started. */
@LabTest
class InheritanceIT {
  /** Ignored signals as with nohup, and an unusual umask, limit, descriptor and environment. */
  private static final String ODD_START =
      "trap '' HUP INT QUIT ALRM PIPE USR1 TERM; umask 077; ulimit -Sn 500;"
          + " exec 7</etc/passwd; export LD_PRELOAD= SECRET=x; cd /tmp; exec \"$@\"";

  /** Inspects child processes, because a shell changes some of these settings for itself. */
  private static final String REPORTER =
      """
      #!/bin/sh
      [ "$1" = start ] || exit 0
      {
          echo "blocked" $(grep SigBlk /proc/self/status)
          echo "ignored" $(grep SigIgn /proc/self/status)
          echo "umask $(umask)"
          echo "files $(ulimit -Sn)"
          echo "descriptors" $(ls /proc/self/fd)
          echo "nice $(nice)"
          echo "class" $(cut -d' ' -f41 /proc/self/stat)
          echo "oom $(cat /proc/self/oom_score_adj)"
          echo "secret ${SECRET-none}"
      } >>/var/log/inherited
      touch /var/log/reported
      """;

  @Test
  void theDaemonKeepsItsPrivilegesAndItsEnvironmentToItself() {
    try (Cluster cluster =
        Cluster.build("off", 1, "respawn root /etc/ha.d/resource.d/Oom respawn")) {
      for (LabHost host : cluster.lab.hosts()) {
        host.write("ha.d/resource.d/Report", "rwxr-xr-x", REPORTER);
        host.write("ha.d/resource.d/Oom", "rwxr-xr-x", OOM_REPORTER);
        host.write(
            "ha.d/haresources", "rw-r--r--", Cluster.RESOURCES + "primary Report\nsecondary Oom\n");
      }
      String daemon = cluster.primary.program().daemon();
      cluster.primary.setDaemon(List.of("bash", "-c", ODD_START, "bash", daemon, "-f"));
      // A positive score can be lowered to 0 without CAP_SYS_RESOURCE.
      cluster.secondary.setDaemon(List.of("choom", "-n", "300", "--", daemon));
      cluster.lab.hosts().forEach(LabHost::startDaemon);

      // First, because the next step reloads the daemon.
      noThreadOfTheDaemonWaitsForBusyPrograms(cluster, cluster.primary);
      scriptsInheritNothingOfTheDaemonsStart(cluster, cluster.primary);
      onlyTheDaemonIsProtectedFromTheOomKiller(cluster, cluster.secondary);
      theRunFilesAreReadableDespiteTheUmask(cluster.primary);
      cluster.lab.hosts().forEach(InheritanceIT::theDaemonIsFoundByHeartbeatsName);
    }
  }

  private static void theRunFilesAreReadableDespiteTheUmask(LabHost host) {
    assertEquals(
        "644\n755\n",
        host.run("stat", "-c", "%a", "/run/heartbeat.pid", "/run/heartbeat/groups").text());
  }

  private static void theDaemonIsFoundByHeartbeatsName(LabHost host) {
    for (String search : List.of("pgrep -x heartbeat", "pidof heartbeat")) {
      host.run("sh", "-c", search + " | grep -w $(cat /run/heartbeat.pid)").mustSucceed();
    }
  }

  private static void scriptsInheritNothingOfTheDaemonsStart(Cluster cluster, LabHost host) {
    cluster.lab.await("the script has run", () -> host.has("log/reported"));

    assertEquals(
        """
        blocked SigBlk: 0000000000000000
        ignored SigIgn: 0000000000000000
        umask 0022
        files 500
        descriptors 0 1 2 3
        nice 0
        class 0
        oom 0
        secret none
        """,
        // Masks the two signals that the C library reserves.
        host.log("inherited").replaceAll("0000000[01][08]0000000", "0".repeat(16)));
    // The daemon handles a signal that was ignored when it started.
    host.write("ha.d/ha.cf", "rw-r--r--", host.read("ha.d/ha.cf") + "warntime 2\n");
    host.run("sh", "-c", "kill -HUP $(cat /run/heartbeat.pid)").mustSucceed();
    cluster.lab.await(
        "it has reloaded", () -> host.log("ha-log").contains("Configuration reloaded"));
  }

  private static final String OOM_REPORTER =
      """
      #!/bin/sh
      case $1 in start | respawn) cat /proc/self/oom_score_adj >"/var/log/oom-$1" ;; esac
      [ "$1" != respawn ] || exit 100
      """;

  private static void onlyTheDaemonIsProtectedFromTheOomKiller(Cluster cluster, LabHost host) {
    cluster.lab.await(
        "the script and the program have run",
        () -> !host.log("oom-start").isEmpty() && !host.log("oom-respawn").isEmpty());

    assertEquals("300\n", host.log("oom-start"));
    assertEquals("300\n", host.log("oom-respawn"));
    boolean privileged = host.run("choom", "-n", "-900", "--", "true").exit() == 0;
    String score = "cat /proc/$(tr -d ' ' </run/heartbeat.pid)/oom_score_adj";
    assertEquals(privileged ? "-900" : "0", host.run("sh", "-c", score).line());
  }

  /** Name, niceness, realtime priority and class of each thread; the name may have spaces. */
  private static final String THREADS =
      "set -- $(cat /run/heartbeat.pid); for t in /proc/$1/task/*; do"
          + " echo $(cat $t/comm): $(sed 's/.*) //' $t/stat | cut -d' ' -f17,38,39);"
          + " done";

  /** Garbage collection pauses all threads, so the event loop waits for the slowest. */
  private static void noThreadOfTheDaemonWaitsForBusyPrograms(Cluster cluster, LabHost host) {
    cluster.awaitOwner("p", host);
    cluster.lab.await(
        "the JIT compiler has a high priority",
        () -> host.run("sh", "-c", THREADS).text().contains("C1 CompilerThre: -20 0 0\n"));

    String threads = host.run("sh", "-c", THREADS).text();
    assertTrue(threads.matches("(?s).*\nVM Thread: \\S+ 2 2\n.*"), threads);
    assertTrue(threads.contains("client accept: -20 0 0\n"), threads);
    cluster.lab.await(
        "a thread that starts after the join has a high priority",
        () -> host.run("sh", "-c", THREADS).text().contains("announcements: -20 0 0\n"));
  }
}
