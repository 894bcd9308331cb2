package heartbeat4j.daemon.fencing;

import heartbeat4j.protocol.model.NodeName;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** The latest evidence on whether each peer can be fenced: device tests and real attempts. */
final class DeviceTestResults {
  /** Where a result comes from. */
  enum Source {
    PERIODIC_TEST,
    /** A start, a reload or a dry run, with which an operator checks a repair. */
    REQUESTED_TEST,
    ATTEMPT
  }

  /** The error is empty after a success. */
  private record Result(long sequence, Source source, Optional<String> error) {}

  private final Map<NodeName, Result> results = new TreeMap<>();
  private final AtomicLong lastSequence = new AtomicLong();

  /**
   * Numbers a test when it begins, so that a slow one cannot replace the result of a later one.
   * Only this method is thread-safe.
   */
  long nextSequence() {
    return lastSequence.incrementAndGet();
  }

  /**
   * Records a result. A device can pass its test and still fail to fence, and a script is not even
   * run, so a periodic test does not replace a failed attempt.
   */
  void record(long sequence, Source source, Collection<NodeName> nodes, Optional<String> error) {
    for (NodeName node : nodes) {
      Result last = results.get(node);
      boolean keep =
          last != null
              && (last.sequence() > sequence
                  || (source == Source.PERIODIC_TEST
                      && last.source() == Source.ATTEMPT
                      && last.error().isPresent()));
      if (!keep) {
        results.put(node, new Result(sequence, source, error));
      }
    }
  }

  /** The error of the first of these nodes whose latest result is a failure. */
  Optional<String> firstError(Collection<NodeName> nodes) {
    return nodes.stream()
        .filter(results::containsKey)
        .flatMap(node -> results.get(node).error().stream())
        .findFirst();
  }
}
