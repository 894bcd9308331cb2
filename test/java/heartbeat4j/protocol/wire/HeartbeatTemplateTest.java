package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Echo;
import heartbeat4j.protocol.model.resource.GroupName;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A template gives the same bytes and messages as the general codecs. */
class HeartbeatTemplateTest {
  private static final NodeName ALICE = NodeName.of("alice");
  private static final NodeName BOB = NodeName.of("bob");

  private static String sign(byte[] bytes) {
    return "1 " + Integer.toHexString(Arrays.hashCode(bytes));
  }

  private static Message heartbeat(long sequence, String state) {
    Generation generation = new Generation(7);
    OwnershipReport report =
        new OwnershipReport(
            true,
            true,
            Duration.ofSeconds(5),
            List.of(new Echo(BOB, generation, sequence + 2)),
            List.of(OwnershipReport.Entry.idle(new GroupName("web"))));
    Body.Claim claim = new Body.Claim(Holdings.LOCAL, true, generation, sequence + 1);
    return new Message(
        new Message.Header(
            ALICE,
            new NodeUuid(1, 2),
            sequence,
            generation,
            1000 + sequence,
            "0.0" + sequence,
            3,
            Optional.empty(),
            NodeUuid.UNKNOWN),
        new Body.Status(
            state, OptionalLong.of(5000), true, Optional.of(claim), Optional.of(report)),
        List.of(new Message.Text("h4j_version", "4.3.0")));
  }

  private static byte[] encodeInFull(Message message, EncodingOptions options) {
    return ((Encoded.Body)
            PacketCodec.encode(MessageCodec.encode(message), options, HeartbeatTemplateTest::sign))
        .bytes();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void repetitionsAreEncodedAndDecodedAsInFull(boolean innerSignature) {
    EncodingOptions options = new EncodingOptions(innerSignature, Compression.ZLIB, 2048, false);
    Message first = heartbeat(1, "active");
    HeartbeatTemplate template = templateOf(first, options);

    for (long sequence : List.of(2L, 15L, 16L, 0xffffffffffL)) {
      Message next = heartbeat(sequence, "active");
      byte[] expected = encodeInFull(next, options);

      assertTrue(next.repeats(first));
      assertArrayEquals(
          expected, template.encode(next, options, HeartbeatTemplateTest::sign).orElseThrow());
      assertEquals(Optional.of(next), template.decode(expected));
    }
  }

  @Test
  void heartbeatWithOtherContentIsNoRepetition() {
    Message first = heartbeat(1, "active");
    Message changed = heartbeat(2, "up");
    HeartbeatTemplate template = templateOf(first, EncodingOptions.DEFAULT);

    assertFalse(changed.repeats(first));
    assertEquals(Optional.empty(), template.decode(encodeInFull(changed, EncodingOptions.DEFAULT)));
  }

  @Test
  void heartbeatThatIsToBeCompressedIsLeftToTheGeneralCodec() {
    EncodingOptions options = new EncodingOptions(true, Compression.ZLIB, 100, true);
    HeartbeatTemplate template = templateOf(heartbeat(1, "active"), options);

    assertTrue(
        template.encode(heartbeat(2, "active"), options, HeartbeatTemplateTest::sign).isEmpty());
  }

  @Test
  void damagedRepetitionIsDecodedAsInFull() {
    Random random = new Random(1);
    byte[] intact = encodeInFull(heartbeat(300, "active"), EncodingOptions.DEFAULT);
    for (int i = 0; i < 3000; i++) {
      CachingDecoder decoder = new CachingDecoder(fields -> fields);
      decoder.decode(intact);
      decoder.decode(intact);
      byte[] body =
          Arrays.copyOf(intact, intact.length + (i % 10 == 0 ? random.nextInt(-9, 3) : 0));
      body[random.nextInt(body.length)] =
          (byte) (i % 2 == 0 ? random.nextInt(256) : "0f ,:".charAt(random.nextInt(5)));

      assertEquals(
          PacketCodec.decode(body).flatMap(it -> MessageCodec.decode(it.fields())),
          decoder.decode(body));
    }
  }

  private static HeartbeatTemplate templateOf(Message heartbeat, EncodingOptions options) {
    return HeartbeatTemplate.of(heartbeat, MessageCodec.encode(heartbeat), options).orElseThrow();
  }
}
