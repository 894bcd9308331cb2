package heartbeat4j.director.health;

import heartbeat4j.core.Moment;
import heartbeat4j.director.model.CheckResult;
import heartbeat4j.director.model.DirectorFile;
import heartbeat4j.director.model.RealServer;
import heartbeat4j.director.model.ServerCheck;
import heartbeat4j.director.model.VirtualService;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/**
 * Schedules health checks. Each runs once per interval however many services share it, and they are
 * spread over the interval. A slow check delays only itself.
 */
public final class CheckSchedule {
    /** The gap between initial checks, so that startup causes no burst. */
    private static final Duration FIRST_GAP = Duration.ofMillis(2);

    /** All initial checks start within this time. */
    private static final Duration FIRST_MAX = Duration.ofSeconds(3);

    /** A check that takes this long counts as slow: its server may be down. */
    private static final Duration SLOW = Duration.ofSeconds(1);

    /**
     * The limit on concurrent slow checks; further ones are postponed. This leaves {@code
     * ProbeRunner} threads for responsive servers, however many others are down.
     */
    static final int SLOW_MAX = 600;

    /** A result is stale this long after the interval and the timeout have passed. */
    private static final Duration STALE_MARGIN = Duration.ofSeconds(5);

    /** A scheduled or running check. */
    private static final class Look {
        final ServerCheck check;
        Duration interval;
        Moment next;

        /** The delay before the second run, which spreads the checks evenly over the interval. */
        Duration offset = Duration.ZERO;

        /** Until this time {@link #hurry} does not run the check early again. */
        Moment patience = new Moment(0);

        /** When the last result arrived, or when the interval was set. */
        Moment fresh;

        boolean runs;
        boolean slow;

        /** Connect checks to go before the next full one. */
        int cheapLeft;

        Look(ServerCheck check, Duration interval, Moment next) {
            this.fresh = next;
            this.check = check;
            this.interval = interval;
            this.next = next;
        }
    }

    private final Map<ServerCheck, Look> looks = new LinkedHashMap<>();

    /** The checks that are not running, by due time. */
    private final PriorityQueue<Look> waiting =
            new PriorityQueue<>(Comparator.comparing(look -> look.next));

    /** Slow checks that are due but exceed {@link #SLOW_MAX}. */
    private final Queue<Look> postponed = new ArrayDeque<>();

    private final Set<ServerCheck> slow = new HashSet<>();

    /** Applies a configuration. New checks are due at once; the others keep their schedule. */
    public void plan(Moment now, DirectorFile file) {
        Map<ServerCheck, Duration> wanted = new LinkedHashMap<>();
        for (VirtualService service : file.services()) {
            for (RealServer server : service.servers()) {
                if (!(server.look() instanceof ServerCheck.Fixed)) {
                    want(wanted, server.look(), server.interval());
                }
                server.agent().ifPresent(agent -> want(wanted, agent, server.interval()));
            }
        }
        looks.keySet().retainAll(wanted.keySet());
        Moment next = now;
        Duration gap = FIRST_MAX.dividedBy(Math.max(1, wanted.size()));
        gap = gap.compareTo(FIRST_GAP) < 0 ? gap : FIRST_GAP;
        int place = 0;
        for (var check : wanted.entrySet()) {
            Duration interval = check.getValue();
            Look look = looks.get(check.getKey());
            place++;
            if (look == null) {
                look = new Look(check.getKey(), interval, next);
                look.offset = interval.multipliedBy(place).dividedBy(wanted.size());
                looks.put(check.getKey(), look);
                next = next.plus(gap);
            }
            if (!interval.equals(look.interval)) {
                look.fresh = now;
            }
            look.interval = interval;
            look.next = Moment.earlier(look.next, now.plus(interval));
        }
        waiting.clear();
        postponed.clear();
        looks.values().stream().filter(look -> !look.runs).forEach(waiting::add);
    }

    /** A shared check runs at the shortest interval of its services. */
    private static void want(
            Map<ServerCheck, Duration> wanted, ServerCheck check, Duration interval) {
        wanted.merge(check, interval, (one, other) -> one.compareTo(other) <= 0 ? one : other);
    }

    /** Returns the checks that are due; each counts as running until {@link #ended}. */
    public List<ServerCheck> due(Moment now) {
        List<ServerCheck> due = new ArrayList<>();
        while (!waiting.isEmpty() && now.reached(waiting.peek().next)) {
            Look look = waiting.remove();
            if (look.slow && slow.size() >= SLOW_MAX) {
                postponed.add(look);
                continue;
            }
            if (look.slow) {
                slow.add(look.check);
            }
            look.runs = true;
            Moment next = look.next.plus(look.offset.isZero() ? look.interval : look.offset);
            look.offset = Duration.ZERO;
            // Runs missed during a stall of this host are skipped.
            look.next = now.reached(next) ? now.plus(look.interval) : next;
            due.add(look.check);
        }
        return due;
    }

    public void ended(ServerCheck check, CheckResult answer) {
        if (slow.remove(check) && !postponed.isEmpty()) {
            waiting.add(postponed.remove());
        }
        Look look = looks.get(check);
        if (look != null && look.runs) {
            look.runs = false;
            if (check instanceof ServerCheck.Alternating alternating) {
                int left = look.cheapLeft == 0 ? alternating.cheap() : look.cheapLeft - 1;
                look.cheapLeft = answer.good() ? left : 0;
            }
            look.slow = answer.took().compareTo(SLOW) >= 0;
            waiting.add(look);
        }
    }

    /** Records that a result has come. */
    public void refresh(Moment now, ServerCheck check) {
        Look look = looks.get(check);
        if (look != null) {
            look.fresh = now;
        }
    }

    /** The checks whose result is overdue. */
    public Set<ServerCheck> stale(Moment now) {
        Set<ServerCheck> stale = new LinkedHashSet<>();
        for (Look look : looks.values()) {
            Duration late = now.since(look.fresh).minus(look.interval).minus(STALE_MARGIN);
            if (late.compareTo(look.check.limit()) > 0) {
                stale.add(look.check);
            }
        }
        return stale;
    }

    /** Runs a check early because its server may be down; at most once per interval. */
    public void hurry(Moment now, ServerCheck check) {
        Look look = looks.get(check);
        if (look != null && now.reached(look.patience) && waiting.remove(look)) {
            look.patience = now.plus(look.interval);
            look.next = now;
            waiting.add(look);
        }
    }

    /** With {@code checktype = N}, connect checks follow only a full check that has succeeded. */
    public ServerCheck turn(ServerCheck check) {
        if (!(check instanceof ServerCheck.Alternating(_, var often, var seldom))) {
            return check;
        }
        return looks.get(check).cheapLeft == 0 ? seldom : often;
    }

    public Moment next() {
        return waiting.isEmpty() ? Moment.NEVER : waiting.peek().next;
    }
}
