package heartbeat4j.live.balancer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.live.lab.LabHost;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Mock real servers on a lab host, run by threads of the test. Each character is one byte. */
final class ScriptedServers implements AutoCloseable {
  /** Serves one connection. */
  @FunctionalInterface
  interface Script {
    void serve(BufferedReader in, Sender out) throws IOException, InterruptedException;
  }

  @FunctionalInterface
  interface Sender {
    void send(String text) throws IOException;
  }

  private final LabHost host;
  private final List<Closeable> sockets = new ArrayList<>();

  ScriptedServers(LabHost host) {
    this.host = host;
  }

  /** Reads an HTTP request and returns its path. */
  static String path(BufferedReader in) throws IOException {
    String[] first = String.valueOf(in.readLine()).split(" ", -1);
    String header = in.readLine();
    while (header != null && !header.isEmpty()) {
      header = in.readLine();
    }
    return first.length > 1 ? first[1] : "";
  }

  void tcp(int port, Script script) {
    ServerSocket server = host.inNetwork(() -> new ServerSocket(port, 1000));
    sockets.add(server);
    Thread.ofPlatform().daemon().start(() -> accept(server, script));
  }

  private static void accept(ServerSocket server, Script script) {
    try {
      while (true) {
        Socket client = server.accept();
        Thread.ofPlatform().daemon().start(() -> serve(client, script));
      }
    } catch (IOException _) {
      // The test is over.
    }
  }

  private static void serve(Socket client, Script script) {
    try (client) {
      script.serve(
          new BufferedReader(new InputStreamReader(client.getInputStream(), ISO_8859_1)),
          text -> client.getOutputStream().write(text.getBytes(ISO_8859_1)));
    } catch (IOException | InterruptedException _) {
      // The health check has hung up.
    }
  }

  /** Answers every datagram with the same text. */
  void udp(int port, String text) {
    DatagramSocket socket = host.inNetwork(() -> new DatagramSocket(port));
    sockets.add(socket);
    Thread.ofPlatform().daemon().start(() -> reply(socket, text.getBytes(ISO_8859_1)));
  }

  private static void reply(DatagramSocket socket, byte[] answer) {
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[100], 100);
        socket.receive(packet);
        packet.setData(answer);
        socket.send(packet);
      }
    } catch (IOException _) {
      // The test is over.
    }
  }

  @Override
  public void close() throws IOException {
    for (Closeable socket : sockets) {
      socket.close();
    }
  }
}
