package heartbeat4j.linux.link;

import java.util.concurrent.atomic.LongAdder;

/** The thread-safe packet counters of one link. */
final class LinkCounters {
  final LongAdder sent = new LongAdder();
  final LongAdder received = new LongAdder();
  final LongAdder sendErrors = new LongAdder();
  final LongAdder dropped = new LongAdder();

  LinkCounts snapshot() {
    return new LinkCounts(sent.sum(), received.sum(), sendErrors.sum(), dropped.sum());
  }
}
