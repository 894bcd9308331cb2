package heartbeat4j.daemon.history;

import java.util.ArrayList;
import java.util.List;

/**
 * Assembles the takeovers by this daemon, on the history's thread. Their times are kept as uptime,
 * so that a step of the wall clock distorts none.
 */
final class OwnFailovers {
  private final List<Failover> unreported = new ArrayList<>();
  private final FailoverAssembler assembler = new FailoverAssembler(unreported::add);

  void addEvent(StoredEvent stored) {
    assembler.add(new TimedEvent(stored.node(), stored.at().uptimeMillis(), stored.event()));
  }

  /** Whether {@link #takeCompleted} is due again without a further event. */
  boolean hasPendingCompletions() {
    return assembler.hasPendingCompletions();
  }

  /** The takeovers that have been completed since the last call. */
  List<Failover> takeCompleted(ClockReading now) {
    assembler.completeExpiredTakeovers(now.uptimeMillis());
    List<Failover> taken = unreported.stream().map(it -> it.shiftedBy(now.bootMillis())).toList();
    unreported.clear();
    return taken;
  }
}
