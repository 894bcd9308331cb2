package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.HealthRules;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides when groups may fail back to a recovered node: after a delay, or within a time window.
 */
public final class FailbackSchedule {
  private HealthRules rules;
  private boolean windowOpen;

  public FailbackSchedule(HealthRules rules) {
    this.rules = rules;
  }

  public void setRules(HealthRules changed) {
    // A new window is closed until an event reports it open.
    windowOpen &= rules.failbackHours().isPresent();
    rules = changed;
  }

  public boolean isWindowOpen() {
    return windowOpen;
  }

  /** Records that the failback window has opened or closed. */
  public void setWindowOpen(boolean isOpen) {
    windowOpen = isOpen;
  }

  /**
   * Why failback is deferred now; empty if it is allowed.
   *
   * @param healthySince since when the preferred node has been at least as healthy as the owner
   */
  public Optional<String> deferralReason(Moment now, NodeName preferred, Moment healthySince) {
    if (rules.failbackHours().isPresent() && !windowOpen) {
      return rules.failbackHours().map(hours -> "failback is allowed only between " + hours);
    }
    Moment allowedFrom = healthySince.plus(rules.preemptDelay());
    if (now.hasReached(allowedFrom)) {
      return Optional.empty();
    }
    Duration left = allowedFrom.since(now).plusMillis(999);
    return Optional.of(
        "failback is delayed for another %d s, until %s has been healthy for %s"
            .formatted(
                left.toSeconds(), preferred, Formats.minutesOrSeconds(rules.preemptDelay())));
  }

  public Moment wakeAt(Moment now, Moment healthySince) {
    Moment allowedFrom = healthySince.plus(rules.preemptDelay());
    return now.hasReached(allowedFrom) ? Moment.NEVER : allowedFrom;
  }
}
