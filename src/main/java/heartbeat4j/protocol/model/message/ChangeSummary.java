package heartbeat4j.protocol.model.message;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A change that {@code ha apply} has made, and the configuration of a node that has it. All values
 * are short checksums.
 *
 * @param earlier the changes that this one supersedes
 * @param lines covers haresources
 * @param settings covers the lines of ha.cf that are the same on all nodes
 * @param resources the definition of each resource, or only {@link #MANY}
 * @param files for the name of each other file that was copied, its content
 */
public record ChangeSummary(
    String id,
    SortedSet<String> earlier,
    String lines,
    String settings,
    SortedSet<String> resources,
    SortedMap<String, String> files) {
  /** A longer list is not sent; the receiver then regards everything in it as changed. */
  public static final int ENTRIES_MAX = 500;

  /** Stands for a list that is too long. */
  public static final String MANY = "*";

  private static final String EMPTY_LIST = ".";

  public ChangeSummary {
    earlier = Collections.unmodifiableSortedSet(new TreeSet<>(earlier));
    resources = Collections.unmodifiableSortedSet(new TreeSet<>(resources));
    files = Collections.unmodifiableSortedMap(new TreeMap<>(files));
  }

  public boolean supersedes(String change) {
    return earlier.contains(change);
  }

  /** The components in their order, separated by spaces; commas separate the entries of a list. */
  public String toText() {
    List<String> pairs =
        files.entrySet().stream().map(it -> it.getKey() + "=" + it.getValue()).toList();
    return String.join(
        " ", id, joinList(earlier), lines, settings, joinList(resources), joinList(pairs));
  }

  private static String joinList(Collection<String> entries) {
    return entries.isEmpty() ? EMPTY_LIST : String.join(",", entries);
  }

  /** Reads the result of {@link #toText}, and ignores words that a later release may append. */
  public static Optional<ChangeSummary> parse(String text) {
    String[] words = text.split(" ", -1);
    if (words.length < 6) {
      return Optional.empty();
    }
    SortedMap<String, String> files = new TreeMap<>();
    for (String pair : splitList(words[5])) {
      String[] parts = pair.split("=", -1);
      if (parts.length != 2) {
        return Optional.empty();
      }
      files.put(parts[0], parts[1]);
    }
    return Optional.of(
        new ChangeSummary(
            words[0], splitList(words[1]), words[2], words[3], splitList(words[4]), files));
  }

  private static SortedSet<String> splitList(String word) {
    return new TreeSet<>(word.equals(EMPTY_LIST) ? List.of() : List.of(word.split(",", -1)));
  }
}
