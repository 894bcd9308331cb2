package heartbeat4j.linux.link;

import java.time.Duration;

/** Exponential backoff for unlimited retries: doubles from 250 ms up to a maximum. */
final class BackOff {
  static final Duration FIRST = Duration.ofMillis(250);

  /** Low enough that a returning interface carries heartbeats again well within a deadtime. */
  static final Duration MAX = Duration.ofSeconds(2);

  private Duration next = FIRST;

  Duration nextDelay() {
    Duration pause = next;
    Duration doubled = next.plus(next);
    next = doubled.compareTo(MAX) > 0 ? MAX : doubled;
    return pause;
  }

  void reset() {
    next = FIRST;
  }
}
