package heartbeat4j.daemon.monitoring;

import heartbeat4j.daemon.monitoring.PublicStatus.ResourceGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/** Converts the ages of groups to timestamps that stay constant between changes. */
final class GroupChangeTimes {
  /**
   * A smaller difference from the previous timestamp is not a change: the wall clock is read after
   * the ages, with a varying delay.
   */
  private static final long JITTER_MILLIS = SharedSnapshot.ANSWER_TIMEOUT.toMillis();

  private Map<String, Long> previous = Map.of();

  /** The Unix time in milliseconds of each group's last change, by public name. */
  Map<String, Long> update(PublicStatus status) {
    Map<String, Long> times = new HashMap<>();
    for (ResourceGroup group : status.groups().values()) {
      OptionalLong age = group.ageMillis();
      if (age.isPresent()) {
        long time = status.unixMillis() - age.getAsLong();
        long before = previous.getOrDefault(group.name(), time);
        times.put(group.name(), Math.abs(time - before) < JITTER_MILLIS ? before : time);
      }
    }
    previous = times;
    return times;
  }
}
