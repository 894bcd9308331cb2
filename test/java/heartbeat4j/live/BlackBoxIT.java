package heartbeat4j.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.BlackBox.Setup;

import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** A short series of random faults per configuration; test/bench/blackbox.sh runs long ones. */
@LabTest
@Order(1)
class BlackBoxIT {
    /** The three series together contain every kind of fault. */
    private static final int FAULTS = 8;

    @ParameterizedTest
    @CsvSource({"FENCED_THREE, 2", "WATCHDOG_THREE, 3"})
    void twoHostsNeverWriteToTheDiskAtOnce(Setup setup, long seed) {
        LabCondition.need(Pair.JJ);
        System.out.printf("replay: test/bench/blackbox.sh %d %d %s%n", FAULTS, seed, setup);
        try (BlackBox box = new BlackBox(setup, journal(setup))) {
            box.cluster.start();

            DiskFault.series(seed, setup.nodes, FAULTS).forEach(box::play);

            assertTrue(box.cluster.log().handovers() > 0, "no fault has moved the disk");
        }
    }

    /** The second half of the faults hits the pair that the two member changes have left. */
    @Test
    void twoHostsNeverWriteAtOnceWhileAPairGainsAndLosesAMember() {
        LabCondition.need(Pair.JJ);
        Setup setup = Setup.FENCED_PAIR;
        List<DiskFault> faults = DiskFault.series(1, setup.nodes, FAULTS);
        try (BlackBox box = new BlackBox(setup, journal(setup))) {
            var members = new BlackBoxMembers(box, new Random(1), journal(setup));
            box.cluster.start();
            List<LabHost> before = box.cluster.members();

            faults.subList(0, FAULTS / 2).forEach(box::play);
            members.replaceOne();
            faults.subList(FAULTS / 2, FAULTS).forEach(box::play);

            assertEquals(2, members.completed());
            assertNotEquals(before, box.cluster.members(), "the seed has replaced no node");
            assertTrue(box.cluster.log().handovers() > 0, "no fault has moved the disk");
        }
    }

    private static Consumer<String> journal(Setup setup) {
        return line -> System.out.println(setup + " " + line);
    }
}
