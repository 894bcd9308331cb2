package heartbeat4j.linux.link;

import java.net.InetAddress;
import java.util.Arrays;

/**
 * A received datagram whose signature has not been verified. It holds a plain array because
 * thousands of packets per second are parsed directly as bytes.
 *
 * @param bytes the whole datagram; the array belongs to the receiver
 * @param link the receiving interface, as in Heartbeat's log lines
 * @param sender the claimed source address; no decision depends on it
 * @param arrivedNanos the time of arrival, by the clock that the {@link LinkSet} was given
 */
@SuppressWarnings("ArrayRecordComponent")
public record Datagram(byte[] bytes, String link, InetAddress sender, long arrivedNanos) {
  /** The largest UDP payload over IPv4; nothing longer is sent or received. */
  public static final int BYTES_MAX = 65_507;

  @Override
  public boolean equals(Object other) {
    return other instanceof Datagram packet
        && Arrays.equals(bytes, packet.bytes)
        && link.equals(packet.link)
        && sender.equals(packet.sender)
        && arrivedNanos == packet.arrivedNanos;
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes) * 31 + link.hashCode();
  }

  @Override
  public String toString() {
    return "Packet[" + bytes.length + " bytes, " + link + ", " + sender + ", " + arrivedNanos + "]";
  }
}
