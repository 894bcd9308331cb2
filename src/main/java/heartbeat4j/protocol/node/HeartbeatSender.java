package heartbeat4j.protocol.node;

import static heartbeat4j.protocol.model.Notice.Level.INFO;

import heartbeat4j.protocol.assessment.ClusterAssessment;
import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.RollbackDetector;
import heartbeat4j.protocol.membership.StallDetector;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.MemberReport;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.ownership.HeartbeatSource;
import heartbeat4j.protocol.ownership.LocalCondition;
import heartbeat4j.protocol.ownership.ReportCompactor;
import heartbeat4j.protocol.ownership.RuleContext;
import heartbeat4j.protocol.safety.voting.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Sends this node's heartbeats: one per keepalive, and others early when their content changes. */
final class HeartbeatSender {
  private final HeartbeatBuilder builder;
  private final HeartbeatSource ownership;
  private final RuleContext context;
  private final Membership membership;
  private final RollbackDetector rollbackDetector;
  private final ReportCompactor compactor;
  private final StallDetector stallDetector;
  private final ClusterAssessment assessment;
  private Moment nextHeartbeatAt;
  private Moment lastHeartbeatAt = Moment.LONG_AGO;
  private Optional<Body.Status> lastHeartbeat = Optional.empty();
  private MemberReport lastMembers;

  /** The last heartbeat with all its parts, as it was sent. */
  private Optional<Body.Status> lastSent = Optional.empty();

  /** Whether that heartbeat repeated the one before it. */
  private boolean repeated;

  HeartbeatSender(
      Moment now,
      HeartbeatBuilder builder,
      HeartbeatSource ownership,
      RuleContext context,
      Membership membership,
      RollbackDetector rollbackDetector,
      ReportCompactor compactor,
      StallDetector stallDetector,
      ClusterAssessment assessment) {
    this.builder = builder;
    this.ownership = ownership;
    this.context = context;
    this.membership = membership;
    this.rollbackDetector = rollbackDetector;
    this.compactor = compactor;
    this.stallDetector = stallDetector;
    this.assessment = assessment;
    this.nextHeartbeatAt = now;
    this.lastMembers = context.condition().memberChange().memberReport();
  }

  /** Makes the next heartbeat due at once. */
  void makeDue(Moment now) {
    nextHeartbeatAt = now;
  }

  /** Sends a heartbeat if one is due; returns true if it has. */
  boolean sendIfDue(Moment now, Policy policy) {
    // After a rejoin, peers would log this generation's heartbeat as a replay attack.
    boolean replaced = ownership.phase() instanceof Phase.Left left && left.isRejoining();
    if (ownership.areHeartbeatsSuspended() || context.outbox().isProcessEnding() || replaced) {
      return false;
    }
    if (lastHeartbeat.isEmpty()) {
      send(now, policy, builder.build(now, policy, Peer.INIT));
      context.outbox().log(INFO, "Local status now set to: 'up'");
    }
    Body.Status heartbeat =
        builder.build(now, policy, ownership.hasJoined() ? Peer.ACTIVE : Peer.UP);
    if (hasChanges(heartbeat)) {
      nextHeartbeatAt =
          Moment.earlier(nextHeartbeatAt, lastHeartbeatAt.plus(ownership.batchDelay()));
    }
    if (!now.hasReached(dueAt())) {
      return false;
    }
    send(now, policy, heartbeat);
    nextHeartbeatAt = now.plus(policy.timing().keepalive());
    return true;
  }

  boolean isDue(Moment now) {
    return now.hasReached(dueAt());
  }

  boolean hasRepeatedHeartbeat() {
    return repeated;
  }

  /** Sends the last heartbeat again with new acknowledgements; all peers must be alive. */
  void repeat(Moment now, Policy policy) {
    List<OwnershipReport.Echo> echoes = new ArrayList<>();
    for (Peer peer : membership.peers()) {
      echoes.add(peer.toEcho());
    }
    long beat = echoes.isEmpty() ? 0 : echoes.getFirst().beat();
    transmit(now, policy, lastSent.orElseThrow().withAcknowledgements(echoes, beat));
    nextHeartbeatAt = now.plus(policy.timing().keepalive());
  }

  /** An owner may depend on the member report of a node that has not joined yet. */
  private boolean hasChanges(Body.Status heartbeat) {
    LocalCondition condition = context.condition();
    boolean changed =
        lastHeartbeat.filter(heartbeat::hasSameState).isEmpty()
            || condition.admin().hasUnsentChanges();
    return (ownership.hasJoined() && changed)
        || !condition.memberChange().memberReport().hasSameState(lastMembers);
  }

  Moment dueAt() {
    return ownership.usesLegacyProtocol() || context.outbox().isProcessEnding()
        ? nextHeartbeatAt
        : Moment.earlier(nextHeartbeatAt, ownership.extraHeartbeatAt(lastHeartbeatAt));
  }

  private void send(Moment now, Policy policy, Body.Status heartbeat) {
    lastHeartbeat = Optional.of(heartbeat);
    lastMembers = context.condition().memberChange().memberReport();
    Body.Status compacted =
        context.consistency().isIdenticalOnAllPeers() ? compactor.encode(heartbeat) : heartbeat;
    List<OwnershipReport.Echo> usedGenerations = ownership.fences().reusedPeerGenerations();
    Body.Status complete =
        compacted
            .withReceptionAndAdmin(
                rollbackDetector.receptionReport(membership.peers(), usedGenerations),
                Optional.of(context.condition().admin().takeHeartbeatReport(now)))
            .withMembers(lastMembers)
            .withServices(assessment.localServiceReport(now));
    repeated = lastSent.filter(complete::repeats).isPresent();
    transmit(now, policy, complete);
  }

  private void transmit(Moment now, Policy policy, Body.Status heartbeat) {
    lastSent = Optional.of(heartbeat);
    lastHeartbeatAt = now;
    context.transmitter().sendHeartbeat(now, heartbeat);
    builder.onHeartbeatSent(policy, heartbeat, context.transmitter().lastSentSequence());
    stallDetector.onHeartbeatSent(now);
  }
}
