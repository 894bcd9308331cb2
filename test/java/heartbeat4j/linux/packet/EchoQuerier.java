package heartbeat4j.linux.packet;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;

/** Pings many addresses from one socket; one thread may send while another receives. */
public final class EchoQuerier implements AutoCloseable {
  private final IcmpSocket socket;
  private final EchoRequest request = EchoRequest.of(false, ProcessHandle.current().pid(), 0);

  /**
   * An echo reply.
   *
   * @param timeToLive identifies the sender, because each lab host uses a different TTL
   */
  public record Answer(InetAddress address, int timeToLive) {}

  private EchoQuerier(IcmpSocket socket) {
    this.socket = socket;
  }

  /** For the network of the calling thread. */
  public static EchoQuerier open() throws IOException {
    return new EchoQuerier(IcmpSocket.open(false));
  }

  public void sendRequest(InetAddress address) {
    try {
      socket.send(address, request.message());
    } catch (IOException _) {
      // "No route to host" is expected while no host has the address; the caller will ping
      // again.
    }
  }

  /** Waits for a second at most. */
  public Optional<Answer> receive() throws IOException {
    return socket
        .receive()
        .filter(received -> request.isAnsweredBy(received.message()))
        .map(received -> new Answer(received.from(), received.timeToLive()));
  }

  @Override
  public void close() {
    socket.close();
  }
}
