package heartbeat4j.linux.netlink;

import static heartbeat4j.protocol.model.Invariants.check;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * One message of the kernel's netlink protocol, in the machine's byte order: a header, a structure
 * of fixed length, and attributes.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record NetlinkMessage(int type, int flags, int sequence, byte[] body) {
  static final int HEADER_BYTES = 16;
  static final int ERROR = 2;
  static final int DONE = 3;

  static final int REQUEST = 0x1;
  static final int ACKNOWLEDGE = 0x4;
  static final int DUMP = 0x300;
  static final int REPLACE = 0x100;
  static final int EXCLUSIVE = 0x200;
  static final int CREATE = 0x400;

  /** In a reply: the list changed during the dump, which may be incomplete. */
  static final int DUMP_INTERRUPTED = 0x10;

  /** In an error: only the header of the request is echoed. */
  static final int CAPPED = 0x100;

  static final int HAS_TEXTS = 0x200;

  private static final int ATTRIBUTE_HEADER_BYTES = 4;
  private static final int NESTED = 0x8000;
  private static final int ATTRIBUTE_TYPE = 0x3fff;

  /** Splits a datagram into messages, ignoring an incomplete remainder. */
  static List<NetlinkMessage> splitDatagram(byte[] datagram) {
    List<NetlinkMessage> messages = new ArrayList<>();
    ByteBuffer rest = wrapInNativeOrder(datagram);
    while (rest.remaining() >= HEADER_BYTES) {
      int start = rest.position();
      int length = rest.getInt();
      int type = Short.toUnsignedInt(rest.getShort());
      int flags = Short.toUnsignedInt(rest.getShort());
      int sequence = rest.getInt();
      if (length < HEADER_BYTES || length > datagram.length - start) {
        break;
      }
      byte[] body = new byte[length - HEADER_BYTES];
      rest.position(start + HEADER_BYTES).get(body);
      messages.add(new NetlinkMessage(type, flags, sequence, body));
      rest.position(Math.min(start + alignedLength(length), datagram.length));
    }
    return messages;
  }

  /** Encodes the message; the kernel fills in the sender's port ID. */
  byte[] encode() {
    byte[] bytes = new byte[HEADER_BYTES + body.length];
    ByteBuffer buffer = wrapInNativeOrder(bytes);
    buffer.putInt(bytes.length).putShort((short) type).putShort((short) flags);
    buffer.putInt(sequence).putInt(0).put(body);
    return bytes;
  }

  NetlinkMessage withFlagsAndSequence(int moreFlags, int number) {
    return new NetlinkMessage(type, flags | moreFlags, number, body);
  }

  /** Returns the fixed structure before the attributes, zero-padded if the kernel sent less. */
  ByteBuffer fixedHeader(int bytes) {
    byte[] part = new byte[bytes];
    System.arraycopy(body, 0, part, 0, Math.min(bytes, body.length));
    return wrapInNativeOrder(part);
  }

  Map<Integer, byte[]> attributes(int fixedBytes) {
    return attributes(body, fixedBytes);
  }

  /** Returns the attributes by type; the last of a repeated type wins. */
  static Map<Integer, byte[]> attributes(byte[] bytes, int from) {
    Map<Integer, byte[]> found = new TreeMap<>();
    forEachAttribute(bytes, from, found::put);
    return found;
  }

  /** The values of all attributes of one type, in their order. */
  static List<byte[]> attributesOfType(int type, byte[] bytes) {
    List<byte[]> found = new ArrayList<>();
    forEachAttribute(
        bytes,
        0,
        (attributeType, value) -> {
          if (attributeType == type) {
            found.add(value);
          }
        });
    return found;
  }

  private static void forEachAttribute(
      byte[] bytes, int from, BiConsumer<Integer, byte[]> consumer) {
    ByteBuffer rest = wrapInNativeOrder(bytes);
    int at = from;
    while (at + ATTRIBUTE_HEADER_BYTES <= bytes.length) {
      int length = Short.toUnsignedInt(rest.getShort(at));
      int type = rest.getShort(at + 2) & ATTRIBUTE_TYPE;
      if (length < ATTRIBUTE_HEADER_BYTES || length > bytes.length - at) {
        break;
      }
      byte[] value = new byte[length - ATTRIBUTE_HEADER_BYTES];
      rest.get(at + ATTRIBUTE_HEADER_BYTES, value);
      consumer.accept(type, value);
      at += alignedLength(length);
    }
  }

  static int alignedLength(int length) {
    return (length + 3) & ~3;
  }

  static ByteBuffer wrapInNativeOrder(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
  }

  static long decodeUnsignedInt(byte[] value) {
    check(value.length == Integer.BYTES, "an attribute of %d bytes, not 4", value.length);
    return Integer.toUnsignedLong(wrapInNativeOrder(value).getInt());
  }

  /** Decodes a NUL-terminated string. */
  static String decodeCString(byte[] value) {
    int end = 0;
    while (end < value.length && value[end] != 0) {
      end++;
    }
    return new String(value, 0, end, StandardCharsets.UTF_8);
  }

  /** Builds the body of a message. */
  static final class Body {
    /** Far more than any request needs. */
    private static final int BYTES_MAX = 512;

    private final ByteBuffer buffer = wrapInNativeOrder(new byte[BYTES_MAX]);

    Body bytes(int... values) {
      for (int value : values) {
        buffer.put((byte) value);
      }
      return this;
    }

    Body bytes(byte[] values) {
      buffer.put(values);
      return this;
    }

    Body int32(int value) {
      buffer.putInt(value);
      return this;
    }

    Body attribute(int type, byte[] value) {
      buffer.putShort((short) (ATTRIBUTE_HEADER_BYTES + value.length)).putShort((short) type);
      buffer.put(value);
      return align();
    }

    Body attribute(int type, int... words) {
      byte[] value = new byte[words.length * Integer.BYTES];
      wrapInNativeOrder(value).asIntBuffer().put(words);
      return attribute(type, value);
    }

    Body attribute(int type, String text) {
      return attribute(type, (text + "\0").getBytes(StandardCharsets.UTF_8));
    }

    Body nestedAttribute(int type, Body inner) {
      return nestedAttribute(type, inner.toBytes());
    }

    Body nestedAttribute(int type, byte[] attributes) {
      return attribute(type | NESTED, attributes);
    }

    private Body align() {
      buffer.position(alignedLength(buffer.position()));
      return this;
    }

    byte[] toBytes() {
      byte[] bytes = new byte[buffer.position()];
      buffer.get(0, bytes);
      return bytes;
    }

    NetlinkMessage toMessage(int type, int flags) {
      return new NetlinkMessage(type, flags, 0, toBytes());
    }
  }
}
