package heartbeat4j.daemon.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.wire.Encoded;
import heartbeat4j.protocol.wire.EncodingOptions;
import heartbeat4j.protocol.wire.auth.Key;
import heartbeat4j.protocol.wire.auth.Keyring;
import heartbeat4j.protocol.wire.auth.Method;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which packets are accepted, and the reason with which the others are dropped. */
class SignedMessageCodecTest {
  private static final String HEAD = "11:(0)t=status,8:(0)st=up,";
  private static final String TAIL = "8:(0)src=a,8:(0)seq=1,8:(0)hg=1f,8:(0)ts=12,%%%\n";

  private final Keyring keys = Keyring.of(1, List.of(Key.of(1, Method.SHA1, "secret")));
  private final SignedMessageCodec codec = new SignedMessageCodec(keys, EncodingOptions.DEFAULT);

  private SignedMessageCodec.Result openSigned(String fields) {
    byte[] body = ("###\n" + fields).getBytes(StandardCharsets.ISO_8859_1);
    return codec.verifyAndDecodePacket(codec.signPacket(body));
  }

  private static DropReason reason(SignedMessageCodec.Result result) {
    return assertInstanceOf(SignedMessageCodec.Result.Dropped.class, result).reason();
  }

  @Test
  void signedHeartbeatIsAccepted() {
    assertInstanceOf(SignedMessageCodec.Result.Accepted.class, openSigned(HEAD + TAIL));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "garbage", "###\n", ">>>\nt=status\n<<<\n", "###\n%%%\n"})
  void unsignedInputIsMalformed(String text) {
    byte[] packet = text.getBytes(StandardCharsets.ISO_8859_1);

    assertEquals(DropReason.MALFORMED, reason(codec.verifyAndDecodePacket(packet)));
  }

  @Test
  void wrongSignatureIsRejected() {
    String packet = "###\n" + HEAD + TAIL + "42:1 " + "0".repeat(40) + ",";

    assertEquals(
        DropReason.BAD_SIGNATURE,
        reason(codec.verifyAndDecodePacket(packet.getBytes(StandardCharsets.ISO_8859_1))));
  }

  /** The larger one exceeds the largest UDP packet unless it is compressed. */
  @ParameterizedTest
  @ValueSource(ints = {100, 2000})
  void largeHeartbeatSurvivesALostSegmentAndIsSentUnsplitToOlderPeers(int groups) {
    Message small = ((SignedMessageCodec.Result.Accepted) openSigned(HEAD + TAIL)).message();
    String text =
        new Random(1)
            .longs(groups)
            .mapToObj("IPaddr2::%x owning alice - - "::formatted)
            .collect(Collectors.joining());
    Message large =
        new Message(small.header(), small.body(), List.of(new Message.Text("groups", text)));
    byte[] body = assertInstanceOf(Encoded.Body.class, codec.encodeBody(large)).bytes();
    var expected = new SignedMessageCodec.Result.Accepted(large);

    List<byte[]> segments = codec.heartbeatDatagrams(large.header(), body, true, true);

    assertTrue(segments.stream().allMatch(payload -> 40 + 8 + payload.length <= 1200));
    assertTrue(
        segments.stream().skip(1).map(codec::verifyAndDecodePacket).anyMatch(expected::equals));
    assertArrayEquals(
        codec.signPacket(body),
        codec.heartbeatDatagrams(large.header(), body, false, true).getFirst());
  }

  /** Each of these fields crashes the master process of Heartbeat 3.0.6. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "3:a=b,",
        "6:0)a=bc,",
        "6:(6)a=b,",
        "6:(7)a=b,",
        "6:(8)a=b,",
        "6:(9)a=b,",
        "6:(0)a=\0,",
        "5:(0a=b,"
      })
  void signedFieldThatCrashesHeartbeat3IsDroppedAsUnusable(String field) {
    assertEquals(DropReason.UNUSABLE, reason(openSigned(HEAD + field + TAIL)));
  }
}
