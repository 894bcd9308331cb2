package heartbeat4j.live.addresses;

import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/** Silent TCP connections with default options, of which the test holds both ends. */
final class WaitingClients implements AutoCloseable {
  private final List<SocketChannel> clients = new ArrayList<>();
  private final List<SocketChannel> servers = new ArrayList<>();

  /** Connects from one address of the host to an address that leads to the listener. */
  void connect(
      LabHost host, String from, InetSocketAddress to, ServerSocketChannel listener, int count) {
    host.inNetwork(() -> {
      for (int i = 0; i < count; i++) {
        SocketChannel client = SocketChannel.open().bind(new InetSocketAddress(from, 0));
        clients.add(client);
        client.connect(to);
        client.configureBlocking(false);
        servers.add(listener.accept());
        servers.getLast().configureBlocking(false);
      }
      return count;
    });
  }

  /** The clients that have not had an error. */
  long waitingCount() {
    return clients.stream().filter(WaitingClients::isWaiting).count();
  }

  /** The server's sockets that have not had an error. */
  long serverSocketCount() {
    return servers.stream().filter(WaitingClients::isWaiting).count();
  }

  private static boolean isWaiting(SocketChannel channel) {
    try {
      return channel.read(ByteBuffer.allocate(1)) == 0;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public void close() {
    try {
      for (int i = 0; i < servers.size(); i++) {
        clients.get(i).close();
        servers.get(i).close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
