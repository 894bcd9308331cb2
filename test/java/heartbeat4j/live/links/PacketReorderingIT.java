package heartbeat4j.live.links;

import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.LabTool;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.WireTap;
import heartbeat4j.protocol.model.message.Body;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** The channel to Heartbeat 3.0.6 when packets are duplicated, delayed, reordered or lost. */
@LabTest
@Order(2)
@Tag("long")
class PacketReorderingIT {
  private static final String DROP_MARKER = "swallowed-by-the-road";

  /** The number of packets that both programs keep for retransmission. */
  private static final int HISTORY = 500;

  @ParameterizedTest
  @Pairs({Pair.HEARTBEAT3_PRIMARY, Pair.HEARTBEAT4J_PRIMARY})
  void channelSurvivesLostDuplicatedAndReorderedPackets(Pair pair) throws IOException {
    try (Cluster cluster = throughRelay(pair)) {
      TestMessages messages = TestMessages.on(cluster.lab);
      cluster.startAndAwaitGroups();
      expiredPacketIsNoLongerRequested(cluster);
      duplicatedAndReorderedPacketsCountOnce(cluster, messages);
    }
  }

  private static Cluster throughRelay(Pair pair) {
    Cluster cluster = Cluster.build(pair, "off", 1);
    for (LabHost host : cluster.lab.hosts()) {
      host.writeHaCf(CONFIG);
    }
    cluster
        .lab
        .client()
        .runInBackground(
            "relay.log",
            LabTool.RELAY.command(
                cluster.primary.address(),
                cluster.secondary.address(),
                DROP_MARKER,
                cluster.lab.directory().resolve("bad").toString()));
    cluster.lab.await(
        "the relay runs", () -> cluster.lab.client().log("relay.log").contains("ready"));
    return cluster;
  }

  private static final String CONFIG = Cluster.config("off", "ucast eth0 198.51.100.254");

  /** Each node requests a lost packet until the sender reports that it no longer has it. */
  private static void expiredPacketIsNoLongerRequested(Cluster cluster) {
    WireTap tap = WireTap.open(cluster.lab);
    LabHost java =
        cluster.lab.pair() == Pair.HEARTBEAT3_PRIMARY ? cluster.secondary : cluster.primary;
    LabHost c = cluster.lab.pair() == Pair.HEARTBEAT3_PRIMARY ? cluster.primary : cluster.secondary;

    sendFiller(java, "1", DROP_MARKER);
    cluster.lab.await("C asks", () -> tap.count(c, Body.Retransmit.class) > 0);
    sendFiller(java, Integer.toString(HISTORY), "x");
    cluster.lab.await("we refuse", () -> tap.count(java, Body.CannotRetransmit.class) > 0);
    sendFiller(c, "1", DROP_MARKER);

    cluster.lab.await("we ask", () -> countRetransmitRequests(tap, java) > 0);
    cluster.lab.await("we ask no more", () -> hasStoppedRequesting(tap, java));
    cluster.lab.await("C asks no more", () -> hasStoppedRequesting(tap, c));
    assertNobodyDied(cluster);
    Heartbeat3Log.assertClean(
        cluster.lab, Heartbeat3Log.Tolerated.LOSS, Heartbeat3Log.Tolerated.FORGOTTEN);
  }

  private static void duplicatedAndReorderedPacketsCountOnce(Cluster cluster, TestMessages messages)
      throws IOException {
    long position = Heartbeat3Log.position(cluster.lab);
    Files.createFile(cluster.lab.directory().resolve("bad"));

    for (int i = 0; i < 15; i++) {
      messages.send(cluster.primary, "p" + i);
      messages.send(cluster.secondary, "s" + i);
    }

    messages.awaitDeliveredOnce();
    assertNobodyDied(cluster);
    Heartbeat3Log.assertCleanAfter(position, cluster.lab, Heartbeat3Log.Tolerated.LOSS);
  }

  private static long countRetransmitRequests(WireTap tap, LabHost host) {
    return tap.count(host, Body.Retransmit.class);
  }

  /** Whether the host has requested no retransmission for more than twenty heartbeats. */
  private static boolean hasStoppedRequesting(WireTap tap, LabHost host) {
    return tap.beatsSinceLast(host, Body.Retransmit.class) > 20;
  }

  /** Sends this many sequenced messages that have no handler. */
  private static void sendFiller(LabHost host, String times, String text) {
    String script =
        "for i in $(seq "
            + times
            + "); do printf '>>>\\nt=hum\\ntext="
            + text
            + "\\n<<<\\n' >/var/lib/heartbeat/fifo; sleep 0.01; done";
    host.run("bash", "-c", script).mustSucceed();
  }

  private static void assertNobodyDied(Cluster cluster) {
    for (LabHost host : cluster.lab.hosts()) {
      assertFalse(
          host.log("ha-log").contains(ProductText.NODE_DEAD.with("ary")), cluster.lab::diagnostics);
    }
  }
}
