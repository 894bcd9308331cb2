package heartbeat4j.protocol.model.policy;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Durations;
import java.time.Duration;

/**
 * The intervals and timeouts of ha.cf.
 *
 * @param keepalive the interval between this node's heartbeats
 * @param warntime silence after which a late heartbeat is logged
 * @param deadtime silence after which a node is dead; more than twice keepalive
 * @param initdead the deadtime while this daemon starts; at least deadtime
 * @param retransmitDelay between two requests for a missing packet (max_rexmit_delay)
 */
public record Timing(
    Duration keepalive,
    Duration warntime,
    Duration deadtime,
    Duration initdead,
    Duration retransmitDelay) {
  public Timing {
    check(keepalive.isPositive(), "keepalive %s is not positive", keepalive);
    check(warntime.isPositive(), "warntime %s is not positive", warntime);
    check(
        deadtime.compareTo(Durations.multiply(keepalive, 2)) > 0,
        "deadtime %s <= 2 x keepalive %s",
        deadtime,
        keepalive);
    check(initdead.compareTo(deadtime) >= 0, "initdead %s < deadtime %s", initdead, deadtime);
    check(retransmitDelay.isPositive(), "max_rexmit_delay %s", retransmitDelay);
  }

  /** The duration of that many heartbeat intervals. */
  public Duration keepaliveIntervals(int beats) {
    return Durations.multiply(keepalive, beats);
  }
}
