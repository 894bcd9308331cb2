package heartbeat4j.live.heartbeat3;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Program;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/**
 * Heartbeat's own check of a fresh installation, BasicSanityCheck of Debian's package, against our
 * daemon: it reads the log as monitoring does, and runs Heartbeat's client programs.
 */
@LabTest
class SanityCheckIT {
  private static final String CHECK = "/usr/share/heartbeat/BasicSanityCheck";

  /**
   * Puts files and programs where the script expects them, masks the kernel setting that it
   * changes, and removes its tests of other components. Raises its keepalive of 10 ms, at which a
   * busy machine would always be late and so declare no node dead. The script expects a node that
   * starts alone to fence its peer, which takes {@code wait_for_all off}.
   */
  private static final String PREPARE =
      """
      cp -r /usr/lib/heartbeat /run/lib && ln -s /usr/libexec/heartbeat/* /run/lib
      mount --bind /run/lib /usr/lib/heartbeat
      touch /run/setting && mount --bind /run/setting /proc/sys/kernel/core_uses_pid
      mkdir /run/tmp
      echo "s,/tmp/,/run/tmp/,g; s/keepalive 10ms/keepalive 500ms/" >/run/others
      echo "/keepalive 500ms/a wait_for_all off" >>/run/others
      mkdir -p /var/lib/heartbeat/cores/hacluster
      cp "$1/share/heartbeat.init" /etc/init.d/heartbeat
      echo "HEARTBEAT=$1/bin/heartbeat" >/etc/default/heartbeat
      for part in Base64MD5Test TestRA IPCtest StonithCheck AppHBCheck LRMTest \\
          StonithDaemonTest SNMPAgentTest
      do
          echo "/^$part\\$/d"
      done >>/run/others
      sed -f /run/others %s >/run/check
      """
          .formatted(CHECK);

  /** Debian's IPaddr has no monitor action, so the script prints this for Heartbeat 3 too. */
  private static final String EXPECTED_PROBLEM = "Looks like monitor operation failed";

  @Test
  void heartbeatsOwnCheckFindsNothingWrong() {
    // Our daemon with the files of Heartbeat's package.
    try (Lab lab = Lab.up(Pair.HEARTBEAT4J_PRIMARY, 1, "alice")) {
      LabHost host = lab.host("alice");
      String home = Program.HOME.toAbsolutePath().toString();
      host.run("sh", "-e", "-c", PREPARE, "sh", home).mustSucceed();
      host.runInBackground(
          "check", "sh", "-c", "sh /run/check; cp /run/tmp/linux-ha.testlog /var/log/found");
      // It sleeps a lot, and each of its steps takes longer on a busy machine.
      for (String step : List.of("Reloading heartbeat", "Stopping heartbeat")) {
        await(host, step, () -> host.log("check").contains(step));
      }
      await(host, "it is through", () -> !host.log("found").isEmpty());

      String found = host.log("found");
      List<String> complaints =
          found
              .lines()
              .filter(line -> line.matches(".*(ERROR|CRIT|[Ll]ost connection).*"))
              .toList();
      assertEquals(List.of(), complaints, () -> found);
      assertEquals(List.of(), reportedProblems(host.log("check")), () -> found);
    }
  }

  private static void await(LabHost host, String fact, BooleanSupplier holds) {
    String log = "tail -n 200 /run/tmp/*/log /var/log/check";
    Await.until(fact, () -> host.run("sh", "-c", log).text(), holds);
  }

  /** The lines of the script's output that report an unexpected problem. */
  private static List<String> reportedProblems(String output) {
    return output
        .lines()
        .filter(line -> line.matches("(Does not|Looks like|Heartbeat |ERROR|OOPS|/usr).*"))
        .filter(line -> !line.equals(EXPECTED_PROBLEM))
        .toList();
  }
}
