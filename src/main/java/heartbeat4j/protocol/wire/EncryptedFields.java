package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.wire.auth.Keyring;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Encrypts the fields that can reveal a password: a group is named after its first resource, with
 * all arguments, and a guess can be tested against a checksum. The checksums cannot be keyed
 * instead, because they are stored, and must outlast a key rotation.
 *
 * <pre>
 * h4j_encrypted  BYTES       those fields, as a compressed netstring message
 * h4j_files      encrypted   in a heartbeat; see {@link #placeholderFor}
 * group          encrypted   in a request or its answer
 * </pre>
 */
public final class EncryptedFields {
  static final String NAME = "h4j_encrypted";

  private static final Field FILES = Field.text("h4j_files", "encrypted");
  private static final Field GROUP = Field.text("group", "encrypted");

  /** They change in every heartbeat; see {@link HeartbeatTemplate}. */
  private static final Set<String> ACKNOWLEDGEMENTS = Set.of("h4j_beat", "h4j_echo");

  private static final Set<String> REQUEST_TEXTS =
      Set.of("request", "group", "to", "reason", "result");

  private EncryptedFields() {}

  /** As {@link MessageCodec#encode}. Nothing is encrypted with {@code crc}, which has no key. */
  public static List<Field> encode(Message message, Keyring keyring) {
    List<Field> all = MessageCodec.encode(message);
    List<Field> hidden = all.stream().filter(it -> isPrivate(message.body(), it)).toList();
    if (hidden.isEmpty() || FieldValidator.findProblem(hidden, false).isPresent()) {
      // The encoder refuses an invalid field.
      return all;
    }
    return keyring
        .encrypt(Compression.ZLIB.compress(FieldWriter.encodeNetstring(hidden)))
        .map(bytes -> {
          List<Field> fields = new ArrayList<>(publicFields(message.body(), all));
          fields.addAll(1, List.of(Field.binary(NAME, bytes), placeholderFor(message.body())));
          return List.copyOf(fields);
        })
        .orElse(all);
  }

  /**
   * Makes release 4.5.0 discard the message. It would take a heartbeat without its fields for one
   * of Heartbeat 3, and throws an exception for a request without a group.
   */
  private static Field placeholderFor(Body body) {
    return body instanceof Body.Status ? FILES : GROUP;
  }

  /** The fields of a message with that body that are never encrypted. */
  public static List<Field> publicFields(Body body, List<Field> fields) {
    return fields.stream().filter(it -> !isPrivate(body, it)).toList();
  }

  private static boolean isPrivate(Body body, Field field) {
    return body instanceof Body.Status
        ? field.name().startsWith("h4j_") && !ACKNOWLEDGEMENTS.contains(field.name())
        : REQUEST_TEXTS.contains(field.name())
            && (body instanceof Body.MoveRequest
                || body instanceof Body.ClearRequest
                || body instanceof Body.CommandAnswer);
  }

  /** The fields before their encryption; empty if none is encrypted with a key of the ring. */
  public static Optional<List<Field>> decrypt(List<Field> fields, Keyring keyring) {
    for (Field field : fields) {
      if (field.name().equals(NAME)
          && field.value() instanceof Field.Binary(Octets octets)
          && keyring.decrypt(octets.bytes()).map(EncryptedFields::unpack).orElse(null)
              instanceof Decoded.Accepted<Packet>(Packet hidden)) {
        List<Field> all = new ArrayList<>(fields);
        all.removeAll(List.of(field, FILES, GROUP));
        all.addAll(hidden.fields());
        return Optional.of(all);
      }
    }
    return Optional.empty();
  }

  private static Decoded<Packet> unpack(byte[] compressed) {
    return Compression.ZLIB.inflate(compressed).flatMap(PacketCodec::decodeWithoutInflating);
  }
}
