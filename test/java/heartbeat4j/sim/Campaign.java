package heartbeat4j.sim;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Tries many worlds on all processors, each alone in its thread, and adds up what they were like.
 */
final class Campaign {
    private static final int FAILURES_MAX = 5;

    /** So many are tried before the clock and the failures are looked at. */
    private static final int BATCH = 64;

    /** So many are tried between two lines that tell how far it has come. */
    private static final long STAGE = 20_000;

    /** One of so many has three nodes; of these, two of three have ping nodes, one no quorum. */
    private static final int COUNCIL_EVERY = 64;

    /** In one of so many, operators use maintenance, standby and disabled groups. */
    private static final int ADMINISTERED_EVERY = 7;

    private final OptionalInt nodes;
    private final Optional<Row> row;
    private final boolean heartbeat;
    private final List<String> failures = new ArrayList<>();
    private long seeds;
    private long restarts;
    private long packets;
    private long simulated;
    private final Map<Row, Coverage> coverage = new EnumMap<>(Row.class);
    private final Map<Row, Map<Integer, Integer>> sizes = new EnumMap<>(Row.class);

    /**
     * Draws worlds of any kind.
     *
     * @param row only this row of the guarantee table; absent for all
     * @param nodes only worlds of so many machines; absent for all sizes
     * @param heartbeat only pairs with one Heartbeat 3.0.6
     */
    Campaign(Optional<Row> row, OptionalInt nodes, boolean heartbeat) {
        this.row = row;
        this.nodes = nodes;
        this.heartbeat = heartbeat;
    }

    /** The lines of those that fail. */
    static List<String> failures(LongStream seeds) {
        return seeds.parallel()
                .mapToObj(Campaign::run)
                .filter(report -> report.failure().isPresent())
                .map(Simulation.Report::replayLine)
                .toList();
    }

    private static Simulation.Report run(long seed) {
        return Simulation.run(seed, Sabotage.NONE, World.UNREAD);
    }

    /** Ends after so many worlds, or so much time, or a few failures, which it returns. */
    List<String> from(long first, long count, long nanos) {
        System.out.printf("simulator: seeds from %d%n", first);
        long began = System.nanoTime();
        long next = first;
        while (seeds < count
                && System.nanoTime() - began < nanos
                && failures.size() < FAILURES_MAX) {
            long stage = seeds / STAGE;
            long end = next + Math.min(BATCH, count - seeds);
            worlds(next, end).parallel().mapToObj(Campaign::run).toList().forEach(this::add);
            next = end;
            if (seeds / STAGE > stage) {
                System.out.printf(
                        "simulator: %d tried, %d failed; the rest: -Dsim.first=%d -Dsim.count=%d%n",
                        seeds, failures.size(), next, count - seeds);
            }
        }
        System.out.println(summary((System.nanoTime() - began) / (double) Time.SECOND));
        coverage.forEach(
                (each, share) ->
                        System.out.printf(
                                "simulator: row %s, seeds by cluster size %s: %s%n",
                                each, sizes.get(each), share));
        return failures;
    }

    /** Of the rows that were tried. */
    Map<Row, Coverage> coverage() {
        return coverage;
    }

    private LongStream worlds(long first, long end) {
        return LongStream.range(first, end).map(this::seed);
    }

    /** Three of four seeds are spread evenly over the rows of the guarantee table. */
    private long seed(long number) {
        if (row.isPresent()) {
            return Topology.seed(row.get(), number);
        }
        if (heartbeat) {
            return Cast.MIXED_FROM + number;
        }
        if (nodes.isPresent()) {
            return council(number, nodes.getAsInt());
        }
        long first = number % ADMINISTERED_EVERY == 0 ? AdminChaos.SEEDS_FROM : Topology.SEEDS_FROM;
        return number % 4 == 3 ? featureSeed(number / 4) : first + number - number / 4;
    }

    /**
     * Of four, one has ping nodes, one has releases that know only sides, all the time or now and
     * then; a few have three nodes or many groups, which take much longer. A Heartbeat comes on
     * demand only: under many faults at once it does wrong by itself, and the verifier cannot yet
     * tell all of that from faults of ours.
     */
    private static long featureSeed(long number) {
        if (number % COUNCIL_EVERY == 0) {
            return council(number / COUNCIL_EVERY, 3);
        }
        return switch ((int) (number % 8)) {
            case 1 ->
                    (number % COUNCIL_EVERY == 1 ? Cast.MANY_GROUPS_FROM : Cast.SIDES_FROM)
                            + number;
            case 5 -> Cast.EXCHANGED_FROM + number;
            case 3, 7 -> -number;
            default -> number;
        };
    }

    private static long council(long number, int nodes) {
        long council = Cast.council(number, nodes);
        return switch ((int) (number % 3)) {
            case 0 -> council;
            case 1 -> Cast.watched(council);
            default -> Cast.withoutQuorum(council);
        };
    }

    private void add(Simulation.Report report) {
        seeds++;
        restarts += report.restarts();
        packets += report.packets();
        simulated += report.simulatedNanos();
        coverage.merge(report.row(), report.coverage(), Coverage::plus);
        sizes.computeIfAbsent(report.row(), _ -> new TreeMap<>())
                .merge(Cast.machines(report.seed()), 1, Integer::sum);
        report.failure().ifPresent(_ -> failures.add(report.replayLine()));
    }

    private String summary(double seconds) {
        return String.format(
                Locale.ROOT,
                "simulator: %d seeds in %.1f s; a second: %.0f crash and restart cycles,"
                        + " %.0f packets; %d simulated hours",
                seeds,
                seconds,
                restarts / seconds,
                packets / seconds,
                simulated / Time.SECOND / 3600);
    }
}
