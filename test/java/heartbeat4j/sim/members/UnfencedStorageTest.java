package heartbeat4j.sim.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.MemberObstacle.Kind;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.sim.faults.Cuts;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.SimulatedScripts.InjectedFailure;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Silence never releases exclusive storage. */
class UnfencedStorageTest extends AbstractEditedClusterTest {
  private static final String DISK_NAME = "Filesystem::/dev/sdb::/data";
  private static final Group DATA = World.group("alice", DISK_NAME, "web");
  private static final InjectedFailure STUCK = new InjectedFailure(1000, true, false);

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
  void silentOwnerCannotBeRemovedFromTheNodesOfItsStorage() {
    start("alice bob carol", DATA);
    Machine bob = cluster.machine("bob");
    cluster.machine("alice").pause();
    cluster.run(15);
    Group withoutAlice = World.group("bob,carol", "Filesystem::/dev/sdb::/data", "web");

    String refusal = bob.requestReload(List.of(withoutAlice), bob.moment()).orElseThrow();

    assertTrue(refusal.contains("ha fence-confirm alice"), refusal);
  }

  @ParameterizedTest
  @ValueSource(strings = {"alice bob carol quorum_off", "alice bob carol"})
  void shutdownThatWasFollowedByAnUnseenReturnReleasesNothing(String file) {
    start(file, DATA);
    cluster.machine("carol").shutdown();
    cluster.run(15);
    cut("bob", "carol");
    cluster.machine("carol").start();
    cluster.run(30);

    moveTo("carol");
    cluster.run(15);
    cluster.machine("carol").pause();
    cluster.run(60);

    assertEquals(List.of("alice"), hosts(DATA));
  }

  @Test
  void moveIsRefusedWhileASilentNodeMayRegardItsTargetAsOff() {
    start("alice bob carol quorum_off", DATA);
    cluster.machine("bob").shutdown();
    cluster.run(15);
    cluster.machine("carol").powerCut();
    cluster.machine("bob").start();
    cluster.run(30);

    moveTo("bob");
    cluster.run(15);
    assertEquals(List.of("alice"), hosts(DATA));

    cluster.machine("alice").submitCommand(new OperatorCommand.ConfirmFence(name("carol")));
    moveTo("bob");
    cluster.run(15);
    assertEquals(List.of("bob"), hosts(DATA));
  }

  @Test
  void diskThatAReloadMovesToAnotherGroupWaitsForItsStop() {
    Group logs = World.group("bob", "LVM::logs", "mail");
    start("alice bob", DATA, logs);
    List<Group> moved =
        List.of(World.group("alice", "web"), World.group("bob", "LVM::logs", DISK_NAME, "mail"));
    cluster.machine("alice").scripts().injectFailure(DISK_NAME, Verb.STOP, STUCK);

    cluster.machine("alice").reload(moved);
    cluster.machine("bob").reload(moved);
    cluster.run(2);
    cut("alice", "bob");
    cluster.run(60);

    assertEquals(List.of("alice"), mounts());

    confirmAliceOff("bob");
    assertEquals(List.of("bob"), mounts());
  }

  @Test
  void restartedOwnerStartsNoDiskThatWasAddedToItsFile() {
    Group logs = World.group("bob", "LVM::logs", "mail");
    start("alice bob", DATA, logs);
    Machine bob = cluster.machine("bob");
    cut("alice", "bob");
    bob.crashDaemon();

    bob.edit(parse("alice bob"), List.of(World.group("bob", "LVM::logs", "mail", DISK_NAME)));
    bob.start();
    cluster.run(60);

    assertEquals(List.of("alice"), mounts());
  }

  @Test
  void restartedOwnerStartsNoDiskThatAReloadAdds() {
    Group logs = World.group("bob", "LVM::logs", "mail");
    start("alice bob", DATA, logs);
    Machine bob = cluster.machine("bob");
    cut("alice", "bob");
    bob.crashDaemon();
    bob.start();
    cluster.run(60);

    bob.reload(List.of(World.group("bob", "LVM::logs", "mail", DISK_NAME)));
    cluster.run(60);

    assertEquals(List.of("alice"), mounts());
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1, false", "1, true"})
  void diskThatWasMovedInMaintenanceStaysOnASilentNode(int firstMoved, boolean restarts) {
    Group line = World.group("alice", "web", DISK_NAME);
    start("alice bob", line);
    Machine alice = cluster.machine("alice");
    setMaintenance(true);
    for (int index = 1; index >= firstMoved; index--) {
      alice.scripts().crash(line.name(), index, /* forGood= */ false);
    }
    cluster.machine("bob").scripts().startByHand(new ResourceSlot(line, 1));
    cut("alice", "bob");
    if (restarts) {
      alice.crashDaemon();
      alice.start();
    }
    cluster.run(30);

    setMaintenance(false);
    cluster.run(60);

    assertEquals(List.of("bob"), mounts());
    assertEquals(List.of(Kind.STORAGE_UNRELEASED), obstacles("alice"));
  }

  @Test
  void ownerRestartsAServiceAfterMaintenanceWhileTheStandbyIsSilent() {
    start("alice bob", DATA);
    setMaintenance(true);
    cluster.machine("alice").scripts().crash(DATA.name(), 1, /* forGood= */ false);
    cluster.machine("bob").powerCut();
    cluster.run(30);

    setMaintenance(false);
    cluster.run(30);

    assertTrue(cluster.machine("alice").scripts().runsAll(DATA.name()));
  }

  @Test
  void stallsOfTheOwnerNeedNoOperatorAfterTheStandbyHasShutDown() {
    start("alice bob", DATA);
    cluster.machine("bob").shutdown();
    cluster.run(15);

    for (int stall = 0; stall < 2; stall++) {
      cluster.machine("alice").pause();
      cluster.run(20);
      cluster.machine("alice").resume();
      cluster.run(60);

      assertEquals(List.of("alice"), hosts(DATA));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"bob carol", "bob carol witness:alice"})
  void removalOfAHungOwnerReleasesNothing(String file) {
    start("alice bob carol", DATA);
    cluster.machine("alice").pause();
    cluster.run(30);

    cluster.renameOwner(name("alice"), name("bob"));
    load(file, "bob", "carol");
    assertEquals(List.of("alice"), mounts());
    assertTrue(obstacles("bob").contains(Kind.NODE_UNACCOUNTED));

    confirmAliceOff("bob");
    assertEquals(1, mounts().size());
  }

  @Test
  void networkFileSystemFailsOverByItself() {
    Group share = World.group("alice", "Filesystem::files:/share::/data::nfs", "web");
    start("alice bob", share);

    cluster.machine("alice").powerCut();
    cluster.run(30);

    assertEquals(List.of("bob"), hosts(share));
  }

  private void moveTo(String node) {
    cluster
        .machine("alice")
        .submitCommand(new OperatorCommand.Move(DATA.name(), name(node), Duration.ZERO, ""));
  }

  private void cut(String one, String other) {
    Cuts.partition(cluster.world(), List.of(cluster.machine(one)), List.of(cluster.machine(other)));
  }

  private void setMaintenance(boolean on) {
    long seconds = cluster.world().wallSeconds();
    cluster
        .machine("alice")
        .submitCommand(
            new OperatorCommand.Administer(
                AdminSetting.Kind.MAINTENANCE, "", on, Optional.empty(), "root", seconds));
    cluster.run(2);
  }

  /** The hosts that have the disk mounted, under whichever line. */
  private List<String> mounts() {
    return cluster.world().machines().stream()
        .filter(it -> it.scripts().runs(new ResourceSlot(DATA, 0)))
        .map(it -> it.name().text())
        .toList();
  }
}
