package heartbeat4j.sim.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.status.MemberObstacle.Kind;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Silence never releases exclusive storage. */
class UnfencedStorageTest extends AbstractEditedClusterTest {
  private static final Group DATA = World.group("alice", "Filesystem::/dev/sdb::/data", "web");

  @ParameterizedTest
  @ValueSource(strings = {"alice bob", "alice bob witness:carol", "alice bob carol quorum_off"})
  void takeoverFromASilentOwnerWaitsForTheOperator(String file) {
    start(file, DATA);

    cluster.machine("alice").powerCut();
    cluster.run(120);
    assertEquals(List.of(), hosts(DATA));
    assertEquals(List.of(Kind.STORAGE_UNRELEASED), obstacles("bob"));
    assertTrue(problems("bob").contains(Code.STORAGE_UNRELEASED));

    confirmAliceOff("bob");
    assertEquals(1, hosts(DATA).size());
  }

  @Test
  void nodeThatBootsAloneWaitsBeyondInitdead() {
    start("alice bob", DATA);
    cluster.machines(parse("alice bob")).forEach(Machine::powerCut);

    cluster.machine("bob").start();
    cluster.run(120);
    assertEquals(List.of(), hosts(DATA));

    confirmAliceOff("bob");
    assertEquals(List.of("bob"), hosts(DATA));
  }

  @Test
  void cleanShutdownNeedsNoOperator() {
    start("alice bob", DATA);

    cluster.machine("alice").shutdown();
    cluster.run(15);

    assertEquals(List.of("bob"), hosts(DATA));
  }

  @Test
  void cleanShutdownNeedsNoOperatorWhileAThirdNodeIsSilent() {
    start("alice bob carol quorum_off", DATA);
    cluster.machine("carol").powerCut();
    cluster.run(15);

    cluster.machine("alice").shutdown();
    cluster.run(15);

    assertEquals(List.of("bob"), hosts(DATA));
  }

  @Test
  void ownerKeepsItsStorageAcrossARestartWhileTheStandbyIsOff() {
    start("alice bob", DATA);
    cluster.machine("bob").powerCut();
    cluster.run(15);

    cluster.machine("alice").restart(30);
    cluster.run(5);
    cluster.machine("alice").start();
    cluster.run(120);

    assertEquals(List.of("alice"), hosts(DATA));
    assertEquals(List.of(), obstacles("alice"));
  }

  @Test
  void ownerMayChangeItsServicesButNotItsStorageWhileTheStandbyIsSilent() {
    start("alice bob", DATA);
    Machine alice = cluster.machine("alice");
    cluster.machine("bob").powerCut();
    cluster.run(15);
    Group otherService = World.group("alice", "Filesystem::/dev/sdb::/data", "mail");
    Group moreStorage = World.group("alice", "Filesystem::/dev/sdb::/data", "LVM::vg", "web");

    String refusal = alice.requestReload(List.of(moreStorage), alice.moment()).orElseThrow();
    assertEquals(Optional.empty(), alice.requestReload(List.of(otherService), alice.moment()));
    cluster.run(15);

    assertTrue(refusal.contains("bob is silent"), refusal);
    assertTrue(alice.scripts().runsAll(otherService.name()));
    assertEquals(List.of(), obstacles("alice"));
  }

  @Test
  void networkFileSystemFailsOverByItself() {
    Group share = World.group("alice", "Filesystem::files:/share::/data::nfs", "web");
    start("alice bob", share);

    cluster.machine("alice").powerCut();
    cluster.run(30);

    assertEquals(List.of("bob"), hosts(share));
  }
}
