package heartbeat4j.protocol.model.message;

import static heartbeat4j.protocol.model.Invariants.check;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The configuration checksums in a heartbeat, by which peers detect that their files differ.
 *
 * @param sums the checksum of each item that must match, by name; empty if the node sends none
 * @param held sent while the files differ, and while the running resources do not yet match them
 */
public record ConfigDigest(SortedMap<String, String> sums, Optional<Held> held) {
  /** The value for a node that sends no checksums. */
  public static final ConfigDigest NONE = new ConfigDigest(new TreeMap<>(), Optional.empty());

  /** The name of the checksum of the groups. */
  public static final String GROUPS = "haresources";

  /** The name of the checksum of how groups move; earlier releases send none. */
  public static final String MOVES = "groups_move";

  public ConfigDigest {
    sums = Collections.unmodifiableSortedMap(new TreeMap<>(sums));
  }

  /**
   * The sender's resources, as checksums.
   *
   * @param runs resources that may be running on the sender
   * @param wants resources that the sender intends to start
   * @param lines the sender's haresources lines
   */
  public record Held(SortedSet<String> runs, SortedSet<String> wants, SortedSet<String> lines) {
    /** The limit per set; a larger set is replaced by {@link #MANY}. */
    public static final int SUMS_MAX = 500;

    /** Matches any resource. */
    public static final String MANY = "*";

    public Held {
      runs = wildcardIfOversized(runs);
      wants = wildcardIfOversized(wants);
      lines = wildcardIfOversized(lines);
    }

    private static SortedSet<String> wildcardIfOversized(SortedSet<String> all) {
      check(!all.contains(""), "empty checksum in %s", all);
      TreeSet<String> kept = new TreeSet<>(all);
      if (kept.size() > SUMS_MAX) {
        kept.clear();
        kept.add(MANY);
      }
      return Collections.unmodifiableSortedSet(kept);
    }

    public static boolean mayContain(SortedSet<String> sums, String sum) {
      return sums.contains(sum) || sums.contains(MANY);
    }
  }
}
