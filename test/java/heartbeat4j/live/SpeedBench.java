package heartbeat4j.live;

import heartbeat4j.live.Trial.Course;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Measures the outage of virtual IPs that a client sees under each {@link Product}, with the
 * products taking turns in each round. Started by test/bench/run.
 */
final class SpeedBench {
    private static final List<Trial> TRIALS =
            List.of(
                    Trial.of(Course.POWER_CUT, 100, 1),
                    Trial.of(Course.POWER_CUT, 100, 50),
                    Trial.of(Course.POWER_CUT, 10, 1),
                    Trial.of(Course.POWER_CUT, 30, 1),
                    Trial.of(Course.POWER_CUT, 300, 1),
                    Trial.of(Course.POWER_CUT, 1000, 1),
                    Trial.of(Course.SWITCH, 100, 1),
                    Trial.of(Course.COLD_START, 100, 1),
                    Trial.of(Course.COLD_START, 100, 50),
                    Trial.of(Course.CABLE, 0, 1));

    private static final Duration PAUSE = Duration.ofMillis(50);

    /** The ping interval per address; it is longer with many addresses, to limit the load. */
    private static final Duration PING_INTERVAL = Duration.ofMillis(2);

    private static final Duration PING_INTERVAL_MANY = Duration.ofMillis(10);

    /** The timeout of each wait. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** How long the cluster must have been stable before a round. */
    private static final Duration REST = Duration.ofSeconds(4);

    private final Trial trial;
    private final Map<Product, Bench> benches = new EnumMap<>(Product.class);
    private final Map<Product, List<Duration>> gaps = new EnumMap<>(Product.class);

    /** Two hosts of one program, and their client. */
    private record Bench(Lab lab, EchoWatch client) implements AutoCloseable {
        LabHost owner() {
            return lab.hosts().getFirst();
        }

        @Override
        public void close() {
            client.close();
            lab.close();
        }
    }

    private SpeedBench(Trial trial) {
        this.trial = trial;
    }

    /**
     * Arguments: the number of rounds, the result directory, then trial numbers from 1 (default:
     * all).
     */
    public static void main(String[] arguments) throws IOException {
        int rounds = Integer.parseInt(arguments[0]);
        Path directory = Path.of(arguments[1]);
        List<String> chosen = List.of(arguments).subList(2, arguments.length);
        SpeedTable table = new SpeedTable();
        for (int i = 0; i < TRIALS.size(); i++) {
            if (chosen.isEmpty() || chosen.contains("" + (i + 1))) {
                Trial trial = TRIALS.get(i);
                table.add(trial, new SpeedBench(trial).run(rounds));
                Files.writeString(directory.resolve("speed.json"), table.json());
                Files.writeString(directory.resolve("speed.svg"), SpeedPlot.of(table));
            }
        }
        System.out.print(table.text());
    }

    private Map<Product, List<Duration>> run(int rounds) {
        for (Product product : trial.products()) {
            gaps.put(product, new ArrayList<>());
        }
        try {
            for (int i = 0; i < rounds; i++) {
                gaps.forEach((product, all) -> all.add(round(product)));
                System.err.printf("%s: round %d of %d: %s%n", trial, i + 1, rounds, last());
            }
        } finally {
            benches.values().forEach(Bench::close);
        }
        return gaps;
    }

    private Map<Product, Long> last() {
        Map<Product, Long> last = new TreeMap<>();
        gaps.forEach((product, all) -> last.put(product, all.getLast().toMillis()));
        return last;
    }

    /** Returns the outage, or {@link SpeedTable#NEVER} after a timeout. */
    private Duration round(Product product) {
        Bench bench = benches.computeIfAbsent(product, this::build);
        boolean cold = trial.what() == Course.COLD_START;
        Duration gap = SpeedTable.NEVER;
        if (cold || awaitStable(product, bench)) {
            long begin = System.nanoTime();
            bench.client().reset();
            inject(product, bench.owner());
            if (cold) {
                bench.lab().hosts().forEach(LabHost::startDaemon);
                begin = System.nanoTime();
            }
            if (until(() -> bench.client().areAllAnsweredBy(cold ? 0 : 1))) {
                gap =
                        cold
                                ? Duration.ofNanos(bench.client().movedAt() - begin)
                                : bench.client().longestGap();
            }
        }
        if (cold || gap.equals(SpeedTable.NEVER)) {
            benches.remove(product).close();
        } else {
            repair(product, bench.owner());
        }
        return gap;
    }

    private Bench build(Product product) {
        Lab lab = product.build(trial.settings());
        EchoWatch client =
                EchoWatch.start(
                        lab,
                        trial.virtualIps(),
                        trial.addresses() == 1 ? PING_INTERVAL : PING_INTERVAL_MANY);
        if (trial.what() != Course.COLD_START) {
            lab.hosts().forEach(LabHost::startDaemon);
        }
        return new Bench(lab, client);
    }

    private void inject(Product product, LabHost owner) {
        switch (trial.what()) {
            case POWER_CUT -> Fault.POWER.inject(owner);
            case CABLE -> Fault.SERVICE_CUT.inject(owner);
            case SWITCH -> product.handOver(owner);
            case COLD_START -> {}
        }
    }

    private void repair(Product product, LabHost owner) {
        switch (trial.what()) {
            case POWER_CUT -> Fault.POWER.repair(owner);
            case CABLE -> Fault.SERVICE_CUT.repair(owner);
            case SWITCH -> product.takeBack(owner);
            case COLD_START -> {}
        }
    }

    private static boolean awaitStable(Product product, Bench bench) {
        long[] since = {System.nanoTime()};
        return until(
                () -> {
                    if (!bench.client().areAllAnsweredBy(0) || !product.isStable(bench.lab())) {
                        since[0] = System.nanoTime();
                    }
                    return System.nanoTime() - since[0] > REST.toNanos();
                });
    }

    private static boolean until(BooleanSupplier holds) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!holds.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                return false;
            }
            try {
                Thread.sleep(PAUSE);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted", e);
            }
        }
        return true;
    }
}
