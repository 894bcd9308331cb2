package heartbeat4j.daemon.monitoring;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** Counts durations in fixed buckets, without a lock that the event loop could wait for. */
final class DurationHistogram {
  private static final double NANOS_PER_SECOND = 1e9;

  private final double[] upperBounds;
  private final AtomicLongArray counts;
  private final AtomicLong sumNanos = new AtomicLong();

  /** The upper bounds are in seconds and ascending; a bucket for longer durations is added. */
  DurationHistogram(double... bounds) {
    upperBounds = Arrays.copyOf(bounds, bounds.length + 1);
    upperBounds[bounds.length] = Double.POSITIVE_INFINITY;
    counts = new AtomicLongArray(upperBounds.length);
  }

  void record(Duration duration) {
    long nanos = duration.toNanos();
    int bucket = 0;
    while (nanos / NANOS_PER_SECOND > upperBounds[bucket]) {
      bucket++;
    }
    counts.incrementAndGet(bucket);
    sumNanos.addAndGet(nanos);
  }

  HistogramDataPointSnapshot snapshot(Labels labels) {
    long[] copy = new long[upperBounds.length];
    Arrays.setAll(copy, counts::get);
    return new HistogramDataPointSnapshot(
        ClassicHistogramBuckets.of(upperBounds, copy),
        sumNanos.get() / NANOS_PER_SECOND,
        labels,
        Exemplars.EMPTY,
        0);
  }
}
