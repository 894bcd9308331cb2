package heartbeat4j.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.tools.remote.NodeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code ha node} and {@code ha key rotate} refuse, discard, and report after a signal. */
class MemberCommandsTest {
  private static final List<String> STATE = List.of("members", "admin_state", "takeover_wait");

  @TempDir Path root;
  private InProcessCluster cluster;
  private InProcessCluster.Host alice;
  private InProcessCluster.Host bob;
  private InProcessCluster.Host carol;
  private CommandProgress progress;
  private String report = "";

  @BeforeEach
  void startPair() {
    cluster = new InProcessCluster(root);
    alice = cluster.host("alice");
    bob = cluster.host("bob");
    carol = cluster.host("carol");
    cluster.startWith(List.of("alice", "bob"));
  }

  @ParameterizedTest
  @CsvSource({
    "alice, ha.cf, debug 1",
    "bob, ha.cf, ucast lan7 198.51.100.16",
    "alice, haresources, bob 198.51.100.101/24/lan7",
    "bob, authkeys, 7 sha1 planted7planted7planted7"
  })
  void editThatIsNotLoadedIsRefusedUntilItIsApplied(String node, String file, String line) {
    cluster.host(node).append(file, line);

    for (Consumer<Coordinator> command :
        List.<Consumer<Coordinator>>of(this::addCarol, this::rotate)) {
      String message = assertRefused("not loaded", command);
      assertTrue(message.contains(node + ": ") && message.contains(file), message);
      assertFalse(message.contains("planted"), message);
    }

    cluster.run(node, it -> new ConfigDistribution(it).run());
    cluster.run("alice", this::addCarol);
    assertTrue(carol.loaded.get(file).contains(line));
  }

  @Test
  void removalNeitherLoadsNorCopiesAnEdit() {
    cluster.run("alice", this::addCarol);
    alice.append("ha.cf", "debug 1");
    assertRefused("+ debug 1", this::removeCarol);
    alice.tryReload();
    assertRefused("bob: its ha.cf differs from that of alice", this::removeCarol);

    cluster.run("alice", it -> new NodeRemoval(it, "carol", true).run());

    assertTrue(bob.loaded.get("ha.cf").contains("debug 1"));
  }

  @Test
  void commentsAndLinesOfTheNewNodeAreNoUnrelatedEdit() {
    alice.append("ha.cf", "# third site\nnode carol\nucast lan7 " + carol.address);
    bob.append("haresources", "# a remark");

    cluster.run("alice", this::addCarol);

    assertEquals(List.of("alice", "bob", "carol"), bob.members());
  }

  @Test
  void propagateDoesNotLoadAnEditOfHaresources() {
    List.of(alice, bob).forEach(it -> it.append("haresources", "bob 198.51.100.101/24/lan7"));

    assertRefused(
        "haresources has an edit",
        it -> new ConfigDistribution(it, ConfigDistribution.Mode.PROPAGATE).run());
  }

  @Test
  void decidingVoterIsNotRemoved() {
    cluster.run("alice", this::addCarol);

    cluster.confirmation = () -> carol.removalObstacle = Optional.of("alice would stop");
    assertRefused("if carol stopped, alice would stop", this::removeCarol);

    cluster.confirmation = () -> {};
    carol.removalObstacle = Optional.empty();
    bob.firewalled = true;
    assertRefused("bob receives no heartbeats from alice", this::removeCarol);
  }

  @Test
  void nodeBelowTheVersionFloorIsNeitherAddedNorRemovedAsDead() {
    carol.version = "4.4.0 (heartbeat4j)";
    assertRefused("carol: it has version 4.4.0", this::addCarol);

    carol.version = "4.5.0 (heartbeat4j)";
    cluster.run("alice", this::addCarol);
    carol.disableAndStop();
    carol.version = "4.4.0 (heartbeat4j)";
    assertRefused("carol: it has version 4.4.0", this::removeCarol);
  }

  @Test
  void removedHostKeepsOnlyItsIdentity() throws IOException {
    cluster.run("alice", this::addCarol);
    storeState(carol, "alice bob carol");

    cluster.run("alice", this::removeCarol);

    assertEquals(List.of("hb_generation"), stateOf(carol));
  }

  @Test
  void failedRemovalKeepsTheStateAndARepeatedOneDiscardsWhatIsLeft() throws IOException {
    cluster.run("alice", this::addCarol);
    storeState(carol, "alice bob carol");
    bob.refusals.add(new ControlResult.Refused("no", false));
    assertThrows(NodeException.class, () -> cluster.run("alice", this::removeCarol));
    assertTrue(stateOf(carol).containsAll(STATE));
    cluster.run("alice", this::removeCarol);
    storeState(carol, "alice bob carol");

    cluster.run("alice", this::removeCarol);

    assertEquals(List.of("hb_generation"), stateOf(carol));
  }

  @ParameterizedTest
  @ValueSource(strings = {"carol dave", "alice carol erin"})
  void newNodeDiscardsTheStateOfItsFormerCluster(String members) throws IOException {
    storeState(carol, members);

    cluster.run("alice", this::addCarol);

    assertEquals(List.of("hb_generation"), stateOf(carol));
  }

  @Test
  void newClusterDiscardsTheStateOfAFormerOne() throws IOException {
    bob.disableAndStop();
    alice.disableAndStop();
    storeState(carol, "carol dave");

    cluster.run("carol", InProcessCluster.init("carol"));

    assertEquals(List.of("hb_generation"), stateOf(carol));
  }

  @Test
  void newNodeDiscardsTheReplicationRecordOfItsFormerCluster() throws IOException {
    storeState(carol, "carol dave");
    carol.write("haresources", "rw-r--r--", "carol primary::postgresql::15/main\n");
    Files.writeString(carol.paths.state().resolve("replication-postgresql-15-main"), "id 1\n");

    cluster.run("alice", coordinator -> new NodeAddition(coordinator, "carol", false, true).run());

    assertEquals(List.of("hb_generation"), stateOf(carol));
  }

  @Test
  void memberThatReturnsKeepsItsState() throws IOException {
    cluster.run("alice", this::addCarol);
    carol.disableAndStop();
    Files.delete(carol.path("authkeys"));
    storeState(carol, "bob carol dave");
    assertRefused("remembers a cluster with dave", this::addCarol);
    storeState(carol, "alice bob carol");

    cluster.run("alice", this::addCarol);

    assertTrue(stateOf(carol).containsAll(STATE));
  }

  @Test
  void signalBeforeTheFirstChangeChangesNothing() {
    observeProgress();
    cluster.confirmation = () -> report = progress.interrupt("ha key rotate");

    assertThrows(CancellationException.class, () -> cluster.run("alice", this::rotate));

    assertEquals("interrupted; nothing was changed", report);
    assertEquals(alice.loaded, alice.onDisk());
  }

  @Test
  void signalThatEndsTheConnectionIsReportedAndRollsNothingBack() {
    observeProgress();
    cluster.afterChange =
        () -> {
          if (bob.read("ha.cf").contains("carol")) {
            report = progress.interrupt("ha node add carol");
            throw new NodeException(NodeException.Kind.UNREACHABLE, "connection lost");
          }
        };

    assertThrows(CancellationException.class, () -> cluster.run("alice", this::addCarol));

    assertEquals(
        """
        interrupted; the change may be incomplete. So far:
          alice has written ha.cf
          bob may have written ha.cf
        to complete it, run the command again: ha node add carol\
        """,
        report);
    assertTrue(alice.read("ha.cf").contains("carol"));
    cluster.afterChange = () -> {};
    cluster.run("alice", this::addCarol);
    assertEquals(alice.loaded, bob.loaded);
    assertEquals(alice.loaded, carol.loaded);
  }

  @Test
  void commandLineCanBePastedIntoAShell() {
    assertEquals(
        "sudo ha init alice --resource 'a b'\\''c'",
        ClusterCommand.formatCommandLine(List.of("init", "alice", "--resource", "a b'c"), true));
  }

  private void observeProgress() {
    cluster.decorator = it -> progress = new CommandProgress(it, Duration.ZERO);
  }

  private static void storeState(InProcessCluster.Host host, String members) throws IOException {
    Path directory = Files.createDirectories(host.paths.state());
    for (String name : STATE) {
      Files.writeString(directory.resolve(name), "list 1 0 " + members + "\n");
    }
    Files.writeString(directory.resolve("hb_generation"), "7\n");
  }

  private static List<String> stateOf(InProcessCluster.Host host) throws IOException {
    try (Stream<Path> files = Files.list(host.paths.state())) {
      return files.filter(Files::isRegularFile).map(it -> it.getFileName().toString()).toList();
    }
  }

  private void addCarol(Coordinator coordinator) {
    new NodeAddition(coordinator, "carol", false, false).run();
  }

  private void removeCarol(Coordinator coordinator) {
    new NodeRemoval(coordinator, "carol", false).run();
  }

  private void rotate(Coordinator coordinator) {
    new KeyRotation(coordinator).run();
  }

  /** The command must fail with this message, and leave all files and daemons as they were. */
  private String assertRefused(String message, Consumer<Coordinator> command) {
    Object before = filesOfAllHosts();
    NodeException failure = assertThrows(NodeException.class, () -> cluster.run("alice", command));
    assertTrue(failure.getMessage().contains(message), failure::getMessage);
    assertEquals(before, filesOfAllHosts());
    return failure.getMessage();
  }

  private Object filesOfAllHosts() {
    return cluster.hosts.values().stream().map(it -> List.of(it.onDisk(), it.loaded)).toList();
  }
}
