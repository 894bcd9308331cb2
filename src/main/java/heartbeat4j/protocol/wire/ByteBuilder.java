package heartbeat4j.protocol.wire;

import java.util.Arrays;

/** Collects the bytes of one packet. */
final class ByteBuilder {
  private byte[] bytes;
  private int length;

  ByteBuilder(int initialCapacity) {
    bytes = new byte[Math.max(initialCapacity, 16)];
  }

  ByteBuilder add(byte value) {
    ensureCapacity(1);
    bytes[length++] = value;
    return this;
  }

  ByteBuilder add(char ascii) {
    return add((byte) ascii);
  }

  ByteBuilder add(byte[] more) {
    return add(more, 0, more.length);
  }

  ByteBuilder add(byte[] more, int from, int to) {
    ensureCapacity(to - from);
    System.arraycopy(more, from, bytes, length, to - from);
    length += to - from;
    return this;
  }

  ByteBuilder addAscii(String text) {
    int count = text.length();
    ensureCapacity(count);
    for (int i = 0; i < count; i++) {
      bytes[length + i] = (byte) text.charAt(i);
    }
    length += count;
    return this;
  }

  byte[] toByteArray() {
    return Arrays.copyOf(bytes, length);
  }

  private void ensureCapacity(int more) {
    if (bytes.length - length < more) {
      bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + more));
    }
  }
}
