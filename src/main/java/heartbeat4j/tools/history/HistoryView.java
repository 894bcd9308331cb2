package heartbeat4j.tools.history;

import heartbeat4j.daemon.history.EventKind;
import heartbeat4j.daemon.history.Failover;
import heartbeat4j.daemon.history.HistoryEvent;
import heartbeat4j.daemon.history.HistoryReport;
import heartbeat4j.daemon.history.TimedEvent;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.resource.Resource;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Formats the history as text, one event per line, in chronological order. The steps of a failover
 * also show their offset from its start, and a summary follows its last step.
 */
public final class HistoryView {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT);

  private HistoryView() {}

  public static List<String> lines(HistoryReport report, ZoneId zone) {
    Map<TimedEvent, Long> offsets = new HashMap<>();
    Map<TimedEvent, Failover> endings = new HashMap<>();
    for (Failover failover : report.failovers()) {
      failover.steps().forEach(it -> offsets.put(it, it.millis() - failover.startMillis()));
      endings.put(failover.steps().getLast(), failover);
    }
    int width = report.events().stream().mapToInt(it -> it.node().length()).max().orElse(1);
    List<String> lines = new ArrayList<>();
    for (TimedEvent event : eventsWithOutageStarts(report)) {
      String offset = offsets.containsKey(event) ? "+" + offsets.get(event) + " ms" : "";
      lines.add(
          TIME.format(Instant.ofEpochMilli(event.millis()).atZone(zone))
              + ("  " + event.node() + " ".repeat(width - event.node().length()))
              + (" ".repeat(Math.max(1, 11 - offset.length())) + offset)
              + ("  " + describe(event.event(), report.labels())));
      Failover ended = endings.remove(event);
      if (ended != null) {
        lines.add("  => " + summarizeFailover(ended, report.labels()));
      }
    }
    return lines;
  }

  private static String describe(HistoryEvent event, GroupLabels labels) {
    return Resource.shortenDatabases(
        event
            .withGroup(labels.displayName(event.group()))
            .withDetail(labels.applyTo(event.detail()))
            .describe());
  }

  private static List<TimedEvent> eventsWithOutageStarts(HistoryReport report) {
    Stream<TimedEvent> outages =
        report.failovers().stream()
            .map(it -> it.steps().getFirst())
            .filter(it -> it.is(EventKind.OUTAGE_BEGAN))
            .distinct();
    Stream<TimedEvent> recorded =
        report.events().stream().filter(it -> !it.is(EventKind.OUTAGE_BEGAN));
    return Stream.concat(recorded, outages)
        .sorted(Comparator.comparingLong(TimedEvent::millis))
        .toList();
  }

  /** One line with the group, the nodes, the result and the duration of each part. */
  public static String summarizeFailover(Failover failover, GroupLabels labels) {
    String group = labels.displayName(failover.group());
    String result =
        switch (failover.result()) {
          case OK -> "took " + failover.durationMillis() + " ms";
          case FAILED -> "failed after " + failover.durationMillis() + " ms";
          case INCOMPLETE -> "has not completed";
        };
    String parts =
        failover.partDurations().entrySet().stream()
            .map(it -> it.getKey().code() + " " + it.getValue())
            .collect(Collectors.joining(", "));
    String what =
        failover.from().isEmpty()
            ? "start of " + group + " on "
            : "takeover of " + group + " from " + failover.from() + " to ";
    return what + failover.to() + " " + result + (parts.isEmpty() ? "" : " (" + parts + ")");
  }

  /** A line for each node whose events are missing or incomplete. */
  public static List<String> missingEventWarnings(HistoryReport report) {
    return report.sources().stream()
        .filter(it -> !it.problem().isEmpty())
        .map(it ->
            (it.included() ? "Incomplete: " : "Missing: ") + (it.node() + ": " + it.problem()))
        .toList();
  }
}
