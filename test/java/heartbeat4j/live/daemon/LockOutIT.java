package heartbeat4j.live.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import org.junit.jupiter.api.Test;

/** An unprivileged user holds as many connections to the daemon as possible. */
@LabTest
class LockOutIT {
  private static final String HOLD =
      """
      import socket, sys, time
      held = []
      while True:
          for path in sys.argv[1:]:
              one = socket.socket(socket.AF_UNIX)
              one.connect(path)
              held.append(one)
          if len(held) == 400:
              print("held", flush=True)
              time.sleep(600)
      """;

  @Test
  void rootCanStillQueryAndControlTheDaemon() {
    try (Cluster cluster = Cluster.running(Pair.BOTH_HEARTBEAT4J, "off")) {
      LabHost host = cluster.primary;
      host.runInBackground(
          "holder",
          "setpriv",
          "--reuid=65534",
          "--regid=65534",
          "--clear-groups",
          "python3",
          "-c",
          HOLD,
          "/run/heartbeat/control",
          "/run/heartbeat/register");
      cluster.lab.await("the connections are open", () -> host.log("holder").contains("held"));

      host.command("ha", "status").mustSucceed();
      host.command("heartbeat", "-r").mustSucceed();
      assertEquals("active", host.command("cl_status", "nodestatus", "primary").line());
      host.command("hb_standby").mustSucceed();
      cluster.awaitRscStatus("none", "all");
    }
  }
}
