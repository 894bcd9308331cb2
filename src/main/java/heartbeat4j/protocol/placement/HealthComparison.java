package heartbeat4j.protocol.placement;

import heartbeat4j.protocol.membership.LocalHealth;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.resources.Checks;
import heartbeat4j.protocol.safety.voting.ClaimState;
import heartbeat4j.protocol.safety.voting.Electorate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Compares the health and connectivity of this node with those of a move's target. */
public final class HealthComparison {
  private final Electorate electorate;
  private final Checks checks;
  private final LocalHealth health;
  private PingLimits pingLimits = PingLimits.NONE;

  public HealthComparison(Electorate electorate, Checks checks, LocalHealth health) {
    this.electorate = electorate;
    this.checks = checks;
    this.health = health;
  }

  public void setPingLimits(PingLimits limits) {
    pingLimits = limits;
  }

  /** Why the ping nodes prevent a move to an otherwise better node. */
  Optional<String> pingObstacle(NodeName node, MoveReason reason) {
    boolean allowed =
        reason == MoveReason.FAILBACK ? pingLimits.allowsFailback() : pingLimits.allowsHealthMove();
    return allowed
        ? Optional.empty()
        : Optional.of(node + " reaches fewer ping nodes, or has not reported its count");
  }

  /** How much lower the node's penalty for the bundle is than this node's. */
  public int penaltyAdvantageOf(NodeName node, ClaimState claim) {
    return HealthPenalty.penaltyReduction(
        electorate.healthPenaltyOf(electorate.self(), claim),
        electorate.healthPenaltyOf(node, claim));
  }

  /** Whether this node is unhealthy for the bundle regardless of other groups' failures. */
  boolean isUnhealthyWithoutColocation(ClaimState claim) {
    HealthPenalty penalty = checks.penaltyWithoutColocation();
    return claim.bundle().anyGroupMatches(it -> penalty.penaltyFor(it) == HealthPenalty.UNHEALTHY);
  }

  boolean movesWithOtherGroups(ClaimState claim) {
    return claim.bundle().groups().size() > 1
        || claim.bundle().anyGroupMatches(checks::isColocated);
  }

  /** Whether the peer reports no failed group, so that any penalty there is due to its checks. */
  boolean hasNoFailedGroup(NodeName node) {
    return electorate
        .peer(node)
        .peer()
        .serviceReport()
        .filter(it -> !it.groups().contains(GroupCondition.FAILED))
        .isPresent();
  }

  /** A clause that lists this node's health problems for the bundle; may be empty. */
  public String describeLocalProblems(ClaimState claim) {
    return Formats.joinClauses(
        electorate.isOutdatedFor(electorate.self(), claim) ? "this node is outdated" : "",
        describeFailingChecks(claim));
  }

  private String describeFailingChecks(ClaimState claim) {
    if (electorate.ownPenalty().isNone()) {
      return "";
    }
    return claim.bundle().groupNames().stream()
        .map(checks::describeFailures)
        .filter(reason -> !reason.isEmpty())
        .distinct()
        .collect(Collectors.joining(", "));
  }

  List<String> nameFailedChecks(ClaimState claim) {
    return claim.bundle().groupNames().stream().flatMap(checks::nameFailures).distinct().toList();
  }

  /** Whether the group's reason is a failed monitor that {@link #describeLocalProblems} lists. */
  public boolean isReasonALocalProblem(Status.GroupView group) {
    return !electorate.ownPenalty().isNone()
        && checks.monitorFailure(group.name()).equals(Optional.of(group.reason()));
  }

  /** A clause that says why the group cannot start here yet; may be empty. */
  public String describeStartDelay(GroupName group) {
    return checks.delaysStartOf(group) ? "a required health check has no result yet" : "";
  }

  /** A clause that explains a health-based move to the node. */
  String describeHealthMove(NodeName node, ClaimState claim) {
    return "%s; %s is %s"
        .formatted(
            describeLocalProblems(claim),
            node,
            HealthPenalty.describe(electorate.healthPenaltyOf(node, claim)));
  }

  /** Why the peer should not take the group now, according to its heartbeats. */
  Optional<String> notReadyReason(Moment now, NodeName node, ClaimState claim) {
    Optional<String> staleReport = staleReportReason(now, node);
    if (staleReport.isPresent()) {
      return staleReport;
    }
    boolean unfit = electorate.peer(node).stance(now, claim.name()) == Stance.UNFIT;
    return unfit
        ? Optional.of("it recently failed to start on %s".formatted(node))
        : Optional.empty();
  }

  /** Why the peer's current health is unknown. */
  Optional<String> unknownHealthReason(Moment now, NodeName node) {
    return staleReportReason(now, node)
        .or(() -> electorate.peer(node).peer().healthReport().pendingChecksReason(node));
  }

  /** The peer's last report may predate a fault that has hit both nodes. */
  private Optional<String> staleReportReason(Moment now, NodeName node) {
    boolean recent = electorate.peer(node).peer().wasRecentlySeen(now) && !health.hasNoCarrier();
    return recent ? Optional.empty() : Optional.of("no recent heartbeat from " + node);
  }

  /** Why the peer is no better than this node, for an optional move. */
  Optional<String> optionalMoveObstacle(Moment now, NodeName node) {
    return unknownHealthReason(now, node)
        .or(() -> health.degradedPeerReason(electorate.peer(node).peer()));
  }
}
