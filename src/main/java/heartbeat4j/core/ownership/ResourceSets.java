package heartbeat4j.core.ownership;

import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.policy.GroupMoves;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.voting.Candidacy;
import heartbeat4j.core.voting.Electorate;
import heartbeat4j.core.voting.PeerOwnershipState;
import heartbeat4j.core.voting.Phase;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Presents the ownership state in Heartbeat's terms, for its commands, log monitors and peers:
 * local and foreign resource sets, held or in transition. Every cluster needs this, whatever its
 * peers run.
 */
public final class ResourceSets {
    private final Electorate electorate;
    private final Collection<Candidacy> candidacies;
    private final ResourceTable resources;
    private final Outbox outbox;

    /** The peer was gone in the previous step, so its loss has been logged. */
    private boolean alone;

    /** From the peer's latest claim: none of its groups is in transition. */
    private boolean peerStable;

    private Holdings giving = Holdings.NONE;
    private Holdings taking = Holdings.NONE;

    ResourceSets(
            Electorate electorate,
            Collection<Candidacy> candidacies,
            ResourceTable resources,
            Outbox outbox) {
        this.electorate = electorate;
        this.candidacies = candidacies;
        this.resources = resources;
        this.outbox = outbox;
    }

    /** The scope is from this node's viewpoint. */
    public List<Candidacy> within(Holdings scope) {
        return candidacies.stream().filter(each -> !resourceSet(each).disjoint(scope)).toList();
    }

    public Holdings resourceSet(Candidacy candidacy) {
        List<Group> lines = candidacy.bundle().groups();
        if (lines.size() > 1 && !electorate.translated()) {
            // An address may tie lines of different nodes together.
            Predicate<Group> local = line -> line.preferred().equals(electorate.self());
            return Holdings.of(lines.stream().anyMatch(local), !lines.stream().allMatch(local));
        }
        return candidacy.bundle().preferred().equals(electorate.self())
                ? Holdings.LOCAL
                : Holdings.FOREIGN;
    }

    public Holdings where(Predicate<Candidacy> rule) {
        Holdings sides = Holdings.NONE;
        for (Candidacy candidacy : candidacies) {
            if (resourceSet(candidacy).minus(sides) != Holdings.NONE && rule.test(candidacy)) {
                sides = sides.plus(resourceSet(candidacy));
            }
        }
        return sides;
    }

    Holdings mine(Phase phase) {
        if (!phase.stable() || electorate.members().size() > 1) {
            return phase.joined() ? resources.held() : Holdings.NONE;
        }
        return electorate.members().isEmpty()
                ? Holdings.ALL
                : where(each -> each.stance().occupies());
    }

    /** The sets that the only peer holds, from its viewpoint. */
    Optional<Holdings> heldBy(Moment now, Peer peer) {
        return electorate
                .onlyPeer()
                .filter(other -> other.peer() == peer && other.informed())
                .map(other -> where(each -> other.stance(now, each.name()).occupies()).swapped());
    }

    /**
     * Lines of a pair that fail over together may depend on each other, so none starts here while
     * the peer is still stopping another line of the same node.
     */
    Predicate<GroupName> stoppedByPeer(Moment now, GroupMoves moves) {
        if (moves != GroupMoves.LINKED || electorate.onlyPeer().isEmpty()) {
            return _ -> true;
        }
        Holdings stopping = where(each -> peer().stance(now, each.name()) == Stance.RELEASING);
        return group -> resources.holds(group) || !resources.within(group, stopping);
    }

    /** The claim for a legacy peer, which takes no part of a set that is partly active here. */
    Optional<Body.Claim> claim(boolean stable) {
        return electorate.onlyPeer().map(other -> other.peer().claim(occupied(), stable));
    }

    private Holdings occupied() {
        return where(each -> each.stance().occupies() && !each.unstarted()).plus(resources.held());
    }

    /** Applies the only peer's latest claim. */
    void claimed(Body.Claim claim) {
        if (claim.stable() && !peerStable) {
            outbox.announce(INFO, "remote resource transition completed.");
        }
        peerStable = claim.stable();
    }

    /** A pair is in transition while either node is, or while a dead peer is awaited. */
    boolean peerSettled(Moment now) {
        return electorate
                .onlyPeer()
                .map(other -> other.gone(now) || (other.ready() && peerStable))
                .orElse(true);
    }

    public PeerOwnershipState peer() {
        return electorate.onlyPeer().orElseThrow();
    }

    // ---- Heartbeat's log lines, which monitors match ----

    /** Logs the loss of the peer; called before the groups are evaluated. */
    void logPeerLoss(Moment now, PeerOwnershipState other) {
        if (!other.present() && giving.plus(taking) != Holdings.NONE) {
            outbox.decide(
                    INFO,
                    "Cancelling pending standby operation",
                    other.name() + " " + other.unready().orElseThrow());
            giving = Holdings.NONE;
            taking = Holdings.NONE;
        }
        if (other.gone(now)
                && !alone
                && where(each -> !each.stance().occupies()) != Holdings.NONE) {
            outbox.decide(
                    WARN,
                    "Resources being acquired from %s.".formatted(other.name()),
                    other.left()
                            ? "it has shut down cleanly"
                            : other.off()
                                    ? "it has been fenced"
                                    : "no heartbeats are received from it");
        }
        alone = other.gone(now);
    }

    /** Logs handovers, after the evaluation; scopes are from the releasing node's viewpoint. */
    void logHandover(PeerOwnershipState other, BooleanSupplier settled) {
        Holdings gives = where(each -> each.claim().handover().isPresent());
        if (gives.minus(giving) != Holdings.NONE) {
            logStandby(electorate.self(), gives);
        }
        giving = gives;
        Holdings takes =
                other.ready()
                        ? where(each -> other.handover(each.name()).isPresent())
                        : Holdings.NONE;
        if (takes.minus(taking) != Holdings.NONE) {
            taking = taking.plus(takes);
            logStandby(other.name(), taking.swapped());
        } else if (taking != Holdings.NONE && takes == Holdings.NONE && settled.getAsBoolean()) {
            boolean taken = taking.minus(where(each -> each.stance().occupies())) == Holdings.NONE;
            outbox.announce(
                    taken ? INFO : WARN,
                    taken
                            ? "Standby resource acquisition done [%s]."
                                    .formatted(taking.swapped().word())
                            : "Standby request cancelled.");
            taking = Holdings.NONE;
        }
    }

    private void logStandby(NodeName giver, Holdings scope) {
        outbox.announce(INFO, "%s wants to go standby [%s]".formatted(giver, scope.word()));
    }
}
