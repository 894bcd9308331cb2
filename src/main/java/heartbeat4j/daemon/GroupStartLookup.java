package heartbeat4j.daemon;

import heartbeat4j.daemon.control.status.GroupAges;
import heartbeat4j.daemon.history.HistoryReport;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.status.GroupPlacement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds in the owners' histories when the groups started that a new daemon finds running. */
final class GroupStartLookup {
  /** Keeps the search out of a takeover, and lets one search cover many groups. */
  private static final Duration DELAY = Duration.ofMillis(300);

  /** The replies reach every node, so a large cluster must first finish its elections. */
  private static final Duration DELAY_PER_GROUP = Duration.ofMillis(40);

  private final DaemonContext context;
  private final DaemonComponents components;
  private final GroupAges ages;

  /** Set on the event loop when a search is scheduled; cleared there when it has ended. */
  private boolean searching;

  GroupStartLookup(DaemonContext context, DaemonComponents components, GroupAges ages) {
    this.context = context;
    this.components = components;
    this.ages = ages;
  }

  /** On the loop's thread. */
  void scheduleIfNeeded() {
    if (!searching && ages.hasUndated()) {
      searching = true;
      int groups = context.configuration().groups().size();
      Duration delay = Durations.longer(DELAY, Durations.multiply(DELAY_PER_GROUP, groups));
      context.eventLoop().schedule(delay, _ -> startSearch());
    }
  }

  /** Without a thread, or without an answer, the ages count from this daemon's first sample. */
  private void startSearch() {
    List<GroupPlacement> groups = ages.takeUndated();
    Moment askedAt = context.now();
    Runnable work =
        () -> {
          components.historyService().history().runCatchingErrors(() -> search(groups, askedAt));
          context.runOnEventLoop(() -> searching = false);
        };
    searching = Threads.tryStart("history-reader", work).isPresent();
  }

  private void search(List<GroupPlacement> groups, Moment askedAt) {
    List<String> owners = groups.stream().map(GroupStartLookup::ownerOf).distinct().toList();
    HistoryReport report =
        components.historyService().newReader().read(owners, context.configuration().groups());
    Moment now = context.now();
    long unixMillis = System.currentTimeMillis();
    Map<GroupPlacement, Moment> starts = new HashMap<>();
    for (GroupPlacement group : groups) {
      report
          .runningSince(group.group().text(), ownerOf(group))
          .ifPresent(
              it -> starts.put(group, now.minus(Duration.ofMillis(Math.max(0, unixMillis - it)))));
    }
    context.runOnEventLoop(
        () -> starts.forEach((group, start) -> ages.backdate(group, start, askedAt)));
  }

  private static String ownerOf(GroupPlacement group) {
    return group.owners().getFirst().text();
  }
}
