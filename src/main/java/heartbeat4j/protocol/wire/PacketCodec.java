package heartbeat4j.protocol.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Converts between packet bodies and fields. */
public final class PacketCodec {
  private static final String PAYLOAD = "_compressed_payload";
  private static final String ALGORITHM = "_compression_algorithm";
  static final String AUTH = "auth";
  static final int BODY_BYTES_MAX = Limits.PACKET_BYTES_MAX - Limits.TRAILER_BYTES_MAX;

  private PacketCodec() {}

  /**
   * Decodes a body whose signature has been verified, and decompresses it if the whole message is
   * compressed. Never throws, whatever the input.
   */
  public static Decoded<Packet> decode(byte[] body) {
    return decodeWithoutInflating(body).flatMap(PacketCodec::inflateIfCompressed);
  }

  /** Parses the fields without decompressing. */
  public static Decoded<Packet> decodeWithoutInflating(byte[] body) {
    if (body.length > Limits.INFLATED_BYTES_MAX) {
      return new Decoded.Rejected<>("longer than " + Limits.INFLATED_BYTES_MAX + " bytes");
    }
    Optional<Encoding> encoding = Encoding.of(body);
    if (encoding.isEmpty()) {
      return new Decoded.Rejected<>("the message begins with neither ### nor >>>");
    }
    return switch (encoding.get()) {
      case NETSTRING -> new NetstringReader(body).read(Encoding.NETSTRING);
      case CLASSIC -> new ClassicReader(body).read(Encoding.CLASSIC);
    };
  }

  private static Decoded<Packet> inflateIfCompressed(Packet packet) {
    for (Field field : packet.fields()) {
      if (field.name().equals(PAYLOAD) && field.value() instanceof Field.Binary payload) {
        return inflate(payload.octets(), packet.fields());
      }
    }
    return new Decoded.Accepted<>(packet);
  }

  /**
   * Decompresses one level only; a doubly compressed message is later rejected for missing fields.
   */
  private static Decoded<Packet> inflate(Octets octets, List<Field> siblings) {
    Optional<String> algorithm = firstTextField(siblings, ALGORITHM);
    Optional<Compression> compression = algorithm.flatMap(Compression::parse);
    if (compression.isEmpty()) {
      return new Decoded.Rejected<>(
          ALGORITHM + " is " + algorithm.orElse("missing") + "; expected zlib or bz2");
    }
    return compression
        .get()
        .inflate(octets.bytes())
        .flatMap(PacketCodec::decodeWithoutInflating)
        .flatMap(p -> accepted(new Packet(p.encoding(), p.fields(), compression)));
  }

  private static Decoded<Packet> accepted(Packet packet) {
    return new Decoded.Accepted<>(packet);
  }

  /** Opens a compressed field (type 4) with the algorithm that its siblings name. */
  public static Decoded<Field.Struct> inflateStruct(Field.Compressed value, List<Field> siblings) {
    return inflate(value.octets(), siblings)
        .flatMap(packet -> new Decoded.Accepted<>(new Field.Struct(packet.fields())));
  }

  /**
   * Packs fields into a compressed field, unless they cannot be sent; the message then needs the
   * text field {@code _compression_algorithm}, too.
   */
  public static Decoded<Field.Compressed> compressStruct(
      Field.Struct value, Compression compression) {
    return switch (encodeUnsigned(value.fields(), Encoding.NETSTRING)) {
      case Encoded.Body(byte[] text) ->
          new Decoded.Accepted<>(new Field.Compressed(Octets.of(compression.compress(text))));
      case Encoded.Refused(String reason) -> new Decoded.Rejected<>(reason);
    };
  }

  private static Optional<String> firstTextField(List<Field> fields, String name) {
    for (Field field : fields) {
      if (field.name().equals(name) && field.value() instanceof Field.Text(String text)) {
        return Optional.of(text);
      }
    }
    return Optional.empty();
  }

  /**
   * Encodes a packet body for the network; {@link Envelope#seal} then appends the signature.
   *
   * @param sign gives key number and token for the inner signature
   */
  public static Encoded encode(
      List<Field> fields, EncodingOptions options, Function<byte[], String> sign) {
    // No receiver verifies the inner signature, so it is omitted where the classic format
    // cannot represent the fields.
    boolean withInnerSignature = options.innerSignature() && fitsClassicFormat(fields);
    Optional<String> problem =
        withInnerSignature ? Optional.empty() : FieldValidator.findProblem(fields, false);
    if (problem.isPresent()) {
      return new Encoded.Refused(problem.get());
    }
    List<Field> complete = withInnerSignature ? withField(fields, authField(fields, sign)) : fields;
    byte[] body = FieldWriter.encodeNetstring(complete);
    if (mayNeedCompression(body, options)) {
      byte[] text = withInnerSignature ? FieldWriter.encodeClassic(complete) : body;
      if (options.shouldCompress(text.length)) {
        body = compress(withInnerSignature ? withTrailingNul(text) : text, options.compression());
      }
    }
    return refuseIfTooLarge(body, BODY_BYTES_MAX);
  }

  static boolean fitsClassicFormat(List<Field> fields) {
    return fields.stream().allMatch(PacketCodec::hasNoNestedFields)
        && FieldValidator.findProblem(fields, true).isEmpty();
  }

  /**
   * The threshold applies to the classic text. Even with base64 that is less than twice the size of
   * the netstring, so ordinary packets need not generate it.
   */
  static boolean mayNeedCompression(byte[] netstring, EncodingOptions options) {
    return options.shouldCompress(2 * netstring.length);
  }

  private static Field authField(List<Field> fields, Function<byte[], String> sign) {
    return Field.text(AUTH, sign.apply(FieldWriter.encodeClassicLines(fields)));
  }

  private static boolean hasNoNestedFields(Field field) {
    return switch (field.value()) {
      case Field.Text _, Field.Binary _, Field.TextList _ -> true;
      case Field.Struct _, Field.Compressed _ -> false;
    };
  }

  private static List<Field> withField(List<Field> fields, Field last) {
    List<Field> all = new ArrayList<>(fields.size() + 1);
    all.addAll(fields);
    all.add(last);
    return all;
  }

  private static byte[] withTrailingNul(byte[] text) {
    return new ByteBuilder(text.length + 1).add(text).add((byte) 0).toByteArray();
  }

  private static byte[] compress(byte[] text, Compression compression) {
    return FieldWriter.encodeNetstring(
        List.of(
            Field.binary(PAYLOAD, compression.compress(text)),
            Field.text(ALGORITHM, compression.keyword())));
  }

  private static Encoded refuseIfTooLarge(byte[] body, int bytesMax) {
    return body.length <= bytesMax
        ? new Encoded.Body(body)
        : new Encoded.Refused(
            "a message of "
                + body.length
                + " bytes does not fit into a UDP packet; the limit is "
                + bytesMax);
  }

  /** A signed packet in the classic form, for serial lines; complete, without an envelope. */
  public static Encoded encodeClassic(List<Field> fields, Function<byte[], String> sign) {
    Optional<String> problem = FieldValidator.findProblem(fields, true);
    if (problem.isPresent()) {
      return new Encoded.Refused(problem.get());
    }
    return refuseIfTooLarge(
        FieldWriter.encodeClassic(withField(fields, authField(fields, sign))),
        Limits.PACKET_BYTES_MAX);
  }

  /** Encodes the fields unchanged: nothing is added, compressed or signed. */
  public static Encoded encodeUnsigned(List<Field> fields, Encoding encoding) {
    Optional<String> problem = FieldValidator.findProblem(fields, encoding == Encoding.CLASSIC);
    if (problem.isPresent()) {
      return new Encoded.Refused(problem.get());
    }
    byte[] bytes =
        switch (encoding) {
          case NETSTRING -> FieldWriter.encodeNetstring(fields);
          case CLASSIC -> FieldWriter.encodeClassic(fields);
        };
    return refuseIfTooLarge(bytes, Limits.INFLATED_BYTES_MAX);
  }

  /** The text that the inner signature covers: all fields but {@code auth}, in classic form. */
  public static Encoded innerSignedText(List<Field> fields) {
    List<Field> covered = fields.stream().filter(f -> !f.name().equals(AUTH)).toList();
    return FieldValidator.findProblem(covered, true)
        .<Encoded>map(Encoded.Refused::new)
        .orElseGet(() -> new Encoded.Body(FieldWriter.encodeClassicLines(covered)));
  }
}
