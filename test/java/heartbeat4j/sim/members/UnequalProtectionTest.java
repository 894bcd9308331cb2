package heartbeat4j.sim.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Tiebreaker;
import heartbeat4j.protocol.model.status.MemberObstacle.Kind;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.sim.world.Operation;
import heartbeat4j.sim.world.Row;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node never takes over with less protection than the owner relied on. */
@Tag("slow")
class UnequalProtectionTest extends AbstractEditedClusterTest {
  /** Only alice gets a fence device, and then her daemon dies while she runs DISK. */
  private void crashTheOnlyNodeWithADevice(String members) {
    start(members, DISK);
    reload(members + " fence", "alice");
    cluster.run(3);
    for (String node : members(members)) {
      assertEquals(List.of(Code.PROTECTION_DIFFERS), problems(node));
    }
    cluster.world().setRow(Row.FENCING);
    cluster.machine("alice").crashDaemon();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alice bob",
        "alice bob witness:carol",
        "alice bob carol",
        "alice bob carol quorum_off"
      })
  void nodeWithoutADeviceWaitsForAConfirmationAlsoAfterAReboot(String members) {
    crashTheOnlyNodeWithADevice(members);
    cluster.run(20);
    assertTrue(problems("bob").contains(Code.PROTECTION_MISSING));

    cluster.machine("bob").powerCut();
    cluster.machine("bob").start();
    cluster.run(30);

    assertEquals(List.of(Kind.PROTECTION_MISSING), obstacles("bob"));
    assertEquals(List.of(), operations);
    confirmAliceOff("bob");
    assertEquals(List.of("bob"), hosts(DISK));
  }

  @Test
  void nodeThatLoadsTheMissingDeviceFencesTheOwner() {
    crashTheOnlyNodeWithADevice("alice bob");
    cluster.run(20);

    reload("alice bob fence", "bob");
    cluster.run(15);

    assertEquals(new Operation.Fencing(name("bob"), name("alice")), operations.getFirst());
    assertEquals(List.of("bob"), hosts(DISK));
  }

  @Test
  void nodeWithoutTheTiebreakerOfTheOwnerWaitsForAConfirmation() {
    start("alice bob", DISK);
    cluster.world().setTiebreaker(new Tiebreaker(List.of(NodeName.of("192.0.2.251"))));
    cluster.machine("alice").reloadFiles();
    cluster.run(3);
    cluster.world().setTiebreaker(Tiebreaker.NONE);
    assertTrue(problems("bob").contains(Code.CONFIGURATION_DIFFERS));

    cluster.machine("alice").powerCut();
    cluster.run(20);

    assertEquals(List.of(Kind.PROTECTION_MISSING), obstacles("bob"));
    rebootBob();
    assertEquals(List.of(Kind.PROTECTION_MISSING), obstacles("bob"));
    confirmAliceOff("bob");
    assertEquals(List.of("bob"), hosts(DISK));
  }

  /** The nodes load a tie-breaker, and then alice fails and the files lose it again. */
  private void loseAliceAndTheTiebreaker(String fileOfAlice) {
    start("alice bob", DISK);
    cluster.world().setTiebreaker(new Tiebreaker(List.of(NodeName.of("192.0.2.251"))));
    reload(fileOfAlice, "alice");
    reload("alice bob", "bob");
    cluster.run(3);
    cluster.machine("alice").powerCut();
    cluster.world().setTiebreaker(Tiebreaker.NONE);
  }

  private void rebootBob() {
    cluster.machine("bob").powerCut();
    cluster.machine("bob").start();
    cluster.run(25);
  }

  @Test
  void tiebreakerThatIsRemovedByARebootIsNotMissed() {
    loseAliceAndTheTiebreaker("alice bob");

    rebootBob();

    assertEquals(List.of("bob"), hosts(DISK));
  }

  @Test
  void removingTheTiebreakerDoesNotEndTheWaitForAnOwnerWithADevice() {
    loseAliceAndTheTiebreaker("alice bob fence");

    reload("alice bob", "bob");
    cluster.run(20);

    assertEquals(List.of(Kind.PROTECTION_MISSING), obstacles("bob"));
  }

  @Test
  void nodeWithoutADeviceTakesOverAfterACleanShutdown() {
    start("alice bob", DISK);
    reload("alice bob fence", "alice");
    cluster.run(3);

    cluster.machine("alice").shutdown();
    cluster.run(15);

    assertEquals(List.of("bob"), hosts(DISK));
  }

  @Test
  void failoverNeedsNoConfirmationOnceBothNodesHaveDroppedTheirDevices() {
    start("alice bob fence", DISK);
    load("alice bob", "bob", "alice");

    cluster.machine("alice").powerCut();
    cluster.run(15);

    assertEquals(List.of("bob"), hosts(DISK));
  }
}
