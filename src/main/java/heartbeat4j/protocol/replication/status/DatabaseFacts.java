package heartbeat4j.protocol.replication.status;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.DatabaseStatus.State;
import heartbeat4j.protocol.replication.model.Ballot;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicaLag;
import heartbeat4j.protocol.replication.model.ReplicationMessage.Report;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationView;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.model.Voters;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Answers questions about a database from the record and the members' reports. */
record DatabaseFacts(ReplicationView view, DatabaseContext context) {
  String name() {
    return view.settings().database();
  }

  /** A dead node's last report is outdated, even if it is still recent. */
  Optional<Report> reportOf(NodeName node) {
    boolean trusted = context.online().contains(node) || node.equals(view.settings().self());
    return Optional.ofNullable(view.reports().get(node)).filter(_ -> trusted);
  }

  /** Until this node has read its copy of the record, it has no report, not even its own. */
  boolean isLoaded() {
    return reportOf(view.settings().self()).isPresent();
  }

  String detailOf(NodeName node) {
    return reportOf(node).map(Report::detail).orElse("");
  }

  ServerReadiness readinessOf(NodeName node) {
    return reportOf(node).map(Report::readiness).orElse(ServerReadiness.NONE);
  }

  /** The unmet condition for which the node says that it cannot become primary. */
  Optional<UnmetCondition> obstacleOf(NodeName node) {
    if (!namedNodes().contains(node) || eligibilityOf(node).orElse(true)) {
      return Optional.empty();
    }
    return isPrimaryRunning()
        ? readinessOf(node).findObstacleToMoveFrom(readinessOf(namedNodes().getFirst()))
        : readinessOf(node).findObstacleTo(UnmetCondition.Impact.PROMOTION);
  }

  /** Whether ha.cf keeps the node from being named, so that its lag endangers no takeover. */
  boolean isReadOnlyReplica(NodeName node) {
    return view.settings().isReadOnly(node) && !namedNodes().contains(node);
  }

  boolean isRestored(NodeName node) {
    return readinessOf(node).has(UnmetCondition.Kind.RESTORED);
  }

  /** The nodes that have every commit, the primary first. */
  List<NodeName> namedNodes() {
    return view.record().stream()
        .flatMap(it -> Stream.concat(Stream.of(it.primary()), it.replica().stream()))
        .toList();
  }

  /** A replica streams only if the primary says so too; it might follow another server. */
  State stateOf(NodeName node) {
    Optional<Report> report = reportOf(node);
    if (report.isEmpty()) {
      return context.online().contains(node) ? State.NO_REPORT : State.OFFLINE;
    }
    State reported = stateOf(report.get().condition());
    boolean listed = lagOf(node).filter(ReplicaLag::streaming).isPresent();
    return reported == State.STREAMING && !listed ? State.NOT_STREAMING : reported;
  }

  private static State stateOf(ServerCondition condition) {
    return switch (condition) {
      case WITNESS, UNKNOWN -> State.UNKNOWN;
      case STOPPED -> State.STOPPED;
      case BUSY -> State.BUSY;
      case UNRESPONSIVE -> State.UNRESPONSIVE;
      case PRIMARY -> State.RUNNING;
      case PRIMARY_UNPROTECTED -> State.UNPROTECTED;
      case COMMITS_WAITING -> State.COMMITS_WAITING;
      case STREAMING -> State.STREAMING;
      case NOT_STREAMING -> State.NOT_STREAMING;
      case REWINDING -> State.REWINDING;
      case COPYING -> State.COPYING;
      case NEEDS_COPY -> State.NEEDS_COPY;
    };
  }

  private Optional<ReplicaLag> lagOf(NodeName node) {
    return view.record().flatMap(it -> reportOf(it.primary())).stream()
        .flatMap(it -> it.lags().stream())
        .filter(it -> it.node().equals(node))
        .findFirst();
  }

  boolean isPrimaryRunning() {
    return view.record()
        .map(it -> stateOf(it.primary()))
        .filter(it -> it == State.RUNNING || it == State.UNPROTECTED || it == State.COMMITS_WAITING)
        .isPresent();
  }

  /** Whether the node says that it could become primary; absent while it does not know. */
  Optional<Boolean> eligibilityOf(NodeName node) {
    return reportOf(node).flatMap(Report::eligible);
  }

  boolean canTakeOver(NodeName node) {
    return view.confirmed()
        && namedNodes().contains(node)
        && eligibilityOf(node).orElse(false)
        && !context.standby().contains(node)
        && !isMajorityLost();
  }

  /** Whether commits wait for a replica that streams and could become primary. */
  boolean hasSynchronousReplica() {
    return view.confirmed()
        && !isMajorityLost()
        && view.record()
            .filter(it -> stateOf(it.primary()) == State.RUNNING)
            .flatMap(ReplicationRecord::replica)
            .filter(it -> stateOf(it) == State.STREAMING && eligibilityOf(it).orElse(false))
            .isPresent();
  }

  /** The primary measures the lag of a connected replica; for another, positions are compared. */
  OptionalLong behindBytes(NodeName node) {
    Optional<ReplicaLag> lag = lagOf(node);
    if (lag.isPresent()) {
      return OptionalLong.of(lag.get().bytes());
    }
    LogPosition own = reportOf(node).map(Report::secured).orElse(LogPosition.NONE);
    if (view.record().isEmpty()
        || view.record().get().primary().equals(node)
        || !view.record().get().lineage().nodes().contains(node)
        || own.equals(LogPosition.NONE)
        || stateOf(node) == State.NEEDS_COPY) {
      return OptionalLong.empty();
    }
    long bytes = newestPosition(view.record().get()).offset() - own.offset();
    return bytes > 0 ? OptionalLong.of(bytes) : OptionalLong.empty();
  }

  /** Once a replica has caught up, the primary's measurement is outdated, and then ends. */
  OptionalLong behindMillis(NodeName node) {
    return lagOf(node)
        .map(it -> it.bytes() == 0 ? OptionalLong.of(0) : it.millis())
        .orElse(OptionalLong.empty());
  }

  private LogPosition newestPosition(ReplicationRecord record) {
    return view.reports().values().stream()
        .filter(it -> it.lineage() == record.lineage().number())
        .map(Report::floor)
        .reduce(record.position(), LogPosition::later);
  }

  /** Whether the node reports that it has never received a record, or has lost it. */
  boolean isBlank(NodeName node) {
    return reportOf(node).filter(it -> it.accepted().equals(Ballot.NONE)).isPresent();
  }

  List<NodeName> silentMembers() {
    return view.settings().members().stream().filter(it -> reportOf(it).isEmpty()).toList();
  }

  /** Whether the voters would lack a majority even if every silent member still had its copy. */
  boolean isMajorityLost() {
    if (view.record().isEmpty()) {
      return false;
    }
    Voters voters = view.record().get().voters();
    Map<NodeName, Long> copies = new TreeMap<>(voters.former());
    copies.putAll(voters.current());
    copies.keySet().retainAll(view.settings().members());
    copies.replaceAll((node, id) -> reportOf(node).map(Report::copyId).orElse(id));
    return !voters.isMajority(copies);
  }

  /** Whether the voters that are not dead could form a majority. */
  boolean isMajorityOnline(ReplicationRecord record) {
    Map<NodeName, Long> copies = new TreeMap<>(record.voters().former());
    copies.putAll(record.voters().current());
    copies.keySet().removeIf(it -> stateOf(it) == State.OFFLINE);
    return record.voters().isMajority(copies);
  }

  /** Says which nodes have the commits, as a clause. */
  String describeCopies(ReplicationRecord record) {
    List<NodeName> restored = namedNodes().stream().filter(this::isRestored).toList();
    if (!restored.isEmpty()) {
      return "the data on %s has been restored or replaced".formatted(join(restored));
    }
    boolean lowered = readinessOf(record.primary()).has(UnmetCondition.Kind.COMMITS_DO_NOT_WAIT);
    return record.replica().isPresent()
        ? (lowered ? "all but the newest commits are on " : "every commit is on ")
            + join(namedNodes())
        : "only %s has the commits since %s"
            .formatted(record.primary(), context.timeFormat().apply(record.changedAt()));
  }

  /** For example "alice, bob and carol". */
  static String join(Collection<NodeName> nodes) {
    List<String> names = nodes.stream().map(NodeName::text).toList();
    return names.size() < 2
        ? String.join("", names)
        : String.join(", ", names.subList(0, names.size() - 1)) + " and " + names.getLast();
  }
}
