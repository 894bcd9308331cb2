package heartbeat4j.protocol.model;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A bounded summary of the ended settings that are no longer stored: a version vector, as in an
 * observed-remove set. It tells an outdated setting from one that has only now become known, and
 * needs no member list.
 *
 * @param forgottenUpTo the highest version of an ended setting that a node has dropped
 * @param seen the highest version known of each node's commands. Nodes exchange all their settings
 *     at once, so each earlier command of that node is known too, or has been overridden.
 */
public record SettingHistory(long forgottenUpTo, SortedMap<NodeName, Long> seen) {
  public static final SettingHistory NONE = new SettingHistory(0, new TreeMap<>());

  /** More than a cluster can have; beyond it, the node with the oldest command is dropped. */
  private static final int NODES_MAX = 128;

  private static final String VERSION = "\\d{1,18}";

  public SettingHistory {
    SortedMap<NodeName, Long> kept = new TreeMap<>(seen);
    while (kept.size() > NODES_MAX) {
      kept.remove(Collections.min(kept.entrySet(), Map.Entry.comparingByValue()).getKey());
    }
    seen = Collections.unmodifiableSortedMap(kept);
  }

  /**
   * Whether this history covers the setting. If it does and the store no longer contains the
   * setting, then the setting has ended.
   */
  public boolean coversAsForgotten(AdminSetting setting) {
    return setting.version() <= Math.min(forgottenUpTo, seen.getOrDefault(setting.node(), -1L));
  }

  public SettingHistory withSeenVersion(NodeName node, long version) {
    SortedMap<NodeName, Long> raised = new TreeMap<>(seen);
    raised.merge(node, version, Math::max);
    return new SettingHistory(forgottenUpTo, raised);
  }

  public SettingHistory withForgottenUpTo(long version) {
    return new SettingHistory(Math.max(forgottenUpTo, version), seen);
  }

  public SettingHistory merge(SettingHistory other) {
    SortedMap<NodeName, Long> both = new TreeMap<>(seen);
    other.seen.forEach((node, version) -> both.merge(node, version, Math::max));
    return new SettingHistory(Math.max(forgottenUpTo, other.forgottenUpTo), both);
  }

  /** The highest version that it mentions. */
  public long highestVersion() {
    return seen.values().stream().reduce(forgottenUpTo, Math::max);
  }

  /** The form used in heartbeats and on disk: {@code FORGOTTEN NODE VERSION ...}. */
  public String formatRow() {
    StringBuilder row = new StringBuilder().append(forgottenUpTo);
    seen.forEach((node, version) -> row.append(' ').append(node).append(' ').append(version));
    return row.toString();
  }

  /** Empty unless {@link #formatRow} could have written it. */
  public static Optional<SettingHistory> parse(String row) {
    String[] words = row.split(" ", -1);
    if (words.length % 2 == 0 || words.length > 2 * NODES_MAX + 1 || !words[0].matches(VERSION)) {
      return Optional.empty();
    }
    SortedMap<NodeName, Long> seen = new TreeMap<>();
    for (int i = 1; i < words.length; i += 2) {
      if (!NodeName.isValid(words[i]) || !words[i + 1].matches(VERSION)) {
        return Optional.empty();
      }
      seen.put(NodeName.of(words[i]), Long.parseLong(words[i + 1]));
    }
    return Optional.of(new SettingHistory(Long.parseLong(words[0]), seen));
  }
}
