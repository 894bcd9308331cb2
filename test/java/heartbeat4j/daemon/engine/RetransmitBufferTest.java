package heartbeat4j.daemon.engine;

import static heartbeat4j.daemon.engine.RetransmitBuffer.PACKETS_MAX;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RetransmitBufferTest {
  private final RetransmitBuffer buffer = new RetransmitBuffer();
  private final Random random = new Random(1);

  @Test
  void lastPacketsAreReturnedUnchangedWhateverTheirSlotsHeldBefore() {
    List<RetransmitBuffer.Sent> sent = new ArrayList<>();
    for (int sequence = 1; sequence <= 3 * PACKETS_MAX; sequence++) {
      sent.add(randomPacket(sequence));
      buffer.add(sent.getLast());
    }

    for (RetransmitBuffer.Sent expected : sent.subList(2 * PACKETS_MAX, sent.size())) {
      RetransmitBuffer.Sent kept = buffer.get(expected.header().sequence()).orElseThrow();
      assertEquals(expected.header(), kept.header());
      assertEquals(expected.heartbeat(), kept.heartbeat());
      assertArrayEquals(expected.body(), kept.body());
    }
  }

  @Test
  void discardedAndUnsentPacketsAreAbsent() {
    assertEquals(Optional.empty(), buffer.get(0));

    buffer.add(randomPacket(1));
    buffer.add(randomPacket(1 + PACKETS_MAX));

    assertEquals(Optional.empty(), buffer.get(1));
    assertEquals(Optional.empty(), buffer.get(2));
  }

  private RetransmitBuffer.Sent randomPacket(long sequence) {
    byte[] body = new byte[random.nextInt(1, 2000)];
    random.nextBytes(body);
    Message.Header header =
        Fixture.header(Fixture.BOB, Fixture.THEIR_GENERATION, sequence, Optional.empty())
            .withStamp(sequence, 1000 + sequence, "");
    return new RetransmitBuffer.Sent(header, random.nextBoolean(), body);
  }
}
