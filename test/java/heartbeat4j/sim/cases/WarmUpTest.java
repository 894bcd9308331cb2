package heartbeat4j.sim.cases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A pair with a deadtime of 36 ms, which is shorter than the stalls of a JVM that is starting. */
class WarmUpTest {
  private static final Timing TIMING =
      new Timing(
          Duration.ofMillis(10),
          Duration.ofMillis(20),
          Duration.ofMillis(36),
          Duration.ofSeconds(10),
          Duration.ofMillis(250));
  private static final GroupName WEB = new GroupName("web");

  private final List<String> log = new ArrayList<>();
  private final World world =
      new World(
          new Random(1),
          Faults.NONE,
          TIMING,
          ClusterSetup.heartbeat4jOnly(Failback.OFF),
          List.of(World.group("alice", "web")),
          Sabotage.NONE,
          Method.CRC,
          log::add);
  private final Machine alice = world.machines().getFirst();
  private final Machine bob = world.machines().getLast();

  @BeforeEach
  void startBothNodes() {
    world.machines().forEach(Machine::start);
    runFor(500);
    assertTrue(alice.scripts().runsAll(WEB));
  }

  @Test
  void nodeThatStallsDuringWarmUpIsNotDeclaredDead() {
    stallAlice(100);

    assertEquals(List.of(), deaths());
    assertTrue(alice.scripts().runsAll(WEB));
  }

  @Test
  void nodeThatDiesDuringWarmUpIsTakenOverAfterTheExtendedDeadtime() {
    alice.powerCut();
    runFor(300);

    assertTrue(bob.scripts().runsAll(WEB));
  }

  @Test
  void afterTheWarmUpTheConfiguredDeadtimeApplies() {
    runFor(3000);
    stallAlice(100);

    assertEquals(2, deaths().size(), deaths()::toString);
    assertTrue(bob.scripts().runsAll(WEB));
  }

  @Test
  void eachStallProlongsTheWarmUpForUpToAMinute() {
    for (int i = 0; i < 25; i++) {
      runFor(1700);
      stallAlice(100);
    }
    assertEquals(List.of(), deaths());

    runFor(2400);
    stallAlice(100);

    assertEquals(2, deaths().size(), deaths()::toString);
  }

  @Test
  void rejoinAfterAStallBeginsAnotherWarmUp() {
    runFor(3000);
    stallAlice(100);
    log.clear();

    stallAlice(100);
    assertEquals(List.of(), deaths());

    runFor(3000);
    stallAlice(100);
    assertEquals(2, deaths().size(), deaths()::toString);
  }

  private void stallAlice(long millis) {
    alice.pause();
    runFor(millis);
    alice.resume();
    runFor(500);
  }

  private List<String> deaths() {
    return log.stream()
        .filter(it -> it.contains(": is dead") || it.contains("No local heartbeat"))
        .toList();
  }

  private void runFor(long millis) {
    world.scheduler().runUntil(world.now() + millis * Time.MILLISECOND);
  }
}
