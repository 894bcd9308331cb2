package heartbeat4j.sim.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.status.GroupAges;
import heartbeat4j.protocol.assessment.StatusDocuments;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.Finding;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterFile;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.Verdicts;
import heartbeat4j.sim.world.World;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the status shows during a change of the members that stops nothing. */
class MemberChangeStatusTest {
  private final Map<Machine, GroupAges> ages = new LinkedHashMap<>();
  private EditedCluster cluster;

  private static ClusterFile fileOf(String nodes) {
    return new ClusterFile(
        Stream.of(nodes.split(" ")).map(NodeName::of).toList(),
        List.of(),
        /* quorum= */ true,
        true,
        false);
  }

  @ParameterizedTest
  @CsvSource({
    "alice bob, alice bob carol, carol bob alice",
    "alice bob carol, alice bob carol dave, dave alice carol bob",
    "alice bob carol, alice bob, carol bob alice",
    "alice bob, alice, bob alice"
  })
  void groupKeepsItsAgeAndNoStopIsCalledUnsafe(String before, String after, String order) {
    ClusterFile first = fileOf(before);
    ClusterFile second = fileOf(after);
    cluster =
        new EditedCluster(
            new Random(1),
            Faults.NONE,
            first,
            List.of(World.group("alice", "disk", "web")),
            Sabotage.NONE,
            World.NO_TRANSCRIPT);
    cluster.machines(first).forEach(Machine::start);
    cluster.machines(first).stream()
        .filter(cluster.machines(second)::contains)
        .forEach(it -> ages.put(it, new GroupAges()));
    observe(30);
    long changedAt = cluster.world().now();

    for (String node : order.split(" ")) {
      Machine machine = cluster.machine(node);
      if (cluster.machines(second).contains(machine)) {
        cluster.edit(machine, second);
        machine.reloadFiles();
        machine.start();
      } else {
        machine.shutdown();
      }
      observe(12);
    }

    assertEquals(Optional.empty(), cluster.unmetCondition(second));
    for (Machine machine : ages.keySet()) {
      long millis = statusOf(machine).groups().getFirst().ageMillis().orElseThrow();
      assertTrue(millis * 1_000_000 > cluster.world().now() - changedAt, millis + " ms");
    }
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void absentNodeKeepsItsLastHeartbeatAndItsCleanStop(boolean clean) {
    ClusterFile first = fileOf("alice bob carol");
    cluster =
        new EditedCluster(
            new Random(1),
            Faults.NONE,
            first,
            List.of(World.group("alice", "web")),
            Sabotage.NONE,
            World.NO_TRANSCRIPT);
    cluster.machines(first).forEach(Machine::start);
    cluster.run(15);
    if (clean) {
      cluster.machine("carol").shutdown();
    } else {
      cluster.machine("carol").powerCut();
    }
    cluster.run(20);

    Machine alice = cluster.machine("alice");
    cluster.edit(alice, fileOf("alice bob carol dave"));
    alice.reloadFiles();
    cluster.run(2);

    StatusDocument.Node carol =
        Verdicts.document(alice).orElseThrow().findNode("carol").orElseThrow();
    assertTrue(carol.silentMillis().orElse(0) > 15_000, carol::toString);
    assertEquals(clean, carol.shutDown());
  }

  /** An adoption takes milliseconds, so the first samples are closest. */
  private void observe(long seconds) {
    long start = cluster.world().now();
    for (long passed = 0; passed < seconds * Time.SECOND; passed += 100_000 + passed / 10) {
      cluster.world().scheduler().runUntil(start + passed);
      ages.forEach(MemberChangeStatusTest::sample);
      for (Machine machine : ages.keySet()) {
        Verdicts.document(machine)
            .ifPresent(it -> assertEquals(List.of(), it.findings(Finding.Kind.STOP_UNSAFE)));
      }
    }
  }

  private static void sample(Machine machine, GroupAges groupAges) {
    machine.input(engine -> {
      groupAges.recordMemberChange(engine.lastMemberChangeAt(machine.moment()));
      groupAges.update(machine.moment(), engine.groupPlacements());
    });
  }

  private StatusDocument statusOf(Machine machine) {
    return StatusDocuments.of(
        machine.status().orElseThrow(),
        machine.moment(),
        Verdicts.DAEMON,
        ages.get(machine)::ageMillis);
  }
}
