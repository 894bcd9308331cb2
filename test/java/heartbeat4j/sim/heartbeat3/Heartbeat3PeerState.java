package heartbeat4j.sim.heartbeat3;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.sim.world.Time;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** What the simulated Heartbeat 3 knows of its peer: state, generation and missing packets. */
final class Heartbeat3PeerState {
  private static final long GAP_MAX = 250;
  private static final long RETRANSMIT_INTERVAL = 250 * Time.MILLISECOND;
  private static final long NEVER = Long.MIN_VALUE;

  private final Random random;
  private final long ackTrigger;
  private final TreeMap<Long, Long> missing = new TreeMap<>();
  Generation generation = Generation.UNKNOWN;
  String state = "init";
  boolean heard;
  boolean seenSinceDeath;
  long lastStatusAt;
  long lastStatusNumber;
  long deadtime;
  private long highest = NEVER;

  Heartbeat3PeerState(Random random, long now, long deadtime) {
    this.random = random;
    this.ackTrigger = random.nextInt(10);
    this.lastStatusAt = now;
    this.deadtime = deadtime;
  }

  boolean isDead() {
    return state.equals("dead");
  }

  boolean isActive() {
    return state.equals("active");
  }

  /** Resets sequence tracking after the peer has restarted or was declared dead. */
  void resetSequence() {
    highest = NEVER;
    missing.clear();
  }

  /** Whether the packet is new; skipped sequence numbers are scheduled for retransmission. */
  boolean acceptSequence(long now, long number) {
    if (highest == NEVER || number > highest + GAP_MAX) {
      missing.clear();
      highest = number;
      return true;
    }
    if (number <= highest) {
      return missing.remove(number) != null;
    }
    for (long lost = highest + 1; lost < number; lost++) {
      missing.put(lost, now + (50 + random.nextInt(200)) * Time.MILLISECOND);
    }
    highest = number;
    return true;
  }

  /** Whether packets of the peer are missing although later ones have arrived. */
  boolean hasMissingPackets() {
    return !missing.isEmpty();
  }

  boolean shouldAcknowledge(long number) {
    return missing.isEmpty() && number % 10 == ackTrigger;
  }

  void giveUp(long number) {
    missing.remove(number);
  }

  List<Long> takeDueRetransmissions(long now) {
    List<Long> due = new ArrayList<>();
    for (Map.Entry<Long, Long> each : missing.entrySet()) {
      if (each.getValue() <= now) {
        due.add(each.getKey());
        each.setValue(now + RETRANSMIT_INTERVAL);
      }
    }
    if (!state.equals("up") && !isActive()) {
      missing.keySet().removeAll(due);
      due.clear();
    }
    return due;
  }
}
