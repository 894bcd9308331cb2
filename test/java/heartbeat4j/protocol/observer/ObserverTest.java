package heartbeat4j.protocol.observer;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.BOB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Body.AskResources.Step;
import heartbeat4j.protocol.model.policy.Failback;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what the observer reports for message sequences of two Heartbeat 3 nodes. */
class ObserverTest {
  /** Starts both nodes together. Heartbeat 3 waits ten seconds before it acquires resources. */
  private static ObservedWire coldStart(Failback failback) {
    ObservedWire wire = new ObservedWire(failback);
    wire.start(ALICE).start(BOB).run(0.5);
    wire.activate(BOB).activate(ALICE);
    wire.sendReport(ALICE, Holdings.NONE, false, "").run(0.5);
    wire.sendReport(BOB, Holdings.NONE, false, "").run(10);
    wire.sendReport(ALICE, Holdings.LOCAL, true, "");
    wire.sendReport(BOB, Holdings.NONE, false, "").sendReport(BOB, Holdings.LOCAL, true, "");
    wire.sendReport(ALICE, Holdings.LOCAL, true, "req_our_resources()").run(1);
    return wire;
  }

  private static ObservedWire stableCluster(Failback failback) {
    ObservedWire wire = coldStart(failback);
    wire.clearLog();
    return wire;
  }

  @Test
  void delayedAcquisitionAtAColdStartIsReported() {
    ObservedWire wire = coldStart(Failback.ON);

    assertEquals(
        List.of(
            "WARN: Difference: no node announces group ip 4.0 s after both nodes were"
                + " active; heartbeat4j: on alice at once",
            "WARN: Difference: no node announces group mail 4.0 s after both nodes were"
                + " active; heartbeat4j: on bob at once",
            "WARN: Difference: alice took group ip 10.5 s after both nodes were"
                + " active; heartbeat4j: at once",
            "WARN: Difference: bob took group mail 10.5 s after both nodes were"
                + " active; heartbeat4j: at once"),
        wire.differences());
  }

  @Test
  void stableClusterLogsNothing() {
    ObservedWire wire = stableCluster(Failback.ON);

    wire.run(600);

    assertEquals(List.of(), wire.log);
    assertEquals("alice", wire.expectedOwner(Fixture.WEB));
    assertEquals("bob", wire.expectedOwner(Fixture.MAIL));
  }

  @Test
  void takeoverAfterDeadtimeIsPredictedAndConfirmed() {
    ObservedWire wire = stableCluster(Failback.OFF);

    wire.run(1).kill(ALICE).run(5.25);
    wire.sendReport(BOB, Holdings.ALL, true, "req_our_resources()").run(5);

    assertEquals(
        List.of(
            "WARN: node alice: is dead",
            "info: heartbeat4j would start group ip on bob after 5.0 s",
            "info: bob announces that it holds [all]",
            "info: bob took group ip 5.3 s after alice's last heartbeat;"
                + " heartbeat4j: after 5.0 s"),
        wire.log);
  }

  @Test
  void lateTakeoverIsReported() {
    ObservedWire wire = stableCluster(Failback.OFF);

    wire.kill(ALICE).run(10);
    assertEquals(
        List.of(
            "WARN: Difference: no node announces group ip 9.0 s after alice's last"
                + " heartbeat; heartbeat4j: on bob after 5.0 s"),
        wire.differences());
    assertEquals(1, wire.observer.observation(wire.now).differences().size());

    wire.sendReport(BOB, Holdings.ALL, true, "").run(1);
    assertTrue(wire.differences().getLast().contains("bob took group ip 1"), wire.log::toString);
    assertEquals(List.of(), wire.observer.observation(wire.now).differences());
  }

  @Test
  void takeoverFromALiveNodeIsReported() {
    ObservedWire wire = stableCluster(Failback.OFF);

    wire.sendReport(BOB, Holdings.ALL, true, "").run(10);

    assertEquals(
        List.of(
            "WARN: Difference: alice and bob announce group ip 4.0 s after both"
                + " announced it; heartbeat4j: on alice at once"),
        wire.differences());
  }

  @ParameterizedTest
  @EnumSource(
      value = Failback.class,
      names = {"ON", "OFF"})
  void manualHandoverIsNotReportedAndChangesTheExpectedOwner(Failback failback) {
    ObservedWire wire = stableCluster(failback);

    handOverAll(wire);
    wire.run(60);

    assertEquals(List.of(), wire.differences());
    assertEquals("bob", wire.expectedOwner(Fixture.WEB));
    assertTrue(wire.log.contains("info: Completed: alice handing over [all]"), wire.log::toString);
  }

  private static void handOverAll(ObservedWire wire) {
    wire.sendStandbyStep(ALICE, Holdings.ALL, Step.ME)
        .run(0.5)
        .sendStandbyStep(BOB, Holdings.ALL, Step.OTHER);
    wire.sendReport(ALICE, Holdings.NONE, false, "standby").run(20);
    wire.sendStandbyStep(ALICE, Holdings.ALL, Step.DONE).run(20);
    // Heartbeat 3 sends the resource report ahead of "done", which has the lower sequence
    // number.
    long done = wire.sequences.merge(BOB, 1L, Long::sum);
    wire.sendReport(BOB, Holdings.ALL, true, "");
    wire.send(BOB, done, new Body.AskResources(Holdings.ALL, Step.DONE)).run(0.5);
    wire.sendReport(ALICE, Holdings.NONE, true, "").run(0.5);
    wire.sendReport(BOB, Holdings.ALL, true, "");
  }

  @Test
  void cleanShutdownIsFollowedByAnImmediateTakeover() {
    ObservedWire wire = stableCluster(Failback.OFF);

    wire.sendReport(ALICE, Holdings.NONE, false, "shutdown").run(30);
    wire.send(ALICE, new Body.ShutdownDone()).run(0.5);
    wire.sendReport(BOB, Holdings.ALL, true, "req_our_resources()").run(2);
    wire.kill(ALICE).run(60);

    assertEquals(List.of(), wire.differences());
    assertTrue(
        wire.log.contains(
            "info: bob took group ip 0.5 s after alice's shutdown notice;"
                + " heartbeat4j: at once"),
        wire.log::toString);
  }

  @Test
  void noFailbackIsExpectedAfterARejoinWithAutoFailbackOff() {
    ObservedWire wire = clusterAfterRejoin(Failback.OFF);

    wire.run(60);

    assertEquals(List.of(), wire.differences());
    assertEquals("bob", wire.expectedOwner(Fixture.WEB));
  }

  @Test
  void failbackIsExpectedAfterARejoinWithAutoFailbackOn() {
    ObservedWire wire = clusterAfterRejoin(Failback.ON);
    wire.run(1);
    assertEquals("alice", wire.expectedOwner(Fixture.WEB));

    wire.sendStandbyStep(BOB, Holdings.FOREIGN, Step.ME)
        .sendStandbyStep(ALICE, Holdings.FOREIGN, Step.OTHER);
    wire.sendReport(BOB, Holdings.LOCAL, false, "standby").run(1);
    wire.sendStandbyStep(BOB, Holdings.FOREIGN, Step.DONE).run(1);
    wire.sendReport(ALICE, Holdings.LOCAL, true, "");
    wire.sendStandbyStep(ALICE, Holdings.FOREIGN, Step.DONE)
        .sendReport(BOB, Holdings.LOCAL, true, "")
        .run(9);

    assertEquals(List.of(), wire.differences());
    assertEquals("alice", wire.expectedOwner(Fixture.WEB));
  }

  @Test
  void missingFailbackIsReported() {
    ObservedWire wire = clusterAfterRejoin(Failback.ON);

    wire.run(10);

    assertEquals(
        List.of(
            "WARN: Difference: bob announces group ip 4.0 s after alice was ready"
                + " again; heartbeat4j: on alice at once"),
        wire.differences());
  }

  /** alice was killed, bob took everything, alice is back. */
  private static ObservedWire clusterAfterRejoin(Failback failback) {
    ObservedWire wire = stableCluster(failback);
    wire.kill(ALICE).run(5.5).sendReport(BOB, Holdings.ALL, true, "").run(10);
    wire.start(ALICE).run(0.5).activate(ALICE).sendReport(BOB, Holdings.ALL, true, "");
    wire.sendReport(ALICE, Holdings.NONE, false, "").sendReport(ALICE, Holdings.NONE, true, "");
    wire.sendReport(BOB, Holdings.ALL, true, "");
    return wire;
  }

  @Test
  void restartWithinDeadtimeMovesNothing() {
    ObservedWire wire = stableCluster(Failback.ON);

    wire.kill(ALICE).run(1).start(ALICE).run(1).activate(ALICE);
    wire.sendReport(BOB, Holdings.LOCAL, true, "")
        .run(0.5)
        .sendReport(ALICE, Holdings.NONE, false, "");
    wire.sendReport(ALICE, Holdings.LOCAL, true, "").run(60);

    assertEquals(List.of(), wire.differences());
    assertTrue(wire.log.contains("info: Heartbeat restart on node alice"), wire.log::toString);
  }

  @Test
  void handoverRequestToADeadNodeIsReported() {
    ObservedWire wire = stableCluster(Failback.OFF);
    wire.kill(ALICE).run(5.5).sendReport(BOB, Holdings.ALL, true, "").run(10);

    wire.sendStandbyStep(BOB, Holdings.ALL, Step.ME).run(20);

    assertEquals(
        List.of("WARN: Difference: bob waits for alice to answer its handover request"),
        wire.differences());
    assertTrue(wire.log.contains("info: Timed out: bob handing over [all]"), wire.log::toString);
  }

  @Test
  void stoppingAllGroupsAfterAPartitionIsReported() {
    ObservedWire wire = stableCluster(Failback.OFF);
    wire.partitioned.add(ALICE);
    wire.run(6).sendReport(BOB, Holdings.ALL, true, "").run(10);
    assertEquals(List.of(), wire.differences());

    wire.partitioned.clear();
    wire.sendReport(ALICE, Holdings.ALL, true, "").run(2);
    wire.sendReport(BOB, Holdings.NONE, false, "shutdown").run(0.5);
    wire.sendReport(ALICE, Holdings.NONE, false, "shutdown").run(0.5);

    assertEquals(
        List.of(
            "WARN: Difference: bob stops all its groups after the partition",
            "WARN: Difference: alice stops all its groups after the partition"),
        wire.differences());
  }

  @Test
  void comparisonIsSuspendedWhileAllNodesAreSilent() {
    ObservedWire wire = stableCluster(Failback.OFF);

    wire.partitioned.addAll(List.of(ALICE, BOB));
    wire.run(30);
    wire.partitioned.clear();
    wire.run(30);

    assertEquals(
        List.of(
            "WARN: No heartbeats are received: comparison is suspended.",
            "info: Heartbeats are received again.",
            "info: Status update for node alice: status active",
            "info: Status update for node bob: status active"),
        wire.log);
  }

  @Test
  void nodesWithoutAResourceReportAreNotCompared() {
    ObservedWire wire = new ObservedWire(Failback.ON);
    wire.heartbeatStates.put(ALICE, "active");
    wire.heartbeatStates.put(BOB, "active");
    wire.run(60).kill(ALICE).run(60);

    assertEquals(List.of(), wire.differences());
    assertTrue(wire.observer.observation(wire.now).nodes().getLast().holdings().isEmpty());
  }

  @Test
  void deadtimeMismatchIsReported() {
    ObservedWire wire = stableCluster(Failback.ON);

    Body status = new Body.Status("active", OptionalLong.of(30_000), true, Optional.empty());
    wire.send(ALICE, status).send(ALICE, status);

    assertEquals(
        List.of("WARN: alice advertises a deadtime of 30 s; ha.cf here has 5 s"), wire.log);
  }

  @Test
  void stalledObserverDeclaresNoNodeDead() {
    ObservedWire wire = stableCluster(Failback.OFF);

    wire.now = wire.now.plus(Duration.ofSeconds(20));
    wire.run(30);

    assertEquals(
        List.of("WARN: The observer was stalled (15.3 s late): processing the backlog first."),
        wire.log);
  }

  @Test
  void staleMessagesAndUnknownSendersAreIgnored() {
    ObservedWire wire = stableCluster(Failback.OFF);

    wire.send(ALICE, 3, new Body.ShutdownDone());
    wire.send(NodeName.of("carol"), new Body.ShutdownDone()).run(10);

    assertEquals(List.of(), wire.log);
    assertEquals("alice", wire.expectedOwner(Fixture.WEB));
  }
}
