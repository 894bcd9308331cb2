package heartbeat4j.sim;

import heartbeat4j.core.NodeName;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.GroupMoves;
import heartbeat4j.sim.NodeProgram.Kind;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Which program each machine runs, and what its ha.cf says about auto_failback.
 *
 * @param witnesses so many of the last machines only vote
 * @param quorum among more than two, only a majority may own anything
 * @param moves of two
 */
record Cast(
        List<Kind> kinds,
        List<Failback> failbacks,
        int witnesses,
        boolean quorum,
        GroupMoves moves) {
    /** Seeds from here on have one node of each program; even ones have Heartbeat first. */
    static final long MIXED_FROM = 1_000_000_000_000_000L;

    /** Seeds from here on have three machines or more. */
    static final long COUNCIL_FROM = 2_000_000_000_000_000L;

    /** Seeds from here on are such worlds with ping nodes, and an operator who moves a group. */
    static final long WATCHED_COUNCIL_FROM = 3_000_000_000_000_000L;

    /** Seeds from here on are such worlds where no majority is needed. */
    static final long QUORUM_OFF_FROM = 4_000_000_000_000_000L;

    /** Seeds from here on are pairs of releases that know only sides. */
    static final long SIDES_FROM = 5_000_000_000_000_000L;

    /**
     * Seeds from here on are pairs whose operators exchange the program by such a one, and back.
     */
    static final long EXCHANGED_FROM = 6_000_000_000_000_000L;

    /** Seeds from here on are worlds of any size with a dozen groups, each of which moves alone. */
    static final long MANY_GROUPS_FROM = 7_000_000_000_000_000L;

    private static final List<String> NAMES =
            List.of(
                    "alice", "bob", "carol", "dave", "erin", "frank", "grace", "heidi", "ivan",
                    "judy", "karl", "lena", "mike", "nina", "otto", "paula");

    /** How many machines such a world has; the last kind has a witness among three. */
    private static final int[] COUNCIL_SIZES = {3, 3, 5, 3, 3, 5, 3, 3, 5, 3, 3, 5, 9, 3, 3, 3};

    private static final int WITH_WITNESS_FROM = 13;

    static boolean isMixed(long seed) {
        return seed > MIXED_FROM && seed < COUNCIL_FROM;
    }

    static boolean isCouncil(long seed) {
        if (seed >= Topology.SEEDS_FROM) {
            return machines(seed) > 2;
        }
        return hasManyGroups(seed) ? seed % 3 > 0 : seed >= COUNCIL_FROM && seed < SIDES_FROM;
    }

    static boolean isWatchedCouncil(long seed) {
        return seed >= WATCHED_COUNCIL_FROM && seed < SIDES_FROM;
    }

    static boolean hasManyGroups(long seed) {
        return seed >= MANY_GROUPS_FROM && seed < Topology.SEEDS_FROM;
    }

    /** What the ha.cf of our nodes wants in that world. */
    static GroupMoves moves(long seed) {
        if (seed >= SIDES_FROM && seed < EXCHANGED_FROM) {
            return GroupMoves.AS_HEARTBEAT;
        }
        boolean varies = !isCouncil(seed) || seed >= Topology.SEEDS_FROM;
        boolean alone = hasManyGroups(seed) || (varies && Math.floorMod(seed, 5) < 2);
        return alone ? GroupMoves.ALONE : GroupMoves.TOGETHER;
    }

    static boolean isExchanged(long seed) {
        return seed >= EXCHANGED_FROM && seed < MANY_GROUPS_FROM;
    }

    /** About one of four pairs. */
    static boolean hasPingNodes(long seed) {
        return seed < 0
                || isWatchedCouncil(seed)
                || (seed >= SIDES_FROM && seed < MANY_GROUPS_FROM && seed % 7 < 2);
    }

    static boolean needsQuorum(long seed) {
        return Topology.of(seed)
                .map(Topology::quorum)
                .orElse(seed < QUORUM_OFF_FROM || hasManyGroups(seed));
    }

    /** The same for every run of this seed, whatever else is drawn. */
    static int machines(long seed) {
        return Topology.of(seed)
                .map(Topology::machines)
                .orElseGet(() -> isCouncil(seed) ? COUNCIL_SIZES[kind(seed)] : 2);
    }

    static int witnesses(long seed) {
        return Topology.of(seed)
                .map(Topology::witnesses)
                .orElseGet(() -> isCouncil(seed) && kind(seed) >= WITH_WITNESS_FROM ? 1 : 0);
    }

    private static int kind(long seed) {
        return (int) (seed % COUNCIL_SIZES.length);
    }

    /** The seed of that number among those with so many machines. */
    static long council(long number, int machines) {
        int[] kinds =
                IntStream.range(0, COUNCIL_SIZES.length)
                        .filter(kind -> COUNCIL_SIZES[kind] == machines)
                        .toArray();
        Verifier.require(kinds.length > 0, "no worlds of %d machines", machines);
        long round = COUNCIL_FROM / COUNCIL_SIZES.length + number / kinds.length;
        return round * COUNCIL_SIZES.length + kinds[(int) (number % kinds.length)];
    }

    /** The seed of a world as large as that, with what the later worlds have. */
    static long watched(long council) {
        return council - COUNCIL_FROM + WATCHED_COUNCIL_FROM;
    }

    /** The seed of a world as large as that, where no majority is needed. */
    static long withoutQuorum(long council) {
        return council - COUNCIL_FROM + QUORUM_OFF_FROM;
    }

    /** Two nodes. */
    static Cast ours(Failback failback) {
        return ours(failback, 2, 0);
    }

    static Cast ours(Failback failback, int machines, int witnesses) {
        return new Cast(
                Collections.nCopies(machines, Kind.OURS),
                Collections.nCopies(machines, failback),
                witnesses,
                true,
                GroupMoves.TOGETHER);
    }

    /**
     * One of each program; now and then their files differ, but not in whether they negotiate:
     * Heartbeats lose groups then among themselves.
     */
    static Cast mixed(Random random, boolean firstIsC) {
        Failback[] values = Failback.values();
        Failback first = values[random.nextInt(values.length)];
        Failback drawn = random.nextInt(5) == 0 ? values[random.nextInt(values.length)] : first;
        boolean alike = (first == Failback.LEGACY) == (drawn == Failback.LEGACY);
        Failback second = alike ? drawn : first;
        List<Kind> kinds = firstIsC ? List.of(Kind.C, Kind.OURS) : List.of(Kind.OURS, Kind.C);
        return new Cast(kinds, List.of(first, second), 0, true, GroupMoves.TOGETHER);
    }

    /** As with {@code quorum off}. */
    Cast withoutQuorum() {
        return new Cast(kinds, failbacks, witnesses, false, moves);
    }

    /** Whose groups move so. */
    Cast with(GroupMoves other) {
        return new Cast(kinds, failbacks, witnesses, quorum, other);
    }

    boolean mixed() {
        return kinds.contains(Kind.C);
    }

    /** Majorities decide here. */
    boolean council() {
        return size() > 2;
    }

    int size() {
        return kinds.size();
    }

    /** So many names of machines. */
    static List<String> all(int machines) {
        return NAMES.subList(0, machines);
    }

    List<NodeName> names() {
        return NAMES.subList(0, size()).stream().map(NodeName::of).toList();
    }

    /** It votes and never owns. */
    boolean witness(int index) {
        return index >= size() - witnesses;
    }
}
