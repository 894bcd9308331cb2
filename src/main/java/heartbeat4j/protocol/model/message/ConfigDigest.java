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
   * @param groups the names of its groups; {@link #MANY} from releases before 4.4.0
   * @param dependencies {@link Dependencies#NONE} from releases before 4.4.0
   */
  public record Held(
      SortedSet<String> runs,
      SortedSet<String> wants,
      SortedSet<String> lines,
      SortedSet<String> groups,
      Dependencies dependencies) {
    /** The limit per set; a larger set is replaced by {@link #MANY}. */
    public static final int SUMS_MAX = 500;

    /** Matches any resource. */
    public static final String MANY = "*";

    public Held {
      runs = wildcardIfOversized(runs);
      wants = wildcardIfOversized(wants);
      lines = wildcardIfOversized(lines);
      groups = wildcardIfOversized(groups);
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

  /**
   * The sender's services and disks, as checksums, by which a receiver finds those that may be its
   * own under another name.
   *
   * @param roles the role of each one that may be running or is wanted; {@link Held#MANY} stands
   *     for more than {@link Held#SUMS_MAX}
   * @param known the resources and roles that were in one haresources with each of those; entries
   *     beyond {@link Held#SUMS_MAX} are dropped, which can only delay a start
   */
  public record Dependencies(SortedMap<String, String> roles, SortedSet<String> known) {
    public static final Dependencies NONE = new Dependencies(new TreeMap<>(), new TreeSet<>());

    public Dependencies {
      roles =
          Collections.unmodifiableSortedMap(
              new TreeMap<>(
                  roles.size() > Held.SUMS_MAX
                      ? Collections.singletonMap(Held.MANY, Held.MANY)
                      : roles));
      known =
          Collections.unmodifiableSortedSet(
              new TreeSet<>(known.stream().limit(Held.SUMS_MAX).toList()));
    }
  }
}
