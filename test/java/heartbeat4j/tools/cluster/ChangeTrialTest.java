package heartbeat4j.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.agent.HostInspection;
import heartbeat4j.tools.cluster.ConfigDistribution.Mode;
import heartbeat4j.tools.cluster.InProcessCluster.Host;
import heartbeat4j.tools.remote.NodeException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code ha apply} runs new checks on alice, which has the group, and inspects new resources. */
class ChangeTrialTest {
  private static final String GROUP = InProcessCluster.VIP + "/24/lan7";
  private static final String USER = "user=" + System.getProperty("user.name");
  private static final String FAILING = "monitor web " + USER + " command=\"false s3cret\"";

  @TempDir Path root;
  private InProcessCluster cluster;
  private Host alice;
  private Host bob;

  @BeforeEach
  void startPairWithService() {
    cluster = new InProcessCluster(root);
    alice = cluster.host("alice");
    bob = cluster.host("bob");
    cluster.startWith(List.of("alice", "bob"));
    for (Host host : List.of(alice, bob)) {
      host.write("resource.d/web", "rwxr-xr-x", "#!/bin/sh\n# status\n");
      host.write("resource.d/worker", "rwxr-xr-x", "#!/bin/sh\n# status\n");
      host.replace("haresources", GROUP, GROUP + " web");
      host.tryReload();
    }
    cluster.events.clear();
  }

  @ParameterizedTest
  @EnumSource(names = {"DRY_RUN", "SKIP_OFFLINE"})
  void failingCheckIsRefusedBeforeAnythingIsLoaded(Mode mode) {
    bob.append("ha.cf", FAILING);

    String failure = failureOf(bob, mode);

    assertTrue(
        failure.matches(
            "(?s)alice: monitor web .* fails there \\(exit code 1\\).*nothing was changed.*"),
        failure);
    assertFalse((failure + cluster.output).contains("s3cret"), cluster.output::toString);
    assertEquals(List.of(), cluster.events);
  }

  @Test
  void newScriptIsTriedOnTheOwnerBeforeItIsCopied() {
    Path script = root.resolve("bob/etc/probe");
    bob.write("probe", "rwxr-xr-x", "#!/bin/sh\necho not on $HA_CURHOST; exit 3\n");
    bob.append("ha.cf", "track_script primary required=yes " + USER + " " + script);

    String failure = failureOf(bob);

    assertTrue(
        failure.contains("alice: check primary fails there (exit code 3: not on alice)"), failure);
  }

  @Test
  void checkOfAServiceThatTheSameChangeAddsMayFailBeforehand() {
    Path script = root.resolve("alice/etc/probe");
    alice.write("probe", "rwxr-xr-x", "#!/bin/sh\nexit 3\n");
    alice.append("ha.cf", "track_script cache " + USER + " " + script);
    alice.replace("haresources", " web", " web worker");

    apply(alice);

    assertPrinted("check cache fails there (exit code 3), and must pass");
  }

  @Test
  void newMonitorOfAServiceThatDoesNotRunIsRefused() {
    alice.append("ha.cf", "monitor web");

    assertTrue(failureOf(alice).startsWith("alice: monitor web fails there (not running)"));
  }

  @Test
  void forcedCheckIsLoadedButFailsTheCommandAndCanBeUndone() {
    alice.append("ha.cf", FAILING);
    reportResult(false, 0);

    String failure = failureOf(alice, Mode.FORCE);

    assertTrue(failure.matches("(?s).*has not passed \\(exit code 1\\).*ha apply --undo"), failure);
    assertTrue(bob.loaded.get("ha.cf").contains(FAILING));
    apply(alice, Mode.UNDO);
    assertFalse(bob.loaded.get("ha.cf").contains(FAILING));
  }

  @Test
  void onlyAResultFromAfterTheReloadEndsTheWait() {
    alice.append("ha.cf", FAILING.replace("false", "true"));
    reportResult(true, 3_600_000);
    assertTrue(failureOf(alice).contains("has not passed"));

    alice.replace("ha.cf", "s3cret", "other");
    reportResult(true, 0);
    apply(alice);
  }

  @ParameterizedTest
  @EnumSource(names = {"DISABLED", "MAINTENANCE"})
  void checkOfAGroupThatNeedNotRunIsNotTried(GroupStatus state) {
    cluster.groupState = state;
    alice.append("ha.cf", FAILING);

    apply(alice);

    assertPrinted("was not tried, because its group is stopped");
  }

  @ParameterizedTest
  @ValueSource(strings = {"history", "compare", "service"})
  void guardThatCannotRunFailsTheCommandEvenIfForced(String request) {
    bob.failingRequest = request;
    alice.replace("haresources", " web", " web worker");

    String failure = failureOf(alice, Mode.FORCE);

    assertTrue(failure.contains("bob: unknown request"), failure);
    assertEquals(List.of(), cluster.events);
  }

  @ParameterizedTest
  @ValueSource(strings = {"grace=10m", "timeout=20s", "interval=9s", "fall=5", "restart=4"})
  void failingMonitorCanBeMadeMorePatientButNotStricter(String option) {
    for (Host host : List.of(alice, bob)) {
      host.append("ha.cf", FAILING);
      host.tryReload();
    }
    reportResult(false, 0);

    alice.replace("ha.cf", "monitor web", "monitor web " + option);
    apply(alice);

    assertTrue(bob.loaded.get("ha.cf").contains(option));
    alice.replace("ha.cf", " " + option, "");
    assertTrue(failureOf(alice).contains("fails there"));
  }

  @Test
  void checkOfAReplacementIsOnlyAwaited() {
    alice.replace("haresources", " web", " worker");
    alice.append("ha.cf", FAILING.replace("web", "worker"));

    apply(alice);

    assertFalse(cluster.output.toString().contains("fails there"), cluster.output::toString);
  }

  @Test
  void addedServiceMayRunOnlyOnItsOwnerAndMustNotStartAtBoot() {
    var running = new HostInspection.Service(true, true, false, "stop it", Optional.empty());
    alice.inspection.services.put("worker", running);
    bob.inspection.services.put("worker", running);
    alice.replace("haresources", " web", " web worker");
    assertTrue(failureOf(alice).startsWith("bob: worker is running, but only the cluster"));

    bob.inspection.services.put(
        "worker", new HostInspection.Service(true, false, true, "disable it", Optional.empty()));
    assertTrue(failureOf(alice).startsWith("bob: worker starts at boot"));

    bob.inspection.services.clear();
    apply(alice);
    assertPrinted("warning: worker has no monitor");
  }

  @Test
  void addedTimerNeedsNoMonitor() {
    alice.replace("haresources", " web", " web worker report.timer");

    // The hosts have no such unit.
    apply(alice, Mode.FORCE);

    assertEquals(
        List.of("worker"),
        Pattern.compile("(\\S+) has no monitor")
            .matcher(cluster.output.toString())
            .results()
            .map(it -> it.group(1))
            .toList());
  }

  private void reportResult(boolean passed, long ageMillis) {
    String text = passed ? "exit code 0" : "exit code 1";
    cluster.monitorResults =
        List.of(
            new DaemonView.MonitorResult(
                GROUP, "web", passed, !passed, passed, ageMillis, text, List.of()));
  }

  private void apply(Host host, Mode... modes) {
    cluster.run(host.name, it -> new ConfigDistribution(it, modes).run());
  }

  private String failureOf(Host host, Mode... modes) {
    return assertThrows(NodeException.class, () -> apply(host, modes), cluster.output::toString)
        .getMessage();
  }

  private void assertPrinted(String text) {
    assertTrue(cluster.output.toString().contains(text), cluster.output::toString);
  }
}
