package heartbeat4j.core.observer;

import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Formats;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Outbox;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Compares the announced owner of one node's groups with the owner that heartbeat4j would choose.
 * It logs each predicted change when it happens, and each difference once it has persisted.
 */
final class ObservedResourceSet {
    /**
     * A shorter deviation is not a difference: Heartbeat 3 processes messages up to half a second
     * late, and reports a takeover only after its scripts have checked what is already running.
     */
    static final Duration TOLERANCE = Duration.ofSeconds(4);

    private final NodeName preferred;
    private final List<GroupName> groups;
    private final Outbox outbox;
    private Expected expected = Expected.nobody("no heartbeat was received yet");
    private List<NodeName> holders = List.of();
    private boolean known;
    private boolean disagrees;
    private boolean warned;
    private Moment lastHeld = new Moment(0);

    ObservedResourceSet(NodeName preferred, List<GroupName> groups, Outbox outbox) {
        this.preferred = preferred;
        this.groups = List.copyOf(groups);
        this.outbox = outbox;
    }

    NodeName preferred() {
        return preferred;
    }

    List<GroupName> groups() {
        return groups;
    }

    Expected expected() {
        return expected;
    }

    /** Whether no node has held the groups since that moment. */
    boolean unheldSince(Moment moment) {
        return lastHeld.compareTo(moment) < 0;
    }

    /** The owner, if exactly one node announces the groups. */
    Optional<NodeName> holder() {
        return holders.size() == 1 ? Optional.of(holders.getFirst()) : Optional.empty();
    }

    /**
     * Compares the current owners with the expectation.
     *
     * @param isKnown false while a node that could hold them has announced nothing
     */
    void settle(Moment now, Expected next, List<NodeName> nowHolders, boolean isKnown) {
        holders = List.copyOf(nowHolders);
        known = isKnown;
        if (!holders.isEmpty()) {
            lastHeld = now;
        }
        if (disagrees && next.sameOwner(expected) && holder().equals(next.owner())) {
            fulfilled(now);
        }
        expect(next);
        if (agrees()) {
            disagrees = false;
            warned = false;
            return;
        }
        if (!disagrees) {
            disagrees = true;
            outbox.decide(
                    INFO,
                    "heartbeat4j would start %s on %s %s"
                            .formatted(what(), expected.owner().get(), expected.delayText()),
                    expected.because());
        }
        if (!warned && now.reached(warnAt())) {
            warned = true;
            outbox.decide(
                    WARN,
                    "Difference: %s %s after %s; heartbeat4j: on %s %s"
                            .formatted(
                                    actual(),
                                    Formats.tenths(now.since(expected.from())),
                                    expected.event(),
                                    expected.owner().get(),
                                    expected.delayText()),
                    expected.because());
        }
    }

    /** Updates the expectation; an unchanged one keeps its start time. */
    private void expect(Expected next) {
        if (next.sameOwner(expected) && next.event().equals(expected.event())) {
            return;
        }
        if (disagrees && !next.sameOwner(expected)) {
            if (warned) {
                outbox.decide(
                        INFO,
                        "%s: the expected owner has changed".formatted(what()),
                        next.because());
            }
            disagrees = false;
            warned = false;
        }
        expected = next;
    }

    private boolean agrees() {
        return expected.owner().isEmpty() || !known || holder().equals(expected.owner());
    }

    /** Logs how long the cluster took, compared with the expectation. */
    private void fulfilled(Moment now) {
        outbox.decide(
                warned ? WARN : INFO,
                "%s%s took %s %s after %s; heartbeat4j: %s"
                        .formatted(
                                warned ? "Difference: " : "",
                                expected.owner().get(),
                                what(),
                                Formats.tenths(now.since(expected.from())),
                                expected.event(),
                                expected.delayText()),
                expected.because());
        disagrees = false;
        warned = false;
    }

    private Moment warnAt() {
        return expected.due().plus(TOLERANCE);
    }

    Moment wakeAt() {
        return disagrees && !warned ? warnAt() : Moment.NEVER;
    }

    /** The current difference, if it has persisted. */
    Optional<String> difference() {
        return warned
                ? Optional.of(
                        "%s; heartbeat4j: on %s, because %s"
                                .formatted(actual(), expected.owner().get(), expected.because()))
                : Optional.empty();
    }

    private String actual() {
        return switch (holders.size()) {
            case 0 -> "no node announces " + what();
            case 1 -> "%s announces %s".formatted(holders.getFirst(), what());
            default ->
                    holders.stream().map(NodeName::text).collect(Collectors.joining(" and "))
                            + " announce "
                            + what();
        };
    }

    /** "group p", "groups p, q". */
    String what() {
        return (groups.size() == 1 ? "group " : "groups ")
                + groups.stream().map(GroupName::text).collect(Collectors.joining(", "));
    }
}
