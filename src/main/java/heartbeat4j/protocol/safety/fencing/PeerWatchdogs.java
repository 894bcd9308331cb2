package heartbeat4j.protocol.safety.fencing;

import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.SelfFenceState;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.VoteLease;
import heartbeat4j.protocol.model.policy.WatchdogTiming;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.TakeoverWaits;
import heartbeat4j.protocol.safety.voting.ClaimState;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides how far this node may rely on the watchdogs of its peers. The ordinary wait for a silent
 * owner is the vote timeout that it advertises; this class covers voters that restart during that
 * wait, and peers that do not fence themselves.
 */
final class PeerWatchdogs {
  /** A generation of a peer that lacks the directive, and when that was noticed. */
  private record Unconfigured(long incarnation, Moment since) {}

  private final Outbox outbox;
  private final Moment startedAt;
  private final Map<NodeName, Unconfigured> unconfigured = new TreeMap<>();

  /** The peers that have acknowledged this generation; their reports replace an inherited wait. */
  private final Set<NodeName> acknowledgingPeers = new TreeSet<>();

  private TakeoverWaits inheritedWait = TakeoverWaits.NONE;
  private TakeoverWaits lastStoredWait = TakeoverWaits.NONE;

  PeerWatchdogs(Moment startedAt, Outbox outbox) {
    this.startedAt = startedAt;
    this.outbox = outbox;
  }

  void restoreTakeoverWait(TakeoverWaits storedWait) {
    inheritedWait = storedWait;
    lastStoredWait = storedWait;
  }

  /** The longest wait that the former daemon or generation had promised, or asked for. */
  Duration inheritedTakeoverWait() {
    return inheritedWait.longest();
  }

  TakeoverWaits storedTakeoverWait() {
    return lastStoredWait;
  }

  /** The wait for a peer that has sent no heartbeat: it may still rely on a forgotten vote. */
  Duration initialTakeoverWait(Policy policy, NodeName peer) {
    return Durations.longer(inheritedWait.forPeer(peer), configuredWait(policy));
  }

  private static Duration configuredWait(Policy policy) {
    return policy.quorum().selfFence()
        ? WatchdogTiming.of(policy.timing()).takeoverWait()
        : Duration.ZERO;
  }

  /** Stores a changed wait before the heartbeat that promises it is sent. */
  void updateStoredTakeoverWait(
      Moment now, Policy policy, Electorate electorate, Duration ownWait) {
    // The next daemon may start with a shorter deadtime, while the votes of this one still count.
    Duration voteTimeout = policy.requiresMajority() ? VoteLease.timeoutOf(policy) : Duration.ZERO;
    Duration longest =
        Durations.longer(
            Durations.longer(ownWait, voteTimeout), unlessElapsed(now, inheritedWait.longest()));
    SortedMap<NodeName, Duration> byPeer = new TreeMap<>();
    Duration configured = Durations.longer(configuredWait(policy), voteTimeout);
    for (PeerOwnershipState member : electorate.peers()) {
      if (selfFenceState(member) != SelfFenceState.OFF) {
        unconfigured.remove(member.name());
      } else if (policy.quorum().selfFence() && member.peer().hasBeenSeen()) {
        recordPeerWithoutSelfFence(now, member);
      }
      if (member.hasTwoWayContact()) {
        acknowledgingPeers.add(member.name());
      }
      // A peer that has reported may have received a vote, even if no acknowledgement arrived.
      boolean promised =
          member.hasEverReported()
              && (selfFenceState(member) != SelfFenceState.OFF
                  || (policy.requiresMajority() && hasLongerVoteTimeout(now, voteTimeout, member)));
      Duration wait =
          acknowledgingPeers.contains(member.name())
              ? Duration.ZERO
              : unlessElapsed(now, inheritedWait.forPeer(member.name()));
      if (promised) {
        wait = Durations.longer(wait, member.voteTimeout());
      }
      longest = Durations.longer(longest, wait);
      // The configured wait applies anyway; including it saves a write at each first report.
      byPeer.put(member.name(), Durations.longer(wait, configured));
    }
    TakeoverWaits waits = new TakeoverWaits(longest, byPeer);
    if (!waits.equals(lastStoredWait)) {
      lastStoredWait = waits;
      outbox.addBeforeExitOrRejoin(new Action.StoreTakeoverWait(waits));
    }
  }

  /** An inherited wait counts from the start of this generation. */
  private Duration unlessElapsed(Moment now, Duration inherited) {
    return now.hasReached(startedAt.plus(inherited)) ? Duration.ZERO : inherited;
  }

  /**
   * Whether the peer has requested a longer vote timeout than this node's, as it does for a planned
   * restart. That timeout must be stored, because the next daemon's startup wait relies on it.
   */
  private static boolean hasLongerVoteTimeout(
      Moment now, Duration ownTimeout, PeerOwnershipState member) {
    return !member.isGone(now) && member.voteTimeout().compareTo(ownTimeout) > 0;
  }

  private void recordPeerWithoutSelfFence(Moment now, PeerOwnershipState member) {
    Unconfigured known = unconfigured.get(member.name());
    if (known == null || known.incarnation() != member.votes().incarnation()) {
      unconfigured.put(member.name(), new Unconfigured(member.votes().incarnation(), now));
      outbox.log(
          WARN,
          "%s runs without self_fence watchdog; add the directive to its ha.cf"
              .formatted(member.name()));
    }
  }

  /** Why the votes of a majority do not prove that the group has stopped everywhere. */
  Optional<String> acquisitionObstacle(Moment now, Electorate electorate, ClaimState claim) {
    boolean ownerMayBeSilent = false;
    for (PeerOwnershipState member : electorate.peers()) {
      if (claim.mayBeOwnedBy(member.name())) {
        if (isSilentWithoutWatchdog(member)) {
          return Optional.of(
              ("%s is silent and had no armed watchdog; once it is off, run"
                      + " \"ha fence-confirm %s\" on this node")
                  .formatted(member.name(), member.name()));
        }
        ownerMayBeSilent |= !member.hasTwoWayContact() && !member.state().hasEnded();
      }
    }
    return ownerMayBeSilent
        ? forgottenVoteObstacle(now, electorate.longestVoteTimeout())
        : Optional.empty();
  }

  /** An earlier release does not store the wait that it has promised. */
  private Optional<String> forgottenVoteObstacle(Moment now, Duration wait) {
    return unconfigured.entrySet().stream()
        .filter(each -> !now.hasReached(each.getValue().since().plus(wait)))
        .map(each -> each.getKey() + " lacks self_fence and may have forgotten a vote")
        .findFirst();
  }

  /** Whether the peer is silent, may run resources, and has no watchdog that will reset it. */
  static boolean isSilentWithoutWatchdog(PeerOwnershipState member) {
    if (!member.peer().hasBeenSeen() || !member.peer().isDead() || member.state().hasEnded()) {
      return false;
    }
    return switch (selfFenceState(member)) {
      case OFF -> true;
      case UNARMED -> !member.report().heldBundles().isEmpty();
      case ARMED -> false;
    };
  }

  private static SelfFenceState selfFenceState(PeerOwnershipState member) {
    return member.peer().fencingState().selfFence();
  }
}
