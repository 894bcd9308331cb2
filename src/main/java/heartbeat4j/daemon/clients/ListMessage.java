package heartbeat4j.daemon.clients;

import heartbeat4j.linux.netlink.AddressMessage;
import java.net.InetAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;

/**
 * A message about the list of one address's connections, which consists of numbered {@link Pages}.
 * Each message stands alone, so the next summary repairs the effect of a lost, repeated or late
 * one.
 *
 * <pre>
 * KIND (1 byte)  ADDRESS-LENGTH (1)  ADDRESS  INDEX (2)  PAGE-COUNT (2)  DATA      in Base64
 * </pre>
 *
 * @param index the first page that the message concerns
 * @param pageCount the length of the sender's list
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ListMessage(Kind kind, InetAddress address, int index, int pageCount, byte[] data) {
  /** The order of the constants is that of their numbers on the wire. */
  enum Kind {
    /** From the owner; the data is the page. */
    PAGE,
    /** From the owner; the data has the checksums of consecutive pages. */
    SUMMARY,
    /** To the owner; the data has a bit for each of those pages, which is set if it is wanted. */
    REQUEST
  }

  String encode() {
    byte[] bytes = address.getAddress();
    ByteBuffer buffer =
        ByteBuffer.allocate(2 + bytes.length + 2 * Character.BYTES + data.length)
            .put((byte) kind.ordinal())
            .put((byte) bytes.length)
            .put(bytes)
            .putChar((char) index)
            .putChar((char) pageCount)
            .put(data);
    return Base64.getEncoder().encodeToString(buffer.array());
  }

  /** Empty for a malformed message, and for a kind that a later release has added. */
  static Optional<ListMessage> decode(String text) {
    try {
      ByteBuffer buffer = ByteBuffer.wrap(Base64.getDecoder().decode(text));
      int kind = Byte.toUnsignedInt(buffer.get());
      byte[] address = new byte[Byte.toUnsignedInt(buffer.get())];
      int index = buffer.get(address).getChar();
      int pageCount = buffer.getChar();
      byte[] data = new byte[buffer.remaining()];
      buffer.get(data);
      if (kind >= Kind.values().length || (address.length != 4 && address.length != 16)) {
        return Optional.empty();
      }
      InetAddress parsed = AddressMessage.toInetAddress(address);
      return Optional.of(new ListMessage(Kind.values()[kind], parsed, index, pageCount, data))
          .filter(ListMessage::isValid);
    } catch (IllegalArgumentException | BufferUnderflowException _) {
      return Optional.empty();
    }
  }

  private boolean isValid() {
    return pageCount <= Pages.countMax(address)
        && data.length <= Pages.BYTES_MAX
        && switch (kind) {
          case PAGE -> index < pageCount && data.length % Pages.entryBytes(address) == 0;
          case SUMMARY ->
              data.length % Integer.BYTES == 0 && index + data.length / Integer.BYTES <= pageCount;
          case REQUEST -> true;
        };
  }
}
