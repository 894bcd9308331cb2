package heartbeat4j.director;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.core.Moment;
import heartbeat4j.director.health.WeightOverride;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Words of operators on disk and between two nodes, whose clocks differ. */
class WeightOverridesTest {
    private static final Moment BEFORE = new Moment(5_000_000_000L);
    private static final Moment AFTER = new Moment(1_000_000_000L);
    private static final String SERVER = "198.51.100.11:80";
    private static final WeightOverride DRAINED = new WeightOverride(0, Moment.NEVER);
    private static final WeightOverride HEAVY = new WeightOverride(9, Moment.NEVER);

    @TempDir private Path folder;
    private final AtomicLong wall = new AtomicLong(1_800_000_000_000L);
    private final AtomicLong slowWall = new AtomicLong(1_700_000_000_000L);

    private WeightOverrides alice() {
        return new WeightOverrides(folder.resolve("alice"), wall::get);
    }

    private WeightOverrides bob() {
        return new WeightOverrides(folder.resolve("bob"), slowWall::get);
    }

    @Test
    void ordersOutliveARestartUntilTheirTimeIsOver() throws IOException {
        WeightOverrides orders = alice();
        WeightOverride halfAnHour = new WeightOverride(0, BEFORE.plus(Duration.ofMinutes(30)));
        orders.set(SERVER, Optional.of(halfAnHour));
        orders.set("[2001:db8::1]:80", Optional.of(HEAVY));
        orders.write(orders.stateLines(BEFORE));

        wall.addAndGet(600_000);
        WeightOverrides next = alice();
        next.read(AFTER);
        WeightOverride left = new WeightOverride(0, AFTER.plus(Duration.ofMinutes(20)));
        assertEquals(Map.of(SERVER, left, "[2001:db8::1]:80", HEAVY), next.now(AFTER));
        assertEquals(
                Map.of("[2001:db8::1]:80", HEAVY), next.now(AFTER.plus(Duration.ofMinutes(20))));

        wall.addAndGet(1_200_000);
        WeightOverrides last = alice();
        last.read(AFTER);
        assertEquals(Map.of("[2001:db8::1]:80", HEAVY), last.now(AFTER));
    }

    @Test
    void whatIsNoOrderIsLeftOut() throws IOException {
        WeightOverrides orders = alice();
        orders.read(AFTER);
        assertEquals(Map.of(), orders.now(AFTER));

        Files.writeString(
                folder.resolve("alice"), SERVER + " 70000 0 1\nx\n\n198.51.100.12:80 -1 0 1\n");
        orders.read(AFTER);
        assertEquals(Map.of(), orders.now(AFTER));
    }

    @Test
    void fileOfAnEarlierVersionIsRead() throws IOException {
        Files.writeString(folder.resolve("alice"), SERVER + " 9 0\n");
        WeightOverrides orders = alice();

        orders.read(AFTER);

        assertEquals(Map.of(SERVER, HEAVY), orders.now(AFTER));
    }

    @Test
    void newestWordCountsWhereverItWasSaid() {
        WeightOverrides alice = alice();
        WeightOverrides bob = bob();
        alice.set(SERVER, Optional.of(DRAINED));
        List<String> old = alice.text(BEFORE);
        assertEquals(1, bob.merge(AFTER, old).size());
        assertEquals(Map.of(SERVER, DRAINED), bob.now(AFTER));

        // By his clock it is years earlier.
        bob.set(SERVER, Optional.of(HEAVY));

        assertEquals(List.of(), bob.merge(AFTER, old));
        assertEquals(1, alice.merge(BEFORE, bob.text(AFTER)).size());
        assertEquals(Map.of(SERVER, HEAVY), alice.now(BEFORE));
    }

    @Test
    void readyIsNotUndoneByWhatWasSaidBefore() throws IOException {
        WeightOverrides alice = alice();
        WeightOverrides bob = bob();
        alice.set(SERVER, Optional.of(DRAINED));
        List<String> old = alice.text(BEFORE);
        bob.merge(AFTER, old);
        bob.set(SERVER, Optional.empty());
        bob.write(bob.stateLines(AFTER));

        WeightOverrides returned = bob();
        returned.read(BEFORE);
        returned.merge(BEFORE, old);
        assertEquals(Map.of(), returned.now(BEFORE));

        alice.merge(BEFORE, returned.text(BEFORE));
        assertEquals(Map.of(), alice.now(BEFORE));
    }

    @Test
    void endIsTheSameMomentForBoth() {
        WeightOverrides alice = alice();
        WeightOverrides bob = bob();
        alice.set(SERVER, Optional.of(new WeightOverride(0, BEFORE.plus(Duration.ofMinutes(30)))));

        bob.merge(AFTER, alice.text(BEFORE.plus(Duration.ofMinutes(10))));

        assertEquals(
                Map.of(SERVER, new WeightOverride(0, AFTER.plus(Duration.ofMinutes(20)))),
                bob.now(AFTER));
    }
}
