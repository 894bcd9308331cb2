package heartbeat4j.live.replication;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Writes numbered rows through the virtual IP and through each data node's own address, and records
 * those that PostgreSQL has acknowledged without a warning.
 */
public final class RowClient implements AutoCloseable {
  private static final Duration VIP_INTERVAL = Duration.ofMillis(50);
  private static final Duration NODE_INTERVAL = Duration.ofMillis(200);

  /** After this time, the writer continues on a new connection; a late answer still counts. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);

  /** For each address; beyond it, the oldest connection is closed. */
  private static final int WAITING_CONNECTIONS_MAX = 4;

  /** An acknowledged row, with the times of {@link System#nanoTime}. */
  public record Row(long number, String address, long sentNanos, long acknowledgedNanos) {}

  private final DatabaseLab cluster;
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("row client").factory());
  private final List<Future<?>> writers = new ArrayList<>();
  private final List<Row> rows = new ArrayList<>();
  private volatile boolean closed;

  private RowClient(DatabaseLab cluster) {
    this.cluster = cluster;
  }

  /** Creates the table, and returns once the first row is acknowledged. */
  public static RowClient start(DatabaseLab cluster) {
    cluster.await(
        "the table exists",
        () ->
            cluster.sql(DatabaseLab.VIP, "create table if not exists rows (n bigint)").exit() == 0);
    RowClient client = new RowClient(cluster);
    client.startWriter(DatabaseLab.VIP, VIP_INTERVAL);
    cluster.dataNodes().forEach(node -> client.startWriter(node.address(), NODE_INTERVAL));
    client.awaitCommit();
    return client;
  }

  private void startWriter(String address, Duration interval) {
    LabHost host = cluster.lab.client();
    writers.add(threads.submit(() -> host.inNetwork(() -> write(address, interval))));
  }

  private Void write(String address, Duration interval) throws InterruptedException {
    Deque<ShopSession> connections = new ArrayDeque<>();
    while (!closed) {
      try {
        connections.addLast(ShopSession.open(address));
        if (connections.size() > WAITING_CONNECTIONS_MAX + 1) {
          connections.removeFirst().close();
        }
        writeUntilTimeout(connections.getLast(), address, interval);
      } catch (IOException | ExecutionException e) {
        // The server is down or has closed the connection.
        countFailure(address);
        Thread.sleep(interval);
      }
    }
    for (ShopSession connection : connections) {
      try {
        connection.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return null;
  }

  /** An error keeps the connection: a replica refuses rows until the moment of its promotion. */
  private void writeUntilTimeout(ShopSession connection, String address, Duration interval)
      throws InterruptedException, ExecutionException {
    while (!closed) {
      try {
        threads
            .submit(() -> insert(connection, address))
            .get(ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        return;
      }
      Thread.sleep(interval);
    }
  }

  private Void insert(ShopSession connection, String address) throws IOException {
    long number = numbers.incrementAndGet();
    long sent = System.nanoTime();
    String statement = "insert into rows values (" + number + ")";
    if (connection.execute(statement) == ShopSession.Answer.SUCCESS) {
      synchronized (this) {
        rows.add(new Row(number, address, sent, System.nanoTime()));
      }
    } else {
      countFailure(address);
    }
    return null;
  }

  private void countFailure(String address) {
    if (address.equals(DatabaseLab.VIP)) {
      failures.incrementAndGet();
    }
  }

  /** How often a connection or a statement through the virtual IP has failed. */
  public long failures() {
    return failures.get();
  }

  /** The rows in the order of their acknowledgement. */
  public synchronized List<Row> acknowledged() {
    return List.copyOf(rows);
  }

  /** The acknowledged rows that were sent after that {@link System#nanoTime}, to any address. */
  public List<Row> sentSince(long nanos) {
    return acknowledged().stream().filter(row -> row.sentNanos() - nanos > 0).toList();
  }

  /** Waits until a row that is sent to the virtual IP after this call is acknowledged. */
  public void awaitCommit() {
    awaitCommit(DatabaseLab.VIP);
  }

  public void awaitCommit(String address) {
    long since = System.nanoTime();
    cluster.await(
        "a commit through " + address + " is acknowledged",
        () -> sentSince(since).stream().anyMatch(row -> row.address().equals(address)));
  }

  /** The longest time without an acknowledgement through the virtual IP, from then until now. */
  public Duration longestGapSince(long nanos) {
    long previous = nanos;
    long longest = 0;
    for (Row row : acknowledged()) {
      if (row.address().equals(DatabaseLab.VIP) && row.acknowledgedNanos() - previous > 0) {
        longest = Math.max(longest, row.acknowledgedNanos() - previous);
        previous = row.acknowledgedNanos();
      }
    }
    return Duration.ofNanos(Math.max(longest, System.nanoTime() - previous));
  }

  /**
   * The acknowledged rows that the server at the virtual IP lacks; waits until it takes commits.
   */
  public List<Row> missing() {
    awaitCommit();
    List<Row> expected = acknowledged();
    Set<String> present =
        cluster
            .sql(DatabaseLab.VIP, "select n from rows")
            .mustSucceed()
            .text()
            .lines()
            .collect(Collectors.toSet());
    return expected.stream().filter(row -> !present.contains("" + row.number())).toList();
  }

  public void assertNoneMissing() {
    assertFalse(writers.stream().anyMatch(Future::isDone), "a writer has failed");
    List<Row> missing = missing();
    assertTrue(
        missing.isEmpty(),
        () ->
            "%d acknowledged rows are missing, from %s to %s\n%s"
                .formatted(
                    missing.size(), missing.getFirst(), missing.getLast(), cluster.diagnostics()));
  }

  /** Stops expecting rows that the operator has given up with {@code ha replica accept-loss}. */
  public synchronized void forget(List<Row> lost) {
    rows.removeAll(Set.copyOf(lost));
  }

  /** Call this before closing the lab, whose network the writers keep in use. */
  @Override
  public void close() {
    closed = true;
    try {
      for (Future<?> writer : writers) {
        writer.get();
      }
    } catch (InterruptedException | ExecutionException e) {
      throw new AssertionError("a writer has failed", e);
    } finally {
      threads.shutdown();
    }
  }
}
