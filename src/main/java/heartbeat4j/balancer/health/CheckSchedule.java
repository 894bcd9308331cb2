package heartbeat4j.balancer.health;

import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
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
  private static final Duration INITIAL_GAP = Duration.ofMillis(2);

  /** All initial checks start within this time. */
  private static final Duration INITIAL_SPREAD_MAX = Duration.ofSeconds(3);

  /** A check that takes this long counts as slow: its server may be down. */
  private static final Duration SLOW_THRESHOLD = Duration.ofSeconds(1);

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
    Moment lastResultAt;

    boolean running;
    boolean slow;

    /** Connect checks to go before the next full one. */
    int connectsLeft;

    ScheduledCheck(ServerCheck check, Duration interval, Moment next) {
      this.lastResultAt = next;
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

  private final Set<ServerCheck> runningSlowChecks = new HashSet<>();

  /** Applies a configuration. New checks are due at once; the others keep their schedule. */
  public void configure(Moment now, DirectorFile file) {
    Map<ServerCheck, Duration> wanted = new LinkedHashMap<>();
    for (VirtualService service : file.services()) {
      for (RealServer server : service.servers()) {
        if (!(server.healthCheck() instanceof ServerCheck.Fixed)) {
          putShortestInterval(wanted, server.healthCheck(), server.interval());
        }
        server.agent().ifPresent(agent -> putShortestInterval(wanted, agent, server.interval()));
      }
    }
    checks.keySet().retainAll(wanted.keySet());
    Moment next = now;
    Duration gap = Durations.divide(INITIAL_SPREAD_MAX, Math.max(1, wanted.size()));
    gap = gap.compareTo(INITIAL_GAP) < 0 ? gap : INITIAL_GAP;
    int position = 0;
    for (var check : wanted.entrySet()) {
      Duration interval = check.getValue();
      ScheduledCheck scheduled = checks.get(check.getKey());
      position++;
      if (scheduled == null) {
        scheduled = new ScheduledCheck(check.getKey(), interval, next);
        scheduled.offset = Durations.divide(Durations.multiply(interval, position), wanted.size());
        checks.put(check.getKey(), scheduled);
        next = next.plus(gap);
      }
      if (!interval.equals(scheduled.interval)) {
        scheduled.lastResultAt = now;
      }
      scheduled.interval = interval;
      scheduled.next = Moment.earlier(scheduled.next, now.plus(interval));
    }
    waiting.clear();
    postponed.clear();
    checks.values().stream().filter(scheduled -> !scheduled.running).forEach(waiting::add);
  }

  /** A shared check runs at the shortest interval of its services. */
  private static void putShortestInterval(
      Map<ServerCheck, Duration> wanted, ServerCheck check, Duration interval) {
    wanted.merge(check, interval, (one, other) -> one.compareTo(other) <= 0 ? one : other);
  }

  /** Returns the checks that are due; each counts as running until {@link #onCheckFinished}. */
  public List<ServerCheck> takeDueChecks(Moment now) {
    List<ServerCheck> due = new ArrayList<>();
    while (!waiting.isEmpty() && now.hasReached(waiting.peek().next)) {
      ScheduledCheck scheduled = waiting.remove();
      if (scheduled.slow && runningSlowChecks.size() >= SLOW_MAX) {
        postponed.add(scheduled);
        continue;
      }
      if (scheduled.slow) {
        runningSlowChecks.add(scheduled.check);
      }
      scheduled.running = true;
      Moment next =
          scheduled.next.plus(scheduled.offset.isZero() ? scheduled.interval : scheduled.offset);
      scheduled.offset = Duration.ZERO;
      // Runs missed during a stall of this host are skipped.
      scheduled.next = now.hasReached(next) ? now.plus(scheduled.interval) : next;
      due.add(scheduled.check);
    }
    return due;
  }

  public void onCheckFinished(ServerCheck check, CheckResult result) {
    if (runningSlowChecks.remove(check) && !postponed.isEmpty()) {
      waiting.add(postponed.remove());
    }
    ScheduledCheck scheduled = checks.get(check);
    if (scheduled != null && scheduled.running) {
      scheduled.running = false;
      if (check instanceof ServerCheck.Alternating alternating) {
        int left =
            scheduled.connectsLeft == 0 ? alternating.connectCount() : scheduled.connectsLeft - 1;
        scheduled.connectsLeft = result.healthy() ? left : 0;
      }
      scheduled.slow = result.duration().compareTo(SLOW_THRESHOLD) >= 0;
      waiting.add(scheduled);
    }
  }

  /** Records that a result has come. */
  public void recordResultTime(Moment now, ServerCheck check) {
    ScheduledCheck scheduled = checks.get(check);
    if (scheduled != null) {
      scheduled.lastResultAt = now;
    }
  }

  /** The checks whose result is overdue. */
  public Set<ServerCheck> staleChecks(Moment now) {
    Set<ServerCheck> stale = new LinkedHashSet<>();
    for (ScheduledCheck scheduled : checks.values()) {
      Duration late =
          now.since(scheduled.lastResultAt).minus(scheduled.interval).minus(STALE_MARGIN);
      if (late.compareTo(scheduled.check.totalTimeout()) > 0) {
        stale.add(scheduled.check);
      }
    }
    return stale;
  }

  /** Runs a check early because its server may be down; at most once per interval. */
  public void runEarly(Moment now, ServerCheck check) {
    ScheduledCheck scheduled = checks.get(check);
    if (scheduled != null && now.hasReached(scheduled.nextEarlyRun) && waiting.remove(scheduled)) {
      scheduled.nextEarlyRun = now.plus(scheduled.interval);
      scheduled.next = now;
      waiting.add(scheduled);
    }
  }

  /** With {@code checktype = N}, connect checks follow only a full check that has succeeded. */
  public ServerCheck nextCheckToRun(ServerCheck check) {
    if (!(check instanceof ServerCheck.Alternating(_, var connectCheck, var negotiateCheck))) {
      return check;
    }
    return checks.get(check).connectsLeft == 0 ? negotiateCheck : connectCheck;
  }

  public Moment nextDueTime() {
    return waiting.isEmpty() ? Moment.NEVER : waiting.peek().next;
  }
}
