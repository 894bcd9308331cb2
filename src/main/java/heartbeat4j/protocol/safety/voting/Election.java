package heartbeat4j.protocol.safety.voting;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.resources.ResourceTable;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Brings this node's votes and claims to a fixed point, and derives from them which groups may run
 * here. No other class lets a group start.
 */
public final class Election {
  /** Each round changes a stance or a vote, and a few suffice; reaching this stops the daemon. */
  private static final int ROUNDS_MAX = 32;

  private final Voting voting;
  private final Electorate electorate;
  private final Candidacies candidacies;
  private final ResourceTable resources;
  private final Voter voter;

  public Election(Moment now, Voting voting, Candidacies candidacies, ResourceTable resources) {
    this.voting = voting;
    this.electorate = voting.electorate();
    this.candidacies = candidacies;
    this.resources = resources;
    this.voter = new Voter(electorate, now);
    electorate.majority().extendStartupGrace(now.plus(electorate.voteTimeout()));
  }

  /** Releases the bundles whose votes have expired; returns true if there was one. */
  public boolean releaseIfVotesExpired(Moment now) {
    boolean expired = false;
    for (Candidacy each : candidacies.all()) {
      expired |=
          now.hasReached(each.nextEvaluationAt())
              && each.releaseIfVotesExpired(now, hasOwnVote(each));
    }
    return expired;
  }

  /** Releases every bundle, without moving any vote. */
  public void releaseAll(Moment now) {
    candidacies
        .all()
        .forEach(each -> each.evaluate(now, hasOwnVote(each), /* mustRelease= */ true));
  }

  /** Whether this node may vote for a candidate that is not yet an owner. */
  public boolean mayVoteForNewOwner(Moment now, Phase phase) {
    return phase.joined() && voter.isFreeOfEarlierVotes(now);
  }

  /** Every name that is voted on, here or by a peer. */
  public Set<GroupName> namesToVoteOn() {
    return voter.namesToVoteOn(candidacies.byName());
  }

  /** Updates the votes and claims for these names; returns the entries of the next heartbeat. */
  public List<OwnershipReport.Entry> evaluate(Moment now, Phase phase, Set<GroupName> names) {
    List<Candidacy> evaluated =
        candidacies.all().stream().filter(each -> names.contains(each.name())).toList();
    Set<GroupName> parts = new LinkedHashSet<>(names);
    evaluated.forEach(each -> parts.addAll(each.bundle().parts()));
    boolean mayElect = mayVoteForNewOwner(now, phase);
    List<Candidacy> pending = evaluated;
    boolean changed = true;
    // A stance and this node's vote depend on each other.
    for (int round = 0; changed; round++) {
      check(round < ROUNDS_MAX, "the votes and claims for %s do not converge", names);
      changed = voter.updateVotes(now, parts, mayElect, candidacies.indexByPart());
      evaluated.forEach(each -> reportVoteForPeer(now, each));
      List<Candidacy> nextRound = new ArrayList<>();
      for (Candidacy each : pending) {
        boolean stanceChanged = each.evaluate(now, hasOwnVote(each), mustRelease(now, phase, each));
        changed |= stanceChanged;
        // Most candidacies stay idle, and that does not depend on this node's vote.
        if (stanceChanged || each.stance() != Stance.IDLE) {
          nextRound.add(each);
        }
      }
      pending = nextRound;
    }
    evaluated.forEach(each -> each.scheduleEvaluation(now, hasOwnVote(each)));
    return candidacies.buildReportEntries(
        now, voter, phase, electorate.policy().movesWholeResourceSets());
  }

  /** Whether this node must release the bundle regardless of votes. */
  private boolean mustRelease(Moment now, Phase phase, Candidacy candidacy) {
    return phase.isLeaving()
        || !candidacies.isConfigured(candidacy)
        || voting.watchdog().unarmedReason().isPresent()
        || electorate.memberChange().mustReleaseAllGroups()
        || voting.eligibility().isBarred(now, electorate.self(), candidacy.claim())
        || voting.adminRules().mustReleaseForStandby(candidacy.claim());
  }

  private boolean hasOwnVote(Candidacy candidacy) {
    return voter.currentVote(candidacy.name()).equals(Optional.of(electorate.self()));
  }

  /**
   * Sets the target state of every group from its claim.
   *
   * @param ready a further condition for a start; it can only delay one
   */
  public void applyTargetStates(Moment now, Phase phase, Predicate<GroupName> ready) {
    if (!phase.joined() && !phase.isLeaving()) {
      if (resources.isInitialProbeDone() && !electorate.hasLegacyPeer()) {
        candidacies.all().forEach(each -> each.stopIfPeerOwnsAtStartup(now));
      }
      candidacies.all().forEach(each -> each.stopIfUnsupportedAtStartup(now));
      resources.requestStopOfRunningGroups(voting.adminRules()::mustStopForRequiredCheck);
      return;
    }
    // A node that shuts down stops everything that runs here, whichever node owned it.
    if (!phase.isLeaving() && !electorate.policy().movesWholeResourceSets()) {
      candidacies.all().stream()
          .filter(candidacies::isConfigured)
          .forEach(each -> each.markFoundIfRegrouped(now));
    }
    resources.confirmOwnership(this::ownsGroup);
    resources.updateContestedRemovedGroups(
        group -> candidacies.find(group).orElseThrow().isAlsoReportedByPeer(now));
    resources.cancelStartsForMaintenance(voting.adminRules()::isUnmanaged);
    boolean startsBlocked = electorate.memberChange().blocksStarts();
    if (startsBlocked) {
      candidacies.ownedGroups().forEach(resources::recheckIfLeftRunning);
    }
    boolean unrestricted =
        !startsBlocked && voting.reportRelay().findUnreachableHolder(now).isEmpty();
    Predicate<GroupName> allowed =
        unrestricted ? ready : ready.and(resources::hasStartedAllSinceAcquired);
    resources.setTargetStates(
        group -> candidacies.find(group).orElseThrow().targetState(group, allowed.test(group)));
    resources.updateLineOrder(
        group -> candidacies.find(group).orElseThrow().expectsToRun(now, group));
  }

  private void reportVoteForPeer(Moment now, Candidacy candidacy) {
    for (GroupName part : candidacy.bundle().parts()) {
      voter
          .currentVote(part)
          .filter(it -> !it.equals(electorate.self()))
          .ifPresent(it -> candidacy.onVotedForPeer(now, it));
    }
  }

  private boolean ownsGroup(GroupName group) {
    return candidacies.find(group).filter(it -> it.stance() == Stance.OWNING).isPresent();
  }

  /** When a vote or a claim may change by time alone. */
  public Moment wakeAt(Moment now) {
    Moment wake = Moment.earlier(electorate.wakeAt(now), voter.wakeAt(now));
    for (Candidacy candidacy : candidacies.all()) {
      wake = Moment.earlier(wake, candidacy.nextEvaluationAt());
    }
    return wake;
  }
}
