package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Connectivity;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.resources.admin.Administration;
import heartbeat4j.protocol.safety.memberchange.MemberChange;
import heartbeat4j.protocol.safety.resourcechange.ConfigConsistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The voting rules and state that all bundles of this node share, and the report of them to peers.
 */
public final class Voting {
  private final Electorate electorate;
  private final AdminRules admin;
  private final Eligibility eligibility;
  private final DualOwnership dualOwnership;
  private final ReturningPeers returningPeers;
  private final ReportRelay relay;
  private final WatchdogGuard watchdog;
  private final Transmitter transmitter;
  private final ConfigConsistency consistency;
  private final VoteRenewal renewal = new VoteRenewal();

  /**
   * Derived by {@link #updateConnectivityState}: the peer is silent, and this node may be the
   * isolated one.
   */
  private boolean tiebreakLost;

  public Voting(
      CurrentPolicy policy,
      Collection<Peer> peers,
      ConfigConsistency consistency,
      Transmitter transmitter,
      MemberChange memberChange,
      Administration administration,
      WatchdogGuard watchdog) {
    List<PeerOwnershipState> members = new ArrayList<>();
    for (Peer peer : peers) {
      members.add(
          new PeerOwnershipState(
              peer, policy, StartupWait.initialVoteTimeout(peer, policy.get(), watchdog)));
    }
    this.electorate = new Electorate(policy, members, consistency, transmitter, memberChange);
    this.admin = new AdminRules(electorate, administration);
    this.eligibility = new Eligibility(electorate, admin, watchdog);
    this.dualOwnership = new DualOwnership(electorate, consistency);
    this.returningPeers = new ReturningPeers(electorate);
    this.relay = new ReportRelay(electorate, consistency);
    this.watchdog = watchdog;
    this.consistency = consistency;
    this.transmitter = transmitter;
  }

  /** Updates the state that depends on connectivity; called before the groups are evaluated. */
  public void updateConnectivityState(
      Moment now, Tiebreak tiebreak, Collection<ClaimState> claims) {
    for (PeerOwnershipState member : electorate.peers()) {
      // This still is the state that the heartbeats since the last evaluation have reported.
      if (abstainsTowards(member)) {
        member.recordOwnAbstention(transmitter.lastSentSequence());
      }
    }
    tiebreakLost = tiebreak.mayThisNodeBeIsolated(now);
    StartupWait.shortenForMissingPeers(electorate.policy(), electorate, watchdog);
    dualOwnership.updateDeclaredDead(now, claims);
    returningPeers.update(now, claims);
    if (electorate.majority().isRequired()) {
      renewal.setExpiry(electorate.majority().updateQuorumExpiry(now), electorate.voteTimeout());
      return;
    }
    renewal.setExpiry(tiebreak.isolatedFrom(), electorate.voteTimeout());
    for (PeerOwnershipState member : electorate.peers()) {
      member.updateAbstention(
          now, transmitter.generation(), tiebreak.reachesEnoughTiebreakers(now));
    }
  }

  private boolean abstainsTowards(PeerOwnershipState member) {
    return tiebreakLost || member.awaitsFence();
  }

  /** Builds this node's ownership report from these group entries. */
  public OwnershipReport buildReport(Moment now, List<OwnershipReport.Entry> entries) {
    List<OwnershipReport.Echo> echoes = new ArrayList<>();
    for (PeerOwnershipState member : electorate.peers()) {
      if (member.peer().isAlive()) {
        echoes.add(member.peer().toEcho());
      }
    }
    Duration wait = Durations.longer(electorate.voteTimeout(), watchdog.advertisedTakeoverWait());
    return new OwnershipReport(
            electorate.isWillingToOwnGroups(),
            electorate.hasQuorum(now) && !tiebreakLost,
            wait,
            echoes,
            entries)
        .withConnectivity(
            new Connectivity(
                renewal.isInRetryWindow(now),
                transmitter.hasRejoined(),
                electorate.reliesOnFencing() && electorate.anyPeerMatches(this::abstainsTowards),
                dualOwnership.peersDeclaredDead(),
                relay.holdersWithOtherConfig(now),
                relay.reportsToRelay()));
  }

  public Electorate electorate() {
    return electorate;
  }

  public AdminRules adminRules() {
    return admin;
  }

  public Eligibility eligibility() {
    return eligibility;
  }

  DualOwnership dualOwnership() {
    return dualOwnership;
  }

  public ReportRelay reportRelay() {
    return relay;
  }

  ConfigConsistency consistency() {
    return consistency;
  }

  /** Whether only an operator can confirm that this silent peer runs nothing. */
  public boolean needsManualFenceConfirm(PeerOwnershipState member) {
    return watchdog.needsManualFenceConfirm(member)
        || (member.peer().isDead()
            && !member.state().hasEnded()
            && StorageGuarantee.isAtStakeWith(electorate.policy(), member));
  }

  public WatchdogGuard watchdog() {
    return watchdog;
  }

  public VoteRenewal voteRenewal() {
    return renewal;
  }
}
