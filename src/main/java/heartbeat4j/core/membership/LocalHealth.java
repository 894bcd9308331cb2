package heartbeat4j.core.membership;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Formats;
import heartbeat4j.core.LinkName;
import heartbeat4j.core.Moment;
import heartbeat4j.core.message.HealthReport;
import heartbeat4j.core.policy.Timing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * How far this node may trust its own ear: each sign that the fault is here makes it judge others
 * later, one step at a time, and each clean stretch of time takes one step back. What this node
 * promises to others is not touched.
 */
public final class LocalHealth {
    /**
     * On reaching it further signs change nothing: others are judged after three times deadtime.
     */
    public static final int WORST = HealthReport.HEALTH_MAX;

    /** So many times deadtime without a sign take one step back. */
    private static final int CLEAN_DEADTIMES = 5;

    private static final Duration CLEAN_MIN = Duration.ofSeconds(10);

    /** So long after its start, the JVM may still stall the event loop to load and compile code. */
    static final Duration WARM_UP = Duration.ofSeconds(3);

    /** The shortest deadtime during {@link #WARM_UP}. */
    static final Duration WARM_UP_DEADTIME = Duration.ofMillis(250);

    private final TreeSet<LinkName> withoutCarrier = new TreeSet<>();
    private boolean unplugged;
    private int steps;
    private int told;
    private Moment since = Moment.NEVER;
    private Moment signAt = Moment.LONG_AGO;
    private String sign = "";
    private Optional<Moment> warmAt = Optional.empty();

    /** Call for a daemon's first generation only. */
    public void processStarted(Moment now) {
        warmAt = Optional.of(now.plus(WARM_UP));
    }

    /** The deadtime that this node advertises, and by which it evaluates its own delays. */
    public Duration deadtime(Duration configured) {
        return warmAt.isPresent() ? Durations.longer(configured, WARM_UP_DEADTIME) : configured;
    }

    // ---- signs ----

    /** The event loop was so late that others, or the kernel, may have noticed. */
    void late(Moment now, Duration late) {
        raise(now, "loop %s late".formatted(Formats.tenths(late)));
    }

    /** Everybody who is watched has fallen silent at once. */
    void allSilent(Moment now) {
        raise(now, "all others silent at once");
    }

    private void raise(Moment now, String because) {
        steps = Math.min(steps + 1, WORST);
        since = now;
        signAt = now;
        sign = because;
    }

    /** A heartbeat link of this node has a carrier, or has none. */
    public void carrier(LinkName link, boolean present, List<LinkName> links) {
        if (present || !links.contains(link)) {
            withoutCarrier.remove(link);
        } else {
            withoutCarrier.add(link);
        }
        unplugged = !links.isEmpty() && withoutCarrier.containsAll(links);
    }

    /** None of its heartbeat links has a carrier: it will hear nothing. */
    public boolean unplugged() {
        return unplugged;
    }

    // ---- what follows ----

    /** Time passes without a sign. */
    public void settle(Moment now, Timing timing) {
        if (warmAt.isPresent() && now.reached(warmAt.get())) {
            warmAt = Optional.empty();
        }
        while (steps > 0 && now.reached(since.plus(clean(timing)))) {
            steps--;
            since = since.plus(clean(timing));
        }
    }

    static Duration clean(Timing timing) {
        return Durations.longer(Durations.times(timing.deadtime(), CLEAN_DEADTIMES), CLEAN_MIN);
    }

    public Moment wakeAt(Timing timing) {
        return steps > 0 ? since.plus(clean(timing)) : Moment.NEVER;
    }

    /** 0 is well; others prefer to give groups to nodes that are no worse than themselves. */
    public int score() {
        return Math.min(steps + (withoutCarrier.isEmpty() ? 0 : 1), WORST);
    }

    /** Why the other node is no better place for a group than this one, if it is worse. */
    public Optional<String> worse(Peer other) {
        int theirs = other.fitness().health();
        return theirs > score()
                ? Optional.of(
                        "own health of %s is %d, here it is %d"
                                .formatted(other.name(), theirs, score()))
                : Optional.empty();
    }

    /**
     * One link without a carrier says nothing about what the others carry. Where none has one, it
     * counts once: the peer at the other end of the only cable may have lost its power.
     */
    private int widening() {
        return Math.min(steps + (unplugged ? 1 : 0), WORST);
    }

    /** After so much silence others are judged. */
    Duration widened(Duration limit) {
        return widened(deadtime(limit), widening());
    }

    private static Duration widened(Duration limit, int steps) {
        return Durations.part(Durations.times(limit, 2 + steps), 2);
    }

    /**
     * So much later than this node, which judges by the one limit, one with that score may judge
     * that goes by the other limit; not negative.
     */
    public Duration behind(Duration limit, Duration theirs, int score) {
        Duration latest = widened(theirs, Math.max(score, score()));
        return Durations.longer(latest.minus(widened(limit)), Duration.ZERO);
    }

    /**
     * When this node heard badly last, its links' carriers apart; those often fail on both ends.
     */
    public Moment signAt() {
        return signAt;
    }

    /** A sentence when the score has changed since it was asked for last. */
    public Optional<String> news(Moment now, Timing timing) {
        if (score() == told) {
            return Optional.empty();
        }
        told = score();
        return Optional.of(told == 0 ? "own health is back to normal" : words(now, timing));
    }

    /** Empty when all is well. */
    public String words(Moment now, Timing timing) {
        if (score() == 0) {
            return "";
        }
        List<String> signs = new ArrayList<>();
        if (steps > 0) {
            String ago = Formats.ago(now.since(signAt));
            signs.add(sign + (ago.isEmpty() ? "" : " " + ago));
        }
        withoutCarrier.forEach(link -> signs.add(link + " has no carrier"));
        String widened =
                widening() == 0
                        ? ""
                        : "; deadtime %s instead of %s"
                                .formatted(
                                        Formats.seconds(widened(timing.deadtime())),
                                        Formats.seconds(timing.deadtime()));
        return "own health %d of %d: %s%s"
                .formatted(score(), WORST, String.join(", ", signs), widened);
    }
}
