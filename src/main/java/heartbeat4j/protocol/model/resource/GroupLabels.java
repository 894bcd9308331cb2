package heartbeat4j.protocol.model.resource;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The labels that {@code group_name} gives to groups. They are translated where a command arrives
 * and where a text is shown, so no decision, packet, script or state file depends on one.
 *
 * @param byGroup the labels by the {@link GroupName} of their group
 */
public record GroupLabels(SortedMap<String, String> byGroup) {
  public static final GroupLabels NONE = new GroupLabels(new TreeMap<>());

  /** The names after the word "group" or "groups", and a list of names in brackets. */
  private static final Pattern GROUP_MENTION =
      Pattern.compile(
          "(?<=\\b[Gg]roup )\\S+|(?<=\\b[Gg]roups )(?:\\S+, |\\S+ and )*+\\S+"
              + "|\\[[^\\[\\]]*+]");

  /** A word without the brackets and punctuation around it. */
  private static final Pattern WORD = Pattern.compile("[^\\s\\[(](?:\\S*[^\\s\\]),;:.])?");

  public GroupLabels {
    byGroup = Collections.unmodifiableSortedMap(new TreeMap<>(byGroup));
  }

  public Optional<String> labelOf(String group) {
    return Optional.ofNullable(byGroup.get(group));
  }

  /** The group's label, or else its name. */
  public String displayName(String group) {
    return byGroup.getOrDefault(group, group);
  }

  /** The name of the group that has this label; any other text is returned unchanged. */
  public String resolve(String typed) {
    return byGroup.entrySet().stream()
        .filter(it -> it.getValue().equals(typed))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(typed);
  }

  /**
   * Turns "group 192.0.2.10" into "group web", for display only. Without the word "group", the same
   * name means the group's first resource, and stays.
   */
  public String applyTo(String text) {
    return byGroup.isEmpty() ? text : GROUP_MENTION.matcher(text).replaceAll(this::replaceNames);
  }

  private String replaceNames(MatchResult names) {
    return Matcher.quoteReplacement(
        WORD.matcher(names.group())
            .replaceAll(it -> Matcher.quoteReplacement(displayName(it.group()))));
  }
}
