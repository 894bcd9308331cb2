package heartbeat4j.protocol.ownership;

import static heartbeat4j.protocol.model.Notice.Level.INFO;

import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.safety.voting.Bundle;
import heartbeat4j.protocol.safety.voting.Phase;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Holds the {@link Phase} of this generation, logs its changes, and completes a shutdown. */
public final class PhaseTracker {
  /** How long a node that has shut down stays to retransmit its last messages. */
  static final Duration LINGER = Duration.ofSeconds(1);

  private final Transmitter transmitter;
  private final ResourceTable resources;
  private final Outbox outbox;
  private Phase phase = new Phase.Init();

  /** Set for good when this generation first joins; a change of protocol does not clear it. */
  private boolean everJoined;

  /** Set at each change of protocol: an operator had moved foreign groups to this node. */
  private boolean keepsManualMoves;

  /** From the daemon before a planned restart; cleared when this node has joined. */
  private final Map<GroupName, Moment> inheritedMoves = new TreeMap<>();

  private final Map<GroupName, Moment> inheritedFailedStarts = new TreeMap<>();

  public PhaseTracker(Transmitter transmitter, ResourceTable resources, Outbox outbox) {
    this.transmitter = transmitter;
    this.resources = resources;
    this.outbox = outbox;
  }

  public Phase phase() {
    return phase;
  }

  public void transitionTo(Phase next, String reason) {
    phase = next;
    switch (next) {
      case Phase.Init _, Phase.Starting _ -> {}
      case Phase.Stable _ ->
          outbox.logDecision(
              INFO,
              "local resource transition completed.",
              reason,
              "This node has joined the cluster");
      case Phase.Leaving _ ->
          outbox.logDecision(
              INFO, "Giving up all HA resources.", reason, "This node is stopping all its groups");
      case Phase.Left _ ->
          outbox.logDecision(
              INFO,
              "All HA resources relinquished.",
              reason,
              "This node has stopped all its groups");
    }
  }

  /** Returns to the initial phase to determine ownership again; the node remains a member. */
  public void resetToInitPhase(boolean manuallyMoved) {
    keepsManualMoves = manuallyMoved;
    transitionTo(new Phase.Init(), "");
  }

  void inheritManualMoves(Map<GroupName, Moment> moves) {
    inheritedMoves.putAll(moves);
  }

  /**
   * Until when a bundle found here stays, if an operator moved it under the previous protocol or
   * daemon.
   */
  Optional<Moment> manualMoveEnd(Bundle bundle) {
    return keepsManualMoves
        ? Optional.of(Moment.NEVER)
        : bundle.groupNames().stream()
            .filter(inheritedMoves::containsKey)
            .map(inheritedMoves::get)
            .findFirst();
  }

  void inheritFailedStart(GroupName group, Moment at) {
    inheritedFailedStarts.put(group, at);
  }

  /** When the bundle failed to start here under the previous daemon. */
  Optional<Moment> inheritedFailedStart(Bundle bundle) {
    return bundle.groupNames().stream()
        .filter(inheritedFailedStarts::containsKey)
        .map(inheritedFailedStarts::get)
        .findFirst();
  }

  /** Marks this generation as joined and enters the next phase. */
  void markJoined(Phase next) {
    inheritedMoves.clear();
    inheritedFailedStarts.clear();
    if (everJoined) {
      transitionTo(next, "the way groups move between nodes has changed");
      return;
    }
    everJoined = true;
    outbox.logDecision(
        INFO,
        "Local status now set to: 'active'",
        "the startup wait for peers has ended; resources found running: "
            + resources.heldSets().word(),
        "This node is active",
        "the startup wait for peers has ended"
            + (resources.heldSets() == Holdings.NONE ? "" : "; groups were already running here"));
    outbox.add(new Action.Joined());
    transitionTo(next, "communication is up");
  }

  /** Whether a requested shutdown has begun, or everything is already released. */
  public boolean isShuttingDown() {
    return phase instanceof Phase.Left || (phase instanceof Phase.Leaving && !phase.isRejoining());
  }

  /**
   * Advances the shutdown once the stop scripts have finished.
   *
   * @param peersAlive a live peer may request a retransmission
   */
  void advanceLeaving(Moment now, Phase.Leaving leaving, boolean peersAlive) {
    if (leaving.rejoin()) {
      if (resources.hasNoPendingWork(Holdings.ALL)) {
        transitionTo(
            new Phase.Left(Moment.NEVER, /* rejoin= */ true, leaving.reason()),
            "all resources that can be stopped are stopped");
        outbox.add(new Action.Rejoin(leaving.joined(), leaving.reason()));
      }
    } else if (resources.isReleased(Holdings.ALL)) {
      transmitter.send(new Body.ShutdownDone());
      transitionTo(
          new Phase.Left(
              peersAlive ? now.plus(LINGER) : now, /* rejoin= */ false, leaving.reason()),
          "all resources are stopped");
    }
  }

  void exitIfDue(Moment now, Phase.Left left) {
    if (now.hasReached(left.until())) {
      outbox.add(new Action.Exit(left.reason()));
    }
  }

  /** When the daemon exits after it has released everything. */
  Moment wakeAt() {
    return phase instanceof Phase.Left(Moment until, _, _) ? until : Moment.NEVER;
  }
}
