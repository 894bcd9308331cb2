package heartbeat4j.sim.database;

import heartbeat4j.protocol.replication.model.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A timeline as PostgreSQL's history file describes it. It has only numbers, so two timelines with
 * different records can be equal.
 *
 * @param begin the offset at which it has left its parent
 */
record Timeline(long number, long begin, Optional<Timeline> parent) {
  static final Timeline FIRST = new Timeline(1, 0, Optional.empty());

  /** Where this history leaves the timeline with that number; empty if it never was on it. */
  Optional<Long> endOf(long wanted) {
    if (number == wanted) {
      return Optional.of(Long.MAX_VALUE);
    }
    return parent.flatMap(it -> it.number == wanted ? Optional.of(begin) : it.endOf(wanted));
  }

  /** Where this history has left each of its ancestors. */
  List<LogPosition> forks() {
    List<LogPosition> forks = new ArrayList<>();
    for (Timeline it = this; it.parent.isPresent(); it = it.parent.get()) {
      forks.add(new LogPosition(it.parent.get().number, it.begin));
    }
    return forks;
  }

  /** The offset up to which the two histories claim to be the same. */
  long forkFrom(Timeline other) {
    Timeline one = this;
    Timeline two = other;
    while (!one.equals(two)) {
      if (one.number >= two.number) {
        one = one.parent.orElseThrow();
      } else {
        two = two.parent.orElseThrow();
      }
    }
    return Math.min(endOf(one.number).orElseThrow(), other.endOf(one.number).orElseThrow());
  }
}
