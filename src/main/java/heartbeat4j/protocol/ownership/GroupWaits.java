package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.MemberObstacle;
import heartbeat4j.protocol.model.step.Wait;
import heartbeat4j.protocol.safety.voting.Candidacy;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import heartbeat4j.protocol.safety.voting.Phase;
import heartbeat4j.protocol.safety.voting.Voting;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Explains what each group that this node should take over is waiting for. */
final class GroupWaits {
  private final BundleTable table;
  private final Electorate electorate;
  private final Moment now;

  private GroupWaits(BundleTable table, Moment now) {
    this.table = table;
    this.electorate = table.voting().electorate();
    this.now = now;
  }

  static List<Wait> of(Moment now, BundleTable table) {
    Electorate electorate = table.voting().electorate();
    Collection<Candidacy> candidacies = table.candidacies().all();
    GroupWaits explainer = new GroupWaits(table, now);
    List<Wait> waits = new ArrayList<>();
    // Skip settled groups unless a dead peer is awaited, which is rare.
    boolean awaitsDeadPeer = electorate.anyPeerMatches(each -> each.isAwaitingVoteTimeout(now));
    for (Candidacy each : candidacies) {
      if (!each.bundle().isEmpty() && (awaitsDeadPeer || !each.isSettled())) {
        explainer.waitOf(each).ifPresent(waits::add);
      }
    }
    table
        .voting()
        .reportRelay()
        .findUnreachableHolder(now)
        .filter(_ -> !electorate.memberChange().blocksStarts())
        .filter(_ -> candidacies.stream().anyMatch(it -> it.claim().hasUnstartedResources()))
        .map(GroupWaits::unreachableHolderWait)
        .ifPresent(waits::add);
    return waits;
  }

  /** One for each silent peer because of which exclusive storage runs nowhere. */
  static List<MemberObstacle> storageObstacles(Moment now, BundleTable table) {
    Electorate electorate = table.voting().electorate();
    String text =
        "%1$s is silent and may still write to the storage, and no fence device can stop it; once"
            + " it is off, run \"ha fence-confirm %1$s\" on this node";
    return table.candidacies().all().stream()
        .filter(it -> table.voting().eligibility().isEligible(now, electorate.self(), it.claim()))
        .filter(it ->
            !electorate.anyPeerMatches(
                peer -> peer.isLiveMember() && peer.stance(now, it.name()).mayBeRunning()))
        .flatMap(it -> it.peerAwaitedForStorage().stream())
        .filter(it -> it.peer().isDead() && !it.awaitsFence())
        .map(PeerOwnershipState::name)
        .distinct()
        .map(it ->
            new MemberObstacle(MemberObstacle.Kind.STORAGE_UNRELEASED, it, text.formatted(it)))
        .toList();
  }

  private static Wait unreachableHolderWait(NodeName node) {
    return Wait.atMostUntil(
        Moment.NEVER,
        "Resources are not started",
        node + " may run them under a different haresources, and has not answered");
  }

  /** See {@link OwnershipView#findStartObstacleAfterReload}. */
  static Optional<String> findStartObstacleAfterReload(Moment now, Phase phase, Voting voting) {
    Electorate electorate = voting.electorate();
    if (electorate.memberChange().blocksStarts()) {
      return Optional.of("a change of the members or of the fencing settings is incomplete");
    }
    if (!phase.joined()) {
      return Optional.of("this daemon is still waiting for the other nodes");
    }
    if (!electorate.hasQuorum(now)) {
      return Optional.of("this node has no quorum");
    }
    return voting.reportRelay().findPeerAwaitedAfterReload(now).map(GroupWaits::describeAwaited);
  }

  private static String describeAwaited(PeerOwnershipState member) {
    return member.awaitsFence()
        ? "%1$s has not been fenced (if it is off, run: ha fence-confirm %1$s)"
            .formatted(member.name())
        : member.name() + " does not exchange heartbeats with this node in both directions";
  }

  private Optional<Wait> waitOf(Candidacy candidacy) {
    String subject = candidacy.bundle().asSubjectAndVerb() + " not acquired";
    return switch (candidacy.stance()) {
      case IDLE -> isNextInLine(candidacy) ? deadPeerWait(candidacy, subject) : Optional.empty();
      case ASKING ->
          Optional.of(
              new Wait(
                  subject,
                  table.explanationOf(candidacy).describeStance(now),
                  "votes " + candidacy.watchdogObstacle(now).orElse(""),
                  Moment.NEVER,
                  /* certain= */ false));
      case FOUND ->
          Optional.of(
              Wait.atMostUntil(
                  Moment.NEVER, subject, table.explanationOf(candidacy).describeStance(now)));
      case OWNING, RELEASING, UNFIT -> Optional.empty();
    };
  }

  /** Whether this node is next in line and no live node owns the group. */
  private boolean isNextInLine(Candidacy candidacy) {
    return table.voting().eligibility().isEligible(now, electorate.self(), candidacy.claim())
        && table.ranking().countBetterEligibleNodes(now, candidacy.claim()) == 0
        && electorate.ownersOf(now, candidacy.claim()).stream()
            .flatMap(owner -> electorate.findPeer(owner).stream())
            .allMatch(owner -> owner.isAwaitingVoteTimeout(now));
  }

  private Optional<Wait> deadPeerWait(Candidacy candidacy, String subject) {
    return electorate.peers().stream()
        .filter(each -> each.isAwaitingVoteTimeout(now) && each.mayBeRunning(now, candidacy.name()))
        .max(Comparator.comparing(PeerOwnershipState::goneAt))
        .map(dead ->
            Wait.until(
                dead.goneAt(),
                subject,
                dead.name() + " may still be running resources; the wait for it ends"));
  }
}
