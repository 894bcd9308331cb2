package heartbeat4j.linux.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SerialFramerTest {
  private static final String PACKET = ">>>\nt=status\ninfo=>>>\nmore=<<<\n<<<\n";

  @Test
  void aPacketIsFoundAfterNoiseAndAfterATruncatedPacket() {
    String endless = ">>>\n" + "x".repeat(Datagram.BYTES_MAX) + "\n<<<\n";
    for (String noise : List.of("", "\0\377>", "\n<<<\n", ">>>\nt=sta", ">>>\na=b\n", endless)) {
      SerialFramer framer = new SerialFramer();
      List<String> found = new ArrayList<>();

      for (byte each : (noise + PACKET + PACKET).getBytes(StandardCharsets.ISO_8859_1)) {
        framer
            .appendAndExtractPackets(new byte[] {each})
            .forEach(it -> found.add(new String(it, StandardCharsets.ISO_8859_1)));
      }

      assertEquals(List.of(PACKET, PACKET), found);
    }
  }
}
