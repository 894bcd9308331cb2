package heartbeat4j.core.observer;

import heartbeat4j.core.Formats;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.ownership.Placement;
import heartbeat4j.core.policy.Failback;

import java.util.List;
import java.util.Optional;

/**
 * Asks {@link Placement} which node should own a node's groups, once enough has been observed, and
 * determines since when.
 */
final class Expectations {
    private final Failback failback;
    private final ObservedHandOver handOver;

    Expectations(Failback failback, ObservedHandOver handOver) {
        this.failback = failback;
        this.handOver = handOver;
    }

    /**
     * The expected owner of the groups that prefer {@code home}.
     *
     * @param owesFailback the other node took them over because their preferred node was absent
     */
    Expected expected(
            Moment now,
            ObservedSide side,
            ObservedPeer home,
            ObservedPeer other,
            boolean owesFailback) {
        Optional<String> open = unknown(home).or(() -> unknown(other));
        if (open.isPresent()) {
            return Expected.nobody(open.get());
        }
        Optional<Placement.Verdict> verdict =
                new Placement(List.of(place(home, Holdings.LOCAL), place(other, Holdings.FOREIGN)))
                        .verdict(_ -> stays(home, other, owesFailback));
        if (verdict.isEmpty()) {
            return Expected.nobody(
                    home.absent() && other.absent()
                            ? "no node is running"
                            : (home.absent() ? other : home).name() + " is not active yet");
        }
        if (home.absent() || other.absent()) {
            return verdict.get().node().equals(home.name())
                    ? alone(home, other)
                    : alone(other, home);
        }
        return handOver.moves(home.name())
                ? Expected.nobody(handOver.word())
                : both(now, verdict.get(), side, home, other);
    }

    private static Optional<String> unknown(ObservedPeer node) {
        return switch (node.life()) {
            case UNHEARD ->
                    Optional.of(
                            node.name() + " may be running, but no heartbeat was received from it");
            case STOPPING -> Optional.of(node.name() + " is stopping its groups");
            case LIVE, GONE, DEAD -> Optional.empty();
        };
    }

    /** Heartbeat 3 reports no health, so the node counts as healthy. */
    private static Placement.Place place(ObservedPeer node, Holdings side) {
        boolean owns = node.holdings().filter(held -> !held.disjoint(side)).isPresent();
        Optional<String> unable =
                node.joined() ? Optional.empty() : Optional.of("is not active yet");
        return new Placement.Place(node.name(), owns, unable, 0);
    }

    private Optional<String> stays(ObservedPeer home, ObservedPeer other, boolean owesFailback) {
        if (!owesFailback || failback != Failback.ON) {
            return Optional.of("it stays on its owner until it is moved or the owner fails");
        }
        return home.stable() && other.stable() && handOver.idle()
                ? Optional.empty()
                : Optional.of(home.name() + " is not ready for failback");
    }

    private static Expected alone(ObservedPeer survivor, ObservedPeer lost) {
        String because =
                lost.life() == ObservedPeer.Life.GONE
                        ? lost.name() + " has shut down cleanly"
                        : lost.peer().heard()
                                ? "%s is dead: no heartbeat for its deadtime of %s"
                                        .formatted(
                                                lost.name(),
                                                Formats.seconds(lost.peer().deadtime()))
                                : lost.name() + " has never sent a heartbeat";
        if (survivor.since().compareTo(lost.since()) > 0 || !lost.peer().heard()) {
            return Expected.of(
                    survivor.name(), because, survivor.name() + " became active", survivor.since());
        }
        if (lost.life() == ObservedPeer.Life.GONE) {
            return Expected.of(
                    survivor.name(), because, lost.name() + "'s shutdown notice", lost.since());
        }
        return new Expected(
                Optional.of(survivor.name()),
                because,
                lost.name() + "'s last heartbeat",
                lost.peer().lastStatus(),
                lost.peer().lastStatus().plus(lost.peer().deadtime()));
    }

    private static Expected both(
            Moment now,
            Placement.Verdict verdict,
            ObservedSide side,
            ObservedPeer home,
            ObservedPeer other) {
        NodeName node = verdict.node();
        String because = verdict.because();
        Moment active = Moment.later(home.since(), other.since());
        return switch (verdict.rule()) {
            case DOUBLED -> Expected.of(node, because, "both announced it", now);
            case STAYS -> Expected.of(node, because, node + " announced it", now);
            case GOES_HOME -> Expected.of(node, because, node + " was ready again", now);
            case UNOWNED ->
                    untold(home)
                            .or(() -> untold(other))
                            .map(Expected::nobody)
                            .orElseGet(
                                    () ->
                                            side.unheldSince(active)
                                                    ? Expected.of(
                                                            node,
                                                            because,
                                                            "both nodes were active",
                                                            active)
                                                    : Expected.of(
                                                            node, because, "its release", now));
        };
    }

    private static Optional<String> untold(ObservedPeer node) {
        if (!node.joined()) {
            return Optional.of(node.name() + " is not active yet");
        }
        return node.holdings().isPresent()
                ? Optional.empty()
                : Optional.of(
                        node.name()
                                + " has not announced its resources since the observer started");
    }
}
