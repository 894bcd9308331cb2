package heartbeat4j.tools.decode;

import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.wire.Decoded;
import heartbeat4j.protocol.wire.Encoded;
import heartbeat4j.protocol.wire.Encoding;
import heartbeat4j.protocol.wire.EncryptedFields;
import heartbeat4j.protocol.wire.Envelope;
import heartbeat4j.protocol.wire.Field;
import heartbeat4j.protocol.wire.Limits;
import heartbeat4j.protocol.wire.MessageCodec;
import heartbeat4j.protocol.wire.Packet;
import heartbeat4j.protocol.wire.PacketCodec;
import heartbeat4j.protocol.wire.auth.Form;
import heartbeat4j.protocol.wire.auth.Key;
import heartbeat4j.protocol.wire.auth.Keyring;
import heartbeat4j.protocol.wire.auth.Verdict;
import heartbeat4j.tools.decode.Inspection.Place;
import heartbeat4j.tools.decode.Inspection.Signature;
import heartbeat4j.tools.decode.Inspection.Verification;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Explains captured packets: their fields, and which of the given keys signed them. */
public final class PacketInspector {
  private static final int HEX_CHARACTERS_MAX = 2 * Limits.PACKET_BYTES_MAX;

  private final List<CandidateKey> keys;

  private PacketInspector(List<CandidateKey> keys) {
    this.keys = keys;
  }

  /** The error message for an invalid {@code --key} argument. */
  public static Optional<String> validateKey(String key) {
    return CandidateKey.validate(key);
  }

  /**
   * Creates an inspector with keys that have passed {@link #validateKey}. Without keys, no
   * signature is verified.
   */
  public static PacketInspector of(List<String> keys) {
    return new PacketInspector(keys.stream().map(CandidateKey::parse).toList());
  }

  /** Inspects a datagram given in hex; spaces and colons between the digits are ignored. */
  public PacketReport inspect(String hex) {
    String digits = hex.replaceAll("[\\s:]", "");
    if (digits.length() > HEX_CHARACTERS_MAX) {
      return malformedPacketReport("longer than " + Limits.PACKET_BYTES_MAX + " bytes");
    }
    try {
      return new PacketReport(inspectDatagram(HexFormat.of().parseHex(digits)));
    } catch (IllegalArgumentException e) {
      return malformedPacketReport("not a datagram in hex: " + e.getMessage());
    }
  }

  private static PacketReport malformedPacketReport(String reason) {
    return new PacketReport(new Inspection(0, Optional.empty(), List.of(), Optional.of(reason)));
  }

  private Inspection inspectDatagram(byte[] datagram) {
    return switch (Envelope.open(datagram)) {
      case Envelope.Opened opened -> inspectEnvelope(datagram, opened);
      // Without a signature the fields may still be worth seeing, as in a local FIFO.
      case Envelope.Rejected(String reason) ->
          inspectBody(datagram.length, datagram, List.of(), Optional.of(reason));
    };
  }

  private Inspection inspectEnvelope(byte[] datagram, Envelope.Opened opened) {
    Form form =
        switch (opened.encoding()) {
          case NETSTRING -> Form.NETSTRING;
          case CLASSIC -> Form.CLASSIC;
        };
    Signature outer =
        verifySignature(Place.OUTER, opened.keyNumber(), opened.token(), opened.signed(), form);
    return inspectBody(datagram.length, opened.body(), List.of(outer), Optional.empty());
  }

  private Inspection inspectBody(
      int bytes, byte[] body, List<Signature> outer, Optional<String> envelopeProblem) {
    return switch (PacketCodec.decode(body)) {
      case Decoded.Rejected<Packet>(String reason) ->
          new Inspection(
              bytes, Optional.empty(), outer, Optional.of(envelopeProblem.orElse(reason)));
      case Decoded.Accepted<Packet>(Packet packet) -> {
        List<Signature> all = new ArrayList<>(outer);
        verifyInnerSignature(packet).ifPresent(all::add);
        Packet plain =
            new Packet(packet.encoding(), decrypt(packet.fields()), packet.compression());
        Optional<String> problem = envelopeProblem.or(() -> messageDecodingError(plain));
        yield new Inspection(bytes, Optional.of(plain), all, problem);
      }
    };
  }

  private List<Field> decrypt(List<Field> fields) {
    return keys.stream()
        .map(it -> IntStream.rangeClosed(0, Key.NUMBER_MAX).mapToObj(it::toKey).toList())
        .flatMap(it -> EncryptedFields.decrypt(fields, Keyring.of(0, it)).stream())
        .findFirst()
        .orElse(fields);
  }

  private static Optional<String> messageDecodingError(Packet packet) {
    return switch (MessageCodec.decode(packet.fields())) {
      case Decoded.Accepted<Message>(Message message) ->
          message.body() instanceof Body.Unreadable(_, String reason)
              ? Optional.of(reason)
              : Optional.empty();
      case Decoded.Rejected<Message>(String reason) -> Optional.of(reason);
    };
  }

  /**
   * Verifies the signature in the field {@code auth}. Empty for an uncompressed classic packet, in
   * which that field is the outer signature.
   */
  private Optional<Signature> verifyInnerSignature(Packet packet) {
    if (packet.encoding() == Encoding.CLASSIC && packet.compression().isEmpty()) {
      return Optional.empty();
    }
    for (Field field : packet.fields()) {
      if (field.name().equals("auth") && field.value() instanceof Field.Text(String text)) {
        return Optional.of(verifyInnerSignature(packet, text));
      }
    }
    return Optional.empty();
  }

  private Signature verifyInnerSignature(Packet packet, String signature) {
    String[] parts = signature.strip().split("\\s+", 2);
    if (parts.length < 2 || !parts[0].matches("\\d{1,4}")) {
      return new Signature(Place.INNER, signature, Verification.WRONG, "malformed");
    }
    return switch (PacketCodec.innerSignedText(packet.fields())) {
      case Encoded.Body(byte[] text) ->
          verifySignature(Place.INNER, Integer.parseInt(parts[0]), parts[1], text, Form.CLASSIC);
      case Encoded.Refused(String reason) ->
          new Signature(Place.INNER, signature, Verification.NOT_CHECKED, reason);
    };
  }

  private Signature verifySignature(
      Place place, int keyNumber, String token, byte[] signed, Form form) {
    String text = keyNumber + " " + token;
    List<CandidateKey> candidates =
        keys.stream().filter(key -> key.matchesNumber(keyNumber)).toList();
    if (keys.isEmpty() || candidates.isEmpty()) {
      String detail = "no key given" + (keys.isEmpty() ? "" : " for number " + keyNumber);
      return new Signature(place, text, Verification.NOT_CHECKED, detail);
    }
    for (CandidateKey key : candidates) {
      if (isSignedWithKey(key, keyNumber, token, signed, form)) {
        String detail = "key " + keyNumber + ", " + key.method().word();
        return new Signature(place, text, Verification.VALID, detail);
      }
    }
    return new Signature(
        place, text, Verification.WRONG, "matches none of the keys given for " + keyNumber);
  }

  private static boolean isSignedWithKey(
      CandidateKey key, int keyNumber, String token, byte[] signed, Form form) {
    if (keyNumber > Key.NUMBER_MAX) {
      return false;
    }
    Keyring keyring = Keyring.of(keyNumber, List.of(key.toKey(keyNumber)));
    return switch (keyring.verify(keyNumber, token, signed, form)) {
      case Verdict.Valid _ -> true;
      case Verdict.Invalid _ -> false;
    };
  }
}
