package heartbeat4j.core.observer;

import heartbeat4j.core.Formats;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.placement.Placement;
import heartbeat4j.core.policy.Failback;

import java.util.List;
import java.util.Optional;

/**
 * Asks {@link Placement} which node should own a node's groups, once enough has been observed, and
 * determines since when.
 */
final class Expectations {
    private final Failback failback;
    private final ObservedHandover handOver;

    Expectations(Failback failback, ObservedHandover handOver) {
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
            ObservedResourceSet side,
            ObservedPeer preferred,
            ObservedPeer other,
            boolean owesFailback) {
        Optional<String> open = unknown(preferred).or(() -> unknown(other));
        if (open.isPresent()) {
            return Expected.nobody(open.get());
        }
        Optional<Placement.Verdict> verdict =
                new Placement(
                                List.of(
                                        place(preferred, Holdings.LOCAL),
                                        place(other, Holdings.FOREIGN)))
                        .verdict(_ -> stays(preferred, other, owesFailback));
        if (verdict.isEmpty()) {
            return Expected.nobody(
                    preferred.absent() && other.absent()
                            ? "no node is running"
                            : (preferred.absent() ? other : preferred).name()
                                    + " is not active yet");
        }
        if (preferred.absent() || other.absent()) {
            return verdict.get().node().equals(preferred.name())
                    ? alone(preferred, other)
                    : alone(other, preferred);
        }
        return handOver.moves(preferred.name())
                ? Expected.nobody(handOver.word())
                : both(now, verdict.get(), side, preferred, other);
    }

    private static Optional<String> unknown(ObservedPeer node) {
        return switch (node.presence()) {
            case UNHEARD ->
                    Optional.of(
                            node.name() + " may be running, but no heartbeat was received from it");
            case STOPPING -> Optional.of(node.name() + " is stopping its groups");
            case LIVE, GONE, DEAD -> Optional.empty();
        };
    }

    /** Heartbeat 3 reports no health, so the node counts as healthy. */
    private static Placement.Candidate place(ObservedPeer node, Holdings side) {
        boolean owns = node.holdings().filter(held -> !held.disjoint(side)).isPresent();
        Optional<String> unable =
                node.joined() ? Optional.empty() : Optional.of("is not active yet");
        return new Placement.Candidate(node.name(), owns, unable, 0);
    }

    private Optional<String> stays(
            ObservedPeer preferred, ObservedPeer other, boolean owesFailback) {
        if (!owesFailback || failback != Failback.ON) {
            return Optional.of("it stays on its owner until it is moved or the owner fails");
        }
        return preferred.stable() && other.stable() && handOver.idle()
                ? Optional.empty()
                : Optional.of(preferred.name() + " is not ready for failback");
    }

    private static Expected alone(ObservedPeer survivor, ObservedPeer lost) {
        String because =
                lost.presence() == ObservedPeer.Presence.GONE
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
        if (lost.presence() == ObservedPeer.Presence.GONE) {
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
            ObservedResourceSet side,
            ObservedPeer preferred,
            ObservedPeer other) {
        NodeName node = verdict.node();
        String because = verdict.because();
        Moment active = Moment.later(preferred.since(), other.since());
        return switch (verdict.rule()) {
            case DUAL_OWNER -> Expected.of(node, because, "both announced it", now);
            case STAYS -> Expected.of(node, because, node + " announced it", now);
            case FAILS_BACK -> Expected.of(node, because, node + " was ready again", now);
            case UNOWNED ->
                    unreported(preferred)
                            .or(() -> unreported(other))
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

    private static Optional<String> unreported(ObservedPeer node) {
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
