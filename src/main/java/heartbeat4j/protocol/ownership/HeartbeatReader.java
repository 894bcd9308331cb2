package heartbeat4j.protocol.ownership;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.message.Acknowledgement;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Connectivity;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.placement.Moves;
import heartbeat4j.protocol.safety.voting.Bundle;
import heartbeat4j.protocol.safety.voting.Bundles;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import heartbeat4j.protocol.safety.voting.Voting;
import java.util.Collection;

/** Applies the ownership part of a peer's heartbeat, and marks the groups to be evaluated again. */
record HeartbeatReader(
    Voting voting,
    ResourceSets resourceSets,
    Moves moves,
    DirtyGroups dirtyGroups,
    RuleContext context) {

  void applyOwnershipReport(
      Policy policy,
      Bundles bundles,
      PeerOwnershipState member,
      long sequence,
      Body.Status status,
      Acknowledgement acknowledgement) {
    if (status.ownership().isEmpty()) {
      if (policy.nodes().size() > 2 && status.state().equals(Peer.ACTIVE)) {
        markPeerIncompatible(member);
      } else if (policy.nodes().size() > 2) {
        member.report().markConfigUndefinedIfUnknown();
      }
      return;
    }
    OwnershipReport report = status.ownership().get();
    // The peer may not know yet that the groups, or the way they move, have changed.
    boolean readable =
        report.runs().isEmpty()
            && (voting.electorate().onlyPeer().isEmpty()
                || report.entries().stream()
                    .allMatch(entry -> Bundle.nameMatchesMoveMode(policy, entry.group())));
    if (voting.electorate().memberChange().isGenerationSuperseded(member.peer())) {
      member.restartReportingPeriod();
    }
    if (readable) {
      Collection<GroupName> changedGroups =
          member.applyReport(
              sequence,
              bundles.withMergedBundleEntries(report),
              acknowledgement,
              context.transmitter());
      dirtyGroups.mark(changedGroups);
      if (!changedGroups.isEmpty() && !context.phaseTracker().phase().isRejoining()) {
        bundles
            .partsOmittedFromHandover(report, policy.self())
            .forEach(moves::requestOmittedBundlePart);
      }
    }
    if (sequence == member.peer().lastHeartbeatSequence()) {
      if (policy.requiresMajority()
          && (policy.fenceDevice().isPresent() || status.fence().hasDevice())
          && (!readable || member.report().requestsVotes())) {
        voting.electorate().memberChange().recordRequest(member.peer().toEcho());
      }
      status.claim().ifPresent(resourceSets::onPeerClaim);
      member.report().applyConfigDigest(status.files(), readable);
      dirtyGroups.mark(voting.reportRelay().applyRelayedReports(member));
      if (report.connectivity().filter(Connectivity::renewing).isPresent()) {
        voting.voteRenewal().scheduleReplyHeartbeat(voting.electorate().nextMessageSequence());
      }
    }
  }

  private void markPeerIncompatible(PeerOwnershipState member) {
    if (!member.isHeartbeat3()) {
      context
          .outbox()
          .log(
              ERROR,
              "%s runs Heartbeat 3, or its ha.cf lists only two nodes; with more"
                      .formatted(member.name())
                  + " than two nodes, all must run heartbeat4j with the"
                  + " same node list");
      member.markHeartbeat3();
    }
  }
}
