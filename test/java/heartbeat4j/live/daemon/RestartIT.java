package heartbeat4j.live.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.RowCluster;
import heartbeat4j.live.lab.Shell;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.params.ParameterizedTest;

/** Daemons restart, reload and end on purpose: with every pair of programs no service notices. */
@LabTest
@Order(2)
class RestartIT {
  /** Long, so that a daemon is back before it is missed, however busy the machine is. */
  private static final String[] LONG_DEADTIME = {"deadtime 20", "warntime 10", "initdead 40"};

  @ParameterizedTest
  @Pairs
  void restartsAndReloadsMoveNothing(Pair pair) {
    RowCluster.run(
        () -> RowCluster.build(pair, "off", LONG_DEADTIME),
        rows -> {
          rows.coldStart();
          rows.lab.hosts().forEach(h -> killAndRestart(rows, h));
          rows.lab.hosts().forEach(h -> reload(rows, h));
          rows.lab.hosts().forEach(h -> refuseBrokenFile(rows, h));
          stopBoth(rows);
          rows.assertClean(Heartbeat3Log.Tolerated.REFUSED_FILE);
        });
  }

  private static void killAndRestart(RowCluster rows, LabHost host) {
    rows.mark();
    host.kill();
    host.startDaemon();
    rows.awaitRscStatus("local", "local");
    rows.assertMoved(0);
    rows.recordPass(AcceptanceRow.RESTART_WITHIN_DEADTIME);
  }

  private static void reload(RowCluster rows, LabHost host) {
    rows.mark();
    String config = host.read("ha.d/ha.cf");
    host.write("ha.d/ha.cf", "rw-r--r--", config + "warntime 9\n");
    host.command("heartbeat", "-r").mustSucceed();
    rows.await(host.name() + " has read it", () -> parameter(host, "warntime").equals("9"));
    rows.awaitRscStatus("local", "local");
    rows.assertMoved(0);
    assertFalse(
        rows.other(host).log("ha-log").contains(ProductText.NODE_DEAD.with("ary")),
        rows.lab::diagnostics);
    rows.recordPass(AcceptanceRow.RELOAD);
  }

  private static String parameter(LabHost host, String name) {
    return host.command("cl_status", "hbparameter", "-p", name).line();
  }

  private static void refuseBrokenFile(RowCluster rows, LabHost host) {
    rows.mark();
    String config = host.read("ha.d/ha.cf");
    host.write("ha.d/ha.cf", "rw-r--r--", config + "keepalive soon\n");
    Shell.Output answer = host.command("heartbeat", "-r");
    assertEquals(1, answer.exit(), answer::text);
    assertTrue(answer.text().contains("NOT restarted"), answer::text);
    host.write("ha.d/ha.cf", "rw-r--r--", config);
    assertTrue(host.daemonRuns());
    rows.awaitRscStatus("local", "local");
    rows.assertMoved(0);
    rows.recordPass(AcceptanceRow.RELOAD_OF_INVALID_FILE);
  }

  /** The second daemon gets its shutdown command while the first is still stopping. */
  private static void stopBoth(RowCluster rows) {
    rows.mark();
    // Longer than the second command needs to start on a busy machine.
    rows.secondary.setBehavior("s1", "stop", "sleep", "15");
    Thread first =
        Thread.startVirtualThread(() -> rows.secondary.command("heartbeat", "-k").mustSucceed());
    rows.awaitBegin(rows.secondary, "s1", "stop");
    rows.primary.command("heartbeat", "-k").mustSucceed();
    rows.await("the first has stopped", () -> !first.isAlive());
    for (LabHost host : rows.lab.hosts()) {
      assertFalse(host.daemonRuns());
      assertNotEquals(0, host.command("heartbeat", "-s").exit());
    }
    assertEquals(0, rows.starts());
    for (String service : new String[] {"p1", "p2", "s1"}) {
      assertTrue(rows.runsNowhere(service), service);
    }
    rows.recordPass(AcceptanceRow.SHUTDOWN_OF_BOTH);
  }
}
