package heartbeat4j.core.ownership;

import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Body;
import heartbeat4j.core.Generation;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.Outbox;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Peer;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * What the rule book has decided, as Heartbeat's commands, log watchers and nodes know it: local
 * and foreign groups, held or in transition. It decides nothing.
 */
final class Sides {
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
        return candidacy.bundle().home().equals(electorate.self())
                ? Holdings.LOCAL
                : Holdings.FOREIGN;
    }

    private Holdings where(Predicate<Candidacy> rule) {
        Holdings sides = Holdings.NONE;
        for (Candidacy candidacy : candidacies) {
            if (sides.disjoint(side(candidacy)) && rule.test(candidacy)) {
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

    /** For a node that speaks only of sides: it takes nothing of one of which anything is here. */
    Optional<Body.Claim> claim(boolean stable) {
        return electorate
                .onlyPeer()
                .map(PeerVoice::peer)
                .map(
                        peer ->
                                new Body.Claim(
                                        where(each -> each.stance().occupies() && !each.unstarted())
                                                .plus(resources.held()),
                                        stable,
                                        peer.alive() ? peer.generation() : Generation.UNKNOWN,
                                        peer.alive() ? peer.lastStatusSequence() : 0));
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

    // ---- the lines of Heartbeat that people watch for ----

    /** Comes before the groups are judged. */
    void tellLoss(Moment now, PeerVoice other) {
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
    void tellHandOver(PeerVoice other, BooleanSupplier settled) {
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
