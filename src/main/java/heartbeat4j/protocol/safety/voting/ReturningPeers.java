package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Connectivity;
import heartbeat4j.protocol.model.policy.VoteLease;
import heartbeat4j.protocol.resources.Reclaim;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the groups that a peer may have run, or stopped late, while it was out of contact. The peer
 * may have stepped down before any of its claims arrived, so this relies only on what it reports
 * after its return.
 */
final class ReturningPeers {
  /** The last two-way contact with one peer, and what has happened since. */
  private static final class Contact {
    Generation generation = Generation.UNKNOWN;
    Moment at = Moment.LONG_AGO;

    /** When this node sent the heartbeat that the peer acknowledged in that contact. */
    Moment acknowledgedAt = Moment.LONG_AGO;

    long clockOffsetSeconds;

    /** Set while the peer is dead; cleared when it is back. */
    boolean wasDead;

    /** Set while the peer lists this node as dead; cleared once it has ceased to. */
    boolean declaredUsDead;
  }

  private static final String PAUSED = "this node was paused, and a peer may have run the group";

  private final Electorate electorate;
  private final Map<NodeName, Contact> contacts = new TreeMap<>();

  /**
   * After a pause with a stopped clock, the votes from before it still seem valid, although a
   * majority may have elected another owner. Whatever this node owns from then on is its own.
   */
  private Moment staleVotesExpireAt = Moment.NEVER;

  /** What to repeat when those votes have expired. */
  private Reclaim reclaimAfterPause = Reclaim.ofAddresses(PAUSED);

  ReturningPeers(Electorate electorate) {
    this.electorate = electorate;
  }

  /** Requests a {@link Reclaim} of each group that a peer's return puts in doubt. */
  void update(Moment now, Collection<ClaimState> claims) {
    if (now.hasReached(staleVotesExpireAt)) {
      staleVotesExpireAt = Moment.NEVER;
      requestReclaimAfterPause(claims);
    }
    for (PeerOwnershipState member : electorate.peers()) {
      Contact contact = contacts.computeIfAbsent(member.name(), _ -> new Contact());
      boolean listsUsAsDead =
          member
              .report()
              .connectivity()
              .filter(it -> it.declaredDead().contains(electorate.self()))
              .isPresent();
      contact.wasDead |= member.peer().isDead();
      if (listsUsAsDead
          && !contact.declaredUsDead
          && (isTooEarlyToBeDead(now, contact) || hasLocalClockFallenBehind(member, contact))) {
        onPauseFound(now, Reclaim.ofAll(PAUSED));
      }
      contact.declaredUsDead |= listsUsAsDead;
      if (!member.hasTwoWayContact() || listsUsAsDead) {
        continue;
      }
      if (!member.peer().generation().equals(contact.generation)
          && hasLocalClockFallenBehind(member, contact)) {
        // A reboot may also have set the peer's clock forward, so nothing is notified.
        onPauseFound(now, Reclaim.ofAddresses(PAUSED));
      }
      findDoubt(member, contact)
          .ifPresent(reclaim ->
              claims.stream()
                  .filter(it -> mayHaveOverlapped(member, contact, it))
                  .forEach(it -> it.requestReclaim(reclaim)));
      contact.generation = member.peer().generation();
      contact.at = member.peer().lastHeartbeatAt();
      contact.acknowledgedAt = member.lastContactAt();
      contact.clockOffsetSeconds = member.peer().clockOffsetSeconds();
      contact.wasDead = false;
      contact.declaredUsDead = false;
    }
  }

  /** If the peer has declared this node dead nevertheless, the local clock has stopped. */
  private boolean isTooEarlyToBeDead(Moment now, Contact contact) {
    // Twice the hold time is the deadtime less the allowance for clock drift.
    Duration half = VoteLease.holdTimeOf(electorate.policy().timing().deadtime());
    return !now.hasReached(contact.acknowledgedAt.plus(half).plus(half));
  }

  /** Finds a pause that is followed by a partition, or during which the peer has restarted. */
  private static boolean hasLocalClockFallenBehind(PeerOwnershipState member, Contact contact) {
    return !contact.generation.equals(Generation.UNKNOWN)
        && member.peer().clockOffsetSeconds() - contact.clockOffsetSeconds > 1;
  }

  private void onPauseFound(Moment now, Reclaim reclaim) {
    if (staleVotesExpireAt.equals(Moment.NEVER) || reclaim.notifies()) {
      reclaimAfterPause = reclaim;
    }
    staleVotesExpireAt = now.plus(electorate.policy().voteHoldTime());
  }

  private void requestReclaimAfterPause(Collection<ClaimState> claims) {
    if (electorate.majority().isRequired() && electorate.policy().fenceDevice().isEmpty()) {
      claims.stream()
          .filter(it -> it.stance().mayBeRunning())
          .forEach(it -> it.requestReclaim(reclaimAfterPause));
    }
  }

  private Optional<Reclaim> findDoubt(PeerOwnershipState member, Contact contact) {
    boolean newGeneration = !member.peer().generation().equals(contact.generation);
    boolean firstContact = contact.generation.equals(Generation.UNKNOWN);
    if (!contact.declaredUsDead && !contact.wasDead && (!newGeneration || firstContact)) {
      return Optional.empty();
    }
    String doubt = ", and may have run the group too";
    if (contact.declaredUsDead) {
      return Optional.of(Reclaim.ofAll(member.name() + " had declared this node dead" + doubt));
    }
    if (!newGeneration) {
      return Optional.of(Reclaim.ofAll(member.name() + " was out of contact" + doubt));
    }
    if (member.report().connectivity().filter(Connectivity::rejoined).isPresent()) {
      return Optional.of(Reclaim.ofAll(member.name() + " has rejoined" + doubt));
    }
    // A new daemon does not know what the last one did. After an ordinary reboot, a
    // notification would be a surprise, whereas most addresses are unaffected by a start.
    return Optional.of(Reclaim.ofAddresses(member.name() + " has restarted" + doubt));
  }

  private boolean mayHaveOverlapped(PeerOwnershipState member, Contact contact, ClaimState claim) {
    if (!claim.stance().mayBeRunning()
        || !claim.mayBeOwnedBy(member.name())
        || electorate.policy().fenceDevice().isPresent()) {
      return false;
    }
    boolean acquiredInItsAbsence = claim.stanceEnteredAt().hasReached(contact.at);
    return acquiredInItsAbsence || mayHaveTakenOver(member, contact);
  }

  /** An earlier release or generation does not report that it has declared this node dead. */
  private boolean mayHaveTakenOver(PeerOwnershipState member, Contact contact) {
    return !electorate.majority().isRequired()
        && (contact.declaredUsDead
            || member.report().connectivity().isEmpty()
            || !member.peer().generation().equals(contact.generation));
  }
}
