package heartbeat4j.protocol.node;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.AddressReport;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.RequestId;
import heartbeat4j.protocol.ownership.PeerAcknowledgements;
import heartbeat4j.protocol.ownership.RestartRules;
import heartbeat4j.protocol.ownership.RestartView;
import heartbeat4j.protocol.safety.fencing.SelfFence;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A daemon restart that moves no resources. It advertises how long this node may be silent, and
 * once all peers have acknowledged that, exits with everything running for the next daemon.
 *
 * <pre>
 * none --asked--> announced --settled, and acknowledged by all--> left running
 *   ^                 |
 *   +-----refused-----+  when a peer does not acknowledge in time, this node stops,
 *                        the restart would stop a group, or its command has ended
 * </pre>
 */
final class PlannedRestart {
  private static final String ACCEPTED_REPLY = "its resources stay running";

  private final CurrentPolicy policy;
  private final RestartView ownership;
  private final SelfFence selfFence;
  private final Transmitter transmitter;
  private final Outbox outbox;
  private Optional<Announced> announced = Optional.empty();

  /**
   * A restart that the heartbeats announce from {@code firstBeat} on.
   *
   * @param within how long the addresses remain without a daemon
   * @param alone no peer was alive when it was requested
   */
  private record Announced(
      RequestId request, Duration within, long firstBeat, boolean alone, Moment beganAt) {
    Moment deadline() {
      return beganAt.plus(Event.RestartRequested.TIMEOUT);
    }
  }

  PlannedRestart(
      CurrentPolicy policy,
      RestartView ownership,
      SelfFence selfFence,
      Transmitter transmitter,
      Outbox outbox) {
    this.policy = policy;
    this.ownership = ownership;
    this.selfFence = selfFence;
    this.transmitter = transmitter;
    this.outbox = outbox;
  }

  void begin(Moment now, RequestId request, int seconds) {
    if (announced.isPresent()) {
      reply(request, CommandResult.refused("a restart is already in progress"));
      return;
    }
    int bound = AddressLease.maxRestartSeconds(seconds, policy.get().timing());
    if (bound == 0) {
      reply(
          request,
          CommandResult.refused(
              "initdead (%s) is too short for a restart"
                  .formatted(Formats.seconds(policy.get().timing().initdead()))));
      return;
    }
    Duration within = Duration.ofSeconds(bound);
    selfFence.extendTimeoutForRestart(within);
    announced =
        Optional.of(
            new Announced(
                request, within, transmitter.lastSentSequence() + 1, hasNoLivePeer(), now));
    outbox.logDecision(
        INFO,
        "Announcing a restart to the peers.",
        "an operator requested it; it may take up to " + Formats.seconds(within));
  }

  private boolean hasNoLivePeer() {
    return ownership.acknowledgements().acknowledged() == PeerAcknowledgements.NO_LIVE_PEER;
  }

  /** Called after all other consequences of an event. */
  void evaluate(Moment now) {
    if (announced.isEmpty()) {
      return;
    }
    Announced restart = announced.get();
    Optional<Moment> acknowledgedAt = ackedAnnouncementSentAt(now, restart);
    Optional<String> refusal = refusalReason(now, restart, acknowledgedAt.isPresent());
    if (refusal.isPresent()) {
      refuse(restart, refusal.get());
    } else if (acknowledgedAt.isPresent()
        && ownership.isSettled()
        && !ownership.restartRules().mustWaitForScript()
        && selfFence.isTimeoutEnoughForRestart()) {
      exitLeavingResourcesRunning(restart, acknowledgedAt.get());
    }
  }

  void withdraw(RequestId request) {
    announced
        .filter(restart -> restart.request().equals(request))
        .ifPresent(restart -> refuse(restart, "the command that requested it has ended"));
  }

  private void refuse(Announced restart, String reason) {
    announced = Optional.empty();
    selfFence.extendTimeoutForRestart(Duration.ZERO);
    outbox.log(WARN, "Restart refused: " + reason);
    reply(restart.request(), CommandResult.refused(reason));
  }

  /** The send time of the newest announcing heartbeat that all peers have acknowledged. */
  private Optional<Moment> ackedAnnouncementSentAt(Moment now, Announced restart) {
    if (hasNoLivePeer()) {
      return announcedAtWithoutPeers(now, restart);
    }
    long acknowledged = ownership.acknowledgements().acknowledged();
    Moment sentAt = transmitter.heartbeatSentAt(acknowledged);
    // An old heartbeat would leave the next daemon too little time.
    boolean fresh =
        !sentAt.equals(Moment.NEVER)
            && !now.hasReached(sentAt.plus(Durations.divide(restart.within(), 2)));
    return acknowledged >= restart.firstBeat() && fresh ? Optional.of(sentAt) : Optional.empty();
  }

  /** A silent peer may still receive this node's heartbeats, so a few are sent anyway. */
  private Optional<Moment> announcedAtWithoutPeers(Moment now, Announced restart) {
    Duration announcementTime =
        policy.get().timing().keepaliveIntervals(RestartRules.UNACKNOWLEDGED_HEARTBEATS);
    return now.hasReached(restart.beganAt().plus(announcementTime))
        ? Optional.of(restart.beganAt())
        : Optional.empty();
  }

  private Optional<String> refusalReason(Moment now, Announced restart, boolean acknowledged) {
    Optional<NodeName> legacyPeer = ownership.acknowledgements().heartbeat3Peer();
    if (ownership.isLeaving()) {
      return Optional.of("this node is shutting down");
    }
    if (legacyPeer.isPresent()) {
      return Optional.of(
          "%s runs Heartbeat 3, which takes over after deadtime (%s)"
              .formatted(legacyPeer.get(), Formats.seconds(policy.get().timing().deadtime())));
    }
    if (hasNoLivePeer() && !restart.alone()) {
      return Optional.of("the peer has died or shut down meanwhile");
    }
    Optional<String> obstacle = ownership.restartRules().refusalReason(now);
    if (obstacle.isPresent() || !now.hasReached(restart.deadline())) {
      return obstacle;
    }
    if (acknowledged && !selfFence.isTimeoutEnoughForRestart()) {
      return Optional.of("the watchdog timeout could not be extended for the restart");
    }
    return Optional.of(
        "after %s, %s"
            .formatted(
                Formats.seconds(Event.RestartRequested.TIMEOUT),
                acknowledged
                    ? "groups are still in transition"
                    : "not all peers have acknowledged the restart"));
  }

  private void exitLeavingResourcesRunning(Announced restart, Moment acknowledgedAt) {
    outbox.logDecision(
        INFO,
        "Leaving all resources running for the next daemon.",
        "no group moves if it starts within " + Formats.seconds(restart.within()));
    reply(restart.request(), CommandResult.accepted());
    outbox.add(new Action.LeaveRunning(acknowledgedAt.plus(restart.within())));
  }

  private void reply(RequestId request, CommandResult result) {
    String text =
        result instanceof CommandResult.Refused(String reason, _) ? reason : ACCEPTED_REPLY;
    outbox.add(new Action.Reply(request, result.isAccepted(), text));
  }

  /** Extends the heartbeat's deadtime and lease to cover an announced restart. */
  Body.Status withExtendedTimeouts(Body.Status heartbeat) {
    if (announced.isEmpty()) {
      return heartbeat;
    }
    Duration within = announced.get().within();
    boolean leased = !(policy.get().lease() instanceof AddressLease.Off);
    AddressReport addresses = heartbeat.addresses();
    int leaseSeconds = Math.max((int) within.toSeconds(), addresses.lease().orElse(0));
    OptionalInt lease = leased ? OptionalInt.of(leaseSeconds) : OptionalInt.empty();
    return heartbeat
        .withToleratedSilence(AddressLease.worstCaseExpiryDelay(within.toSeconds()))
        .withAddresses(new AddressReport(lease, addresses.probes()));
  }

  Moment wakeAt() {
    return announced.map(Announced::deadline).orElse(Moment.NEVER);
  }
}
