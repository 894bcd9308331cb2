package heartbeat4j.protocol.assessment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.status.StatusEditor;
import heartbeat4j.protocol.membership.PeerVersion;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblems;
import heartbeat4j.protocol.model.status.StatusProblems.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StatusProblemsTest {
  private static final String FAILING = "good:false,row:0,fall:1,rise:1,words:'exit code 1'";

  private final StatusEditor status =
      new StatusEditor().group("primary", "web nginx").group("secondary", "db::secret");

  private static List<String> codes(StatusProblems problems) {
    return problems.list().stream()
        .map(it -> it.severity().id() + " " + it.code().id() + " " + it.subject())
        .toList();
  }

  private List<String> codes() {
    return codes(StatusProblems.of(status.document()));
  }

  @Test
  void healthyClusterHasNoProblems() {
    assertEquals(Verdict.OK, StatusProblems.of(status.document()).verdict());
    assertEquals(List.of(), codes());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          warning node_starting secondary | nodes.1.state | up
          warning link_dead secondary | nodes.1.links.0.state | dead
          warning heartbeats_lost secondary | condition.unheard | {secondary:firewall}
          critical no_quorum primary | quorum | {present:false,words:w}
          warning fencing_pending secondary | fences | \
          [{node:secondary,device:d,attempt:1,lastFailure:'',waitsFor:''}]
          critical fencing_failed secondary | fences | \
          [{node:secondary,device:d,attempt:2,lastFailure:f,waitsFor:''}]
          critical group_blocked web | groups.0.state | blocked
          critical group_blocked db::secret | admin.transitions | \
          [{group:'db::secret',node:secondary,state:blocked}]
          critical group_failed web | groups.0.state | failed
          warning group_failed db::secret | groups.1.state | failed
          critical group_not_running db::secret | groups.1.standing.owners | []
          critical group_multiple_owners web | groups.0.standing.owners | \
          [primary,secondary]
          warning resource_unknown web | groups.0.resources.1.stateUnknown | true
          warning watchdog_failed primary | helpers | \
          [{name:n,state:s,reason:r,attention:true,code:watchdog_failed}]
          critical fence_device_failed primary | helpers | \
          [{name:n,state:unsafe,reason:r,attention:true,code:fence_device_failed}]
          critical service_without_server s | balancer | \
          {services:1,withoutServer:[s],problems:[],notes:[]}
          warning load_balancer_failed primary | balancer | \
          {services:1,withoutServer:[],problems:[p],notes:[]}
          warning address_failed 192.0.2.10 | addresses.0.attention | true
          critical address_failed a | addresses | \
          [{address:a,group:'',on:'',state:conflict,reason:r,attention:true}]
          warning notify_failed 192.0.2.10 | notified.0.failed | true
          warning observer_difference primary | observed | {differences:[d],wanted:{}}
          """)
  void eachFaultYieldsTheExpectedProblemCode(String expected, String path, String value) {
    status.set(path, value);

    assertEquals(List.of(expected), codes());
  }

  @ParameterizedTest
  @ValueSource(strings = {"4.0.0-SNAPSHOT", "4.1.0", "4.4.0"})
  void peerBelowTheVersionFloorIsCriticalWhileItIsAlive(String version) {
    String unsupported = "critical node_version_unsupported secondary";
    status.set("nodes.1.version", "'" + version + " (heartbeat4j)'");

    assertEquals(List.of(unsupported), codes());
    assertEquals(
        "node secondary runs version %s (heartbeat4j), but the oldest supported one is 4.5.0"
            .formatted(version),
        status.document().problems().getFirst().text());

    status.peerDead();
    assertFalse(codes().contains(unsupported));
  }

  @ParameterizedTest
  @ValueSource(strings = {"4.5.0", "4.10.0", "5.0.0", "development", PeerVersion.HEARTBEAT_3})
  void supportedPeerIsNoProblem(String version) {
    status.set("nodes.1.version", "'" + version + "'");

    assertEquals(List.of(), codes());
  }

  @Test
  void wordingCausesNoProblem() {
    status.set("groups.0.resources.1.lastRun", "'status: unknown'");

    assertEquals(List.of(), codes());
  }

  @Test
  void addressInUseIsTakenFromItsFlag() {
    String inUse = "critical address_in_use web";
    status.peerDead().set("nodes.1.silentMillis", "null").set("groups.0.state", "failed");
    status.set("groups.0.reason", "'used by a peer, from which no heartbeat was ever received, x'");
    assertFalse(codes().contains(inUse));

    status.set("groups.0.reason", "r").set("groups.0.addressInUse", "true");
    assertTrue(codes().contains(inUse));
  }

  @Test
  void deadPeerIsCriticalUntilItsGroupsRunHere() {
    status.peerDead().set("settled", "false");
    String dead = "warning node_dead secondary";
    assertEquals(List.of("critical takeover_pending secondary", dead), codes());

    status.set("groups.1.standing.owners", "[primary]").set("groups.1.state", "starting");
    assertEquals(List.of("critical group_not_running db::secret", dead), codes());
    assertEquals(
        "group db::secret is still starting: the reason",
        StatusProblems.of(status.document()).list().getFirst().text());

    status.set("groups.1.state", "running");
    assertEquals(List.of(dead), codes());
    assertEquals(Verdict.WARNING, StatusProblems.of(status.document()).verdict());
  }

  @Test
  void plannedMoveIsNoProblem() {
    status.set("settled", "false").set("groups.1.standing.owners", "[]");

    assertEquals(List.of(), codes());
  }

  @Test
  void failedMonitorIsCriticalWhileItsGroupStaysHere() {
    status.set(
        "checks",
        "[{name:nginx,groups:[web],%1$s},{name:'db::secret',groups:['db::secret'],%1$s},"
                .formatted(FAILING)
            + "{name:disk,groups:[web],%s}]".formatted(FAILING));

    assertEquals(
        List.of(
            "critical monitor_failed web",
            "warning monitor_failed db::secret",
            "warning check_failing disk"),
        codes());
  }

  @Test
  void groupIsAffectedByItsOwnProblemsAndThoseOfItsDeadOwner() {
    status.peerDead().set("checks", "[{name:disk,groups:[web],%s}]".formatted(FAILING));
    StatusDocument document = status.document();
    StatusProblems all = StatusProblems.of(document);

    assertEquals(
        List.of("warning check_failing disk"),
        codes(all.forGroup(document, document.groups().get(0))));
    assertEquals(
        List.of("critical takeover_pending secondary", "warning node_dead secondary"),
        codes(all.forGroup(document, document.groups().get(1))));
  }

  @Test
  void redactedProblemHasNoArgumentsAndNoScriptOutput() {
    status.set("groups.1.state", "failed").set("groups.1.reason", "'wrong password secret'");

    StatusProblem problem =
        StatusProblems.of(status.document()).list().getFirst().redacted(_ -> "db");

    assertFalse(problem.toString().contains("secret"), problem.toString());
    assertEquals("group db has failed to start", problem.text());
    assertEquals("fix the cause, then run ha clear db", problem.nextStep());
  }
}
