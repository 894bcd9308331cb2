package heartbeat4j.linux.database.cluster;

import heartbeat4j.protocol.replication.model.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The ancestors of a timeline, from its history file.
 *
 * @param forks where each ancestor was left, oldest first
 */
public record TimelineHistory(List<LogPosition> forks) {
  private static final Pattern ENTRY =
      Pattern.compile("(?m)^\\s*([0-9]+)\\s+(\\p{XDigit}+/\\p{XDigit}+)");

  public static String fileName(long timeline) {
    return "%08X.history".formatted(timeline);
  }

  public static TimelineHistory parse(String text) {
    List<LogPosition> forks = new ArrayList<>();
    for (Matcher entry = ENTRY.matcher(text); entry.find(); ) {
      forks.add(
          new LogPosition(
              Long.parseLong(entry.group(1)), WalDirectory.parseOffset(entry.group(2))));
    }
    return new TimelineHistory(List.copyOf(forks));
  }

  /** The offset at which the timeline begins. */
  long begin() {
    return forks.isEmpty() ? 0 : forks.getLast().offset();
  }

  /** The offset at which an ancestor was left; empty for any other timeline. */
  Optional<Long> endOf(long timeline) {
    return forks.stream()
        .filter(it -> it.timeline() == timeline)
        .map(LogPosition::offset)
        .findAny();
  }

  /** The history that an ancestor, or this timeline itself, must have. */
  TimelineHistory before(long timeline) {
    return new TimelineHistory(forks.stream().filter(it -> it.timeline() < timeline).toList());
  }
}
