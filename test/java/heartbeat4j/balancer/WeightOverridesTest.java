package heartbeat4j.balancer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.balancer.health.WeightOverride;
import heartbeat4j.protocol.model.Moment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how weight overrides are stored, and exchanged between two nodes whose clocks differ. */
class WeightOverridesTest {
  private static final Moment BEFORE = new Moment(5_000_000_000L);
  private static final Moment AFTER = new Moment(1_000_000_000L);
  private static final String SERVER = "198.51.100.11:80";
  private static final WeightOverride DRAINED = new WeightOverride(0, Moment.NEVER);
  private static final WeightOverride HEAVY = new WeightOverride(9, Moment.NEVER);

  @TempDir private Path directory;
  private final AtomicLong wallClock = new AtomicLong(1_800_000_000_000L);
  private final AtomicLong slowWallClock = new AtomicLong(1_700_000_000_000L);

  private WeightOverrides alice() {
    return new WeightOverrides(directory.resolve("alice"), wallClock::get);
  }

  private WeightOverrides bob() {
    return new WeightOverrides(directory.resolve("bob"), slowWallClock::get);
  }

  @Test
  void overridesSurviveARestartUntilTheyExpire() throws IOException {
    WeightOverrides overrides = alice();
    WeightOverride halfAnHour = new WeightOverride(0, BEFORE.plus(Duration.ofMinutes(30)));
    overrides.set(SERVER, Optional.of(halfAnHour));
    overrides.set("[2001:db8::1]:80", Optional.of(HEAVY));
    overrides.writeStateFile(overrides.pruneAndEncodeState(BEFORE));

    wallClock.addAndGet(600_000);
    WeightOverrides next = alice();
    next.loadStateFile(AFTER);
    WeightOverride left = new WeightOverride(0, AFTER.plus(Duration.ofMinutes(20)));
    assertEquals(Map.of(SERVER, left, "[2001:db8::1]:80", HEAVY), next.activeAt(AFTER));
    assertEquals(
        Map.of("[2001:db8::1]:80", HEAVY), next.activeAt(AFTER.plus(Duration.ofMinutes(20))));

    wallClock.addAndGet(1_200_000);
    WeightOverrides last = alice();
    last.loadStateFile(AFTER);
    assertEquals(Map.of("[2001:db8::1]:80", HEAVY), last.activeAt(AFTER));
  }

  @Test
  void invalidLinesAreIgnored() throws IOException {
    WeightOverrides overrides = alice();
    overrides.loadStateFile(AFTER);
    assertEquals(Map.of(), overrides.activeAt(AFTER));

    Files.writeString(
        directory.resolve("alice"), SERVER + " 70000 0 1\nx\n\n198.51.100.12:80 -1 0 1\n");
    overrides.loadStateFile(AFTER);
    assertEquals(Map.of(), overrides.activeAt(AFTER));
  }

  @Test
  void fileOfAnEarlierVersionIsRead() throws IOException {
    Files.writeString(directory.resolve("alice"), SERVER + " 9 0\n");
    WeightOverrides overrides = alice();

    overrides.loadStateFile(AFTER);

    assertEquals(Map.of(SERVER, HEAVY), overrides.activeAt(AFTER));
  }

  @Test
  void newestOverrideWinsRegardlessOfClockSkew() {
    WeightOverrides alice = alice();
    WeightOverrides bob = bob();
    alice.set(SERVER, Optional.of(DRAINED));
    List<String> old = alice.encode(BEFORE);
    assertEquals(1, bob.merge(AFTER, old).size());
    assertEquals(Map.of(SERVER, DRAINED), bob.activeAt(AFTER));

    // Bob's clock is years behind alice's.
    bob.set(SERVER, Optional.of(HEAVY));

    assertEquals(List.of(), bob.merge(AFTER, old));
    assertEquals(1, alice.merge(BEFORE, bob.encode(AFTER)).size());
    assertEquals(Map.of(SERVER, HEAVY), alice.activeAt(BEFORE));
  }

  @Test
  void staleCopyDoesNotRestoreAClearedOverride() throws IOException {
    WeightOverrides alice = alice();
    WeightOverrides bob = bob();
    alice.set(SERVER, Optional.of(DRAINED));
    List<String> old = alice.encode(BEFORE);
    bob.merge(AFTER, old);
    bob.set(SERVER, Optional.empty());
    bob.writeStateFile(bob.pruneAndEncodeState(AFTER));

    WeightOverrides returned = bob();
    returned.loadStateFile(BEFORE);
    returned.merge(BEFORE, old);
    assertEquals(Map.of(), returned.activeAt(BEFORE));

    alice.merge(BEFORE, returned.encode(BEFORE));
    assertEquals(Map.of(), alice.activeAt(BEFORE));
  }

  @Test
  void overrideExpiresAtTheSameTimeOnBothNodes() {
    WeightOverrides alice = alice();
    WeightOverrides bob = bob();
    alice.set(SERVER, Optional.of(new WeightOverride(0, BEFORE.plus(Duration.ofMinutes(30)))));

    bob.merge(AFTER, alice.encode(BEFORE.plus(Duration.ofMinutes(10))));

    assertEquals(
        Map.of(SERVER, new WeightOverride(0, AFTER.plus(Duration.ofMinutes(20)))),
        bob.activeAt(AFTER));
  }
}
