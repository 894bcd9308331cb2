package heartbeat4j.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.protocol.model.message.ChangeSummary;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.step.LoadedChange;
import heartbeat4j.protocol.safety.resourcechange.ChangeComparison;
import heartbeat4j.tools.agent.NodeDirectory;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.cluster.ConfigDistribution.Mode;
import heartbeat4j.tools.cluster.InProcessCluster.Host;
import heartbeat4j.tools.remote.NodeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code ha apply} with offline and outdated nodes, its undo, and the privacy of its copies. */
class ApplyTest {
  private static final String LINE = "bob 198.51.100.101/24/lan7";

  @TempDir Path root;
  private InProcessCluster cluster;
  private Host alice;
  private Host bob;
  private Host carol;

  @BeforeEach
  void createHosts() {
    cluster = new InProcessCluster(root);
    alice = cluster.host("alice");
    bob = cluster.host("bob");
    carol = cluster.host("carol");
  }

  @Test
  void temporarilyRefusedReloadIsRepeated() {
    createPair(false);
    bob.refusals.add(new ControlResult.Refused("busy", true));
    alice.append("haresources", LINE);

    apply(alice);

    assertLoaded(alice.onDisk(), alice, bob);
  }

  @Test
  void missingScriptIsReportedOnce() {
    createPair(false);
    alice.append("haresources", LINE + " ngnix");

    apply(alice, Mode.FORCE);

    assertEquals(
        1,
        output().lines().filter(it -> it.contains("no executable script")).count(),
        this::output);
  }

  @Test
  void closingStatusIsThatOfTheNodeWhereTheCommandRuns() {
    createPair(false);
    bob.append("haresources", LINE);

    apply(bob);

    assertEquals("status of bob", output().lines().toList().getLast());
  }

  // ---- offline nodes ----

  @ParameterizedTest
  @CsvSource({"true, alice", "true, bob", "false, alice", "false, bob"})
  void skippedNodeCatchesUpWhereverTheCommandRuns(boolean fromInit, String repairOn) {
    createPair(fromInit);
    bob.powerOff();
    alice.append("haresources", LINE);
    alice.append("ha.cf", "script_timeout 10m");
    Map<String, String> wanted = alice.onDisk();

    assertRefused("nothing was changed; add --skip-offline", alice);
    apply(alice, Mode.SKIP_OFFLINE);
    assertTrue(output().endsWith("when it is back, run ha apply on alice\n"), this::output);
    assertTrue(output().contains("alice: haresources changes\n  + " + LINE), this::output);
    assertEquals(wanted, alice.loaded);
    bob.boot();
    apply(cluster.host(repairOn));

    assertLoaded(wanted, alice, bob);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ha.cf|node carol|node in ha.cf",
        "ha.cf|tiebreaker ping 198.51.100.1|count the votes",
        "ha.cf|fence_command /bin/true|fence_command in ha.cf",
        "ha.cf|wait_for_all on|wait_for_all in ha.cf",
        "ha.cf|bcast lan7|bcast in ha.cf",
        "ha.cf|keepalive 100ms|keepalive in ha.cf",
        "authkeys|2 sha1 0123456789abcdef0123|keys in authkeys"
      })
  void settingsThatTheOfflineNodeMustShareAreRefused(String file, String line, String reason) {
    createPair(false);
    bob.powerOff();
    alice.append(file, line);
    carol.off = true;

    assertRefused(reason, alice, Mode.SKIP_OFFLINE, Mode.FORCE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sharedSettingIsRefusedAlthoughItIsAlreadyLoaded(boolean byRestart) {
    createPair(true);
    bob.powerOff();
    alice.append("haresources", LINE);
    apply(alice, Mode.SKIP_OFFLINE);
    alice.append("ha.cf", "udpport 695");
    if (byRestart) {
      alice.powerOff();
      alice.boot();
    } else {
      alice.tryReload();
    }
    alice.append("ha.cf", "script_timeout 10m");

    assertRefused("udpport in ha.cf cannot change", alice, Mode.SKIP_OFFLINE, Mode.FORCE);
    assertRefused("do not start heartbeat on the offline node bob", alice, Mode.SKIP_OFFLINE);
    alice.replace("ha.cf", "udpport 695\n", "");
    apply(alice, Mode.SKIP_OFFLINE);

    assertLoaded(alice.onDisk(), alice);
  }

  @Test
  void firstChangeWarnsThatLoadedSettingsCannotBeChecked() {
    createPair(false);
    bob.powerOff();
    alice.append("ha.cf", "udpport 695");
    alice.tryReload();
    alice.append("ha.cf", "script_timeout 10m");

    apply(alice, Mode.SKIP_OFFLINE);

    assertTrue(output().contains("copy them there before heartbeat starts"), this::output);
  }

  @Test
  void onlyANodeThatIsOffIsSkipped() {
    createPair(true);
    bob.off = true;
    assertRefused("bob still sends heartbeats", alice, Mode.SKIP_OFFLINE, Mode.FORCE);
    bob.off = false;
    bob.disableAndStop();
    bob.refusesLogin = true;
    assertRefused("from bob, but its host may be up", alice, Mode.SKIP_OFFLINE);
    apply(alice, Mode.SKIP_OFFLINE, Mode.FORCE);
    bob.powerOff();
    alice.disableAndStop();
    assertRefused("no daemon runs", alice, Mode.SKIP_OFFLINE);
  }

  @Test
  void majorityMaySkipButAMinorityMayNot() {
    cluster.startWith(List.of("alice", "bob", "carol"));
    carol.powerOff();
    alice.append("haresources", LINE);

    apply(alice, Mode.SKIP_OFFLINE);

    assertLoaded(alice.onDisk(), alice, bob);
    bob.powerOff();
    assertRefused("needs a majority", alice, Mode.SKIP_OFFLINE);
  }

  @Test
  void parametersOfAnActiveResourceAreProtectedWithoutAPeer() {
    createPair(true);
    alice.write("floatip.conf", "rw-------", "ip_address=203.0.113.1\n");
    alice.replace("haresources", "/lan7", "/lan7 floatip");
    apply(alice, Mode.FORCE);
    bob.powerOff();
    alice.replace("floatip.conf", "113.1", "113.2");

    assertRefused("ha disable --wait", alice, Mode.SKIP_OFFLINE);
  }

  // ---- outdated nodes ----

  @Test
  void editOnAnOutdatedNodeReplacesNewerFilesOnlyByForce() {
    changeWithoutBob();
    bob.append("ha.cf", "debug 1");

    assertRefused("run ha apply on alice, and then repeat the edit", bob);
    NodeException addition =
        assertThrows(
            NodeException.class,
            () -> cluster.run("bob", it -> new NodeAddition(it, "carol", true, false).run()));
    assertTrue(addition.getMessage().contains("alice"), addition::getMessage);
    Map<String, String> wanted = bob.onDisk();
    apply(bob, Mode.FORCE);

    assertLoaded(wanted, alice, bob);
  }

  @Test
  void outdatedNodeDoesNotLoadAnUnfinishedEditOfItsPeer() {
    changeWithoutBob();
    alice.append("ha.cf", "debug 1");

    assertRefused("run ha apply on alice", bob);
  }

  @Test
  void separateChangesNeedTheOperatorsChoice() {
    changeWithoutBob();
    alice.powerOff();
    bob.append("ha.cf", "debug 1");
    apply(bob, Mode.SKIP_OFFLINE);
    alice.boot();

    assertRefused("which alice has missed", alice);
    assertRefused("which bob has missed", bob);
    assertRefused("which alice has missed", alice, Mode.UNDO);
    assertKeyRotationRefused();
    apply(alice, Mode.FORCE);

    assertLoaded(alice.onDisk(), alice, bob);
    apply(bob);
  }

  @Test
  void keyRotationDoesNotHideThatANodeIsOutdated() {
    changeWithoutBob();

    assertKeyRotationRefused();
    apply(bob);
    cluster.run("bob", it -> new KeyRotation(it).run());

    assertTrue(alice.loaded.get("haresources").contains(LINE));
  }

  @Test
  void outdatedSurvivorKeepsItsFilesOnlyByForce() {
    changeWithoutBob();
    alice.powerOff();
    bob.reportsOutdated = true;
    String missed = bob.loadedChange.applied().orElseThrow().id();

    assertRefused("only the offline node alice can have the newest files", bob, Mode.SKIP_OFFLINE);
    apply(bob, Mode.SKIP_OFFLINE, Mode.FORCE);

    assertTrue(bob.loadedChange.applied().orElseThrow().earlier().contains(missed));
  }

  @Test
  void propagationDoesNotHideThatANodeIsOutdated() {
    createPair(true);
    alice.write("floatip.conf", "rw-------", "timeout=1\n");
    alice.replace("haresources", "/lan7", "/lan7 floatip");
    apply(alice, Mode.FORCE);
    bob.powerOff();
    alice.replace("floatip.conf", "1", "2");
    apply(alice, Mode.SKIP_OFFLINE, Mode.FORCE);
    bob.boot();

    apply(alice, Mode.PROPAGATE);
    apply(bob, Mode.FORCE);

    assertEquals("timeout=2\n", alice.read("floatip.conf"));
    assertEquals("timeout=2\n", bob.read("floatip.conf"));
  }

  @Test
  void daemonsLoadTheRecordOfAnUndoAndOfARollback() {
    createPair(true);
    alice.append("haresources", LINE);
    apply(alice);
    String undone = bob.loadedChange.applied().orElseThrow().id();

    apply(alice, Mode.UNDO);
    LoadedChange.Applied undo = bob.loadedChange.applied().orElseThrow();
    assertTrue(undo.earlier().contains(undone));
    alice.append("haresources", LINE);
    alice.refusals.add(new ControlResult.Refused("no", false));
    failureOf(alice);

    assertEquals(undo.id(), alice.loadedChange.applied().orElseThrow().id());
    assertEquals(undo.id(), bob.loadedChange.applied().orElseThrow().id());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "conf/OCF/Dummy/data|state=/run/new|true|true",
        "conf/OCF/Dummy/data|timeout=5|true|false",
        "resource.d/OCF|exit 0|true|true",
        "check|exit 0|true|false",
        "ha.cf|script_timeout 10m|true|false",
        "ha.cf|# a comment|false|false",
        "haresources|alice 198.51.100.102/24/lan7|true|false",
        "haresources|# a comment|false|false"
      })
  void daemonOfASkippedNodeCanTellWhatItHasMissed(
      String file, String line, boolean outdated, boolean redefined) {
    createPair(true);
    alice.write("resource.d/OCF", "rwxr-xr-x", "#!/bin/sh\n");
    alice.write("conf/OCF/Dummy/data", "rw-------", "state=/run/old\n");
    alice.write("check", "rwxr-xr-x", "#!/bin/sh\n");
    alice.append("ha.cf", "track_script ready " + alice.path("check"));
    alice.replace("haresources", "/lan7", "/lan7 OCF::Dummy::data");
    apply(alice, Mode.FORCE);
    LoadedChange old = alice.loadedChange;
    bob.powerOff();
    alice.append(file, line);

    apply(alice, Mode.SKIP_OFFLINE, Mode.FORCE);

    LoadedChange.Applied applied = alice.loadedChange.applied().orElseThrow();
    ChangeSummary summary =
        new ChangeComparison(alice.loadedChange)
            .summarize(applied.id(), applied.earlier(), applied.copied());
    assertTrue(summary.supersedes(old.applied().orElseThrow().id()));
    assertEquals(outdated, !new ChangeComparison(old).matches(summary));
    assertEquals(redefined, !new ChangeComparison(old).findRedefinedGroups(summary).isEmpty());
  }

  private void assertKeyRotationRefused() {
    NodeException refusal =
        assertThrows(
            NodeException.class, () -> cluster.run("bob", it -> new KeyRotation(it).run()));
    assertTrue(refusal.getMessage().contains("it has missed"), refusal::getMessage);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void restoredFilesDoNotReplaceNewerOnes(int laterChanges) {
    createPair(true);
    Map<String, String> old = bob.onDisk();
    alice.append("haresources", LINE);
    apply(alice);
    for (int i = 1; i <= laterChanges; i++) {
      alice.append("ha.cf", "# change " + i);
      apply(alice);
    }
    restore(bob, old);

    assertRefused("as after a restore; to update it, run ha apply on alice", bob);
    apply(alice);

    assertTrue(bob.loaded.get("haresources").contains(LINE));
  }

  @ParameterizedTest
  @CsvSource({"alice, alice bob dave", "bob, alice bob dave", "carol, alice bob", "bob, alice bob"})
  void oldMemberListIsRepairedFromAnyNode(String repairOn, String oldMembers) {
    cluster.startWith(List.of("alice", "bob", "carol"));
    cluster.addHost("dave");
    cluster.host("dave").powerOff();
    Map<String, String> wanted = alice.onDisk();
    bob.powerOff();
    bob.replace("ha.cf", "node alice bob carol", "node " + oldMembers);
    bob.boot();
    assertEquals(List.of(oldMembers.split(" ")), bob.members());

    apply(cluster.host(repairOn));

    assertLoaded(wanted, alice, bob, carol);
  }

  @Test
  void memberChangeOnAnOutdatedClusterRefersToTheRepair() {
    cluster.startWith(List.of("alice", "bob", "carol"));
    bob.powerOff();
    bob.replace("ha.cf", "node alice bob carol", "node alice bob dave");
    bob.boot();

    NodeException failure =
        assertThrows(
            NodeException.class,
            () -> cluster.run("alice", it -> new NodeRemoval(it, "carol", false).run()));

    assertTrue(failure.getMessage().contains("run ha apply on alice"), failure::getMessage);
  }

  @Test
  void reloadedEditOfTheMembersIsNoRepair() {
    createPair(true);
    alice.append("ha.cf", "node carol");
    alice.tryReload();

    assertRefused("ha node add carol", alice);
  }

  @ParameterizedTest
  @ValueSource(strings = {"alice", "bob"})
  void oldKeyIsRepairedFromAnyNode(String repairOn) {
    createPair(true);
    Map<String, String> old = bob.onDisk();
    cluster.run("alice", it -> new KeyRotation(it).run());
    Map<String, String> wanted = alice.onDisk();
    bob.hasOldKey = true;
    restore(bob, old);

    apply(cluster.host(repairOn));

    assertLoaded(wanted, alice, bob);
  }

  // ---- undo ----

  @ParameterizedTest
  @CsvSource({"true, alice", "true, bob", "false, alice", "false, bob"})
  void undoRestoresEachNodesOwnFilesAfterAFailedChange(boolean fromInit, String undoOn) {
    createPair(fromInit);
    alice.append("ha.cf", "metrics 198.51.100.5:9694");
    bob.append("ha.cf", "metrics 198.51.100.6:9999");
    List.of(alice, bob).forEach(Host::tryReload);
    Map<String, String> onAlice = alice.onDisk();
    Map<String, String> onBob = bob.onDisk();
    alice.write("resource.d/web", "rwxr-xr-x", "#!/bin/sh\nexit 1\n");
    alice.replace("haresources", "/lan7", "/lan7 web");
    alice.append("ha.cf", "debug 1");
    cluster.groupState = GroupStatus.FAILED;
    assertTrue(failureOf(alice).contains("run ha apply --undo"));
    cluster.groupState = GroupStatus.RUNNING;

    apply(cluster.host(undoOn), Mode.UNDO, Mode.DRY_RUN);
    assertTrue(output().contains("  - debug 1") && alice.read("ha.cf").contains("debug 1"));
    apply(cluster.host(undoOn), Mode.UNDO);

    assertLoaded(onAlice, alice);
    assertLoaded(onBob, bob);
    assertTrue(bob.file("resource.d/web").exists(), "the stop needs the script");
    assertRefused("was an undo", alice, Mode.UNDO);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void undoRestoresAScriptThatWasEditedInPlace(boolean recorded) {
    createPair(false);
    for (Host host : List.of(alice, bob)) {
      host.write("resource.d/web", "rwxr-xr-x", "#!/bin/sh\n");
      host.append("haresources", "bob web");
      host.tryReload();
    }
    if (recorded) {
      apply(bob);
    }
    alice.append("resource.d/web", "exit 1");
    apply(alice);
    apply(bob);

    apply(alice, Mode.UNDO);

    List.of(alice, bob).forEach(it -> assertEquals("#!/bin/sh\n", it.read("resource.d/web")));
  }

  @Test
  void undoSaysWhyItDoesNothing() {
    createPair(true);
    assertRefused("nothing to undo", alice, Mode.UNDO);
    cluster.run("alice", it -> new KeyRotation(it).run());
    assertRefused("changed the keys", bob, Mode.UNDO);
    cluster.run("alice", it -> new NodeAddition(it, "carol", true, false).run());
    assertRefused("run ha node remove carol", carol, Mode.UNDO);
  }

  @Test
  void undoDiscardsAnEditOnlyByForceAndKeepsACopy() throws IOException {
    createPair(true);
    Map<String, String> old = alice.onDisk();
    alice.append("haresources", LINE);
    apply(alice);
    alice.append("ha.cf", "# unfinished");

    assertRefused("alice: ha.cf has an edit that was not applied", bob, Mode.UNDO);
    apply(bob, Mode.UNDO, Mode.FORCE);

    assertLoaded(old, alice, bob);
    try (Stream<Path> backups = Files.list(alice.paths.state().resolve("config/backup"))) {
      Path copy = backups.findFirst().orElseThrow().resolve("ha.cf");
      assertTrue(Files.readString(copy).endsWith("# unfinished\n"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "back", "updated"})
  void changeThatSkippedANodeIsUndone(String stateOfBob) {
    createPair(false);
    Map<String, String> old = alice.onDisk();
    bob.powerOff();
    alice.append("haresources", LINE);
    apply(alice, Mode.SKIP_OFFLINE);
    if (!stateOfBob.equals("off")) {
      bob.boot();
    }
    if (stateOfBob.equals("updated")) {
      apply(alice);
    }

    apply(bob.off ? alice : bob, Mode.UNDO, Mode.SKIP_OFFLINE);

    assertEquals(old, bob.onDisk());
    assertLoaded(old, alice);
  }

  @Test
  void refusedUndoLeavesTheChangeInEffectAndCanBeRepeated() {
    createPair(true);
    Map<String, String> old = alice.onDisk();
    alice.append("haresources", LINE);
    apply(alice);
    alice.refusals.add(new ControlResult.Refused("no", false));

    assertRefused("the reload was refused", alice, Mode.UNDO);
    apply(alice, Mode.UNDO);

    assertLoaded(old, alice, bob);
  }

  /** Version 4.2.0 stored backups, but no record of a change. */
  @Test
  void changeWithoutARecordIsUndoneFromTheBackups() {
    createPair(false);
    Map<String, String> old = alice.onDisk();
    alice.append("haresources", LINE);
    apply(alice);
    cluster.run(
        "alice",
        it -> it.lockAll(it.members()).forEach(node -> node.files.remember(Optional.empty())));

    apply(alice, Mode.UNDO);

    assertLoaded(old, alice, bob);
    assertTrue(output().contains("has backed up at"), this::output);
  }

  @Test
  void nodeBelowTheVersionFloorIsRefusedEvenWithForceAndWithoutItsDaemon() {
    createPair(false);
    alice.append("haresources", LINE);
    bob.version = "4.4.0 (heartbeat4j)";
    String refusal =
        "bob: it has version 4.4.0 (heartbeat4j), but version %s needs 4.5.0 or later"
            .formatted(Version.text());

    assertRefused(refusal, alice, Mode.FORCE);
    bob.disableAndStop();
    assertRefused(refusal, alice, Mode.FORCE);
  }

  @Test
  void nodeAtTheVersionFloorGetsTheChange() {
    createPair(false);
    alice.append("haresources", LINE);
    bob.version = "4.5.0 (heartbeat4j)";

    apply(alice);

    assertLoaded(alice.onDisk(), alice, bob);
  }

  // ---- privacy and output ----

  @ParameterizedTest
  @CsvSource({"false, rwx------, rwxr-xr-x", "true, rwxr-xr-x, rwx------"})
  void copyIsAsPrivateAsItsOriginal(boolean directoryExists, String directoryMode, String fileMode)
      throws IOException {
    // Otherwise the private temporary directory would protect both files.
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
    createPair(true);
    if (directoryExists) {
      bob.write("private/other", "rw-r--r--", "");
    }
    alice.write("private/db/check", "rwxr-xr-x", "#!/bin/sh\n");
    Files.setPosixFilePermissions(
        alice.path("private"), PosixFilePermissions.fromString("rwx------"));
    alice.append("ha.cf", "track_script db " + alice.path("private/db/check"));

    apply(alice);

    assertEquals(
        directoryMode,
        PosixFilePermissions.toString(Files.getPosixFilePermissions(bob.path("private"))));
    assertEquals(fileMode, bob.file("private/db/check").mode());
  }

  @ParameterizedTest
  @CsvSource({
    "rw-r--r-- root root, rwxr-x--- root db, rw-r----- root:db",
    "rw-r----- root staff, rwxr-x--- root db, rw------- root:db",
    "rw-rw-r-- root db, rwxr-x--- root db, rw-rw---- root:db",
    "rw-r--r-- web web, rwx------ root root, rw------- root:web"
  })
  void restrictedCopyAdmitsOnlyThoseWhoMayEnterTheDirectory(
      String file, String directory, String copy) {
    String[] f = file.split(" ");
    String[] d = directory.split(" ");

    NodeFile restricted =
        FilePrivacy.restrict(
            new NodeFile(NodeFile.Kind.REGULAR, "", f[0], f[1], f[2]),
            new NodeDirectory("private", d[0], d[1], d[2]));

    assertEquals(copy, restricted.toString());
  }

  @Test
  void errorThatAllNodesFindIsPrintedOnce() {
    createPair(false);
    alice.append("ha.cf", "deadtme 5");

    List<String> lines = failureOf(alice).lines().filter(it -> it.contains("deadtme")).toList();

    assertEquals(1, lines.size());
    assertTrue(lines.getFirst().startsWith("alice, bob: ha.cf:"), lines::toString);
    assertFalse(bob.read("ha.cf").contains("deadtme"));
  }

  /** A cluster that was not created by a command has no record of a change. */
  private void createPair(boolean fromInit) {
    if (fromInit) {
      cluster.run("alice", InProcessCluster.init("alice", "bob"));
    } else {
      cluster.startWith(List.of("alice", "bob"));
    }
  }

  private void changeWithoutBob() {
    createPair(true);
    bob.powerOff();
    alice.append("haresources", LINE);
    apply(alice, Mode.SKIP_OFFLINE);
    bob.boot();
  }

  private static void restore(Host host, Map<String, String> files) {
    host.powerOff();
    files.forEach((name, text) -> host.write(name, host.file(name).mode(), text));
    host.boot();
  }

  private void apply(Host host, Mode... modes) {
    cluster.run(host.name, it -> new ConfigDistribution(it, modes).run());
  }

  private String failureOf(Host host, Mode... modes) {
    return assertThrows(NodeException.class, () -> apply(host, modes), this::output).getMessage();
  }

  private void assertRefused(String message, Host host, Mode... modes) {
    Supplier<Object> state =
        () -> cluster.hosts.values().stream().map(it -> List.of(it.onDisk(), it.loaded)).toList();
    Object before = state.get();
    String failure = failureOf(host, modes);
    assertTrue(failure.contains(message), failure);
    assertEquals(before, state.get());
  }

  private void assertLoaded(Map<String, String> files, Host... hosts) {
    for (Host host : hosts) {
      assertEquals(files, host.onDisk(), this::output);
      assertEquals(files, host.loaded, this::output);
    }
  }

  private String output() {
    return cluster.output.toString();
  }
}
