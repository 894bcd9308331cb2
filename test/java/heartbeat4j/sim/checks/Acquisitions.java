package heartbeat4j.sim.checks;

import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.sim.world.Machine;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Records when each machine began to acquire each group, and how long each peer had been silent by
 * then. An acquisition begins with the status call for the group's first resource.
 */
final class Acquisitions {
  /**
   * @param silences how long each machine had been silent as seen from this one, by index
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Begun(long at, long[] silences) {}

  private final Map<String, Begun> probed = new TreeMap<>();
  private final Map<String, Begun> begun = new TreeMap<>();
  private final Map<String, Long> startedAt = new TreeMap<>();

  static String key(Machine machine, GroupName group) {
    return machine.name() + " " + group;
  }

  void onScriptLaunched(
      String key, long now, int index, Verb verb, Supplier<long[]> currentSilences) {
    if (verb == Verb.STATUS && index == 0) {
      probed.put(key, new Begun(now, currentSilences.get()));
    }
    boolean continuesAcquisition = verb == Verb.START || (verb == Verb.STATUS && index > 0);
    if (continuesAcquisition && probed.containsKey(key)) {
      begun.put(key, probed.get(key));
    }
    if (verb == Verb.START) {
      startedAt.put(key, now);
    }
  }

  /** When the latest acquisition began; 0 if there was none. */
  long beganAt(String key) {
    return begun.containsKey(key) ? begun.get(key).at() : 0;
  }

  /** How long {@code of} had been silent when the acquisition began. */
  long silence(String key, Machine of) {
    return begun.containsKey(key) ? begun.get(key).silences()[of.index()] : 0;
  }

  /** When a start script of the group was last launched; 0 if never. */
  long startedAt(String key) {
    return startedAt.getOrDefault(key, 0L);
  }
}
