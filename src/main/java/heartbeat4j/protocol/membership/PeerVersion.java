package heartbeat4j.protocol.membership;

import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;

/**
 * The program version that a node advertises in its heartbeats. It decides nothing about ownership.
 */
public final class PeerVersion {
  private static final String FIELD = "h4j_version";
  private static final int LENGTH_MAX = 64;

  /** The version of both releases that advertise none. */
  private static final String UNADVERTISED = "4.0.0-SNAPSHOT (heartbeat4j)";

  public static final String HEARTBEAT_3 = "3 or older (Heartbeat)";

  private PeerVersion() {}

  public static Message.Text toMessageField(String version) {
    return new Message.Text(FIELD, version);
  }

  /** Empty while a node that advertises none is starting. */
  public static String of(Message heartbeat, Body.Status status) {
    for (Message.Text text : heartbeat.extra()) {
      if (text.name().equals(FIELD)) {
        return isPrintable(text.value()) ? text.value() : "";
      }
    }
    if (status.admin().isPresent() || !status.state().equals(Peer.ACTIVE)) {
      return "";
    }
    return status.claim().isPresent() || status.ownership().isPresent()
        ? UNADVERTISED
        : HEARTBEAT_3;
  }

  private static boolean isPrintable(String text) {
    boolean printable = text.length() <= LENGTH_MAX;
    for (int i = 0; printable && i < text.length(); i++) {
      printable = text.charAt(i) >= ' ' && text.charAt(i) <= '~';
    }
    return printable;
  }
}
