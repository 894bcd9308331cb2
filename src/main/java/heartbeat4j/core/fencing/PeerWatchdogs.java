package heartbeat4j.core.fencing;

import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.SelfFenceState;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.policy.WatchdogTiming;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.voting.ClaimState;
import heartbeat4j.core.voting.Electorate;
import heartbeat4j.core.voting.PeerOwnershipState;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides how far this node may rely on the watchdogs of its peers. The ordinary wait for a silent
 * owner is the vote timeout that it advertises; this class covers voters that restart during that
 * wait, and peers that do not fence themselves.
 */
final class PeerWatchdogs {
    /** A generation of a peer that lacks the directive, and when that was noticed. */
    private record Unconfigured(long generation, Moment since) {}

    private final Outbox outbox;
    private final Moment started;
    private final Map<NodeName, Unconfigured> unconfigured = new TreeMap<>();

    /** The peers whose vote timeout is advertised, not just assumed. */
    private final Set<NodeName> reported = new TreeSet<>();

    private Duration inherited = Duration.ZERO;
    private Duration stored = Duration.ZERO;

    PeerWatchdogs(Moment started, Outbox outbox) {
        this.started = started;
        this.outbox = outbox;
    }

    void inherit(Duration storedWait) {
        inherited = storedWait;
        stored = storedWait;
    }

    /** The longest wait that the former daemon or generation had promised, or asked for. */
    Duration inherited() {
        return inherited;
    }

    Duration stored() {
        return stored;
    }

    /** The wait for a peer that has sent no heartbeat: it may still rely on a forgotten vote. */
    Duration initialWait(Policy policy) {
        return policy.quorum().selfFence()
                ? Durations.longer(inherited, WatchdogTiming.of(policy.timing()).takeoverWait())
                : inherited;
    }

    /** Stores a changed wait before the heartbeat that promises it is sent. */
    void settle(Moment now, Policy policy, Electorate electorate, Duration ownWait) {
        Duration longest = ownWait;
        for (PeerOwnershipState member : electorate.members()) {
            if (state(member) != SelfFenceState.OFF) {
                unconfigured.remove(member.name());
            } else if (policy.quorum().selfFence() && member.peer().heard()) {
                noteUnconfigured(now, member);
            }
            member.ownershipReport().ifPresent(_ -> reported.add(member.name()));
            boolean promised =
                    state(member) != SelfFenceState.OFF
                            || (policy.majorityDecides()
                                    && outlastsOwnTimeout(now, electorate, member));
            // A peer that has never reported has received no vote, so nothing was promised to it.
            if (promised && reported.contains(member.name())) {
                longest = Durations.longer(longest, member.voteTimeout());
            }
        }
        if (!now.reached(started.plus(inherited))) {
            longest = Durations.longer(longest, inherited);
        }
        if (!longest.equals(stored)) {
            stored = longest;
            outbox.addBeforeEnd(new Action.StoreTakeoverWait(longest));
        }
    }

    /** As in the peer's planned restart; the startup wait relies on finding this wait. */
    private static boolean outlastsOwnTimeout(
            Moment now, Electorate electorate, PeerOwnershipState member) {
        return member.peer().heard()
                && !member.gone(now)
                && member.voteTimeout().compareTo(electorate.voteTimeout()) > 0;
    }

    private void noteUnconfigured(Moment now, PeerOwnershipState member) {
        Unconfigured known = unconfigured.get(member.name());
        if (known == null || known.generation() != member.incarnation()) {
            unconfigured.put(member.name(), new Unconfigured(member.incarnation(), now));
            outbox.announce(
                    WARN,
                    "%s runs without self_fence watchdog; add the directive to its ha.cf"
                            .formatted(member.name()));
        }
    }

    /** Why the votes of a majority do not prove that the group has stopped everywhere. */
    Optional<String> objection(Moment now, Electorate electorate, ClaimState claim) {
        boolean doubt = false;
        for (PeerOwnershipState member : electorate.members()) {
            if (claim.mayBeOwnedBy(member.name())) {
                if (unguarded(member)) {
                    return Optional.of(
                            ("%s is silent and had no armed watchdog; once it is off, run"
                                            + " \"ha fence-confirm %s\" on this node")
                                    .formatted(member.name(), member.name()));
                }
                doubt |= !member.informed() && !member.left() && !member.off();
            }
        }
        return doubt ? forgetfulVoter(now, electorate.longestVoteTimeout()) : Optional.empty();
    }

    /** An earlier release does not store the wait that it has promised. */
    private Optional<String> forgetfulVoter(Moment now, Duration wait) {
        return unconfigured.entrySet().stream()
                .filter(each -> !now.reached(each.getValue().since().plus(wait)))
                .map(each -> each.getKey() + " lacks self_fence and may have forgotten a vote")
                .findFirst();
    }

    /** Whether the peer is silent, may run resources, and has no watchdog that will reset it. */
    static boolean unguarded(PeerOwnershipState member) {
        if (!member.peer().heard() || !member.peer().dead() || member.left() || member.off()) {
            return false;
        }
        return switch (state(member)) {
            case OFF -> true;
            case UNARMED -> !member.occupied().isEmpty();
            case ARMED -> false;
        };
    }

    private static SelfFenceState state(PeerOwnershipState member) {
        return member.peer().fence().selfFence();
    }
}
