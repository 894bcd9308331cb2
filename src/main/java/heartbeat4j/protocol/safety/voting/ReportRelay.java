package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Connectivity;
import heartbeat4j.protocol.model.message.Connectivity.Holder;
import heartbeat4j.protocol.model.message.Connectivity.Report;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Echo;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.safety.resourcechange.ConfigConsistency;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Passes on what a peer may run to the nodes that do not receive its heartbeats. Any two majorities
 * share a node, so two nodes that both have quorum always have a peer in common.
 *
 * <p>With fencing, silence frees nothing, and a node that somebody still receives is not fenced:
 * only its relayed report can say that it has stopped a group. And while haresources differs, a
 * vote for a group name does not protect the resources that another node runs under another name.
 */
public final class ReportRelay {
  private final Electorate electorate;
  private final ConfigConsistency consistency;
  private String haresourcesChecksum;

  /**
   * Set by a reload, and while an unreachable peer may run resources under another haresources.
   * Cleared once the peers in contact have reported that there is no such peer.
   */
  private boolean absentPeersUnverified;

  /** The first heartbeat with the present haresources. */
  private long reloadSequence;

  private Moment reloadedAt = Moment.LONG_AGO;

  ReportRelay(Electorate electorate, ConfigConsistency consistency) {
    this.electorate = electorate;
    this.consistency = consistency;
    this.haresourcesChecksum = consistency.haresourcesChecksum();
  }

  /** Applies the reports in a peer's newest heartbeat; returns the groups that they change. */
  public List<GroupName> applyRelayedReports(PeerOwnershipState sender) {
    List<GroupName> changed = new ArrayList<>();
    Moment receivedAt = sender.peer().lastHeartbeatAt();
    for (Report report : connectivityOf(sender).map(Connectivity::relayed).orElse(List.of())) {
      electorate
          .findPeer(report.node())
          .ifPresent(it -> changed.addAll(it.applyRelayedReport(receivedAt, report)));
    }
    return changed;
  }

  /** Only a peer in two-way contact is trusted to report on others. */
  private static Optional<Connectivity> connectivityOf(PeerOwnershipState sender) {
    return sender.ownershipReport().flatMap(OwnershipReport::connectivity);
  }

  /** The reports that some peer lacks. */
  List<Report> reportsToRelay() {
    List<Report> reports = new ArrayList<>();
    for (PeerOwnershipState member : electorate.peers()) {
      if (member.isFenceable()
          && member.state().isReportCurrent()
          && electorate.anyPeerMatches(
              each -> each != member && each.missesHeartbeatsOf(member.name()))
          && (member.isLiveMember() || electorate.isReachableElsewhere(member))) {
        reports.add(member.report().toRelay());
      }
    }
    return reports;
  }

  /** The peers that may run resources by another haresources than some other peer has. */
  List<Holder> holdersWithOtherConfig(Moment now) {
    List<Holder> holders = new ArrayList<>();
    for (PeerOwnershipState member : electorate.peers()) {
      PeerReport report = member.report();
      if (electorate.anyPeerMatches(
              each ->
                  each != member
                      && each.hasTwoWayContact()
                      && report.mayHoldUnderOtherConfig(each.report().haresourcesChecksum()))
          && !member.isGone(now)) {
        holders.add(new Holder(member.name(), report.haresourcesChecksum()));
      }
    }
    return holders;
  }

  /**
   * Call this after the fencing rules: until they have run, a peer that has just died counts as
   * gone.
   */
  public void updateAbsentPeerVerification(Moment now) {
    if (!haresourcesChecksum.equals(consistency.haresourcesChecksum())) {
      haresourcesChecksum = consistency.haresourcesChecksum();
      reloadSequence = electorate.nextMessageSequence();
      reloadedAt = now;
      absentPeersUnverified = true;
    }
    absentPeersUnverified =
        electorate.anyPeerMatches(each -> mayHoldUnderOtherConfig(now, each))
            || (absentPeersUnverified && !areHolderListsComplete(now));
  }

  private boolean areHolderListsComplete(Moment now) {
    return !electorate.majority().isRequired()
        || !electorate.anyPeerMatches(each -> !each.hasTwoWayContact())
        || (electorate.hasQuorum(now)
            && !electorate.anyPeerMatches(
                each -> each.hasTwoWayContact() && !hasCompleteHolderList(now, each)));
  }

  /**
   * A peer lists holders only once it knows this node's file. After a restart it cannot list an
   * owner that still relies on its previous generation's vote.
   */
  private boolean hasCompleteHolderList(Moment now, PeerOwnershipState peer) {
    return peer.votes().acknowledgedSequence() >= reloadSequence
        && peer.hasReportedFor(now, electorate.longestVoteTimeout());
  }

  /**
   * Rule H6: a node that may run any resource under another group name and cannot be asked; nothing
   * new starts here meanwhile. With a peer that can be asked, {@code ResourceExclusion} compares
   * each resource.
   */
  public Optional<NodeName> findUnreachableHolder(Moment now) {
    for (PeerOwnershipState member : electorate.peers()) {
      if (member.hasUnknownResources(now)
          || hasMissedReload(now, member)
          || (absentPeersUnverified && mayHoldUnderOtherConfig(now, member))) {
        return Optional.of(member.name());
      }
      for (Holder holder : holdersListedBy(member)) {
        if (hasReloadedUnseen(holder, member)) {
          return Optional.of(holder.node());
        }
      }
    }
    return absentPeersUnverified
        ? electorate.peers().stream()
            .filter(each -> !each.hasTwoWayContact())
            .map(PeerOwnershipState::name)
            .findFirst()
        : Optional.empty();
  }

  /**
   * The last heartbeat of a peer that cannot answer may show this node's new file, although the
   * peer has since loaded the former one. With a majority, or a node that reaches both, the holder
   * lists tell.
   */
  private boolean hasMissedReload(Moment now, PeerOwnershipState member) {
    return !electorate.majority().isRequired()
        && member.votes().acknowledgedSequence() < reloadSequence
        && (member.peer().isDead() || mayPredateReload(member))
        && !member.isGone(now)
        && !electorate.isReachableElsewhere(member);
  }

  /** Whether a live peer that acknowledges nothing may have sent its report before the reload. */
  private boolean mayPredateReload(PeerOwnershipState member) {
    return member.state() instanceof PeerState.OneWay
        && !member.usesLegacyProtocol()
        && !member.peer().lastHeartbeatAt().hasReached(reloadedAt.plus(member.peer().deadtime()));
  }

  /**
   * Contact outlasts a link by one deadtime. In that time the peer can acquire a group and rename
   * it, which frees the votes for the old name; only a node with a later heartbeat knows that.
   */
  private boolean hasReloadedUnseen(Holder holder, PeerOwnershipState sender) {
    Optional<Echo> echo = sender.ownershipReport().flatMap(it -> it.findEcho(holder.node()));
    return echo.isPresent()
        && !holder.haresources().equals(haresourcesChecksum)
        && electorate
            .findPeer(holder.node())
            .filter(it -> !it.report().haresourcesChecksum().equals(holder.haresources()))
            .filter(it -> it.peer().isNewerHeartbeat(echo.get().generation(), echo.get().beat()))
            .isPresent();
  }

  private boolean mayHoldUnderOtherConfig(Moment now, PeerOwnershipState member) {
    return !member.hasTwoWayContact()
        && ((member.report().mayHoldUnderOtherConfig(haresourcesChecksum) && !member.isGone(now))
            || electorate.anyPeerMatches(each -> listsAsHolder(each, member.name())));
  }

  private static List<Holder> holdersListedBy(PeerOwnershipState sender) {
    return connectivityOf(sender).map(Connectivity::holders).orElse(List.of());
  }

  private boolean listsAsHolder(PeerOwnershipState sender, NodeName node) {
    return holdersListedBy(sender).stream()
        .filter(it -> it.node().equals(node))
        .anyMatch(it -> !it.haresources().equals(haresourcesChecksum));
  }
}
