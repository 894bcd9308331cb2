package heartbeat4j.daemon.storage;

import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceKey;
import heartbeat4j.protocol.model.status.StatusDocument.Helper;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The devices that were last found in use, for the log and the status. */
final class HoldReports {
  /** A blocked stop is retried sooner, so no call needs a report that has become this old. */
  static final Duration LIFETIME = Duration.ofSeconds(90);

  private record Report(Hold hold, long atNanos, boolean outlastedTimeout) {}

  private final Consumer<Notice> log;
  private final LongSupplier clock;
  private final Map<ResourceKey, Report> reports = new LinkedHashMap<>();

  HoldReports(Consumer<Notice> log, LongSupplier nanoClock) {
    this.log = log;
    this.clock = nanoClock;
  }

  synchronized void report(Resource resource, Hold hold) {
    put(resource, hold, hasOutlastedTimeout(resource));
  }

  /** A call has waited for the release in vain. */
  synchronized void reportTimeout(Resource resource, Hold hold) {
    put(resource, hold, /* outlastedTimeout= */ true);
  }

  private void put(Resource resource, Hold hold, boolean outlastedTimeout) {
    Report previous =
        current().put(resource.key(), new Report(hold, clock.getAsLong(), outlastedTimeout));
    if (previous == null || !previous.hold.equals(hold)) {
      String line = "The device %s of %s is still in use".formatted(hold.device(), resource);
      log.accept(new Notice(Notice.Level.WARN, line, hold.holder()));
    }
  }

  synchronized void clear(Resource resource) {
    reports.remove(resource.key());
  }

  synchronized boolean hasOutlastedTimeout(Resource resource) {
    Report report = current().get(resource.key());
    return report != null && report.outlastedTimeout;
  }

  synchronized List<Helper> statusRows() {
    return current().values().stream()
        .map(Report::hold)
        .distinct()
        .map(it -> it.toStatusRow(Code.DEVICE_IN_USE))
        .toList();
  }

  private Map<ResourceKey, Report> current() {
    reports.values().removeIf(it -> clock.getAsLong() - it.atNanos >= LIFETIME.toNanos());
    return reports;
  }
}
