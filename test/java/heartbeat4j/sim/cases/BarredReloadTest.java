package heartbeat4j.sim.cases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.protocol.node.InterruptingReload;
import heartbeat4j.sim.members.AbstractEditedClusterTest;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Operation;
import heartbeat4j.sim.world.World;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A reload stops no service while its node may start nothing new. */
@Tag("slow")
class BarredReloadTest extends AbstractEditedClusterTest {
  private static final String LOADED = "alice 192.0.2.10 LVM::data db::small; alice mail";

  /** These edits keep the names of the groups. */
  private static final List<String> REPLACING =
      List.of(
          "alice 192.0.2.10 LVM::data db::large; alice mail",
          "alice 192.0.2.10 LVM::other db::small; alice mail",
          "alice 192.0.2.10 db::small; alice mail",
          "alice 192.0.2.10 LVM::data LVM::logs db::small; alice mail");

  private static final List<String> RENAMING =
      List.of(
          "alice 192.0.2.11 LVM::data db::small; alice mail",
          "alice 192.0.2.10 LVM::data db::small; alice postfix",
          "alice 192.0.2.10 LVM::data; alice mail db::large");

  private static final List<String> MOVING =
      List.of("alice 192.0.2.10 LVM::data db::small; bob mail");

  private static final List<String> HARMLESS =
      List.of(
          "alice 192.0.2.10 LVM::data; alice mail",
          "alice 192.0.2.10 LVM::data db::small",
          "alice 192.0.2.10 LVM::data; alice mail; alice web",
          "alice 192.0.2.10 LVM::data db::small mail web");

  private static final String NEW_GROUP_NAME =
      "alice 192.0.2.10 LVM::data db::small; alice 192.0.2.11 mail";

  /** Why alice may start nothing new, and the words that the refusal has for it. */
  enum Bar {
    FENCING_FAILS("alice bob fence", "ha fence-confirm bob"),
    FENCING_FAILS_WITH_QUORUM("alice bob carol fence", "ha fence-confirm bob"),
    PEER_RECEIVES_NOTHING("alice bob fence", "bob does not exchange heartbeats"),
    MEMBERS_CHANGE("alice bob", "a change of the members"),
    WAIT_FOR_ALL("alice bob fence wait_for_all", "still waiting for the other nodes");

    final String file;
    final String cause;

    Bar(String file, String cause) {
      this.file = file;
      this.cause = cause;
    }
  }

  @ParameterizedTest
  @EnumSource
  void reloadThatNeedsAStartIsRefusedUntilStartsArePossible(Bar bar) {
    impose(bar);

    for (List<String> edits : List.of(REPLACING, RENAMING, MOVING)) {
      for (String edit : edits) {
        String refusal = requestReload(edit).orElse("accepted: " + edit);
        assertTrue(refusal.contains(bar.cause), refusal);
      }
    }

    assertEquals(List.of(), stopped());
    lift(bar);
    assertEquals(Optional.empty(), requestReload(RENAMING.getFirst()));
    assertTakesEffect(RENAMING.getFirst());
  }

  @ParameterizedTest
  @EnumSource
  void reloadThatNeedsNoStartIsAcceptedAndStopsOnlyWhatItRemoves(Bar bar) {
    for (String edit : HARMLESS) {
      impose(bar);

      assertEquals(Optional.empty(), requestReload(edit), edit);
      cluster.run(20);

      assertEquals(List.of(), stopped().stream().filter(edit::contains).toList(), edit);
    }
  }

  @Test
  void newGroupNameIsRefusedOnlyIfItNeedsTheVotesOfAMajority() {
    impose(Bar.FENCING_FAILS_WITH_QUORUM);
    assertTrue(requestReload(NEW_GROUP_NAME).isPresent());

    impose(Bar.FENCING_FAILS);
    assertEquals(Optional.empty(), requestReload(NEW_GROUP_NAME));
    cluster.run(20);
    assertEquals(List.of(), stopped());
  }

  /** As after a fault that follows the daemon's check, or a crash with the edit on disk. */
  @ParameterizedTest
  @EnumSource
  void loadedChangeOfALineWaitsUntilStartsArePossible(Bar bar) {
    for (String edit : REPLACING) {
      impose(bar);

      alice().reload(lines(edit));
      cluster.run(20);

      assertEquals(List.of(), stopped(), edit);
      lift(bar);
      assertTakesEffect(edit);
    }
  }

  @Test
  void daemonThatCrashesWithAChangedArgumentOnDiskStopsNothing() {
    String edit = REPLACING.getFirst();
    impose(Bar.FENCING_FAILS);

    alice().crashDaemon();
    alice().reload(lines(edit));
    alice().start();
    cluster.run(40);

    assertEquals(List.of(), stopped());
    lift(Bar.FENCING_FAILS);
    assertTakesEffect(edit);
  }

  @Test
  void reloadWaitsForAPeerThatHasJustFailed() {
    start("alice bob fence", lines(LOADED).toArray(Group[]::new));
    cluster.machine("bob").powerCut();

    Optional<String> refusal = alice().requestReload(lines(REPLACING.getFirst()), alice().moment());

    assertTrue(refusal.orElseThrow().contains("bob does not acknowledge"), refusal.get());
    assertEquals(Optional.empty(), requestReload(REPLACING.getFirst()), "bob has been fenced");
  }

  private void impose(Bar bar) {
    start(bar.file, lines(LOADED).toArray(Group[]::new));
    cluster.world().fences().orElseThrow().injectFailure(/* hangs= */ false, Integer.MAX_VALUE);
    switch (bar) {
      case FENCING_FAILS, FENCING_FAILS_WITH_QUORUM -> cluster.machine("bob").powerCut();
      case PEER_RECEIVES_NOTHING -> cluster.world().network().cut(0, 1, 0, Long.MAX_VALUE);
      case MEMBERS_CHANGE -> reload("alice bob witness:carol", "alice");
      case WAIT_FOR_ALL -> {
        cluster.machine("bob").powerCut();
        alice().crashDaemon();
        alice().start();
      }
    }
    cluster.run(10);
  }

  private void lift(Bar bar) {
    switch (bar) {
      case FENCING_FAILS, FENCING_FAILS_WITH_QUORUM, WAIT_FOR_ALL ->
          alice().submitCommand(new OperatorCommand.ConfirmFence(name("bob")));
      case PEER_RECEIVES_NOTHING -> cluster.world().network().heal();
      case MEMBERS_CHANGE ->
          List.of("bob", "carol").forEach(it -> reload("alice bob witness:carol", it));
    }
  }

  /** Waits as the daemon does; a refusal that outlasts this wait is final. */
  private Optional<String> requestReload(String edit) {
    Moment requestedAt = alice().moment();
    cluster.run(InterruptingReload.WAIT.toSeconds());
    return alice().requestReload(lines(edit), requestedAt);
  }

  private void assertTakesEffect(String edit) {
    List<Group> file = lines(edit);
    cluster.world().others(alice()).forEach(it -> it.reload(file));
    assertTrue(cluster.await(60, () -> file.stream().allMatch(this::runs)), edit);
  }

  private boolean runs(Group line) {
    return cluster.hosts(line).stream().anyMatch(it -> it.scripts().runsAll(line.name()));
  }

  private List<String> stopped() {
    return operations.stream()
        .filter(Operation.Script.class::isInstance)
        .map(Operation.Script.class::cast)
        .filter(it -> it.verb() == Verb.STOP)
        .map(Operation.Script::resource)
        .map(Resource::text)
        .toList();
  }

  private Machine alice() {
    return cluster.machine("alice");
  }

  private static List<Group> lines(String file) {
    // With quorum, only a node that runs a group is fenced.
    return Arrays.stream((file + "; bob queue").split("; "))
        .map(line -> line.split(" "))
        .map(words -> World.group(words[0], Arrays.copyOfRange(words, 1, words.length)))
        .toList();
  }
}
