package heartbeat4j.vm;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** A PostgreSQL client that commits numbered rows, and records which commits were acknowledged. */
final class RowWriter implements AutoCloseable {
  /** On reaching it the client stops, and a test that waits for rows fails. */
  private static final int ROWS_MAX = 1_000_000;

  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration RECONNECT_PAUSE = Duration.ofMillis(500);
  private static final String CONNECTION =
      "host=198.51.100.100 user=writer password=writer dbname=ledger sslmode=disable"
          + " connect_timeout=10 tcp_user_timeout=10000 keepalives_idle=2"
          + " keepalives_interval=2";
  private static final String PSQL = "exec psql -XqAt -v ON_ERROR_STOP=1 '" + CONNECTION + "'";

  private final Queue<Integer> acknowledged = new ConcurrentLinkedQueue<>();
  private final AtomicLong longestGapNanos = new AtomicLong();
  private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::write);
  private int lastRow;
  private long lastCommitNanos = System.nanoTime();

  private RowWriter() {}

  /** Creates an empty table and begins to fill it. */
  static RowWriter start() {
    query("DROP TABLE IF EXISTS entries; CREATE TABLE entries (n integer PRIMARY KEY)");
    RowWriter writer = new RowWriter();
    writer.thread.start();
    return writer;
  }

  static String query(String sql) {
    return VmLab.run("client", PSQL + " -c '" + sql + "'");
  }

  int acknowledgedCount() {
    return acknowledged.size();
  }

  /** The acknowledged rows that the database at the virtual IP does not have. */
  List<Integer> lostRows() {
    List<Integer> expected = List.copyOf(acknowledged);
    Set<String> stored = query("SELECT n FROM entries").lines().collect(Collectors.toSet());
    return expected.stream().filter(row -> !stored.contains(row.toString())).toList();
  }

  /** The longest time between two commits since the previous call. */
  Duration takeLongestGap() {
    return Duration.ofNanos(longestGapNanos.getAndSet(0));
  }

  private void write() {
    try {
      while (lastRow < ROWS_MAX) {
        try {
          writeUntilDisconnected();
        } catch (IOException _) {
          // psql has exited between two rows.
        }
        Thread.sleep(RECONNECT_PAUSE);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** A number is never sent twice, so a later commit cannot hide a lost one. */
  private void writeUntilDisconnected() throws IOException, InterruptedException {
    int row = ++lastRow;
    Process psql =
        new ProcessBuilder(VmLab.command("client", "sh", "-c", PSQL))
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (Writer requests = psql.outputWriter(UTF_8);
        BufferedReader replies = psql.inputReader(UTF_8)) {
      for (; row <= ROWS_MAX; row = ++lastRow) {
        // psql prints the result only once the server has completed the commit.
        requests.write("INSERT INTO entries VALUES (" + row + ") RETURNING n;\n");
        requests.flush();
        if (!Integer.toString(row).equals(replies.readLine())) {
          return;
        }
        long now = System.nanoTime();
        longestGapNanos.accumulateAndGet(now - lastCommitNanos, Math::max);
        lastCommitNanos = now;
        acknowledged.add(row);
        Thread.sleep(PAUSE);
      }
    } finally {
      psql.destroyForcibly();
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
