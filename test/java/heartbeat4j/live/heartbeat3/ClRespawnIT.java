package heartbeat4j.live.heartbeat3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.Program;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;

/** cl_respawn; Debian's program is the control. */
@LabTest
class ClRespawnIT {
  private static final String SERVICE = "/etc/ha.d/service";

  /** Runs as long as it is given no exit codes, otherwise exits with the next of them. */
  private static final String SCRIPT =
      """
      #!/bin/sh
      echo "$$ $PWD $(umask)" >>/var/log/starts
      [ $# -gt 0 ] || exec sleep 600
      shift $(($(wc -l </var/log/starts) - 1))
      exit "$1"
      """;

  private static List<String> starts(LabHost host) {
    return host.log("starts").lines().toList();
  }

  private static String lastPid(LabHost host) {
    return starts(host).getLast().split(" ")[0];
  }

  @ParameterizedTest
  @Pairs({Pair.BOTH_HEARTBEAT3, Pair.BOTH_HEARTBEAT4J})
  void programIsRestartedUntilItsFinalCodeOrSigterm(Pair pair) {
    try (Lab lab = Lab.up(pair, 1, "primary")) {
      LabHost host = lab.host("primary");
      String respawn =
          pair == Pair.BOTH_HEARTBEAT3
              ? "/usr/bin/cl_respawn"
              : Program.HOME.toAbsolutePath() + "/libexec/cl_respawn";
      host.write("ha.d/service", "rwxr-xr-x", SCRIPT);
      assertEquals(2, host.run(respawn).exit());
      assertEquals(2, host.run(respawn, "/etc/ha.d/missing").exit());
      assertEquals(0, host.run(respawn, "-h").exit());

      // Debian's program aborts in free() after the final code.
      int code = host.run(respawn, SERVICE, "0", "100").exit();
      assertTrue(code == 0 || pair == Pair.BOTH_HEARTBEAT3, "exit code " + code);
      assertEquals(2, starts(host).size());
      assertTrue(starts(host).getFirst().endsWith(" / 0022"), starts(host)::toString);
      host.remove("log/starts");
      assertEquals(code, host.run(respawn, "-i", "500", "-m", "7", SERVICE, "100", "7").exit());
      assertEquals(2, starts(host).size());
      host.remove("log/starts");

      host.runInBackground("code", "sh", "-c", "$0 -p /run/pid $1; echo $?", respawn, SERVICE);
      lab.await("it has started", () -> starts(host).size() == 1);
      assertEquals(0, host.run(respawn, "-p", "/run/pid", SERVICE).exit());
      assertEquals(1, starts(host).size());
      host.run("kill", "-9", lastPid(host)).mustSucceed();
      lab.await("it has restarted", () -> starts(host).size() == 2);
      host.run("sh", "-c", "kill $(cat /run/pid)").mustSucceed();
      lab.await("cl_respawn has ended", () -> host.log("code").equals("0\n"));
      assertEquals(1, host.run("kill", "-0", lastPid(host)).exit());
    }
  }
}
