package heartbeat4j.live.balancer;

import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * HTTP clients that request a page continuously, each time over a new connection, and count the
 * responses and failures.
 */
public final class RequestLoad {
  private static final int CLIENTS = 8;

  /** The default number of requests after which the clients stop. */
  private static final int REQUESTS_MAX = 100_000;

  /** Allows for TCP retransmissions after 1, 3 and 7 seconds. */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(20);

  private final InetSocketAddress server;
  private final List<Thread> clients = new ArrayList<>();
  private final Map<String, Integer> pages = new TreeMap<>();
  private final Map<String, Integer> failures = new TreeMap<>();
  private int left;

  private RequestLoad(String address, int requests) {
    this.server = new InetSocketAddress(address, 80);
    this.left = requests;
  }

  static RequestLoad start(LabHost clientHost, String address) {
    return start(clientHost, address, REQUESTS_MAX);
  }

  public static RequestLoad start(LabHost clientHost, String address, int requests) {
    RequestLoad load = new RequestLoad(address, requests);
    return clientHost.inNetwork(() -> {
      for (int i = 0; i < CLIENTS; i++) {
        load.clients.add(Thread.ofPlatform().daemon().start(load::sendRequests));
      }
      return load;
    });
  }

  private void sendRequests() {
    while (claimRequest()) {
      try {
        count(pages, page());
      } catch (IOException e) {
        count(failures, e.toString());
      }
    }
  }

  private synchronized boolean claimRequest() {
    return left-- > 0;
  }

  private synchronized void count(Map<String, Integer> results, String result) {
    results.merge(result, 1, Integer::sum);
  }

  private String page() throws IOException {
    try (Socket socket = new Socket()) {
      socket.setSoTimeout((int) ANSWER_MAX.toMillis());
      socket.connect(server, (int) ANSWER_MAX.toMillis());
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!answer.startsWith("HTTP/1.1 200")) {
        throw new IOException("answered by \"" + answer + "\"");
      }
      return answer.substring(answer.indexOf("\r\n\r\n")).strip();
    }
  }

  /** Waits until all requests are made, and returns the number of pages per server. */
  public Map<String, Integer> awaitAll() throws InterruptedException {
    for (Thread client : clients) {
      client.join();
    }
    return pages;
  }

  /** Stops the clients, and returns the number of pages per server. */
  public Map<String, Integer> end() throws InterruptedException {
    synchronized (this) {
      left = 0;
    }
    return awaitAll();
  }

  /** The number of failed requests per exception. */
  public synchronized Map<String, Integer> failures() {
    return Map.copyOf(failures);
  }
}
