package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.KeptLog;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicaLag;
import heartbeat4j.protocol.replication.model.ReplicationEvent;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import heartbeat4j.protocol.replication.register.MemberCopies;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The other members' recent reports, and the floor: the highest position that some member knows to
 * be on every named node. The floor is newer than the record's position, but it is only in memory.
 */
final class PeerReports {
  /** Outlasts the request for a move, so that all databases of its group can change. */
  private static final Duration MOVE_TARGET_LIFETIME = Duration.ofSeconds(30);

  private record Received(ReplicationMessage.Report report, Moment at) {}

  private final SortedMap<NodeName, Received> byMember = new TreeMap<>();
  private List<NodeName> deadMembers = List.of();
  private ReplicationEvent.AvoidedMembersChanged avoided =
      ReplicationEvent.AvoidedMembersChanged.NONE;
  private Optional<NodeName> commonReplica = Optional.empty();
  private Optional<NodeName> moveTarget = Optional.empty();
  private Moment moveTargetEndsAt = Moment.NEVER;
  private long floorLineage;
  private LogPosition floor = LogPosition.NONE;

  void record(Moment now, NodeName member, ReplicationMessage.Report report) {
    byMember.put(member, new Received(report, now));
    raiseFloor(report.lineage(), report.floor());
  }

  void setDeadMembers(List<NodeName> members) {
    deadMembers = members;
  }

  void setAvoidedMembers(ReplicationEvent.AvoidedMembersChanged members) {
    avoided = members;
  }

  void setCommonReplica(Optional<NodeName> node) {
    commonReplica = node;
  }

  /** An operator wants to move the group to that member. */
  void setMoveTarget(Moment now, NodeName member) {
    moveTarget = Optional.of(member);
    moveTargetEndsAt = now.plus(MOVE_TARGET_LIFETIME);
  }

  /** A new primary has no move to prepare, and its other databases may need another replica. */
  void clearMoveTarget() {
    moveTarget = Optional.empty();
  }

  /** Whether the member should be the synchronous replica, for a move or for other databases. */
  boolean isPreferredReplica(NodeName member) {
    return moveTarget.or(() -> commonReplica).equals(Optional.of(member));
  }

  boolean isThisNodeBarred() {
    return avoided.barred();
  }

  boolean isInStandby(NodeName member) {
    return avoided.standby().contains(member);
  }

  boolean isUnhealthy(NodeName member) {
    return avoided.unhealthy().contains(member);
  }

  boolean isThisNodeGivingUp() {
    return avoided.givingUp();
  }

  /** Whether the member could take the group now, by its own report and by the core's rules. */
  boolean isFitToTakeOver(NodeName member) {
    return isEligible(member) && !isInStandby(member) && !isUnhealthy(member);
  }

  /** Unlike {@link #isOffline}, this does not wait until the member's last report has expired. */
  boolean isDead(NodeName member) {
    return deadMembers.contains(member);
  }

  LogPosition securedBy(NodeName member) {
    return Optional.ofNullable(byMember.get(member))
        .map(it -> it.report().secured())
        .orElse(LogPosition.NONE);
  }

  List<ReplicaLag> lagsOf(NodeName primary) {
    return runsAsPrimary(primary) ? byMember.get(primary).report().lags() : List.of();
  }

  ServerReadiness readinessOf(NodeName member) {
    return Optional.ofNullable(byMember.get(member))
        .map(it -> it.report().readiness())
        .orElse(ServerReadiness.NONE);
  }

  KeptLog keptLogOf(NodeName member) {
    return Optional.ofNullable(byMember.get(member))
        .map(it -> it.report().keptLog())
        .orElse(KeptLog.NONE);
  }

  void retain(List<NodeName> members) {
    byMember.keySet().retainAll(members);
  }

  void expire(Moment now) {
    moveTarget = moveTarget.filter(_ -> !now.hasReached(moveTargetEndsAt));
    byMember.values().removeIf(it -> now.hasReached(it.at().plus(MemberCopies.LIFETIME)));
  }

  void raiseFloor(long lineage, LogPosition position) {
    if (lineage > floorLineage || (lineage == floorLineage && position.hasReached(floor))) {
      floorLineage = lineage;
      floor = position;
    }
  }

  /** The position that every node that this record names must have reached. */
  LogPosition floorOf(ReplicationRecord record) {
    return record.lineage().number() == floorLineage
        ? LogPosition.later(floor, record.position())
        : record.position();
  }

  long floorLineage() {
    return floorLineage;
  }

  LogPosition floor() {
    return floor;
  }

  /** How far the other nodes with data of the record's lineage have got. */
  List<LogPosition> positionsIn(ReplicationRecord record) {
    return byMember.values().stream()
        .map(Received::report)
        .filter(it -> it.lineage() == record.lineage().number())
        .map(ReplicationMessage.Report::secured)
        .toList();
  }

  Optional<ServerCondition> conditionOf(NodeName member) {
    return Optional.ofNullable(byMember.get(member)).map(it -> it.report().condition());
  }

  /**
   * Missing reports alone do not show that a member is offline. They also cease during a planned
   * restart of its daemon, and have yet to arrive after a restart of this one.
   */
  boolean isOffline(NodeName member) {
    return deadMembers.contains(member) && !isReporting(member);
  }

  /** Whether the member is alive, and reports that it could become primary. */
  boolean isEligible(NodeName member) {
    return isReporting(member)
        && byMember.get(member).report().eligible().orElse(false)
        && !isDead(member);
  }

  boolean isReporting(NodeName member) {
    return byMember.containsKey(member);
  }

  boolean reports(NodeName member, ServerCondition condition) {
    return conditionOf(member).equals(Optional.of(condition));
  }

  boolean runsAsPrimary(NodeName member) {
    return conditionOf(member).filter(ServerCondition::isPrimary).isPresent();
  }

  SortedMap<NodeName, ReplicationMessage.Report> all() {
    SortedMap<NodeName, ReplicationMessage.Report> reports = new TreeMap<>();
    byMember.forEach((member, received) -> reports.put(member, received.report()));
    return reports;
  }
}
