package heartbeat4j.core.groups;

import heartbeat4j.core.Formats;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.policy.HealthRules;

import java.time.Duration;
import java.util.Optional;

/**
 * Decides when groups may fail back to a recovered node: after a delay, or within a time window.
 */
public final class FailbackSchedule {
    private HealthRules rules;
    private boolean open;

    public FailbackSchedule(HealthRules rules) {
        this.rules = rules;
    }

    public void setRules(HealthRules changed) {
        // New hours have not begun before somebody says so.
        open &= rules.failbackHours().isPresent();
        rules = changed;
    }

    /** The hours have begun, or are over. */
    public void window(boolean isOpen) {
        open = isOpen;
    }

    /**
     * Why groups do not go home now.
     *
     * @param wellSince since then that node has been no worse than the one that holds them
     */
    public Optional<String> held(Moment now, NodeName home, Moment wellSince) {
        if (rules.failbackHours().isPresent() && !open) {
            return rules.failbackHours().map(hours -> "held: groups go home between " + hours);
        }
        Moment from = wellSince.plus(rules.preemptDelay());
        if (now.reached(from)) {
            return Optional.empty();
        }
        Duration left = from.since(now).plusMillis(999);
        return Optional.of(
                "held %d s more: groups go home when %s has been well for %s"
                        .formatted(left.toSeconds(), home, Formats.round(rules.preemptDelay())));
    }

    public Moment wakeAt(Moment now, Moment wellSince) {
        Moment from = wellSince.plus(rules.preemptDelay());
        return now.reached(from) ? Moment.NEVER : from;
    }
}
