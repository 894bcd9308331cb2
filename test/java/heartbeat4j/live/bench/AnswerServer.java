package heartbeat4j.live.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/**
 * A TCP server of one thread that answers each request of one byte with its host's number. It runs
 * as a process on a lab host until its input closes.
 */
final class AnswerServer {
  static final byte QUERY = 'q';

  /** The server closes the connection after its answer, as a web server does. */
  static final byte LAST_QUERY = 'l';

  /** Holds all clients, if they connect at once. The host's somaxconn must allow as many. */
  static final int BACKLOG = 65535;

  private static final int WARM_UP_CONNECTIONS = 300;

  private final Selector selector = Selector.open();
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(1);
  private final byte host;

  private AnswerServer(byte host) throws IOException {
    this.host = host;
  }

  /** Arguments: the port and the host's number. */
  public static void main(String[] arguments) throws IOException {
    new AnswerServer(Byte.parseByte(arguments[1])).run(Integer.parseInt(arguments[0]));
  }

  private void run(int port) throws IOException {
    // Pacemaker's portblock overlooks the IPv4 clients of a socket that listens on "::".
    ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.INET);
    listener.bind(new InetSocketAddress(port), BACKLOG).configureBlocking(false);
    listener.register(selector, SelectionKey.OP_ACCEPT);
    warmUp(port);
    LabProcess.Input input = new LabProcess.Input(selector);
    System.out.println(LabProcess.READY);
    while (input.isOpen()) {
      selector.select(this::serve);
    }
    resetAll(selector);
  }

  /** The standby's first clients must not wait for the JVM to load and compile this code. */
  private void warmUp(int port) throws IOException {
    InetSocketAddress self = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
    for (int i = 0; i < WARM_UP_CONNECTIONS; i++) {
      try (SocketChannel client = SocketChannel.open(self)) {
        client.setOption(StandardSocketOptions.SO_LINGER, 0);
        client.write(buffer.clear().put(QUERY).flip());
        selector.selectNow(this::serve);
        selector.selectNow(this::serve);
      }
    }
  }

  private void serve(SelectionKey key) {
    try {
      if (key.channel() instanceof ServerSocketChannel listener) {
        for (SocketChannel client; (client = listener.accept()) != null; ) {
          client.configureBlocking(false).register(selector, SelectionKey.OP_READ);
        }
      } else {
        answer((SocketChannel) key.channel());
      }
    } catch (IOException e) {
      throw new IllegalStateException("the server cannot accept or close a connection", e);
    }
  }

  private void answer(SocketChannel client) throws IOException {
    boolean finished;
    try {
      int count = client.read(buffer.clear());
      finished = count < 0 || (count > 0 && buffer.get(0) == LAST_QUERY);
      if (count > 0) {
        client.write(buffer.clear().put(host).flip());
      }
    } catch (IOException _) {
      finished = true;
    }
    if (finished) {
      client.close();
    }
  }

  /** Closes the connections with a reset, so that none lingers into the next trial. */
  static void resetAll(Selector selector) throws IOException {
    for (SelectionKey key : selector.keys()) {
      if (key.channel() instanceof SocketChannel channel && channel.isOpen()) {
        channel.setOption(StandardSocketOptions.SO_LINGER, 0).close();
      }
    }
    selector.close();
  }
}
