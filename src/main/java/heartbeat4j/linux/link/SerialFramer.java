package heartbeat4j.linux.link;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Finds the packets, from {@code >>>} to {@code <<<}, in the bytes of a noisy serial line. */
final class SerialFramer {
  private static final String START = ">>>\n";
  private static final String END = "\n<<<\n";
  private static final String TYPE = "t=";

  /** One character per byte; discarded when it exceeds the longest packet. */
  private final StringBuilder text = new StringBuilder();

  private boolean inPacket;

  /** Returns the packets that these bytes complete; their signatures are not verified. */
  List<byte[]> appendAndExtractPackets(byte[] bytes) {
    List<byte[]> packets = new ArrayList<>();
    for (byte each : bytes) {
      text.append((char) Byte.toUnsignedInt(each));
      if (bufferEndsWith(inPacket ? "\n" + START : START)) {
        resetBufferTo(START);
      } else if (bufferEndsWith(START + TYPE)) {
        // The previous packet broke off within a line. The type field is required here,
        // because the start marker alone may be the end of a value.
        resetBufferTo(START + TYPE);
      } else if (inPacket && bufferEndsWith(END)) {
        packets.add(text.toString().getBytes(StandardCharsets.ISO_8859_1));
        resetBufferTo("");
      } else if (text.length() >= Datagram.BYTES_MAX) {
        resetBufferTo("");
      }
    }
    return packets;
  }

  private boolean bufferEndsWith(String mark) {
    return text.indexOf(mark, text.length() - mark.length()) >= 0;
  }

  private void resetBufferTo(String beginning) {
    text.replace(0, text.length(), beginning);
    inPacket = !beginning.isEmpty();
  }
}
