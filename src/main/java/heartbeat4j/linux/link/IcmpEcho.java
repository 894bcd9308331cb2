package heartbeat4j.linux.link;

import java.net.ProtocolFamily;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Builds ICMP echo requests and matches the replies to recent ones. A reply must contain exactly
 * the payload that was sent with its sequence number.
 */
final class IcmpEcho {
  /** Only replies to this many recent requests are accepted; older ones are stale. */
  static final int REQUESTS_MAX = 16;

  private static final int HEADER_BYTES = 8;
  private static final int CHECKSUM_AT = 2;

  private final boolean v6;
  private final short identifier;
  private final byte[][] sent = new byte[REQUESTS_MAX][];
  private int nextSequence;

  IcmpEcho(ProtocolFamily family, long identifier) {
    this.v6 = family == StandardProtocolFamily.INET6;
    this.identifier = (short) identifier;
  }

  synchronized byte[] nextRequest(byte[] payload) {
    int number = nextSequence++ & 0xffff;
    sent[number % REQUESTS_MAX] = payload;
    ByteBuffer message = ByteBuffer.allocate(HEADER_BYTES + payload.length);
    message.put((byte) (v6 ? 128 : 8)).put((byte) 0).putShort((short) 0);
    message.putShort(identifier).putShort((short) number).put(payload);
    if (!v6) {
      // For IPv6 the kernel computes the checksum, which also covers the addresses.
      message.putShort(CHECKSUM_AT, checksum(message.array()));
    }
    return message.array();
  }

  /** The request's payload, if the message is a reply to a recent request. */
  synchronized Optional<byte[]> matchReply(byte[] message) {
    if (message.length < HEADER_BYTES) {
      return Optional.empty();
    }
    ByteBuffer buffer = ByteBuffer.wrap(message);
    boolean isReply = buffer.get(0) == (byte) (v6 ? 129 : 0) && buffer.get(1) == 0;
    if (!isReply || buffer.getShort(4) != identifier) {
      return Optional.empty();
    }
    int number = buffer.getShort(6) & 0xffff;
    int age = (nextSequence - 1 - number) & 0xffff;
    byte[] payload = sent[number % REQUESTS_MAX];
    boolean same =
        age < REQUESTS_MAX
            && payload != null
            && Arrays.equals(payload, 0, payload.length, message, HEADER_BYTES, message.length);
    return same ? Optional.of(payload) : Optional.empty();
  }

  private static short checksum(byte[] bytes) {
    long sum = 0;
    for (int i = 0; i < bytes.length; i++) {
      sum += (bytes[i] & 0xffL) << (i % 2 == 0 ? 8 : 0);
    }
    while (sum >> 16 != 0) {
      sum = (sum & 0xffff) + (sum >> 16);
    }
    return (short) ~sum;
  }
}
