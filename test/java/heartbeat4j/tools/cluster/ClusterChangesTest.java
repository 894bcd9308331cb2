package heartbeat4j.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.tools.cluster.ConfigDistribution.Mode;
import heartbeat4j.tools.remote.NodeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the cluster-wide commands copy, refuse and roll back. */
class ClusterChangesTest {
  @TempDir Path root;
  private InProcessCluster cluster;
  private InProcessCluster.Host alice;
  private InProcessCluster.Host bob;
  private InProcessCluster.Host carol;

  @BeforeEach
  void createPairFromAnotherHost() {
    cluster = new InProcessCluster(root);
    alice = cluster.host("alice");
    bob = cluster.host("bob");
    carol = cluster.host("carol");
    cluster.run("carol", InProcessCluster.init("alice", "bob"));
    cluster.events.clear();
  }

  @Test
  void applyCopiesNamedFilesWithTheirModesAndNothingElse() {
    List<String> scripts = List.of("resource.d/a$(b);'c", "resource.d/OCF");
    scripts.forEach(it -> alice.write(it, "rwxr-x---", "#!/bin/sh\n# \377\n"));
    alice.write("conf/OCF/Mine/db", "rw-------", "port=1\n");
    alice.write("conf/web.cf", "rw-r--r--", "checktimeout=3\n");
    alice.write("unnamed", "rw-r--r--", "");
    alice.append("haresources", "bob a$(b);'c OCF::Mine::db director::web.cf");

    cluster.run("alice", it -> new ConfigDistribution(it, Mode.FORCE).run());

    Stream.concat(scripts.stream(), Stream.of("conf/OCF/Mine/db", "conf/web.cf"))
        .forEach(it -> assertEquals(alice.file(it), bob.file(it), it));
    assertFalse(bob.file("unnamed").exists());
    assertEquals(List.of("reload bob", "reload alice"), cluster.events);
  }

  @Test
  void linkedFileIsReplacedAtItsTargetAndBackedUp() throws IOException {
    String before = bob.read("ha.cf");
    Path target = Files.move(bob.path("ha.cf"), root.resolve("managed"));
    Files.createSymbolicLink(bob.path("ha.cf"), target);
    alice.append("ha.cf", "debug 1");

    cluster.run("alice", this::apply);

    assertEquals(alice.read("ha.cf"), Files.readString(target));
    try (Stream<Path> backups = Files.list(bob.paths.state().resolve("config/backup"))) {
      assertEquals(before, Files.readString(backups.findFirst().orElseThrow().resolve("ha.cf")));
    }
  }

  @Test
  void dryRunShowsDifferencesWithoutSecretsAndChangesNothing() {
    alice.append("ha.cf", "env DB_PASSWORD=planted1\ndebug 1");
    alice.append("authkeys", "2 sha1 planted2planted2planted2");

    cluster.run("alice", it -> new ConfigDistribution(it, Mode.DRY_RUN).run());

    assertTrue(cluster.output.toString().contains("\n  + debug 1\n"));
    assertFalse(cluster.output.toString().contains("planted"), cluster.output::toString);
    assertEquals(bob.loaded, bob.onDisk());
    assertEquals(List.of(), cluster.events);
  }

  @Test
  void refusedReloadRestoresThePeersAndKeepsTheEdit() {
    alice.write("resource.d/web", "rwxr-xr-x", "#!/bin/sh\n");
    alice.append("haresources", "bob web");
    alice.refusals.add(new ControlResult.Refused("no", false));

    assertRefused("alice: the reload was refused: no", this::apply);
    assertTrue(bob.file("resource.d/web").exists(), "bob needs the script for the stop");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ha.cf|deadtme 5|bob: ha.cf:",
        "ha.cf|node carol|ha node add carol",
        "haresources|bob no-such-script|--force",
        "haresources|bob 198.51.100.1000|haresources:3"
      })
  void applyRefusesAMistake(String file, String line, String message) {
    alice.append(file, line);
    assertRefused(message, this::apply);
  }

  @Test
  void keyThatWouldSplitTheClusterIsRefused() {
    alice.write("authkeys", "rw-------", InitialFiles.newKeys());

    assertRefused("ha key rotate", this::apply);
    assertRefused("split the cluster", it -> new KeyRotation(it).run());
  }

  @Test
  void secondOperatorIsRefusedWhileTheFirstIsAsked() {
    cluster.confirmation = () -> assertRefused("another ha command", this::apply);

    cluster.run("bob", it -> new KeyRotation(it).run());

    assertTrue(alice.read("authkeys").contains("auth 2"));
  }

  @Test
  void editDuringTheQuestionIsNotOverwritten() {
    alice.append("ha.cf", "debug 1");
    cluster.confirmation = () -> bob.append("ha.cf", "debug 2");

    assertThrows(NodeException.class, () -> cluster.run("alice", this::apply));

    assertTrue(bob.read("ha.cf").endsWith("debug 2\n"));
    assertEquals(List.of(), cluster.events);
  }

  @Test
  void propagateGivesANewNodeOnlyHaCfAndAuthkeys() throws IOException {
    bob.disableAndStop();
    for (String file : ClusterNode.THREE_FILES) {
      Files.delete(bob.path(file));
    }

    cluster.run("alice", it -> new ConfigDistribution(it, Mode.PROPAGATE).run());

    assertEquals(
        Map.of("ha.cf", alice.read("ha.cf"), "authkeys", alice.read("authkeys"), "haresources", ""),
        bob.onDisk());
    assertEquals(List.of(alice), cluster.running());
  }

  @Test
  void existingFilesAndRunningClustersAreNotOverwritten() {
    carol.write("ha.cf", "rw-r--r--", "node carol\n");

    assertRefused("carol: its own ha.cf would be replaced", InProcessCluster.init("carol"));
    assertRefused("carol: its own ha.cf would be replaced", this::addCarol);
    assertRefused(
        "already runs",
        it -> new ClusterCreation(it, InProcessCluster.files(List.of("bob")), true).run());
  }

  @Test
  void storageIsNotStartedWithoutFencingButItsFilesCanBeWritten() throws IOException {
    bob.disableAndStop();
    InitialFiles files = InProcessCluster.files(List.of("bob", "carol"), "drbddisk::r0");
    Consumer<Coordinator> write =
        it ->
            new ClusterCreation(it, files, false)
                .writeTo(root.resolve("out"), alice.network(), alice.inspection);

    assertRefused("storage needs fencing", it -> new ClusterCreation(it, files, false).run());
    cluster.run("alice", write);

    String haCf = Files.readString(root.resolve("out/ha.cf"));
    assertTrue(haCf.contains("deadtime 30\n"), haCf);
    assertTrue(haCf.contains("monitor drbddisk timeout=40s\n"), haCf);
    assertFalse(carol.file("ha.cf").exists());
    assertRefused("authkeys would be replaced", write);
  }

  @ParameterizedTest
  @CsvSource({
    "on, start carol reload bob reload alice",
    "off, reload bob reload alice start carol"
  })
  void newNodeStartsFirstOnlyIfItNeedsAMajority(String quorum, String order) {
    alice.append("ha.cf", "quorum " + quorum);
    cluster.run("alice", this::apply);
    cluster.events.clear();
    bob.refusals.add(new ControlResult.Refused("busy", true));

    cluster.run("alice", this::addCarol);

    assertEquals(order, String.join(" ", cluster.events));
  }

  @Test
  void nodeWithoutAFenceDeviceDoesNotJoinAFencedCluster() {
    alice.append("ha.cf", "fence_agent alice /bin/true ip=a\nfence_agent bob /bin/true ip=b");

    assertRefused("carol", this::addCarol);
  }

  @Test
  void refusedAdditionStopsTheNewNode() {
    bob.refusals.add(new ControlResult.Refused("no", false));
    assertRefused("bob: the reload was refused", this::addCarol);
  }

  @Test
  void nodeCanRemoveItselfAndBeAddedAgain() {
    cluster.run("alice", it -> new NodeRemoval(it, "alice", false).run());

    assertEquals(List.of("stop alice", "reload bob"), cluster.events);
    assertTrue(bob.read("haresources").contains("\nbob 198"));
    assertRefused("run the command on a member", this::apply);
    cluster.run("bob", it -> new NodeAddition(it, "alice", false, false).run());
    assertEquals(bob.loaded, alice.loaded);
  }

  @Test
  void unreachableNodeIsRemovedOnlyIfItIsDead() {
    cluster.losing = Set.of("bob");
    assertRefused("still sends heartbeats", it -> new NodeRemoval(it, "bob", false).run());
    bob.disableAndStop();

    cluster.run("alice", it -> new NodeRemoval(it, "bob", false).run());

    assertEquals(List.of("alice"), alice.members());
    assertFalse(alice.read("ha.cf").contains("198.51.100.6"));
  }

  @Test
  void hostThatIsNoMemberIsNotStopped() {
    cluster.run("alice", it -> new NodeRemoval(it, "carol", false).run());
    assertEquals(List.of(), cluster.events);
  }

  @Test
  void nodeThatRefusesTheLoginIsNotDead() {
    alice.firewalled = true;
    bob.refusesLogin = true;

    assertRefused("bob may still run groups", this::removeBob);
  }

  @Test
  void repeatedRemovalRetiresANodeThatWasOnlyCutOff() {
    alice.firewalled = true;
    cluster.losing = Set.of("bob");
    assertThrows(NodeException.class, () -> cluster.run("alice", this::removeBob));
    assertEquals(List.of("alice"), alice.members());
    cluster.losing = Set.of();

    cluster.run("alice", this::removeBob);

    assertEquals(List.of(alice), cluster.running());
    assertFalse(bob.file("ha.cf").exists());
  }

  @Test
  void hostWithAnotherKeyIsNotRetired() {
    carol.write("ha.cf", "rw-r--r--", "node alice bob carol\n");
    carol.write("authkeys", "rw-------", InitialFiles.newKeys());

    cluster.run("alice", it -> new NodeRemoval(it, "carol", false).run());

    assertEquals(List.of(), cluster.events);
  }

  @Test
  void closedPortIsFoundBeforeAnyStart() {
    carol.firewalled = true;

    assertRefused("open UDP port 694 in the firewall", this::addCarol);
    bob.disableAndStop();
    assertRefused("carol: packets from bob do not arrive", InProcessCluster.init("bob", "carol"));
  }

  @Test
  void newNodeIsStoppedIfAMemberGetsNoHeartbeatsFromIt() {
    bob.firewalled = true;

    assertFails("firewall", this::addCarol);

    assertEquals(List.of(alice, bob), cluster.running());
    bob.firewalled = false;
    cluster.run("alice", this::addCarol);
    assertEquals(alice.loaded, carol.loaded);
  }

  @ParameterizedTest
  @CsvSource({"OCF::Mine::db, conf/OCF/Mine/db", "floatip, floatip.conf"})
  void instanceOfAResourceChangesOnlyWhileItsGroupIsInactive(String resource, String file) {
    for (InProcessCluster.Host host : List.of(alice, bob)) {
      host.write(file, "rw-------", "ip_address=203.0.113.1\n");
      host.replace("haresources", "/lan7", "/lan7 " + resource);
    }
    alice.append(file, "# slow\ntimeout=20");
    cluster.run("alice", this::applyByForce);
    assertFalse(cluster.output.toString().contains("ha disable"));

    alice.replace(file, "113.1", "113.2");
    assertRefused("run ha disable --wait " + InProcessCluster.VIP, this::apply);

    cluster.groupState = GroupStatus.DISABLED;
    cluster.run("alice", this::applyByForce);
    assertFalse(cluster.output.toString().contains("ha disable"));
  }

  @ParameterizedTest
  @CsvSource({
    "fence_command SCRIPT",
    "fence_command /bin/true 192.0.2.6",
    "stonith_host * null bob"
  })
  void fenceDeviceIsInheritedOnlyByForce(String line) {
    alice.write("fence", "rwxr-xr-x", "#!/bin/sh\n");
    String script = alice.path("fence").toString();
    alice.append("ha.cf", line.replace("SCRIPT", script));

    assertEquals(1, reviewRisks().size());
    assertTrue(reviewRisks().getFirst().contains("wrong fence device"));
    bob.write("fence", "rwxr-xr-x", "#!/bin/sh\n# its own\n");
    bob.append("ha.cf", line.replace("SCRIPT", script));
    assertEquals(List.of(), reviewRisks());
  }

  /** Without validation, which depends on the fence programs of this machine. */
  private List<String> reviewRisks() {
    List<String> risks = new ArrayList<>();
    bob.disableAndStop();
    cluster.run(
        "alice",
        it -> {
          List<ClusterNode> nodes = it.lockAll(it.members());
          ConfigSource.all(it).offerTo(nodes);
          risks.addAll(new ChangeReview(it, nodes).run());
        });
    return risks;
  }

  @ParameterizedTest
  @CsvSource({"100.6, 100.66", "node alice, udpport 695;node alice", "ucast lan7, bcast lan7 #"})
  void changeThatLeavesNoLinkIsRefused(String from, String to) {
    alice.replace("ha.cf", from, to.replace(';', '\n'));

    assertRefused("alice: its heartbeats may no longer reach bob", this::apply);
  }

  @ParameterizedTest
  @CsvSource({"198.51.100., 192.0.2.", "ucast lan7, bcast lan7 #"})
  void unchangedLinkNeedsNoAddressOfThePeer(String from, String to) {
    List.of(alice, bob).forEach(it -> it.replace("ha.cf", from, to));
    alice.append("ha.cf", "debug 1");

    cluster.run("alice", this::apply);

    assertEquals(alice.loaded, bob.loaded);
  }

  @Test
  void addressOfANodeChangesInTwoSteps() {
    alice.append("ha.cf", "ucast lan7 198.51.100.16");
    cluster.run("alice", this::apply);
    bob.address = "198.51.100.16";
    alice.replace("ha.cf", "ucast lan7 198.51.100.6\n", "");

    cluster.run("alice", this::apply);

    assertEquals(alice.onDisk(), bob.loaded);
  }

  @Test
  void groupThatWasAlreadyDownFailsTheCommandAndKeepsTheDepartingNode() {
    String down = "group 198.51.100.100/24/lan7 is";
    cluster.groupState = GroupStatus.FAILED;
    alice.append("ha.cf", "debug 1");

    assertFails(down, this::apply);
    assertEquals(alice.onDisk(), bob.loaded);
    assertRefused(down, this::removeBob);
    bob.disableAndStop();
    assertRefused(down, this::removeBob);
    cluster.losing = Set.of("bob");
    assertFails(down, this::removeBob);
    assertEquals(List.of("alice"), alice.members());
  }

  @Test
  void editOnAPeerIsReplacedOnlyByForce() {
    alice.append("ha.cf", "debug 1");
    cluster.run("alice", this::apply);
    bob.append("ha.cf", "# unfinished");
    alice.append("ha.cf", "debug 2");

    assertRefused(bob.paths.state().resolve("config/backup").toString(), this::apply);
    cluster.run("alice", this::applyByForce);

    assertEquals(alice.onDisk(), bob.onDisk());
  }

  @Test
  void quorumOffIsCopiedOnlyByForce() {
    cluster.run("alice", this::addCarol);
    alice.append("ha.cf", "quorum off");

    assertRefused("left from an emergency", this::apply);
  }

  @Test
  void editThatWasMadeOnBothNodesNeedsNoForce() {
    alice.append("ha.cf", "debug 1");
    cluster.run("alice", this::apply);
    List.of(alice, bob).forEach(it -> it.append("ha.cf", "# on both"));
    alice.append("ha.cf", "# only here");

    cluster.run("alice", this::apply);

    assertEquals(alice.onDisk(), bob.onDisk());
  }

  @ParameterizedTest
  @CsvSource({
    "notify_master /bin/true --password=k7Qw9, rw-r-----",
    "notify_master /bin/true https://ops:k7Qw9@example.org/, rw-r-----",
    "notify_master /bin/true -p 6432 https://example.org:8443/, rw-r--r--",
    "#notify_master /bin/true --password=EXAMPLE, rw-r--r--"
  })
  void fileWithAPasswordBecomesPrivateOnAllNodes(String line, String mode) {
    alice.write("ha.cf", "rw-r--r--", alice.read("ha.cf") + line + "\n");

    cluster.run("alice", this::apply);

    List.of(alice, bob).forEach(it -> assertEquals(mode, it.file("ha.cf").mode()));
  }

  @Test
  void unansweredReloadIsNotRolledBack() {
    alice.append("ha.cf", "debug 1");
    bob.ignoresReloads = true;

    assertFails("all nodes have the new files", this::apply);

    assertEquals(alice.loaded, bob.onDisk());
  }

  private void removeBob(Coordinator coordinator) {
    new NodeRemoval(coordinator, "bob", false).run();
  }

  private void applyByForce(Coordinator coordinator) {
    new ConfigDistribution(coordinator, Mode.FORCE).run();
  }

  private void apply(Coordinator coordinator) {
    new ConfigDistribution(coordinator).run();
  }

  private void addCarol(Coordinator coordinator) {
    new NodeAddition(coordinator, "carol", false, false).run();
  }

  /** The command must fail with this message, and leave all files and daemons as they were. */
  private void assertRefused(String message, Consumer<Coordinator> command) {
    Supplier<Object> state =
        () -> cluster.hosts.values().stream().map(it -> List.of(it.onDisk(), it.loaded)).toList();
    Object before = state.get();
    assertFails(message, command);
    assertEquals(before, state.get());
  }

  private void assertFails(String message, Consumer<Coordinator> command) {
    NodeException failure = assertThrows(NodeException.class, () -> cluster.run("alice", command));
    assertTrue(failure.getMessage().contains(message), failure::getMessage);
  }
}
