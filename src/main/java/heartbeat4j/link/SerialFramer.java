package heartbeat4j.link;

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
    List<byte[]> add(byte[] bytes) {
        List<byte[]> packets = new ArrayList<>();
        for (byte each : bytes) {
            text.append((char) Byte.toUnsignedInt(each));
            if (endsWith(inPacket ? "\n" + START : START)) {
                restart(START);
            } else if (endsWith(START + TYPE)) {
                // The previous packet broke off within a line. The type field is required here,
                // because the start marker alone may be the end of a value.
                restart(START + TYPE);
            } else if (inPacket && endsWith(END)) {
                packets.add(text.toString().getBytes(StandardCharsets.ISO_8859_1));
                restart("");
            } else if (text.length() >= Datagram.BYTES_MAX) {
                restart("");
            }
        }
        return packets;
    }

    private boolean endsWith(String mark) {
        return text.indexOf(mark, text.length() - mark.length()) >= 0;
    }

    private void restart(String beginning) {
        text.replace(0, text.length(), beginning);
        inPacket = !beginning.isEmpty();
    }
}
