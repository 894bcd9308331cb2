package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.membership.Peer;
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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Passes on what a peer may run to the nodes that do not receive its heartbeats. Any two majorities
 * share a node, so two nodes that both have quorum always have a peer in common.
 *
 * <p>With fencing, silence frees nothing, and a node that somebody still receives is not fenced:
 * only its relayed report can say that it has stopped a group. And while haresources differs, a
 * vote for a group name does not protect the resources that another node runs under another name.
 */
public final class ReportRelay {
  private static final Comparator<Echo> ECHO_ORDER =
      Comparator.comparing(Echo::generation).thenComparingLong(Echo::beat);

  private final Electorate electorate;
  private final ConfigConsistency consistency;

  /** For each holder, its newest heartbeat that a peer has received; it outlasts that peer. */
  private final Map<NodeName, Echo> newestEchoes = new TreeMap<>();

  private String haresourcesChecksum;

  /**
   * The heartbeat that the peers must acknowledge before anything new starts without all of them.
   * Set by a reload and while there is an unreachable holder; cleared by those acknowledgements.
   */
  private OptionalLong unverifiedSince = OptionalLong.empty();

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
                      && each.isLiveMember()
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
    electorate.peers().forEach(this::recordEchoesOfHolders);
    if (!haresourcesChecksum.equals(consistency.haresourcesChecksum())
        || electorate.anyPeerMatches(each -> isUnreachableHolder(now, each))) {
      haresourcesChecksum = consistency.haresourcesChecksum();
      unverifiedSince = OptionalLong.of(electorate.nextMessageSequence());
    } else if (unverifiedSince.isPresent() && areAbsentPeersVerified(now)) {
      unverifiedSince = OptionalLong.empty();
    }
  }

  private void recordEchoesOfHolders(PeerOwnershipState sender) {
    for (Holder holder : holdersListedBy(sender)) {
      sender
          .ownershipReport()
          .flatMap(it -> it.findEcho(holder.node()))
          .ifPresent(it -> newestEchoes.merge(it.node(), it, BinaryOperator.maxBy(ECHO_ORDER)));
    }
  }

  /**
   * Rule H6: a node that may run any resource under another group name and cannot be asked; nothing
   * new starts here meanwhile. With a peer that can be asked, {@code ResourceExclusion} compares
   * each resource.
   */
  public Optional<NodeName> findUnreachableHolder(Moment now) {
    for (PeerOwnershipState member : electorate.peers()) {
      if (member.hasUnknownResources(now)
          || (unverifiedSince.isPresent() && isUnreachableHolder(now, member))) {
        return Optional.of(member.name());
      }
    }
    return unverifiedSince.isPresent() ? findUnverifiedPeer(now) : Optional.empty();
  }

  /** A peer for which rule H6 would hold back starts if this node changed its haresources now. */
  public Optional<PeerOwnershipState> findPeerAwaitedAfterReload(Moment now) {
    return electorate.peers().stream()
        .filter(it -> it.hasUnknownResources(now) || (!isInContact(it) && wouldBeAwaited(now, it)))
        .findFirst();
  }

  private boolean wouldBeAwaited(Moment now, PeerOwnershipState member) {
    boolean reachedElsewhere = electorate.isReachableElsewhere(member);
    boolean mayHold =
        member.report().mayHoldUnderOtherConfig(Holder.UNDEFINED)
            && (reachedElsewhere || !member.isGone(now));
    if (mayHold || electorate.majority().isRequired()) {
      return mayHold || member.awaitsFence();
    }
    return !reachedElsewhere && mustAnswer(now, member);
  }

  private Optional<NodeName> findUnverifiedPeer(Moment now) {
    return electorate.peers().stream()
        .filter(
            it -> !isInContact(it) && (electorate.majority().isRequired() || isAwaited(now, it)))
        // An operator can end the wait by confirming that such a peer is off.
        .min(Comparator.comparing(it -> !it.awaitsFence()))
        .map(PeerOwnershipState::name);
  }

  /**
   * Whether rules H2 to H5 cover the peer. Two-way contact outlasts a link by one deadtime, in
   * which the peer can acquire a group and rename it. It also outlasts reports that are unreadable.
   */
  private boolean isInContact(PeerOwnershipState member) {
    Echo echo = newestEchoes.get(member.name());
    return member.hasTwoWayContact()
        && !consistency.hasOneWayLink(member.peer())
        && (echo == null || !member.peer().isNewerHeartbeat(echo.generation(), echo.beat()));
  }

  private boolean isUnreachableHolder(Moment now, PeerOwnershipState member) {
    return !isInContact(member)
        && ((member.report().mayHoldUnderOtherConfig(haresourcesChecksum) && !member.isGone(now))
            || electorate.anyPeerMatches(each -> listsAsHolder(each, member.name())));
  }

  /** Whether the answers so far rule out a holder among the peers that have not answered. */
  private boolean areAbsentPeersVerified(Moment now) {
    if (!electorate.majority().isRequired()) {
      return !electorate.anyPeerMatches(each -> isAwaited(now, each));
    }
    long informed = electorate.peers().stream().filter(it -> knowsAllHolders(now, it)).count();
    return electorate.peers().stream().allMatch(this::hasAnswered)
        || (1 + informed >= electorate.majority().votesNeeded()
            && !electorate.anyPeerMatches(PeerOwnershipState::awaitsFence));
  }

  /** A peer lists holders only once it knows this node's file. */
  private boolean hasAnswered(PeerOwnershipState member) {
    return isInContact(member)
        && member.votes().acknowledgedSequence() >= unverifiedSince.orElseThrow();
  }

  /**
   * After a restart, a peer cannot list an owner that it has not received. That owner has lost its
   * previous generation's vote after one vote timeout; once the peer is active, it has it fenced.
   * The timeout of a node that is confirmed off does not count.
   */
  private boolean knowsAllHolders(Moment now, PeerOwnershipState member) {
    return hasAnswered(member)
        && member.hasReportedFor(now, electorate.voteTimeout())
        && electorate.peers().stream()
            .allMatch(it -> it.isConfirmedOff() || member.hasReportedFor(now, it.voteTimeout()))
        && member.peer().state().equals(Peer.ACTIVE);
  }

  /**
   * Without a majority, every peer must answer, be gone, or reach a peer that has answered. Only
   * fencing promises exclusion under a one-way link, and Heartbeat 3 never answers.
   */
  private boolean isAwaited(Moment now, PeerOwnershipState member) {
    if (isInContact(member)) {
      return !hasAnswered(member) && !member.usesLegacyProtocol();
    }
    return mustAnswer(now, member)
        && !electorate.anyPeerMatches(
            each -> hasAnswered(each) && each.report().lastReceptionOf(member.name()).isPresent());
  }

  private boolean mustAnswer(Moment now, PeerOwnershipState member) {
    return !member.isGone(now)
        && (member.peer().isDead()
            || (electorate.reliesOnFencing() && !member.usesLegacyProtocol()));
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
