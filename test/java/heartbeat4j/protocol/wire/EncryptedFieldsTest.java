package heartbeat4j.protocol.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.wire.auth.Key;
import heartbeat4j.protocol.wire.auth.Keyring;
import heartbeat4j.protocol.wire.auth.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class EncryptedFieldsTest {
  private static final String SECRET = "k7Qw9Z";
  private static final GroupName GROUP = new GroupName("app::password=" + SECRET);
  private static final NodeName ALICE = NodeName.of("alice");
  private static final Key OLD = Key.of(1, Method.MD5, "old");
  private static final Key NEW = Key.of(2, Method.SHA256, "new");
  private static final Keyring KEYS = Keyring.of(1, List.of(OLD));

  static List<Message> messages() {
    ConfigDigest files =
        new ConfigDigest(new TreeMap<>(Map.of(ConfigDigest.GROUPS, SECRET)), Optional.empty());
    Body.Status heartbeat = new Body.Status("up", OptionalLong.empty(), true, Optional.empty());
    return List.of(
        message(heartbeat.withConfigDigest(files)),
        message(
            new Body.MoveRequest(
                GROUP, ALICE, Duration.ofSeconds(1), "moves " + GROUP, OptionalLong.of(1))),
        message(new Body.ClearRequest(1, GROUP)),
        message(new Body.CommandAnswer(1, true, "cleared " + GROUP)));
  }

  private static Message message(Body body) {
    Message.Header header =
        new Message.Header(
            ALICE,
            new NodeUuid(1, 1),
            1,
            new Generation(1),
            1,
            "",
            3,
            Optional.empty(),
            NodeUuid.UNKNOWN);
    return new Message(header, body, List.of());
  }

  @ParameterizedTest
  @MethodSource("messages")
  void namesAndChecksumsAreReadableOnlyWithTheKey(Message message) {
    List<Field> sent = EncryptedFields.encode(message, KEYS);

    assertFalse(new String(FieldWriter.encodeNetstring(sent), ISO_8859_1).contains(SECRET));
    assertEquals(message, receive(sent, KEYS));
    assertInstanceOf(
        Body.Unreadable.class,
        receive(sent, Keyring.of(1, List.of(Key.of(1, Method.MD5, "other")))).body());
  }

  @Test
  void receiverDecryptsWithAKeyWithWhichItDoesNotSignYet() {
    Message heartbeat = messages().getFirst();

    List<Field> sent = EncryptedFields.encode(heartbeat, Keyring.of(2, List.of(OLD, NEW)));

    assertEquals(heartbeat, receive(sent, Keyring.of(1, List.of(OLD, NEW))));
  }

  /** Release 4.5.0 ignores the binary field, and must not take the sender for Heartbeat 3. */
  @ParameterizedTest
  @MethodSource("messages")
  void messageIsUnreadableWithoutItsEncryptedField(Message message) {
    List<Field> known =
        EncryptedFields.encode(message, KEYS).stream()
            .filter(it -> !it.name().equals(EncryptedFields.NAME))
            .toList();

    assertInstanceOf(Body.Unreadable.class, receive(known, KEYS).body());
  }

  @Test
  void crcEncryptsNothing() {
    Message heartbeat = messages().getFirst();

    assertEquals(
        MessageCodec.encode(heartbeat),
        EncryptedFields.encode(heartbeat, Keyring.of(1, List.of(Key.of(1, Method.CRC, "")))));
  }

  private static Message receive(List<Field> fields, Keyring keys) {
    return switch (MessageCodec.decode(EncryptedFields.decrypt(fields, keys).orElse(fields))) {
      case Decoded.Accepted<Message>(Message message) -> message;
      case Decoded.Rejected<Message>(String reason) -> throw new AssertionError(reason);
    };
  }
}
