package heartbeat4j.config.model;

import heartbeat4j.core.policy.Check;
import heartbeat4j.core.policy.HealthRules;
import heartbeat4j.core.policy.Monitor;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Role;

import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.Optional;

/**
 * The ha.cf settings for health checks, failback and notify commands.
 *
 * @param addressInterfaces each interface to which an address of haresources belongs is watched too
 * @param failbackWindow only in these hours of the day groups go home by themselves
 */
public record HealthConfig(
        List<Watch> watches,
        boolean addressInterfaces,
        List<Monitor> monitors,
        Duration preemptDelay,
        Optional<Window> failbackWindow,
        List<Notify> notifies) {
    /** No line says anything. */
    public static final HealthConfig NONE =
            new HealthConfig(
                    List.of(), true, List.of(), Duration.ZERO, Optional.empty(), List.of());

    public HealthConfig {
        watches = List.copyOf(watches);
        monitors = List.copyOf(monitors);
        notifies = List.copyOf(notifies);
    }

    /** How it is looked at, and what follows from the answers. */
    public record Watch(Probe probe, Check check) {}

    /** Hours of this host's day; they may go over midnight, and are never all of it. */
    public record Window(LocalTime from, LocalTime to) {
        /** As in: between 02:00 and 04:00. */
        public String words() {
            return from + " and " + to;
        }

        /** The first moment belongs to it, the last one does not. */
        public boolean contains(LocalTime time) {
            boolean started = !time.isBefore(from);
            boolean goesOn = time.isBefore(to);
            return from.isBefore(to) ? started && goesOn : started || goesOn;
        }
    }

    /**
     * A command that is run when this node becomes something else for a group.
     *
     * @param role only when it becomes that; absent: whenever it changes
     * @param group only for that one; absent: for all
     * @param command path and arguments, for {@code sh -c "exec ..."}
     * @param user as whom it runs
     */
    public record Notify(
            Optional<Role> role,
            Optional<GroupName> group,
            String command,
            String user,
            Duration timeout) {}

    HealthRules rules() {
        return new HealthRules(
                watches.stream().map(Watch::check).toList(),
                monitors,
                preemptDelay,
                failbackWindow.map(Window::words));
    }
}
