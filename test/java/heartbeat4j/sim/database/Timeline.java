package heartbeat4j.sim.database;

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
