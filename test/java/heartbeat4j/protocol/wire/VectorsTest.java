package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.wire.Vectors.Vector;
import heartbeat4j.protocol.wire.auth.Form;
import heartbeat4j.protocol.wire.auth.Key;
import heartbeat4j.protocol.wire.auth.Keyring;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.protocol.wire.auth.Verdict;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares our encodings with packets captured from Heartbeat 3.0.6, byte for byte. */
class VectorsTest {
  private static final int COUNT = 38;

  static Stream<Vector> all() throws IOException {
    return Vectors.load().stream();
  }

  static Stream<Vector> signed() throws IOException {
    return all().filter(v -> v.keyNumber() != null);
  }

  @Test
  void allVectorsAreLoaded() throws IOException {
    assertEquals(COUNT, all().count());
    assertEquals(COUNT - 2, signed().count());
  }

  private static Keyring ring(Vector vector) {
    Method method = Method.parse(vector.method()).orElseThrow();
    int number = vector.keyNumber();
    return Keyring.of(number, List.of(Key.of(number, method, vector.key())));
  }

  private static Envelope.Opened openEnvelope(Vector vector) {
    return assertInstanceOf(Envelope.Opened.class, Envelope.open(vector.bytes()));
  }

  private static byte[] body(Vector vector) {
    return vector.keyNumber() == null ? vector.bytes() : openEnvelope(vector).body();
  }

  private static Packet packet(Decoded<Packet> decoded) {
    return switch (decoded) {
      case Decoded.Accepted<Packet>(Packet packet) -> packet;
      case Decoded.Rejected<Packet>(String reason) ->
          throw new AssertionError("rejected: " + reason);
    };
  }

  private static byte[] bytes(Encoded encoded) {
    return assertInstanceOf(Encoded.Body.class, encoded, encoded::toString).bytes();
  }

  @ParameterizedTest
  @MethodSource("all")
  void capturedPacketDecodesToTheExpectedFields(Vector vector) {
    Packet packet = packet(PacketCodec.decodeWithoutInflating(body(vector)));

    assertEquals(vector.expected(), packet.fields());
    assertEquals(vector.isClassic() ? Encoding.CLASSIC : Encoding.NETSTRING, packet.encoding());
  }

  @ParameterizedTest
  @MethodSource("signed")
  void outerSignatureIsFoundAndVerifies(Vector vector) {
    Envelope.Opened opened = openEnvelope(vector);

    Verdict verdict =
        ring(vector)
            .verify(
                opened.keyNumber(),
                opened.token(),
                opened.signed(),
                vector.isClassic() ? Form.CLASSIC : Form.NETSTRING);

    assertInstanceOf(Verdict.Valid.class, verdict, verdict::toString);
    if (vector.isClassic()) {
      assertEquals(vector.innerAuth(), opened.keyNumber() + " " + opened.token());
      assertArrayEquals(HexFormat.of().parseHex(vector.innerSignedHex()), opened.signed());
    } else {
      assertEquals(vector.outerAuth(), opened.keyNumber() + " " + opened.token());
      assertEquals(vector.outerSignedLength(), opened.signed().length);
    }
  }

  @ParameterizedTest
  @MethodSource("all")
  void changingAnySignedByteInvalidatesTheSignature(Vector vector) {
    if (vector.keyNumber() == null) {
      return;
    }
    byte[] packet = vector.bytes();
    int signedEnd =
        vector.isClassic() ? indexOf(packet, "auth=") : openEnvelope(vector).body().length;
    for (int i = Encoding.MARK_BYTES; i < signedEnd; i++) {
      byte[] changed = packet.clone();
      changed[i] ^= 1;
      if (Envelope.open(changed) instanceof Envelope.Opened opened) {
        Verdict verdict =
            ring(vector)
                .verify(
                    opened.keyNumber(),
                    opened.token(),
                    opened.signed(),
                    vector.isClassic() ? Form.CLASSIC : Form.NETSTRING);
        assertInstanceOf(Verdict.Invalid.class, verdict, "byte " + i);
      }
    }
  }

  private static int indexOf(byte[] bytes, String word) {
    return new String(bytes, StandardCharsets.ISO_8859_1).indexOf(word);
  }

  @ParameterizedTest
  @MethodSource("all")
  void expectedFieldsEncodeToTheCapturedBytes(Vector vector) {
    byte[] expected = body(vector);
    if (vector.isClassic() && expected[expected.length - 1] == 0) {
      expected = Arrays.copyOf(expected, expected.length - 1);
    }

    Encoded written =
        PacketCodec.encodeUnsigned(
            vector.expected(), vector.isClassic() ? Encoding.CLASSIC : Encoding.NETSTRING);

    assertArrayEquals(expected, bytes(written));
  }

  @ParameterizedTest
  @MethodSource("signed")
  void innerSignatureIsOverTheClassicText(Vector vector) {
    if (vector.innerAuth() == null) {
      return;
    }
    byte[] text = bytes(PacketCodec.innerSignedText(vector.expected()));

    assertArrayEquals(HexFormat.of().parseHex(vector.innerSignedHex()), text);
    assertEquals(vector.innerAuth(), ring(vector).sign(text));
  }

  @ParameterizedTest
  @MethodSource("signed")
  void encodingAndSigningReproducesTheCapturedPacket(Vector vector) {
    if (vector.inflatedHex() != null || vector.bytes()[vector.bytes().length - 1] == 0) {
      return; // our zlib may pack otherwise; and we write no NUL
    }
    Keyring ring = ring(vector);
    List<Field> fields = vector.expected();
    boolean inner = fields.removeIf(field -> field.name().equals("auth"));

    byte[] packet;
    if (vector.isClassic()) {
      packet = bytes(PacketCodec.encodeClassic(fields, ring::sign));
    } else {
      EncodingOptions options = new EncodingOptions(inner, Compression.ZLIB, 2048, false);
      byte[] body = bytes(PacketCodec.encode(fields, options, ring::sign));
      packet = Envelope.seal(body, ring.sign(body));
    }

    assertArrayEquals(vector.bytes(), packet);
  }

  @ParameterizedTest
  @MethodSource("signed")
  void aCompressedMessageIsInflated(Vector vector) {
    if (vector.inflatedHex() == null) {
      return;
    }
    Packet packet = packet(PacketCodec.decode(body(vector)));

    assertEquals(vector.expectedInflated(), packet.fields());
    assertEquals(Compression.ZLIB, packet.compression().orElseThrow());
    assertEquals(
        vector.inflatedInnerAuth(),
        ring(vector).sign(bytes(PacketCodec.innerSignedText(packet.fields()))));
  }

  /** These client messages order their fields differently from the daemon's messages. */
  private static final Set<String> OTHER_ORDER =
      Set.of("hbapi-clstat-join-sha1", "num-ping-nodes-sha1", "abort-giveup-sha1");

  @ParameterizedTest
  @MethodSource("all")
  void encodedFieldOrderMatchesHeartbeat3(Vector vector) {
    Packet packet = packet(PacketCodec.decode(body(vector)));
    boolean onlyKnownKinds =
        packet.fields().stream()
            .allMatch(f -> f.value() instanceof Field.Text || f.name().endsWith("uuid"));
    if (!onlyKnownKinds || OTHER_ORDER.contains(vector.name())) {
      return;
    }
    List<Field> expected = packet.fields().stream().filter(f -> !f.name().equals("auth")).toList();

    Decoded<Message> decoded = MessageCodec.decode(packet.fields());

    var accepted = assertInstanceOf(Decoded.Accepted.class, decoded, decoded::toString);
    assertEquals(expected, MessageCodec.encode((Message) accepted.value()));
  }
}
