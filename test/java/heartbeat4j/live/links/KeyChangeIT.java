package heartbeat4j.live.links;

import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** SIGHUP with changed authkeys on either node of a pair of Heartbeat 3.0.6 and us. */
@LabTest
@Tag("long")
class KeyChangeIT {
  private static final String OLD = "1 sha1 not-a-secret\n";
  private static final String MD5 = "2 md5 not-a-secret\n";

  /** Modification times are compared in whole seconds, so each change gets its own second. */
  private long written;

  private void changeKeys(LabHost host, String keys) {
    host.write("ha.d/authkeys", "rw-------", keys);
    written = Math.max(written, Instant.now().getEpochSecond()) + 1;
    host.run("touch", "-d", "@" + written, "/etc/ha.d/authkeys").mustSucceed();
    host.command("heartbeat", "-r").mustSucceed();
  }

  @ParameterizedTest
  @Pairs({Pair.HEARTBEAT3_PRIMARY, Pair.HEARTBEAT4J_PRIMARY})
  void methodAndSecretAreChangedNodeByNodeWithoutAFailover(Pair pair) {
    try (Cluster cluster = Cluster.build(pair, "off", 1, "deadtime 10", "warntime 9")) {
      TestMessages messages = TestMessages.on(cluster.lab);
      cluster.startAndAwaitGroups();
      methodChangesWithoutRejectedPackets(cluster, messages);
      secretChangesAndRejectedPacketsAreRetransmitted(cluster, messages);
    }
  }

  /**
   * Heartbeat 3.0.6 can do this without a gap: it takes the method from the packet's key number,
   * but the secret always from its own signing key.
   */
  private void methodChangesWithoutRejectedPackets(Cluster cluster, TestMessages messages) {
    cluster.lab.hosts().forEach(host -> changeKeys(host, "auth 1\n" + OLD + MD5));
    sendFromEach(cluster, messages);
    for (LabHost host : cluster.lab.hosts()) {
      changeKeys(host, "auth 2\n" + OLD + MD5);
      sendFromEach(cluster, messages);
    }

    assertNobodyDied(cluster);
    Heartbeat3Log.assertClean(cluster.lab);
  }

  /** Between the two reloads a C node rejects its peer's packets, whichever program sent them. */
  private void secretChangesAndRejectedPacketsAreRetransmitted(
      Cluster cluster, TestMessages messages) {
    String fresh = "3 sha1 a-fresh-secret\n";
    cluster.lab.hosts().forEach(host -> changeKeys(host, "auth 1\n" + OLD + MD5 + fresh));
    for (LabHost host : cluster.lab.hosts()) {
      changeKeys(host, "auth 3\n" + OLD + fresh);
      messages.send(host, "while-keys-differ-" + host.name());
    }
    messages.awaitDeliveredOnce();
    cluster.lab.hosts().forEach(host -> changeKeys(host, "auth 3\n" + fresh));
    sendFromEach(cluster, messages);

    assertNobodyDied(cluster);
    Heartbeat3Log.assertClean(
        cluster.lab, Heartbeat3Log.Tolerated.LOSS, Heartbeat3Log.Tolerated.KEYS);
  }

  private static void sendFromEach(Cluster cluster, TestMessages messages) {
    cluster.lab.hosts().forEach(host -> messages.send(host, "word-" + messages.count()));
    messages.awaitDeliveredOnce();
  }

  private static void assertNobodyDied(Cluster cluster) {
    for (LabHost host : cluster.lab.hosts()) {
      assertFalse(
          host.log("ha-log").contains(ProductText.NODE_DEAD.with("ary")), cluster.lab::diagnostics);
    }
  }
}
