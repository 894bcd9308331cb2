package heartbeat4j.linux.link;

import java.io.IOException;

/** A capture socket for the IP packets to one UDP port on one interface. */
public interface TapSocket extends AutoCloseable {
  /**
   * Waits for the next packet, for a second at most.
   *
   * @return the packet, starting at its IP header; empty on timeout
   * @throws IOException if the interface went down or was deleted
   */
  byte[] read() throws IOException;

  @Override
  void close();

  /** Opens capture sockets. */
  @FunctionalInterface
  interface Opener {
    /**
     * Opens a capture socket.
     *
     * @throws IOException with cause and fix
     */
    TapSocket open(int interfaceIndex, int port) throws IOException;
  }
}
