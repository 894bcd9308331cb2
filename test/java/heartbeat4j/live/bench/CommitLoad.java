package heartbeat4j.live.bench;

import static java.util.stream.Collectors.joining;

import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Commits numbered rows at a steady rate, and records when each was acknowledged. */
final class CommitLoad implements AutoCloseable {
  private static final int CONNECTIONS_PER_ADDRESS = 4;
  private static final int ACCOUNTS_PER_COMMIT = 5;

  /** The time between two commits of one connection, and between two attempts. */
  private static final Duration INTERVAL = Duration.ofMillis(25);

  private static final String COMMIT =
      "WITH changed AS (UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid IN (%s))"
          + " INSERT INTO written VALUES (%d)";

  private static final AtomicLong LAST_ROW = new AtomicLong();

  private final List<Acknowledgement> acknowledgements = new ArrayList<>();
  private volatile boolean closed;

  private record Acknowledgement(long row, long nanos) {}

  /** A time without acknowledged rows, by {@link System#nanoTime}. */
  record Gap(long beginNanos, long endNanos) {
    Duration length() {
      return Duration.ofNanos(endNanos - beginNanos);
    }
  }

  private CommitLoad() {}

  static CommitLoad start(LabHost client, List<String> addresses) {
    CommitLoad load = new CommitLoad();
    for (String address : addresses) {
      for (int i = 0; i < CONNECTIONS_PER_ADDRESS; i++) {
        long phaseNanos = INTERVAL.toNanos() * i / CONNECTIONS_PER_ADDRESS;
        // A new thread inherits the client's network.
        var _ =
            client.inNetwork(
                () -> Thread.ofPlatform().daemon().start(() -> load.write(address, phaseNanos)));
      }
    }
    return load;
  }

  private void write(String address, long phaseNanos) {
    while (awaitTurn(phaseNanos)) {
      try (LoadConnection connection = LoadConnection.open(address)) {
        boolean writable = false;
        do {
          // A connection to a replica survives its promotion.
          writable = writable || connection.execute("SELECT WHERE NOT pg_is_in_recovery()") > 0;
          if (writable) {
            commit(connection);
          }
        } while (awaitTurn(phaseNanos));
      } catch (IOException _) {
        // The row may exist, but it was not acknowledged.
      }
    }
  }

  /** The connections take turns, so that their attempts are spread evenly over the interval. */
  private boolean awaitTurn(long phaseNanos) {
    LockSupport.parkNanos(Math.floorMod(phaseNanos - System.nanoTime(), INTERVAL.toNanos()));
    return !closed;
  }

  private void commit(LoadConnection connection) throws IOException {
    String accounts =
        ThreadLocalRandom.current()
            .ints(ACCOUNTS_PER_COMMIT, 1, SampleDatabase.ACCOUNTS + 1)
            .mapToObj(Integer::toString)
            .collect(joining(","));
    long row = LAST_ROW.incrementAndGet();
    connection.execute(COMMIT.formatted(accounts, row));
    acknowledge(row);
  }

  private synchronized void acknowledge(long row) {
    acknowledgements.add(new Acknowledgement(row, System.nanoTime()));
  }

  synchronized int count() {
    return acknowledgements.size();
  }

  synchronized List<Long> rows() {
    return acknowledgements.stream().map(Acknowledgement::row).toList();
  }

  /** The longest gap among those that end after the given time. */
  synchronized Gap longestGap(long sinceNanos) {
    Gap longest = new Gap(sinceNanos, sinceNanos);
    for (int i = 1; i < acknowledgements.size(); i++) {
      Gap gap = new Gap(acknowledgements.get(i - 1).nanos(), acknowledgements.get(i).nanos());
      if (gap.endNanos() - sinceNanos > 0 && gap.length().compareTo(longest.length()) > 0) {
        longest = gap;
      }
    }
    return longest;
  }

  @Override
  public void close() {
    closed = true;
  }
}
