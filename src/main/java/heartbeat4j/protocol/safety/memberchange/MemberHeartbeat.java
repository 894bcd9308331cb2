package heartbeat4j.protocol.safety.memberchange;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Acknowledgement;
import heartbeat4j.protocol.model.message.AdminReport;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.MemberReport;
import heartbeat4j.protocol.model.message.MemberReport.Stage;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.message.SelfFenceState;
import heartbeat4j.protocol.model.policy.Protection;
import heartbeat4j.protocol.model.policy.ProtectionLevel;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The newest heartbeat of a present or former member, as {@link MemberChange} reads it. Nothing
 * here depends on group names, which differ between a pair and a larger cluster.
 *
 * @param firstReceivedAt when the first heartbeat of this generation arrived
 */
public record MemberHeartbeat(
    NodeName sender,
    Generation generation,
    long sequence,
    Moment receivedAt,
    Moment firstReceivedAt,
    Body.Status status,
    Acknowledgement acknowledgement) {
  /** Absent from Heartbeat 3 and from releases up to 4.1.0. */
  Optional<MemberReport> memberReport() {
    return status.members();
  }

  Stage changeStage() {
    return memberReport().map(MemberReport::stage).orElse(Stage.SETTLED);
  }

  Set<NodeName> unaccountedNodes() {
    return memberReport()
        .<Set<NodeName>>map(MemberReport::unaccounted)
        .orElse(Collections.emptySet());
  }

  boolean hasJoined() {
    return status.state().equals(Peer.ACTIVE);
  }

  boolean hasProtection(Protection protection) {
    return switch (protection) {
      case FENCE_DEVICE -> status.fence().hasDevice();
      case SELF_FENCE -> status.fence().selfFence() != SelfFenceState.OFF;
    };
  }

  boolean hasAnyFencing() {
    return hasProtection(Protection.FENCE_DEVICE) || hasProtection(Protection.SELF_FENCE);
  }

  /** Heartbeat 3 advertises none, whatever its ha.cf contains. */
  ProtectionLevel protectionLevel() {
    return ProtectionLevel.of(
        hasProtection(Protection.FENCE_DEVICE),
        hasProtection(Protection.SELF_FENCE),
        status.health().tiebreakWait().isPresent());
  }

  /** Whether the sender runs or requests a group, or cannot tell yet. */
  boolean mayHoldGroups() {
    if (status.ownership().isEmpty()) {
      // A witness that has completed its change of role has stopped everything.
      return changeStage().isChanging()
          || memberReport().map(it -> it.members().mayOwnGroups(sender)).orElse(true);
    }
    return status.admin().filter(AdminReport::hasUnprobedTargets).isPresent()
        || status.files().held().filter(held -> !held.runs().isEmpty()).isPresent()
        || reportsStance(Stance::holdsVotes);
  }

  boolean reportsRunningGroups() {
    return reportsStance(Stance::mayBeRunning);
  }

  /** Whether the sender owns a group, and has none that it has merely found running. */
  public boolean ownsWhatItRuns() {
    return reportsStance(Stance.OWNING::equals) && !reportsStance(Stance.FOUND::equals);
  }

  public boolean hasDeclaredDead(NodeName node) {
    return status
        .ownership()
        .flatMap(OwnershipReport::connectivity)
        .filter(it -> it.declaredDead().contains(node))
        .isPresent();
  }

  private boolean reportsStance(Predicate<Stance> filter) {
    if (status.ownership().isEmpty()) {
      return false;
    }
    OwnershipReport ownership = status.ownership().get();
    return ownership.entries().stream().anyMatch(entry -> filter.test(entry.stance()))
        || ownership.runs().stream()
            .flatMap(runs -> runs.all().stream())
            .anyMatch(run -> filter.test(run.stance()));
  }

  /** Whether the sender reports an ha.cf that does not list the node. */
  public boolean omitsMember(NodeName node) {
    return memberReport().filter(it -> it.omitsMember(node)).isPresent();
  }

  /** False for Heartbeat 3, whose heartbeats name no generation of a peer. */
  boolean canAcknowledge() {
    return memberReport().isPresent()
        || status.reception().isPresent()
        || status.ownership().isPresent()
        || status.claim().isPresent();
  }

  /** The silence that the sender asks its peers to tolerate. */
  Duration toleratedSilence() {
    return Durations.longer(
        Duration.ofMillis(status.deadtimeMillis().orElse(0)),
        status.ownership().map(OwnershipReport::voteTimeout).orElse(Duration.ZERO));
  }

  /** Whether a message of the sender was sent after this heartbeat. */
  boolean precedes(Generation otherGeneration, long otherSequence) {
    int order = otherGeneration.compareTo(generation);
    return order > 0 || (order == 0 && otherSequence > sequence);
  }

  OwnershipReport.Echo toEcho() {
    return new OwnershipReport.Echo(sender, generation, sequence);
  }
}
