package heartbeat4j.core.node;

import static heartbeat4j.core.Notice.Level.INFO;

import heartbeat4j.core.Moment;
import heartbeat4j.core.membership.Membership;
import heartbeat4j.core.ownership.OwnershipStatus;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.Wait;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Logs once what a decision is waiting for, if the wait exceeds a second: immediately if its length
 * is certain, otherwise after that second.
 */
final class Waits {
    private static final Duration SHORT = Duration.ofSeconds(1);

    private final Outbox outbox;
    private final Map<String, Moment> began = new TreeMap<>();
    private final Map<String, Wait> logged = new TreeMap<>();

    Waits(Outbox outbox) {
        this.outbox = outbox;
    }

    /** The current waits. Nothing is decided until every peer has sent a heartbeat or is dead. */
    static List<Wait> open(Membership membership, OwnershipStatus ownership) {
        if (membership.communicationUp()) {
            return ownership.waits();
        }
        return membership.peers().stream()
                .filter(peer -> !peer.heard() && !peer.dead() && !ownership.silent())
                .map(
                        peer ->
                                Wait.atMostUntil(
                                        peer.lastStatus().plus(membership.limitFor(peer)),
                                        "Groups are not acquired",
                                        peer.name()
                                                + " has sent no heartbeat so far and will"
                                                + " be declared dead"))
                .limit(1)
                .toList();
    }

    /** Takes all current waits; called at the end of each step. */
    void settle(Moment now, List<Wait> open) {
        if (open.isEmpty() && began.isEmpty()) {
            return;
        }
        List<String> kinds = open.stream().map(Waits::kind).toList();
        began.keySet().retainAll(kinds);
        logged.keySet().retainAll(kinds);
        for (Wait wait : open) {
            String kind = kind(wait);
            began.putIfAbsent(kind, now);
            if (logged.containsKey(kind) || lasts(now, wait)) {
                if (logged.put(kind, wait) == null) {
                    outbox.decide(INFO, wait.what() + " yet.", wait.describe(now));
                }
            }
        }
    }

    /** The identity of a wait; it ignores numbers, which change while the wait lasts. */
    private static String kind(Wait wait) {
        return wait.what() + wait.because().replaceAll("[0-9]+", "");
    }

    private boolean lasts(Moment now, Wait wait) {
        return wait.certain()
                ? !now.plus(SHORT).reached(wait.until())
                : now.reached(began.get(kind(wait)).plus(SHORT));
    }

    /** The logged waits that still apply, with their remaining time. */
    List<String> describe(Moment now) {
        List<String> describe = new ArrayList<>();
        logged.values().forEach(wait -> describe.add(wait.what() + " yet: " + wait.describe(now)));
        return describe;
    }
}
