package heartbeat4j.protocol.safety.memberchange;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.MemberReport.Stage;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.Protection;
import heartbeat4j.protocol.model.status.MemberObstacle;
import heartbeat4j.protocol.model.status.MemberObstacle.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains to operators what a {@link MemberChange} is waiting for. */
record MemberObstacles(NodeName self, MemberLedger ledger, MemberView view) {
  /**
   * The obstacles that this node sees itself; without any, those that lie elsewhere.
   *
   * @param agreeing this node and the peers that have agreed to its settings
   */
  List<MemberObstacle> list(SortedSet<NodeName> unaccounted, SortedSet<NodeName> agreeing) {
    List<MemberObstacle> obstacles = new ArrayList<>();
    for (NodeName node : ledger.trackedNodes()) {
      obstacleOf(node, unaccounted.contains(node)).ifPresent(obstacles::add);
    }
    view.unlistedOwners().forEach(node -> obstacles.add(removedNodeObstacle(node)));
    if (obstacles.isEmpty()) {
      view.liveHeartbeats().stream()
          .filter(heartbeat -> !ledger.isRemoved(heartbeat.sender()) && blocksStarts(heartbeat))
          .forEach(heartbeat -> obstacles.add(blockingPeerObstacle(heartbeat)));
    }
    if (obstacles.isEmpty() && ledger.isChanging()) {
      obstacles.add(pendingChangeObstacle(agreeing));
    }
    return obstacles;
  }

  private Optional<MemberObstacle> obstacleOf(NodeName node, boolean unaccounted) {
    Optional<MemberHeartbeat> live = view.liveHeartbeat(node);
    if (ledger.peersOmittingThisNode().contains(node)
        && !ledger.isRemoved(node)
        && live.filter(view::hasDifferentSettings).isEmpty()) {
      String text = "%s has reported an ha.cf that does not list this node";
      return Optional.of(new MemberObstacle(Kind.OMITTED_BY_PEER, node, text.formatted(node)));
    }
    if (live.isEmpty()) {
      String text = "%s is silent and may still run groups under other cluster settings";
      return unaccounted
          ? Optional.of(new MemberObstacle(Kind.NODE_UNACCOUNTED, node, text.formatted(node)))
          : Optional.empty();
    }
    if (ledger.isRemoved(node)) {
      boolean needsNoMajority =
          ledger.formerLists().stream().anyMatch(it -> !it.quorum() && it.nodes().contains(node));
      return unaccounted || needsNoMajority
          ? Optional.of(removedNodeObstacle(node))
          : Optional.empty();
    }
    return live.filter(view::hasDifferentSettings)
        .map(heartbeat ->
            new MemberObstacle(Kind.MEMBERS_DIFFER, node, describeDifference(heartbeat)));
  }

  private static MemberObstacle removedNodeObstacle(NodeName node) {
    return new MemberObstacle(
        Kind.REMOVED_NODE_ALIVE,
        node,
        node + " was removed from ha.cf, but is alive and may run groups");
  }

  private String describeDifference(MemberHeartbeat heartbeat) {
    if (!view.hasDifferentMemberList(heartbeat)) {
      return "%s still has %s, which was removed from this node's ha.cf"
          .formatted(
              heartbeat.sender(),
              view.protectionKeptOnlyByPeer(heartbeat).orElseThrow().description());
    }
    return "%s has %s, but this node has \"%s\""
        .formatted(
            heartbeat.sender(),
            heartbeat
                .memberReport()
                .map(it -> "\"" + it.members() + "\"")
                .orElse("other node, witness or quorum directives"),
            ledger.configuredList());
  }

  /** While both nodes are changing, they wait for the same thing unless the peer names a node. */
  private boolean blocksStarts(MemberHeartbeat heartbeat) {
    return ledger.isChanging()
        ? !nodesAwaitedBy(heartbeat).isEmpty()
        : heartbeat.changeStage() != Stage.SETTLED;
  }

  private List<NodeName> nodesAwaitedBy(MemberHeartbeat heartbeat) {
    return heartbeat.unaccountedNodes().stream()
        .filter(node ->
            !node.equals(self)
                && view.liveHeartbeat(node).filter(it -> !view.hasDifferentSettings(it)).isEmpty())
        .toList();
  }

  private MemberObstacle blockingPeerObstacle(MemberHeartbeat heartbeat) {
    String cause =
        heartbeat.changeStage().isChanging()
            ? "has not completed a change of the cluster settings"
            : "reports a node with other cluster settings";
    String awaited =
        nodesAwaitedBy(heartbeat).isEmpty()
            ? ""
            : "; it waits for " + joinNames(nodesAwaitedBy(heartbeat).stream());
    return new MemberObstacle(
        Kind.PEER_HOLDS_STARTS, heartbeat.sender(), heartbeat.sender() + " " + cause + awaited);
  }

  private MemberObstacle pendingChangeObstacle(SortedSet<NodeName> agreeing) {
    String change =
        ledger.formerLists().isEmpty()
            ? "the removal of "
                + ledger.droppedProtections().stream()
                    .map(Protection::description)
                    .collect(Collectors.joining(" and "))
            : "the change from \"%s\" to \"%s\""
                .formatted(
                    ledger.formerLists().stream()
                        .map(MemberList::toString)
                        .collect(Collectors.joining("\" and \"")),
                    ledger.configuredList());
    String missing =
        joinNames(ledger.trackedNodes().stream().filter(node -> !agreeing.contains(node)));
    return new MemberObstacle(
        Kind.MEMBER_CHANGE_PENDING,
        self,
        change + " is not complete" + (missing.isEmpty() ? "" : "; no agreement from " + missing));
  }

  private static String joinNames(Stream<NodeName> nodes) {
    return nodes.map(NodeName::text).collect(Collectors.joining(", "));
  }
}
