package heartbeat4j.tools.demo;

import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;

/**
 * The demo's TCP server and client, each a process that runs until it is killed. The server answers
 * the first request of a connection with its host's number. The second request takes forever, like
 * a long query, so the client is waiting whenever the address moves.
 */
final class DemoApplication {
  /** The client prints this instead of a host's number when its connection fails. */
  static final int RESET = -1;

  private static final int PORT = 7000;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private DemoApplication() {}

  /** The server's argument is its host's number; the client has none. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (arguments.length == 0) {
      while (true) {
        queryUntilReset();
      }
    }
    try (ServerSocket listener = new ServerSocket(PORT)) {
      while (true) {
        Socket client = listener.accept();
        Threads.start("demo server", () -> serve(client, Integer.parseInt(arguments[0])));
      }
    }
  }

  /** The socket has no timeout and no keepalive, so only the cluster can end the wait. */
  private static void queryUntilReset() throws InterruptedException {
    boolean answered = false;
    try (Socket server = new Socket(DemoHosts.VIP, PORT)) {
      server.getOutputStream().write(new byte[2]);
      for (int host; (host = server.getInputStream().read()) >= 0; answered = true) {
        System.out.println(DemoTimeline.nowMicros() + " " + host);
      }
    } catch (IOException _) {
      if (answered) {
        System.out.println(DemoTimeline.nowMicros() + " " + RESET);
        return;
      }
    }
    Thread.sleep(RETRY_PAUSE);
  }

  private static void serve(Socket client, int host) {
    try (client;
        InputStream requests = client.getInputStream()) {
      if (requests.read() >= 0) {
        client.getOutputStream().write(host);
        requests.transferTo(OutputStream.nullOutputStream());
      }
    } catch (IOException _) {
      // The connection was reset; the client connects again.
    }
  }
}
