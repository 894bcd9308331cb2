package heartbeat4j.linux.link;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ProtocolFamily;
import java.util.Optional;

/**
 * A socket for ICMP messages, which the JDK does not have; the caller supplies the system calls.
 */
public interface EchoSocket {
  /** Opens such a socket. */
  @FunctionalInterface
  interface Opener {
    /**
     * Opens a socket that receives only echo replies.
     *
     * @throws IOException with the system's error text, such as "Operation not permitted"
     */
    EchoSocket open(ProtocolFamily family) throws IOException;
  }

  /**
   * An ICMP message, starting at its type field.
   *
   * @param from the source address
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Received(InetAddress from, byte[] message) {}

  /** Does not block. */
  void send(InetAddress to, byte[] message) throws IOException;

  /** The next message; empty after a timeout of at most one second. */
  Optional<Received> receive() throws IOException;

  /** Called once, after all other calls have returned. */
  void close();
}
