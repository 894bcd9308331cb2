package heartbeat4j.live;

import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.BlackBox.Setup;

import org.junit.jupiter.api.Order;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A short series of random faults per configuration; test/bench/blackbox.sh runs long ones. */
@LabTest
@Order(1)
class BlackBoxIT {
    /** The three series together contain every kind of fault. */
    private static final int FAULTS = 8;

    @ParameterizedTest
    @CsvSource({"FENCED_PAIR, 1", "FENCED_THREE, 2", "WATCHDOG_THREE, 3"})
    void twoHostsNeverWriteToTheDiskAtOnce(Setup setup, long seed) {
        LabCondition.need(Pair.JJ);
        System.out.printf("replay: test/bench/blackbox.sh %d %d %s%n", FAULTS, seed, setup);
        try (BlackBox box = new BlackBox(setup, line -> System.out.println(setup + " " + line))) {
            box.cluster.start();

            DiskFault.series(seed, setup.nodes, FAULTS).forEach(box::play);

            assertTrue(box.cluster.log().handovers() > 0, "no fault has moved the disk");
        }
    }
}
