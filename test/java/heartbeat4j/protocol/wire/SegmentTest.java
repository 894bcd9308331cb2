package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.ReceptionReport;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Segmentation and reassembly of large heartbeats. */
class SegmentTest {
  private static final NodeName SENDER = NodeName.of("n".repeat(NodeName.LENGTH_MAX));

  private final Random random = new Random(1);
  private final Reassembler reassembler = new Reassembler(fields -> fields);

  @ParameterizedTest
  @ValueSource(ints = {1, 700, 5_000, 48_000})
  void segmentsFitWithTheLongestSignatureAndJoinInAnyOrder(int bytes) {
    Message heartbeat = heartbeat(1, bytes);
    List<byte[]> segments = split(heartbeat);
    Collections.shuffle(segments, random);

    for (byte[] segment : segments) {
      int datagram = 40 + 8 + Envelope.seal(segment, "15 " + "f".repeat(128)).length;
      assertTrue(datagram <= 1200, datagram + " bytes");
    }
    assertEquals(List.of(heartbeat), receive(segments));
  }

  @Test
  void partialCopiesCombineAndAFurtherFullCopyIsDeliveredOnce() {
    Message heartbeat = heartbeat(1, 3000);
    List<byte[]> segments = split(heartbeat);

    assertEquals(List.of(), receive(segments.subList(1, segments.size())));
    assertEquals(List.of(heartbeat), receive(segments.subList(0, 2)));
    assertEquals(List.of(heartbeat), receive(segments));
  }

  @Test
  void segmentsOfDifferentHeartbeatsWithOneSequenceNumberAreNotMixed() {
    receive(split(heartbeat(1, 3000)).subList(2, 3));
    Message afterRestore = heartbeat(1, 3000);

    assertEquals(List.of(afterRestore), receive(split(afterRestore)));
  }

  @Test
  void replayedSegmentsDisplaceEachOtherButNotTheCurrentHeartbeat() {
    Message current = heartbeat(100, 3000);
    List<byte[]> newest = split(current);
    List<byte[]> oldest = split(heartbeat(1, 3000));
    receive(List.of(newest.removeFirst(), oldest.removeFirst()));

    for (int i = 0; i < Reassembler.BUFFERS_MAX; i++) {
      receive(split(heartbeat(2 + i, 3000)).subList(0, 1));
    }

    assertEquals(List.of(), receive(oldest));
    assertEquals(List.of(current), receive(newest));
  }

  @ParameterizedTest
  @CsvSource({
    "seg_count,0",
    "seg_count,1",
    "seg_count,4294967298",
    "seg_index,-1",
    "seg_index,99",
    "seg_data,text"
  })
  void malformedSegmentIsRejected(String name, String value) {
    byte[] segment = split(heartbeat(1, 3000)).getFirst();
    List<Field> fields = new ArrayList<>(accepted(PacketCodec.decode(segment)).fields());
    fields.replaceAll(field -> field.name().equals(name) ? Field.text(name, value) : field);

    assertInstanceOf(
        Decoded.Rejected.class, reassembler.decode(FieldWriter.encodeNetstring(fields)));
  }

  private Message heartbeat(long sequence, int randomBytes) {
    byte[] noise = new byte[randomBytes];
    random.nextBytes(noise);
    Generation generation = new Generation(7);
    var absent = new OwnershipReport.Echo(NodeName.of("bob"), generation, Long.MAX_VALUE);
    return new Message(
        new Message.Header(
            SENDER,
            new NodeUuid(1, 1),
            sequence,
            generation,
            1,
            "",
            3,
            Optional.empty(),
            NodeUuid.UNKNOWN),
        new Body.Status("active", OptionalLong.empty(), true, Optional.empty())
            .withReceptionAndAdmin(new ReceptionReport(List.of(absent)), Optional.empty()),
        List.of(new Message.Text("noise", Base64.getEncoder().encodeToString(noise))));
  }

  private static List<byte[]> split(Message message) {
    byte[] body = FieldWriter.encodeNetstring(MessageCodec.encode(message));
    return new ArrayList<>(Segment.split(message.header(), body));
  }

  private List<Message> receive(List<byte[]> segments) {
    return segments.stream()
        .map(segment -> accepted(reassembler.decode(segment)))
        .filter(message -> message.body().isSequenced())
        .toList();
  }

  private static <T> T accepted(Decoded<T> decoded) {
    return switch (decoded) {
      case Decoded.Accepted<T>(T value) -> value;
      case Decoded.Rejected<T>(String reason) -> throw new AssertionError(reason);
    };
  }
}
