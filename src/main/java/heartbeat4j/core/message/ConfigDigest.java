package heartbeat4j.core.message;

import static heartbeat4j.core.Invariants.check;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The configuration checksums in a heartbeat, by which peers detect that their files differ.
 *
 * @param sums of what must agree, by its name; empty from a node that says nothing
 * @param held said while the files differ, and while what runs is not yet as they say
 */
public record ConfigDigest(SortedMap<String, String> sums, Optional<Held> held) {
    /** Of a node that says nothing. */
    public static final ConfigDigest NONE = new ConfigDigest(new TreeMap<>(), Optional.empty());

    /** The name of the sum over the groups. */
    public static final String GROUPS = "haresources";

    /** The name of the sum over how groups move; an older program has none. */
    public static final String MOVES = "groups_move";

    public ConfigDigest {
        sums = Collections.unmodifiableSortedMap(new TreeMap<>(sums));
    }

    /**
     * Resources, by their sums.
     *
     * @param runs they may run there
     * @param wants they would be started there
     * @param lines the sums of its lines of haresources
     */
    public record Held(SortedSet<String> runs, SortedSet<String> wants, SortedSet<String> lines) {
        /** Of each; where there are more, {@link #MANY} stands for all that are left out. */
        public static final int SUMS_MAX = 500;

        /** Any resource may be meant. */
        public static final String MANY = "*";

        public Held {
            runs = bounded(runs);
            wants = bounded(wants);
            lines = bounded(lines);
        }

        private static SortedSet<String> bounded(SortedSet<String> all) {
            check(!all.contains(""), "an empty sum in %s", all);
            TreeSet<String> kept = new TreeSet<>(all);
            if (kept.size() > SUMS_MAX) {
                kept.clear();
                kept.add(MANY);
            }
            return Collections.unmodifiableSortedSet(kept);
        }

        public static boolean names(SortedSet<String> sums, String sum) {
            return sums.contains(sum) || sums.contains(MANY);
        }
    }
}
