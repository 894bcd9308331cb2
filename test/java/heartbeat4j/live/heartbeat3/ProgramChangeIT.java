package heartbeat4j.live.heartbeat3;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Program;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** A host that changes between Heartbeat 3.0.6 and us stays the same node to the other one. */
@LabTest
@Order(2)
class ProgramChangeIT {
  @Test
  void uuidAndGenerationSurviveProgramChangesKillsAndPowerCuts() {
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT3, "off", 1).startAndAwaitGroups()) {
      changeProgramsToAndFro(cluster);
    }
  }

  private static void changeProgramsToAndFro(Cluster cluster) {
    LabHost changing = cluster.primary;
    byte[] uuid = changing.bytes("lib/hb_uuid");
    long generation = generation(changing);

    changing.command("heartbeat", "-k").mustSucceed();
    cluster.awaitAll(cluster.secondary);
    changing.useDefaultPriority();
    changing.install(Program.HEARTBEAT4J);
    generation = rejoin(cluster, generation);

    changing.kill();
    changing.install(Program.HEARTBEAT3);
    generation = rejoin(cluster, generation);

    changing.powerCut();
    changing.powerOn();
    changing.install(Program.HEARTBEAT4J);
    generation = rejoin(cluster, generation);

    changing.kill();
    rejoin(cluster, generation);

    assertArrayEquals(uuid, changing.bytes("lib/hb_uuid"));
    assertFalse(cluster.secondary.log("ha-log").contains("changed its uuid"));
    Heartbeat3Log.assertClean(cluster.secondary);
  }

  /** Returns the generation, which must be the next one. */
  private static long rejoin(Cluster cluster, long before) {
    long joins = restarts(cluster);
    cluster.primary.startDaemon();
    cluster.lab.await("C sees a restart", () -> restarts(cluster) > joins);
    cluster.awaitRscStatus("none", "all");
    long generation = generation(cluster.primary);
    assertEquals(before + 1, generation);
    return generation;
  }

  private static long restarts(Cluster cluster) {
    return cluster
        .secondary
        .log("ha-log")
        .lines()
        .filter(line -> line.contains("Heartbeat restart on node primary"))
        .count();
  }

  private static long generation(LabHost host) {
    byte[] file = host.bytes("lib/hb_generation");
    assertEquals(16, file.length);
    String text = new String(file, StandardCharsets.US_ASCII);
    assertTrue(text.endsWith("\n"));
    return Long.parseLong(text.strip());
  }
}
