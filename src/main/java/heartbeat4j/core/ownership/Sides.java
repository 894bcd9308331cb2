package heartbeat4j.core.ownership;

import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.OwnershipReport.Handing;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.policy.GroupMoves;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Outbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * What the rule book has decided, as Heartbeat's commands, log watchers and nodes know it: local
 * and foreign groups, held or in transition. It decides nothing; the translator reaches the rule
 * book through it.
 */
public final class Sides {
    /** A hand-over that the rule book wants, and to which the taker has to agree. */
    public record Offer(Holdings scope, Motive motive, String because) {}

    private final Electorate electorate;
    private final Collection<Candidacy> candidacies;
    private final ResourceTable resources;
    private final Outbox outbox;
    private boolean alone;
    private boolean peerStable;
    private Holdings giving = Holdings.NONE;
    private Holdings taking = Holdings.NONE;

    Sides(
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
    List<Candidacy> within(Holdings scope) {
        return candidacies.stream().filter(each -> !side(each).disjoint(scope)).toList();
    }

    private Holdings side(Candidacy candidacy) {
        List<Group> lines = candidacy.bundle().groups();
        if (lines.size() > 1 && !electorate.translated()) {
            // An address may tie lines of different nodes together.
            Predicate<Group> local = line -> line.preferred().equals(electorate.self());
            return Holdings.of(lines.stream().anyMatch(local), !lines.stream().allMatch(local));
        }
        return candidacy.bundle().home().equals(electorate.self())
                ? Holdings.LOCAL
                : Holdings.FOREIGN;
    }

    private Holdings where(Predicate<Candidacy> rule) {
        Holdings sides = Holdings.NONE;
        for (Candidacy candidacy : candidacies) {
            if (side(candidacy).minus(sides) != Holdings.NONE && rule.test(candidacy)) {
                sides = sides.plus(side(candidacy));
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

    /** From the viewpoint of the other one of two nodes. */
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

    /** For a node that speaks only of sides: it takes nothing of one of which anything is here. */
    Optional<Body.Claim> claim(boolean stable) {
        return electorate.onlyPeer().map(other -> other.peer().claim(occupied(), stable));
    }

    private Holdings occupied() {
        return where(each -> each.stance().occupies() && !each.unstarted()).plus(resources.held());
    }

    /** The newest word of the other one of two nodes. */
    void claimed(Body.Claim claim) {
        if (claim.stable() && !peerStable) {
            outbox.announce(INFO, "remote resource transition completed.");
        }
        peerStable = claim.stable();
    }

    /** Of two nodes both are in transition while one is, or while a dead one is waited for. */
    boolean peerSettled(Moment now) {
        return electorate
                .onlyPeer()
                .map(other -> other.gone(now) || (other.ready() && peerStable))
                .orElse(true);
    }

    // ---- for the translator; all scopes are from this node's viewpoint ----

    /** As the rule book calls the local or the foreign side. */
    public GroupName name(Holdings side) {
        return within(side).getFirst().name();
    }

    /** What this node has, and does not give up. */
    public Holdings kept() {
        return where(Sides::kept);
    }

    private static boolean kept(Candidacy each) {
        return each.stance() == Stance.OWNING || each.stance() == Stance.FOUND;
    }

    /** What it gives up, and has yet to stop. */
    public Holdings releasing() {
        return where(each -> each.stance() == Stance.RELEASING);
    }

    /** See {@link Candidacy#unstarted}. */
    public Holdings unstarted() {
        return where(Candidacy::unstarted);
    }

    /** Of these a group did not start here lately. */
    public Holdings unfit() {
        return where(Candidacy::unfit);
    }

    /** For these the peer is the better place, by what both watch. */
    public Holdings betterThere() {
        return where(each -> electorate.lead(peer().name(), each) > 0);
    }

    /** For these it is the worse one. */
    public Holdings worseThere() {
        return where(each -> electorate.lead(peer().name(), each) < 0);
    }

    /** It was reset, and no later life of it has been heard. */
    public boolean peerOff() {
        return peer().off();
    }

    /** It runs nothing any more that this node would have to wait for. */
    public boolean peerGone(Moment now) {
        return peer().gone(now);
    }

    private PeerOwnershipState peer() {
        return electorate.onlyPeer().orElseThrow();
    }

    /** One for each side that should go to the peer now. */
    public List<Offer> offers() {
        List<Offer> offers = new ArrayList<>();
        for (Candidacy each : candidacies) {
            each.offer()
                    .ifPresent(it -> offers.add(new Offer(side(each), it.motive(), it.because())));
        }
        return offers;
    }

    /**
     * Gives these to the peer.
     *
     * @param waits the peer waits until they have stopped: what does not stop is kept
     */
    public void cede(Moment now, Holdings scope, boolean waits, String because) {
        Optional<Handing> to =
                Optional.of(new Handing(peer().name(), true, Duration.ZERO)).filter(_ -> waits);
        within(scope).stream().filter(Sides::kept).forEach(each -> each.cede(now, to, because));
    }

    /** The peer will not take these, whatever did not start here lately. */
    public void tryAgain(Moment now, Holdings scope) {
        within(scope).forEach(each -> each.tryAgain(now));
    }

    // ---- the lines of Heartbeat that people watch for ----

    /** Comes before the groups are judged. */
    void tellLoss(Moment now, PeerOwnershipState other) {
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
                    other.left() ? "it has left" : "it is dead");
        }
        alone = other.gone(now);
    }

    /** Comes after that; the scopes are from the viewpoint of the one who gives. */
    void tellHandOver(PeerOwnershipState other, BooleanSupplier settled) {
        Holdings gives = where(each -> each.handing().isPresent());
        if (gives.minus(giving) != Holdings.NONE) {
            tellStandby(electorate.self(), gives);
        }
        giving = gives;
        Holdings takes =
                other.ready()
                        ? where(each -> other.handing(each.name()).isPresent())
                        : Holdings.NONE;
        if (takes.minus(taking) != Holdings.NONE) {
            taking = taking.plus(takes);
            tellStandby(other.name(), taking.swapped());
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

    private void tellStandby(NodeName giver, Holdings scope) {
        outbox.announce(INFO, "%s wants to go standby [%s]".formatted(giver, scope.word()));
    }
}
