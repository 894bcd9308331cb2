package heartbeat4j.live.bench;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * Clients of an {@link AnswerServer} in one thread. They set no socket option and no timeout, and
 * connect again after an error. A busy client repeats its request after a pause; a waiting client
 * only reads after its first answer, like one whose query takes long.
 */
final class ReconnectingClients {
  /** Printed when all clients have an answer from another host than at first. */
  static final String RECOVERED = "recovered";

  /** The requests of all busy clients are spread at this interval. */
  private static final Duration REQUEST_SPACING = Duration.of(400, ChronoUnit.MICROS);

  private static final Duration PAUSE_MIN = Duration.ofMillis(10);

  /** The pause after an attempt to connect that has failed. */
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  /** Connecting costs more than noticing an error, so the errors are read between batches. */
  private static final int CONNECTS_PER_BATCH = 32;

  private final Selector selector = Selector.open();
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(1);
  private final List<Client> clients = new ArrayList<>();
  private final Queue<Client> unconnected = new ArrayDeque<>();
  private final Queue<Client> retrying = new ArrayDeque<>();
  private final Queue<Client> pausing = new ArrayDeque<>();
  private final InetSocketAddress server;
  private final long pauseMicros;
  private int answered;
  private int recovered;

  /**
   * What one client has seen, in microseconds since the epoch. Zero means never.
   *
   * @param lastAnswer from the first host
   * @param error the first one after an answer
   * @param nextAnswer the first one from another host
   */
  record Report(boolean busy, long lastAnswer, long error, long nextAnswer) {
    static Report parse(String line) {
      String[] words = line.split(" ", -1);
      if (words.length != 4) {
        throw new AssertionError("the clients have failed: " + line);
      }
      return new Report(
          Boolean.parseBoolean(words[0]),
          Long.parseLong(words[1]),
          Long.parseLong(words[2]),
          Long.parseLong(words[3]));
    }

    String line() {
      return busy + " " + lastAnswer + " " + error + " " + nextAnswer;
    }
  }

  private static final class Client {
    private final boolean busy;
    private SocketChannel channel;
    private byte firstHost;
    private long due;
    private long lastAnswer;
    private long error;
    private long nextAnswer;

    Client(boolean busy) {
      this.busy = busy;
    }
  }

  private ReconnectingClients(InetSocketAddress server, int count, int busy) throws IOException {
    this.server = server;
    this.pauseMicros =
        Math.max(PAUSE_MIN.toNanos(), REQUEST_SPACING.multipliedBy(busy).toNanos()) / 1000;
    for (int i = 0; i < count; i++) {
      // The busy clients are spread evenly, and thereby over the ports.
      clients.add(new Client((long) i * busy % count < busy));
    }
    unconnected.addAll(clients);
  }

  /** Arguments: the address, the port, the number of clients, and how many of them are busy. */
  public static void main(String[] arguments) throws IOException {
    InetSocketAddress server = new InetSocketAddress(arguments[0], Integer.parseInt(arguments[1]));
    new ReconnectingClients(server, Integer.parseInt(arguments[2]), Integer.parseInt(arguments[3]))
        .run();
  }

  static long nowMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  private void run() throws IOException {
    LabProcess.Input input = new LabProcess.Input(selector);
    while (input.isOpen()) {
      if (unconnected.isEmpty()) {
        selector.select(this::handle, pausing.isEmpty() && retrying.isEmpty() ? 0 : 1);
      } else {
        selector.selectNow(this::handle);
      }
      startDueWork();
    }
    AnswerServer.resetAll(selector);
    StringBuilder text = new StringBuilder();
    for (Client it : clients) {
      text.append(new Report(it.busy, it.lastAnswer, it.error, it.nextAnswer).line()).append('\n');
    }
    System.out.print(text);
  }

  private void startDueWork() throws IOException {
    long now = nowMicros();
    while (!retrying.isEmpty() && retrying.peek().due <= now) {
      unconnected.add(retrying.remove());
    }
    while (!pausing.isEmpty() && pausing.peek().due <= now) {
      request(pausing.remove());
    }
    for (int i = 0; i < CONNECTS_PER_BATCH && !unconnected.isEmpty(); i++) {
      connect(unconnected.remove());
    }
  }

  private void connect(Client client) throws IOException {
    client.channel = SocketChannel.open(StandardProtocolFamily.INET);
    client.channel.configureBlocking(false);
    try {
      client.channel.connect(server);
      client.channel.register(selector, SelectionKey.OP_CONNECT, client);
    } catch (IOException _) {
      retryLater(client);
      return;
    }
    finishConnect(client);
  }

  private void handle(SelectionKey key) {
    Client client = (Client) key.attachment();
    if (key.isConnectable()) {
      finishConnect(client);
    } else {
      read(client);
    }
  }

  private void finishConnect(Client client) {
    try {
      if (client.channel.finishConnect()) {
        client.channel.register(selector, SelectionKey.OP_READ, client);
        request(client);
      }
    } catch (IOException _) {
      retryLater(client);
    }
  }

  private void request(Client client) {
    try {
      client.channel.write(buffer.clear().put(AnswerServer.QUERY).flip());
    } catch (IOException _) {
      reconnect(client);
    }
  }

  private void read(Client client) {
    try {
      int count = client.channel.read(buffer.clear());
      if (count > 0) {
        recordAnswer(client, buffer.get(0));
      } else if (count < 0) {
        reconnect(client);
      }
    } catch (IOException _) {
      reconnect(client);
    }
  }

  private void recordAnswer(Client client, byte host) {
    long now = nowMicros();
    if (client.lastAnswer == 0) {
      client.firstHost = host;
      if (++answered == clients.size()) {
        System.out.println(LabProcess.READY);
      }
    }
    if (host == client.firstHost) {
      client.lastAnswer = now;
    } else if (client.nextAnswer == 0) {
      client.nextAnswer = now;
      if (++recovered == clients.size()) {
        System.out.println(RECOVERED);
      }
    }
    if (client.busy) {
      client.due = now + pauseMicros;
      pausing.add(client);
    }
  }

  private void reconnect(Client client) {
    if (client.lastAnswer != 0 && client.error == 0) {
      client.error = nowMicros();
    }
    if (client.busy) {
      pausing.remove(client);
    }
    close(client);
    unconnected.add(client);
  }

  private void retryLater(Client client) {
    close(client);
    client.due = nowMicros() + RETRY_PAUSE.toNanos() / 1000;
    retrying.add(client);
  }

  private static void close(Client client) {
    try {
      client.channel.close();
    } catch (IOException e) {
      throw new IllegalStateException("a client cannot close its socket", e);
    }
  }
}
