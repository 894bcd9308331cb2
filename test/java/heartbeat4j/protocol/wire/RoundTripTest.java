package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;

/** Tests that random messages survive a round trip in every wire format. */
@Tag("slow")
class RoundTripTest {
  private static final String SIGNATURE = "1 0123456789abcdef";

  @Provide
  Arbitrary<List<Field>> messages() {
    return Samples.messages();
  }

  @Provide
  Arbitrary<EncodingOptions> sendings() {
    return Arbitraries.of(
        EncodingOptions.DEFAULT,
        new EncodingOptions(false, Compression.ZLIB, 2048, false),
        new EncodingOptions(true, Compression.ZLIB, 0, true),
        new EncodingOptions(false, Compression.ZLIB, 0, true),
        new EncodingOptions(true, Compression.BZ2, 0, true),
        new EncodingOptions(false, Compression.BZ2, 0, true));
  }

  private static byte[] bytes(Encoded encoded) {
    return assertInstanceOf(Encoded.Body.class, encoded, encoded::toString).bytes();
  }

  private static Packet packet(Decoded<Packet> decoded) {
    return switch (decoded) {
      case Decoded.Accepted<Packet>(Packet packet) -> packet;
      case Decoded.Rejected<Packet>(String reason) -> throw new AssertionError(reason);
    };
  }

  @Property(tries = 500, seed = "1")
  void fieldsSurviveARoundTripWithIdenticalBytes(
      @ForAll("messages") List<Field> fields, @ForAll Encoding encoding) {
    byte[] bytes = bytes(PacketCodec.encodeUnsigned(fields, encoding));

    Packet packet = packet(PacketCodec.decode(bytes));

    assertEquals(new Packet(encoding, fields, Optional.empty()), packet);
    assertArrayEquals(bytes, bytes(PacketCodec.encodeUnsigned(packet.fields(), encoding)));
  }

  @Property(tries = 500, seed = "1")
  void sealedPacketSurvivesARoundTrip(
      @ForAll("messages") List<Field> fields, @ForAll("sendings") EncodingOptions options) {
    byte[] body = bytes(PacketCodec.encode(fields, options, text -> SIGNATURE));
    byte[] packet = Envelope.seal(body, "7 ffff");

    var opened = assertInstanceOf(Envelope.Opened.class, Envelope.open(packet));
    Packet read = packet(PacketCodec.decode(opened.body()));

    assertArrayEquals(body, opened.signed());
    assertEquals(7, opened.keyNumber());
    assertEquals("ffff", opened.token());
    assertEquals(expected(fields, options), read.fields());
    assertEquals(
        options.compressAll() ? Optional.of(options.compression()) : Optional.empty(),
        read.compression());
  }

  private static List<Field> expected(List<Field> fields, EncodingOptions options) {
    boolean nested =
        fields.stream()
            .anyMatch(
                f -> f.value() instanceof Field.Struct || f.value() instanceof Field.Compressed);
    List<Field> expected = new ArrayList<>(fields);
    if (options.innerSignature() && !nested) {
      expected.add(Field.text("auth", SIGNATURE));
    }
    return expected;
  }

  @Property(tries = 200, seed = "1")
  void theClassicEnvelopeCoversTheTextWithoutTheSignature(@ForAll("messages") List<Field> fields) {
    byte[] packet = bytes(PacketCodec.encodeClassic(fields, text -> SIGNATURE));

    var opened = assertInstanceOf(Envelope.Opened.class, Envelope.open(packet));

    assertArrayEquals(bytes(PacketCodec.innerSignedText(fields)), opened.signed());
    assertEquals("0123456789abcdef", opened.token());
  }

  @Property(tries = 100, seed = "1")
  void structSurvivesCompressionAndDecompression(
      @ForAll("messages") List<Field> fields, @ForAll Compression compression) {
    Field.Struct struct = new Field.Struct(fields);
    var packed =
        assertInstanceOf(Decoded.Accepted.class, PacketCodec.compressStruct(struct, compression));
    List<Field> siblings = List.of(Field.text("_compression_algorithm", compression.keyword()));

    assertEquals(
        new Decoded.Accepted<>(struct),
        PacketCodec.inflateStruct((Field.Compressed) packed.value(), siblings));
  }
}
