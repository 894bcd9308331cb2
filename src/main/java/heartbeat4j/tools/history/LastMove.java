package heartbeat4j.tools.history;

import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.history.EventKind;
import heartbeat4j.daemon.history.Failover;
import heartbeat4j.daemon.history.HistoryEvent;
import heartbeat4j.daemon.history.HistoryReport;
import heartbeat4j.daemon.history.TimedEvent;
import heartbeat4j.protocol.model.step.OwnershipReason;
import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The part of {@code ha explain GROUP} that comes from the local history. */
public final class LastMove {
  private LastMove() {}

  /** Empty if no move is recorded, or if the daemon serves no history. */
  public static List<String> lines(DaemonEndpoint daemon, String group) {
    try {
      HistoryReport report = HistoryQuery.queryLocal(daemon, HistoryQuery.ALL_SECONDS);
      return lines(report.ofGroup(group), ZoneId.systemDefault());
    } catch (IOException _) {
      // The rest of the explanation needs no history.
      return List.of();
    }
  }

  static List<String> lines(HistoryReport group, ZoneId zone) {
    List<String> lines = new ArrayList<>();
    Optional<TimedEvent> move =
        group.events().reversed().stream().filter(it -> isMove(it.event())).findFirst();
    move.ifPresent(it -> lines.addAll(HistoryView.lines(timeline(group, it), zone)));
    lines.addAll(HistoryView.missingEventWarnings(group));
    lines.replaceAll(line -> "    " + line);
    if (!lines.isEmpty()) {
      lines.addFirst("  last move to or from this node (ha history shows all nodes)");
    }
    return lines;
  }

  /** A restarted daemon acquires the groups that it finds running, which moves nothing. */
  private static boolean isMove(HistoryEvent event) {
    return event.kind() == EventKind.GROUP_RELEASED
        || (event.kind() == EventKind.GROUP_ACQUIRED
            && !event.reason().equals(OwnershipReason.ALREADY_RUNNING.code()));
  }

  private static HistoryReport timeline(HistoryReport group, TimedEvent move) {
    List<Failover> failovers =
        group.failovers().stream().filter(it -> it.steps().contains(move)).toList();
    List<TimedEvent> steps = failovers.isEmpty() ? List.of(move) : failovers.getFirst().steps();
    return new HistoryReport(List.of(), List.of(), steps, failovers, group.labels());
  }
}
