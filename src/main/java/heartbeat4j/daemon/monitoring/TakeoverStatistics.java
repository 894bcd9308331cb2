package heartbeat4j.daemon.monitoring;

import heartbeat4j.daemon.history.EventKind;
import heartbeat4j.daemon.history.Failover;
import heartbeat4j.daemon.history.History;
import heartbeat4j.daemon.history.HistoryEvent;
import heartbeat4j.daemon.monitoring.MetricWriter.Sample;
import heartbeat4j.protocol.model.step.OwnershipReason;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Counts and times this node's takeovers and releases; thread-safe. Every series exists from the
 * start, because Prometheus sees no increase in the first sample of a series.
 */
public final class TakeoverStatistics implements History.Listener {
  private static final String TOTAL = "total";

  private final Map<String, AtomicLong> takeovers = newCountersByReason();
  private final Map<String, AtomicLong> releases = newCountersByReason();
  private final Map<String, DurationHistogram> durations =
      Stream.concat(
              Stream.of(Failover.Stage.values())
                  .filter(TakeoverStatistics::isMeasuredLocally)
                  .map(Failover.Stage::code),
              Stream.of(TOTAL))
          .collect(Collectors.toUnmodifiableMap(it -> it, _ -> newHistogram()));

  /** The stop runs on the previous owner, so this node's history cannot time it. */
  private static boolean isMeasuredLocally(Failover.Stage stage) {
    return stage != Failover.Stage.STOP;
  }

  private static DurationHistogram newHistogram() {
    return new DurationHistogram(0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300);
  }

  /** Adopting a group that already runs here is no takeover. */
  private static Map<String, AtomicLong> newCountersByReason() {
    return Stream.of(OwnershipReason.values())
        .filter(reason -> reason != OwnershipReason.ALREADY_RUNNING)
        .collect(Collectors.toUnmodifiableMap(OwnershipReason::code, _ -> new AtomicLong()));
  }

  @Override
  public void onEventRecorded(HistoryEvent event) {
    if (event.kind() == EventKind.GROUP_ACQUIRED) {
      increment(takeovers, event.reason());
    } else if (event.kind() == EventKind.GROUP_RELEASED) {
      increment(releases, event.reason());
    }
  }

  private static void increment(Map<String, AtomicLong> counters, String reason) {
    AtomicLong counter = counters.get(reason);
    if (counter != null) {
      counter.incrementAndGet();
    }
  }

  @Override
  public void onFailoverCompleted(Failover failover) {
    if (failover.result() == Failover.Result.OK) {
      failover.stageDurations().entrySet().stream()
          .filter(it -> isMeasuredLocally(it.getKey()))
          .forEach(it -> recordDuration(it.getKey().code(), it.getValue()));
      recordDuration(TOTAL, failover.durationMillis());
    }
  }

  private void recordDuration(String phase, long millis) {
    durations.get(phase).record(Duration.ofMillis(millis));
  }

  Stream<Sample> takeoverCountSamples() {
    return samplesByReason(takeovers);
  }

  Stream<Sample> releaseCountSamples() {
    return samplesByReason(releases);
  }

  private static Stream<Sample> samplesByReason(Map<String, AtomicLong> counters) {
    return counters.entrySet().stream()
        .map(it -> Sample.of(it.getValue().doubleValue(), "reason", it.getKey()));
  }

  List<HistogramDataPointSnapshot> durationHistograms() {
    return durations.entrySet().stream()
        .map(it -> it.getValue().snapshot(Labels.of("phase", it.getKey())))
        .toList();
  }
}
