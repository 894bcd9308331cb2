package heartbeat4j.protocol.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Locates a packet's signature and the bytes that it covers from the framing alone, so that no
 * field is interpreted before the signature has been verified.
 */
public sealed interface Envelope {
  /**
   * A packet whose signature has yet to be verified.
   *
   * @param signed what the signature covers
   * @param body what {@link PacketCodec#decode} takes once the signature is found valid
   */
  @SuppressWarnings("ArrayRecordComponent") // handed on to key ring and codec, never compared
  record Opened(Encoding encoding, byte[] signed, int keyNumber, String token, byte[] body)
      implements Envelope {}

  /** Input that is malformed or unsigned. */
  record Rejected(String reason) implements Envelope {}

  static Envelope open(byte[] packet) {
    if (packet.length > Limits.PACKET_BYTES_MAX) {
      return new Rejected("longer than " + Limits.PACKET_BYTES_MAX + " bytes");
    }
    if (Encoding.NETSTRING.hasStartMarkerAt(packet, 0, packet.length)) {
      return openNetstring(packet);
    }
    if (Encoding.CLASSIC.hasStartMarkerAt(packet, 0, packet.length)) {
      return openClassic(packet);
    }
    return new Rejected("not a Heartbeat packet: it begins with neither ### nor >>>");
  }

  private static Envelope openNetstring(byte[] packet) {
    Netstrings items = new Netstrings(packet, Encoding.MARK_BYTES, packet.length);
    while (!Encoding.NETSTRING.hasEndMarkerAt(packet, items.position(), packet.length)) {
      if (!items.tryAdvance()) {
        return new Rejected("malformed netstring at byte " + items.position());
      }
    }
    int bodyEnd = items.position() + Encoding.MARK_BYTES;
    // What follows the signature is ignored, as Heartbeat does; nothing ever reads it.
    Netstrings trailer = new Netstrings(packet, bodyEnd, packet.length);
    if (bodyEnd == packet.length || !trailer.tryAdvance()) {
      return new Rejected("not signed");
    }
    byte[] body = Arrays.copyOf(packet, bodyEnd);
    return parseSignature(
        Encoding.NETSTRING, body, packet, trailer.contentStart(), trailer.contentEnd(), body);
  }

  private static Envelope openClassic(byte[] packet) {
    ByteBuilder signed = new ByteBuilder(packet.length);
    int tokenStart = -1;
    int tokenEnd = -1;
    int at = Encoding.MARK_BYTES;
    while (!Encoding.CLASSIC.hasEndMarkerAt(packet, at, packet.length)) {
      int end = lineEnd(packet, at);
      if (end == packet.length) {
        return new Rejected("the closing <<< is missing");
      }
      if (!Octets.matchesAt(Encoding.AUTH, packet, at, end)) {
        signed.add(packet, at, end == at ? end : end + 1);
      } else if (tokenStart < 0) {
        tokenStart = at + Encoding.AUTH.length();
        tokenEnd = end;
      }
      at = end + 1;
    }
    return tokenStart < 0
        ? new Rejected("not signed")
        : parseSignature(
            Encoding.CLASSIC, signed.toByteArray(), packet, tokenStart, tokenEnd, packet);
  }

  private static int lineEnd(byte[] packet, int from) {
    int at = from;
    while (at < packet.length && packet[at] != '\n') {
      at++;
    }
    return at;
  }

  /** Parses the signature {@code N token}: a key number, whitespace and a token. */
  private static Envelope parseSignature(
      Encoding encoding, byte[] signed, byte[] packet, int from, int to, byte[] body) {
    String text = new String(packet, from, to - from, StandardCharsets.ISO_8859_1).strip();
    int digits = 0;
    while (digits < text.length() && text.charAt(digits) >= '0' && text.charAt(digits) <= '9') {
      digits++;
    }
    String token = text.substring(digits).strip();
    boolean hasSeparator = digits < text.length() && Character.isWhitespace(text.charAt(digits));
    if (digits == 0
        || digits > 4
        || !hasSeparator
        || token.length() > Limits.TOKEN_CHARACTERS_MAX
        || !token.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
      return new Rejected("malformed signature: a key number and a token are expected");
    }
    int keyNumber = Integer.parseInt(text.substring(0, digits));
    return new Opened(encoding, signed, keyNumber, token, body);
  }

  /** The shortest packet that is well-formed. It has no field, and no key verifies it. */
  static byte[] unverifiable() {
    String body = Encoding.NETSTRING.startMarker() + Encoding.NETSTRING.endMarker();
    return seal(body.getBytes(StandardCharsets.US_ASCII), "0 -");
  }

  /**
   * Appends the signature to a netstring body.
   *
   * @param signature the key number, a space and the token
   */
  static byte[] seal(byte[] body, String signature) {
    return new ByteBuilder(body.length + signature.length() + 8)
        .add(body)
        .addAscii(Integer.toString(signature.length()))
        .add(':')
        .addAscii(signature)
        .add(',')
        .toByteArray();
  }
}
