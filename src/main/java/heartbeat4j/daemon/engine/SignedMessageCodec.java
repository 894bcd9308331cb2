package heartbeat4j.daemon.engine;

import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.wire.Compression;
import heartbeat4j.protocol.wire.Decoded;
import heartbeat4j.protocol.wire.Encoded;
import heartbeat4j.protocol.wire.Encoding;
import heartbeat4j.protocol.wire.EncodingOptions;
import heartbeat4j.protocol.wire.EncryptedFields;
import heartbeat4j.protocol.wire.Envelope;
import heartbeat4j.protocol.wire.Field;
import heartbeat4j.protocol.wire.HeartbeatTemplate;
import heartbeat4j.protocol.wire.MessageCodec;
import heartbeat4j.protocol.wire.Packet;
import heartbeat4j.protocol.wire.PacketCodec;
import heartbeat4j.protocol.wire.Reassembler;
import heartbeat4j.protocol.wire.Segment;
import heartbeat4j.protocol.wire.auth.Form;
import heartbeat4j.protocol.wire.auth.Keyring;
import heartbeat4j.protocol.wire.auth.Verdict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Converts between messages and signed packets, verifying the signature before any field is read.
 */
public final class SignedMessageCodec {
  /** For a heartbeat that exceeds the largest UDP packet; every release inflates it. */
  private static final EncodingOptions COMPRESSED =
      new EncodingOptions(false, Compression.ZLIB, 0, true);

  /** More segments are sent only once, or they would overflow a link's send queue. */
  private static final int REPEATED_SEGMENTS_MAX = 32;

  private final Reassembler reassembler = new Reassembler(this::decrypt);
  private Keyring keyring;
  private EncodingOptions encodingOptions;

  /** The last packet and its result, cached because each further link delivers it again. */
  private byte[] lastPacket = {};

  private Result lastResult;

  /** The last heartbeat that was encoded, and its template if that was a repetition. */
  private Optional<Message> lastHeartbeat = Optional.empty();

  private Optional<HeartbeatTemplate> template = Optional.empty();

  /**
   * Set by the first encrypted message, and by {@link #protectPasswords}. It is never cleared,
   * because heartbeats also name removed resources, and repeat what peers have reported.
   */
  private boolean hasPasswords;

  private boolean encrypts;

  public SignedMessageCodec(Keyring keyring, EncodingOptions encodingOptions) {
    this.keyring = keyring;
    this.encodingOptions = encodingOptions;
    this.lastResult = verifyAndDecodeUncached(lastPacket);
  }

  void reconfigure(Keyring changedKeyring, EncodingOptions changedOptions) {
    keyring = changedKeyring;
    encodingOptions = changedOptions;
    lastHeartbeat = Optional.empty();
    lastPacket = new byte[0];
    lastResult = verifyAndDecodeUncached(lastPacket);
  }

  void protectPasswords() {
    hasPasswords = true;
  }

  /** Whether the files of this node or of a peer have had a password since this daemon started. */
  boolean hasPasswords() {
    return hasPasswords;
  }

  /** Sets whether the following messages have {@link EncryptedFields}. */
  void setEncrypting(boolean wanted) {
    if (wanted != encrypts) {
      encrypts = wanted;
      lastHeartbeat = Optional.empty();
    }
  }

  /** The result of verifying and decoding a packet. */
  public sealed interface Result {
    /** A correctly signed message. */
    record Accepted(Message message) implements Result {}

    /** Dropped; the text holds no secret. */
    record Dropped(DropReason reason, String text) implements Result {}
  }

  /** Verifies and decodes a packet; the caller must not modify the array afterwards. */
  public Result verifyAndDecodePacket(byte[] packet) {
    if (!Arrays.equals(packet, lastPacket)) {
      lastResult = verifyAndDecodeUncached(packet);
      lastPacket = packet;
    }
    return lastResult;
  }

  private Result verifyAndDecodeUncached(byte[] packet) {
    return switch (Envelope.open(packet)) {
      case Envelope.Rejected(String reason) -> new Result.Dropped(DropReason.MALFORMED, reason);
      case Envelope.Opened opened -> verifyAndDecode(opened);
    };
  }

  private Result verifyAndDecode(Envelope.Opened opened) {
    Verdict verdict =
        keyring.verify(
            opened.keyNumber(),
            opened.token(),
            opened.signed(),
            signatureFormOf(opened.encoding()));
    return switch (verdict) {
      case Verdict.Invalid(String reason) -> new Result.Dropped(DropReason.BAD_SIGNATURE, reason);
      case Verdict.Valid _ -> decodeBody(opened.body());
    };
  }

  private Result decodeBody(byte[] body) {
    return switch (reassembler.decode(body)) {
      case Decoded.Accepted<Message>(Message message) -> new Result.Accepted(message);
      case Decoded.Rejected<Message>(String reason) ->
          new Result.Dropped(DropReason.UNUSABLE, reason);
    };
  }

  private List<Field> decrypt(List<Field> fields) {
    Optional<List<Field>> decrypted = EncryptedFields.decrypt(fields, keyring);
    hasPasswords |= decrypted.isPresent();
    return decrypted.orElse(fields);
  }

  static Form signatureFormOf(Encoding encoding) {
    return switch (encoding) {
      case NETSTRING -> Form.NETSTRING;
      case CLASSIC -> Form.CLASSIC;
    };
  }

  /** Encodes without signing, because the keys may change before a retransmission. */
  Encoded encodeBody(Message message) {
    if (message.body() instanceof Body.Status) {
      Optional<byte[]> repetition = encodeIfRepeated(message);
      if (repetition.isPresent()) {
        return new Encoded.Body(repetition.get());
      }
    }
    List<Field> fields = toFields(message);
    Encoded encoded = PacketCodec.encode(fields, encodingOptions, keyring::sign);
    return encoded instanceof Encoded.Refused && message.body() instanceof Body.Status
        ? PacketCodec.encode(fields, COMPRESSED, keyring::sign)
        : encoded;
  }

  private List<Field> toFields(Message message) {
    return encrypts ? EncryptedFields.encode(message, keyring) : MessageCodec.encode(message);
  }

  private Optional<byte[]> encodeIfRepeated(Message heartbeat) {
    if (lastHeartbeat.isEmpty() || !heartbeat.repeats(lastHeartbeat.get())) {
      template = Optional.empty();
    } else if (template.isEmpty()) {
      template = HeartbeatTemplate.of(heartbeat, toFields(heartbeat), encodingOptions);
    }
    lastHeartbeat = Optional.of(heartbeat);
    return template.isEmpty()
        ? Optional.empty()
        : template.get().encode(heartbeat, encodingOptions, keyring::sign);
  }

  /**
   * The signed datagrams that carry a heartbeat, which must not depend on IP fragments.
   *
   * @param segmentsSuffice every peer reassembles segments, so that none needs the whole packet
   * @param redundant send several segments twice, since losing any one loses the heartbeat
   */
  List<byte[]> heartbeatDatagrams(
      Message.Header header, byte[] body, boolean segmentsSuffice, boolean redundant) {
    byte[] whole = signPacket(body);
    if (whole.length <= Segment.PAYLOAD_BYTES_MAX) {
      return List.of(whole);
    }
    List<byte[]> segments = Segment.split(header, body).stream().map(this::signPacket).toList();
    List<byte[]> all = new ArrayList<>();
    if (!segmentsSuffice) {
      all.add(whole);
    }
    all.addAll(segments);
    if (redundant && segments.size() > 1 && segments.size() <= REPEATED_SEGMENTS_MAX) {
      all.addAll(segments);
    }
    return List.copyOf(all);
  }

  /** As in Heartbeat, a ping payload is always a netstring with both signatures. */
  Encoded encodePing(Message message) {
    return PacketCodec.encode(MessageCodec.encode(message), EncodingOptions.DEFAULT, keyring::sign);
  }

  byte[] signPacket(byte[] body) {
    return Envelope.seal(body, keyring.sign(body));
  }

  /** Converts a body to the signed form for serial lines; empty if that cannot represent it. */
  public Optional<byte[]> signInClassicFormat(byte[] body) {
    if (!(PacketCodec.decode(body) instanceof Decoded.Accepted<Packet>(Packet packet))) {
      return Optional.empty();
    }
    List<Field> fields = packet.fields().stream().filter(it -> !it.name().equals("auth")).toList();
    return PacketCodec.encodeClassic(fields, keyring::sign) instanceof Encoded.Body(byte[] text)
        ? Optional.of(text)
        : Optional.empty();
  }
}
