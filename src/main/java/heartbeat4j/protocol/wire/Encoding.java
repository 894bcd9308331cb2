package heartbeat4j.protocol.wire;

import java.util.Optional;

/** Heartbeat's two packet formats, distinguished by the first four bytes. */
public enum Encoding {
  /** {@code ###}: length-prefixed values; Heartbeat 3 sends this on networks. */
  NETSTRING("###\n", "%%%\n"),
  /** {@code >>>}: one line for each field; on serial lines and in the local FIFO. */
  CLASSIC(">>>\n", "<<<\n");

  static final int MARK_BYTES = 4;

  /** The prefix of the signature line in the classic format. */
  static final String AUTH = "auth=";

  private final String start;
  private final String end;

  Encoding(String start, String end) {
    this.start = start;
    this.end = end;
  }

  /** Empty if the bytes are not a Heartbeat packet. */
  public static Optional<Encoding> of(byte[] bytes) {
    for (Encoding encoding : values()) {
      if (encoding.hasStartMarkerAt(bytes, 0, bytes.length)) {
        return Optional.of(encoding);
      }
    }
    return Optional.empty();
  }

  boolean hasStartMarkerAt(byte[] bytes, int from, int to) {
    return Octets.matchesAt(start, bytes, from, to);
  }

  boolean hasEndMarkerAt(byte[] bytes, int from, int to) {
    return Octets.matchesAt(end, bytes, from, to);
  }

  String startMarker() {
    return start;
  }

  String endMarker() {
    return end;
  }
}
