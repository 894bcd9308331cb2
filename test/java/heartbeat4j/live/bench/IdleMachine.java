package heartbeat4j.live.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/** Delays a measurement until nothing else uses the CPUs or the disks. */
final class IdleMachine {
  private static final Duration SAMPLE = Duration.ofMillis(500);

  /** After this many busy samples, the measurement goes ahead with a warning. */
  private static final int SAMPLES_MAX = 120;

  /** The clusters that wait for their turn still send heartbeats. */
  private static final int BUSY_PERCENT_MAX = 20;

  /** The ticks of all CPUs since the boot; a wait for a disk does not count as idle. */
  private record Ticks(long idle, long total) {
    static Ticks read() {
      try {
        String sums = Files.readAllLines(Path.of("/proc/stat")).getFirst();
        // The columns after "steal" are contained in the earlier ones.
        long[] columns =
            Arrays.stream(sums.split(" +")).skip(1).limit(8).mapToLong(Long::parseLong).toArray();
        return new Ticks(columns[3], Arrays.stream(columns).sum());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    long busyPercentSince(Ticks earlier) {
      return 100 - 100 * (idle - earlier.idle) / Math.max(1, total - earlier.total);
    }
  }

  private IdleMachine() {}

  /** For the benchmarks that are shell scripts. */
  public static void main(String[] arguments) {
    await();
  }

  /** The warning goes to standard output, so that it stays with the results. */
  static void await() {
    long busy = 100;
    for (int i = 0; i < SAMPLES_MAX && busy > BUSY_PERCENT_MAX; i++) {
      Ticks before = Ticks.read();
      LockSupport.parkNanos(SAMPLE.toNanos());
      busy = Ticks.read().busyPercentSince(before);
    }
    if (busy > BUSY_PERCENT_MAX) {
      System.out.printf("WARNING: the machine is not idle; its CPUs are %d %% busy%n", busy);
    }
  }
}
