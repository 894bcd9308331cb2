package heartbeat4j.core.groups;

import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.Role;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Notifies the operator's programs once of each change in this node's role for a group. The role is
 * derived again after every step, and does not change while a start or stop is in progress.
 */
public final class Roles {
    private final ResourceTable resources;
    private final Supplier<Function<GroupName, Optional<String>>> unfit;
    private final Outbox outbox;
    private final Map<GroupName, Role> told = new LinkedHashMap<>();
    private Policy policy;

    /**
     * Creates a notifier that has reported no role yet.
     *
     * @param unfit called once per step; gives for each group why this node is unhealthy for it, if
     *     it is
     */
    public Roles(
            Policy policy,
            ResourceTable resources,
            Supplier<Function<GroupName, Optional<String>>> unfit,
            Outbox outbox) {
        this.policy = policy;
        this.resources = resources;
        this.unfit = unfit;
        this.outbox = outbox;
    }

    public void setPolicy(Policy changed) {
        policy = changed;
    }

    /**
     * Reports the roles that have changed.
     *
     * @param ends the daemon is about to exit
     */
    public void settle(boolean ends) {
        Function<GroupName, Optional<String>> whyUnfit = unfit.get();
        for (Group group : policy.groups()) {
            if (told.containsKey(group.name())
                    || policy.candidates(group).contains(policy.self())) {
                resources.find(group.name()).ifPresent(runner -> settle(runner, whyUnfit, ends));
            }
        }
        for (GroupName group : List.copyOf(told.keySet())) {
            if (resources.find(group).isEmpty()) {
                tell(group, Role.STOP, "it was removed from haresources");
                told.remove(group);
            }
        }
    }

    private void settle(
            GroupRunner group, Function<GroupName, Optional<String>> whyUnfit, boolean ends) {
        GroupName name = group.group().name();
        if (ends && resources.released(name)) {
            tell(name, Role.STOP, "the daemon is shutting down");
            return;
        }
        switch (group.state()) {
            case RUNNING -> {
                if (group.whole()) {
                    tell(name, Role.MASTER, group.reason());
                }
            }
            case STOPPED -> {
                Optional<String> why = whyUnfit.apply(name);
                tell(name, why.isPresent() ? Role.FAULT : Role.BACKUP, why.orElse(group.reason()));
            }
            case FAILED, BLOCKED -> tell(name, Role.FAULT, group.reason());
            case UNKNOWN, STARTING, STOPPING -> {}
        }
    }

    private void tell(GroupName group, Role role, String because) {
        Role before = told.put(group, role);
        if (before != role) {
            outbox.addBeforeEnd(
                    new Action.TellRole(group, role, Optional.ofNullable(before), because));
        }
    }
}
