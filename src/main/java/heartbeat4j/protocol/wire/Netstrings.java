package heartbeat4j.protocol.wire;

/**
 * Iterates over netstrings, {@code length:content,}, without allocating. A length that exceeds the
 * available bytes is malformed.
 */
final class Netstrings {
  private final byte[] bytes;
  private final int limit;
  private int position;
  private int start;
  private int end;

  Netstrings(byte[] bytes, int from, int to) {
    this.bytes = bytes;
    this.position = from;
    this.limit = to;
  }

  /** Advances over one item; false if there is no well-formed item at this offset. */
  boolean tryAdvance() {
    int length = 0;
    int i = position;
    while (i < limit && bytes[i] >= '0' && bytes[i] <= '9') {
      if (i - position == Limits.LENGTH_DIGITS_MAX) {
        return false;
      }
      length = length * 10 + bytes[i] - '0';
      i++;
    }
    if (i == position || i == limit || bytes[i] != ':' || length > limit - i - 2) {
      return false;
    }
    start = i + 1;
    end = start + length;
    if (bytes[end] != ',') {
      return false;
    }
    position = end + 1;
    return true;
  }

  /** The offset of the item's content. */
  int contentStart() {
    return start;
  }

  /** The offset after the item's content. */
  int contentEnd() {
    return end;
  }

  /** The offset after the item. */
  int position() {
    return position;
  }

  boolean isExhausted() {
    return position == limit;
  }
}
