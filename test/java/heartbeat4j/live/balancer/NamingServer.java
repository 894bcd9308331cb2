package heartbeat4j.live.balancer;

import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** A real server that answers each TCP byte and each UDP datagram with one letter, its name. */
final class NamingServer implements AutoCloseable {
  static final int PORT = 7000;
  static final int SECOND_PORT = 7001;

  /** Open while the server is healthy. */
  static final int HEALTH_PORT = 7100;

  private final LabHost host;
  private final byte name;
  private final List<ServerSocket> listeners = new ArrayList<>();
  private final DatagramSocket udp;
  private ServerSocket health;

  private interface Io {
    void run() throws IOException;
  }

  NamingServer(LabHost host, char name) {
    this.host = host;
    this.name = (byte) name;
    listeners.add(listen(PORT));
    listeners.add(listen(SECOND_PORT));
    health = listen(HEALTH_PORT);
    udp = host.inNetwork(() -> new DatagramSocket(PORT));
    start(this::answerDatagrams);
  }

  void fail() throws IOException {
    health.close();
  }

  void recover() {
    health = listen(HEALTH_PORT);
  }

  private ServerSocket listen(int port) {
    ServerSocket listener =
        host.inNetwork(() -> {
          ServerSocket socket = new ServerSocket();
          socket.setReuseAddress(true);
          socket.bind(new InetSocketAddress(port));
          return socket;
        });
    start(() -> {
      while (!listener.isClosed()) {
        Socket client = listener.accept();
        start(() -> answer(client));
      }
    });
    return listener;
  }

  private void answer(Socket client) throws IOException {
    try (client) {
      client.setSoTimeout(300_000);
      while (client.getInputStream().read() >= 0) {
        client.getOutputStream().write(name);
      }
    }
  }

  private void answerDatagrams() throws IOException {
    while (!udp.isClosed()) {
      DatagramPacket packet = new DatagramPacket(new byte[1], 1);
      udp.receive(packet);
      packet.setData(new byte[] {name});
      udp.send(packet);
    }
  }

  private static void start(Io work) {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            work.run();
          } catch (IOException _) {
            // The socket was closed or reset; the test's client notices.
          }
        });
  }

  @Override
  public void close() {
    udp.close();
    try {
      health.close();
      for (ServerSocket listener : listeners) {
        listener.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
