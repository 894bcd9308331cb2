package heartbeat4j.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.tools.agent.HostInspection.Service;
import heartbeat4j.tools.common.FreshInstallation;
import heartbeat4j.tools.remote.NodeException;
import heartbeat4j.tools.remote.Reachability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What ha init writes and says, and what the commands find on a host before they change it. */
class ClusterCreationTest {
  private static final List<String> PAIR = List.of("alice", "bob");
  private static final Service RUNNING =
      new Service(true, true, true, "run there: halt-web", Optional.empty());

  @TempDir Path root;
  private InProcessCluster cluster;
  private InProcessCluster.Host alice;
  private InProcessCluster.Host bob;
  private InProcessCluster.Host carol;

  @BeforeEach
  void installAService() {
    cluster = new InProcessCluster(root);
    alice = cluster.host("alice");
    bob = cluster.host("bob");
    carol = cluster.host("carol");
    for (String script : List.of("web", "job", "Delay")) {
      cluster
          .hosts
          .values()
          .forEach(it -> it.write("resource.d/" + script, "rwxr-xr-x", "#!/bin/sh\n"));
    }
  }

  @Test
  void everyServiceThatCanBeMonitoredIsAndTheQuestionFollowsThePlan() {
    bob.inspection.services.put(
        "job", new Service(true, false, false, "", Optional.of("it is mute")));
    cluster.confirmation =
        () ->
            assertContains(
                cluster.output.toString(),
                "web::a,b is monitored",
                "job is not monitored, because it is mute",
                "bob at 198.51.100.6 on lan7",
                "dead after 3 s",
                "starts heartbeat, and enables it at boot");

    cluster.run("alice", init(false, "web::a,b", "Delay::1", "job", "web::c"));

    assertEquals(
        List.of("cluster alice-bob", "monitor web::a,b", "monitor web::c"),
        bob.read("ha.cf").lines().filter(it -> it.matches("(cluster|monitor) .*")).toList());
  }

  @Test
  void groupIsNamedAfterItsLastService() {
    cluster.run("alice", init(false, "job", "web::a", "Delay::1"));

    assertContains(bob.read("ha.cf"), "\ngroup_name web web\n");
  }

  @Test
  void outputHasTheMonitorsAndWarnsOfARunningService() throws IOException {
    alice.inspection.services.put("web", RUNNING);

    cluster.run(
        "alice",
        it ->
            new ClusterCreation(it, InProcessCluster.files(PAIR, "web"), false)
                .writeTo(root.resolve("out"), alice.network(), alice.inspection));

    assertContains(Files.readString(root.resolve("out/ha.cf")), "\nmonitor web\n");
    assertContains(cluster.output.toString(), "web is monitored", "warning: alice: web is running");
  }

  @Test
  void findingsOfAllNodesAreReportedInOneRun() {
    alice.inspection.services.put("web", RUNNING);
    alice.inspection.addressOwner = Optional.of("02:00:00:00:00:09");
    bob.inspection.services.put(
        "web", new Service(true, false, true, "disable it", Optional.empty()));
    bob.inspection.obstacles.add("its unit is masked");
    bob.write("ha.cf", "rw-r--r--", "node bob\n");
    bob.firewalled = true;

    assertRefused(
        init(false, "web", "ngnix"),
        "alice: web is running and starts at boot, but only the cluster may start it;"
            + " run there: halt-web\n",
        "bob: web starts at boot",
        "02:00:00:00:00:09",
        "bob: its unit is masked",
        "bob: its own ha.cf would be replaced",
        "bob: there is no executable script \"ngnix\"",
        "bob: packets from alice do not arrive");
  }

  @Test
  void failedLoginDoesNotHideTheFindingsOfOtherNodes() {
    alice.refusesLogin = true;
    bob.inspection.services.put("web", RUNNING);

    assertRefused(init(false, "web"), "alice: cannot log in", "bob: web is running");
  }

  @Test
  void secondCopyIsRefusedEvenByForceAndWhenTheCommandIsRepeated() {
    bob.inspection.services.put("web", RUNNING);
    assertRefused(init(true, "web"), "bob: web is running");
    bob.inspection.services.clear();
    cluster.run("alice", init(false, "web"));
    alice.inspection.services.put("web", new Service(true, true, false, "", Optional.empty()));
    cluster.run("alice", init(false, "web"));

    bob.inspection.services.put("web", RUNNING);

    assertRefused(init(true, "web"), "bob: web is running");
  }

  @Test
  void repeatedCommandKeepsFilesWithoutMonitors() {
    cluster.run("alice", init(false, "web"));
    List.of(alice, bob).forEach(it -> it.replace("ha.cf", "monitor web\n", ""));

    cluster.run("alice", init(false, "web"));

    assertFalse(bob.read("ha.cf").contains("monitor web"));
    assertContains(cluster.output.toString(), "web is not monitored");
  }

  @Test
  void nodeBelowTheVersionFloorIsRefused() {
    bob.version = "4.4.0 (heartbeat4j)";

    NodeException refusal =
        assertThrows(NodeException.class, () -> cluster.run("alice", init(true, "web")));

    assertContains(refusal.getMessage(), "bob: it has version 4.4.0");
    assertEquals(List.of(), cluster.running());
  }

  @Test
  void hostWithARunningServiceJoinsOnlyAsAWitness() {
    cluster.run("alice", init(false, "web"));
    carol.inspection.services.put("web", RUNNING);

    assertRefused(it -> new NodeAddition(it, "carol", false, false).run(), "carol: web is running");
    cluster.run("alice", it -> new NodeAddition(it, "carol", true, false).run());
  }

  @Test
  void nodeIsNotDeadWhileItsHeartbeatAddressAnswers() {
    cluster.run("alice", init(false));
    bob.disableAndStop();
    cluster.losing = Set.of("bob");
    alice.inspection.hosts.put("198.51.100.6", Reachability.ANSWERS);

    assertRefused(it -> new NodeRemoval(it, "bob", false).run(), "a host answers at 198.51.100.6");
  }

  @Test
  void nameThatDoesNotResolveProvesNothing() {
    cluster.run("alice", init(false));
    NodeException login = new NodeException(NodeException.Kind.UNRESOLVED, "");
    alice.inspection.hosts.put("bob", Reachability.UNRESOLVED);

    cluster.run(
        "alice",
        it -> {
          DeathCheck check = new DeathCheck(it, it.lockAll(List.of("alice")), "bob");
          assertEquals(Optional.empty(), check.findDoubt(login));
          alice.inspection.hosts.put("198.51.100.6", Reachability.UNRESOLVED);
          assertTrue(check.findDoubt(login).isPresent());
        });
  }

  @Test
  void onlyAHostWithoutFilesIsToldAboutInit() {
    assertContains(FreshInstallation.hint(alice.paths.configuration()).orElseThrow(), "ha init");
    cluster.run("alice", init(false));
    assertEquals(Optional.empty(), FreshInstallation.hint(alice.paths.configuration()));
  }

  private static Consumer<Coordinator> init(boolean force, String... resources) {
    return it -> new ClusterCreation(it, InProcessCluster.files(PAIR, resources), force).run();
  }

  private void assertRefused(Consumer<Coordinator> command, String... findings) {
    Object files = cluster.hosts.values().stream().map(it -> it.onDisk()).toList();
    List<String> events = List.copyOf(cluster.events);

    NodeException failure = assertThrows(NodeException.class, () -> cluster.run("alice", command));

    assertContains(failure.getMessage(), findings);
    assertEquals(files, cluster.hosts.values().stream().map(it -> it.onDisk()).toList());
    assertEquals(events, cluster.events);
  }

  private static void assertContains(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), () -> part + " is missing in:\n" + text);
    }
  }
}
