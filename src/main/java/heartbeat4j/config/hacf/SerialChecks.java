package heartbeat4j.config.hacf;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.protocol.model.policy.GroupMoves;
import java.util.Optional;

/** Warns of settings with which a serial link cannot carry the heartbeats. */
public final class SerialChecks {
  // Estimates of a heartbeat's size; it varies with the names and the state of the cluster.
  private static final int BASE_BYTES = 500;
  private static final int NODE_BYTES = 40;
  private static final int GROUP_BYTES = 40;
  private static final int LINK_BYTES = 40;

  /** More groups than this are run-length encoded. */
  private static final int ROWS_MAX = 8;

  /** Ten bits per byte, and half of the line is left for other messages and retransmissions. */
  private static final int BAUD_PER_BYTE = 20;

  private SerialChecks() {}

  /** Empty without a serial link. */
  static Optional<Integer> baudInUse(ConfigDraft draft) {
    return draft.media.stream()
        .filter(MediumConfig.Serial.class::isInstance)
        .map(it -> ((MediumConfig.Serial) it).baud())
        .findFirst();
  }

  public static void run(ConfigDraft draft, Configuration configuration) {
    baudInUse(draft).ifPresent(baud -> check(draft, configuration, baud));
  }

  private static void check(ConfigDraft draft, Configuration configuration, int baud) {
    if (draft.scalars.number(Directive.BAUD).orElse(baud) != baud) {
      draft
          .placeOf(Directive.BAUD)
          .warn(
              "baud has no effect after a serial line, which uses %d; move it up"
                  + " on both nodes",
              baud);
    }
    boolean onlySerial =
        configuration.media().stream()
            .allMatch(it -> it instanceof MediumConfig.Serial || it.link().isEmpty());
    if (configuration.nodes().size() > 2 && onlySerial) {
      draft
          .placeOf(Directive.SERIAL)
          .warn(
              "a serial link reaches one node, which does not forward; connect"
                  + " all nodes by a network too");
    }
    long bytes = estimateHeartbeatBytes(configuration);
    long millisMin = Math.ceilDiv(bytes * BAUD_PER_BYTE * 1000, baud);
    if (configuration.timing().keepalive().toMillis() < millisMin) {
      draft
          .placeOf(Directive.SERIAL)
          .warn(
              "serial: heartbeats of about %d bytes do not fit %d baud; raise baud,"
                  + " or keepalive to at least %dms",
              bytes, baud, millisMin);
    }
  }

  private static long estimateHeartbeatBytes(Configuration configuration) {
    int nodes = configuration.nodes().size();
    int rowsMax =
        configuration.groupMoves() == GroupMoves.TOGETHER ? nodes : Math.max(nodes, ROWS_MAX);
    return BASE_BYTES
        + (long) NODE_BYTES * nodes
        + (long) LINK_BYTES * configuration.policy().links().size()
        + (long) GROUP_BYTES * Math.min(rowsMax, configuration.groups().size());
  }
}
