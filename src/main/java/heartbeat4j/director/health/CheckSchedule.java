package heartbeat4j.director.health;

import heartbeat4j.core.Durations;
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
    private static final class ScheduledCheck {
        final ServerCheck check;
        Duration interval;
        Moment next;

        /** The delay before the second run, which spreads the checks evenly over the interval. */
        Duration offset = Duration.ZERO;

        /** Until this time {@link #runEarly} does not run the check early again. */
        Moment nextEarlyRun = new Moment(0);

        /** When the last result arrived, or when the interval was set. */
        Moment fresh;

        boolean running;
        boolean slow;

        /** Connect checks to go before the next full one. */
        int connectsLeft;

        ScheduledCheck(ServerCheck check, Duration interval, Moment next) {
            this.fresh = next;
            this.check = check;
            this.interval = interval;
            this.next = next;
        }
    }

    private final Map<ServerCheck, ScheduledCheck> checks = new LinkedHashMap<>();

    /** The checks that are not running, by due time. */
    private final PriorityQueue<ScheduledCheck> waiting =
            new PriorityQueue<>(Comparator.comparing(scheduled -> scheduled.next));

    /** Slow checks that are due but exceed {@link #SLOW_MAX}. */
    private final Queue<ScheduledCheck> postponed = new ArrayDeque<>();

    private final Set<ServerCheck> slow = new HashSet<>();

    /** Applies a configuration. New checks are due at once; the others keep their schedule. */
    public void plan(Moment now, DirectorFile file) {
        Map<ServerCheck, Duration> wanted = new LinkedHashMap<>();
        for (VirtualService service : file.services()) {
            for (RealServer server : service.servers()) {
                if (!(server.healthCheck() instanceof ServerCheck.Fixed)) {
                    want(wanted, server.healthCheck(), server.interval());
                }
                server.agent().ifPresent(agent -> want(wanted, agent, server.interval()));
            }
        }
        checks.keySet().retainAll(wanted.keySet());
        Moment next = now;
        Duration gap = Durations.part(FIRST_MAX, Math.max(1, wanted.size()));
        gap = gap.compareTo(FIRST_GAP) < 0 ? gap : FIRST_GAP;
        int place = 0;
        for (var check : wanted.entrySet()) {
            Duration interval = check.getValue();
            ScheduledCheck scheduled = checks.get(check.getKey());
            place++;
            if (scheduled == null) {
                scheduled = new ScheduledCheck(check.getKey(), interval, next);
                scheduled.offset = Durations.part(Durations.times(interval, place), wanted.size());
                checks.put(check.getKey(), scheduled);
                next = next.plus(gap);
            }
            if (!interval.equals(scheduled.interval)) {
                scheduled.fresh = now;
            }
            scheduled.interval = interval;
            scheduled.next = Moment.earlier(scheduled.next, now.plus(interval));
        }
        waiting.clear();
        postponed.clear();
        checks.values().stream().filter(scheduled -> !scheduled.running).forEach(waiting::add);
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
            ScheduledCheck scheduled = waiting.remove();
            if (scheduled.slow && slow.size() >= SLOW_MAX) {
                postponed.add(scheduled);
                continue;
            }
            if (scheduled.slow) {
                slow.add(scheduled.check);
            }
            scheduled.running = true;
            Moment next =
                    scheduled.next.plus(
                            scheduled.offset.isZero() ? scheduled.interval : scheduled.offset);
            scheduled.offset = Duration.ZERO;
            // Runs missed during a stall of this host are skipped.
            scheduled.next = now.reached(next) ? now.plus(scheduled.interval) : next;
            due.add(scheduled.check);
        }
        return due;
    }

    public void ended(ServerCheck check, CheckResult answer) {
        if (slow.remove(check) && !postponed.isEmpty()) {
            waiting.add(postponed.remove());
        }
        ScheduledCheck scheduled = checks.get(check);
        if (scheduled != null && scheduled.running) {
            scheduled.running = false;
            if (check instanceof ServerCheck.Alternating alternating) {
                int left =
                        scheduled.connectsLeft == 0
                                ? alternating.cheap()
                                : scheduled.connectsLeft - 1;
                scheduled.connectsLeft = answer.good() ? left : 0;
            }
            scheduled.slow = answer.took().compareTo(SLOW) >= 0;
            waiting.add(scheduled);
        }
    }

    /** Records that a result has come. */
    public void refresh(Moment now, ServerCheck check) {
        ScheduledCheck scheduled = checks.get(check);
        if (scheduled != null) {
            scheduled.fresh = now;
        }
    }

    /** The checks whose result is overdue. */
    public Set<ServerCheck> stale(Moment now) {
        Set<ServerCheck> stale = new LinkedHashSet<>();
        for (ScheduledCheck scheduled : checks.values()) {
            Duration late =
                    now.since(scheduled.fresh).minus(scheduled.interval).minus(STALE_MARGIN);
            if (late.compareTo(scheduled.check.limit()) > 0) {
                stale.add(scheduled.check);
            }
        }
        return stale;
    }

    /** Runs a check early because its server may be down; at most once per interval. */
    public void runEarly(Moment now, ServerCheck check) {
        ScheduledCheck scheduled = checks.get(check);
        if (scheduled != null && now.reached(scheduled.nextEarlyRun) && waiting.remove(scheduled)) {
            scheduled.nextEarlyRun = now.plus(scheduled.interval);
            scheduled.next = now;
            waiting.add(scheduled);
        }
    }

    /** With {@code checktype = N}, connect checks follow only a full check that has succeeded. */
    public ServerCheck nextVariant(ServerCheck check) {
        if (!(check instanceof ServerCheck.Alternating(_, var often, var seldom))) {
            return check;
        }
        return checks.get(check).connectsLeft == 0 ? seldom : often;
    }

    public Moment next() {
        return waiting.isEmpty() ? Moment.NEVER : waiting.peek().next;
    }
}
