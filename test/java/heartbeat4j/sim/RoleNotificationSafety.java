package heartbeat4j.sim;

import static heartbeat4j.sim.Verifier.require;

import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Role;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks the role notifications sent to operators' scripts: each reports a real change, and once
 * the cluster has settled the last one matches what runs.
 */
final class RoleNotificationSafety {
    private final World world;
    private final Map<String, Role> told = new TreeMap<>();

    RoleNotificationSafety(World world) {
        this.world = world;
    }

    void told(Machine machine, Action.NotifyRole word) {
        String key = Acquisitions.key(machine, word.group());
        if (world.sabotage() == Sabotage.RELEASE_IS_NOT_TOLD && word.role() == Role.BACKUP) {
            return;
        }
        Optional<Role> before = Optional.ofNullable(told.put(key, word.role()));
        require(
                word.before().isEmpty()
                        || (word.before().equals(before) && word.role() != before.get()),
                "%s tells that it is %s for %s, having been %s, and before it told %s",
                machine.name(),
                word.role(),
                word.group(),
                word.before().map(Role::name).orElse("nothing"),
                before.map(Role::name).orElse("nothing"));
    }

    /** After a clean exit, the last notification for each group, if any, must be STOP. */
    void ended(Machine machine) {
        for (Group group : machine.groups()) {
            Optional<Role> last = of(machine, group.name());
            require(
                    last.isEmpty() || last.get() == Role.STOP,
                    "%s has ended and told last that it is %s for %s",
                    machine.name(),
                    last,
                    group.name());
        }
    }

    /** A daemon that starts as a witness has no role to end, unless it finds a group running. */
    void daemonStarted(Machine machine) {
        if (machine.loadedFile()
                .filter(it -> it.witnesses().contains(machine.name()))
                .isPresent()) {
            machine.groups().stream()
                    .filter(group -> !machine.scripts().runsAny(group.name()))
                    .forEach(group -> told.remove(Acquisitions.key(machine, group.name())));
        }
    }

    /** Forgets the notifications: their receivers have lost power too. */
    void powerCut(Machine machine) {
        world.groups().forEach(group -> told.remove(Acquisitions.key(machine, group.name())));
    }

    Optional<Role> of(Machine machine, GroupName group) {
        return Optional.ofNullable(told.get(Acquisitions.key(machine, group)));
    }

    /** Describes a last notification that does not match what runs; empty if there is none. */
    Optional<String> wrong() {
        for (Machine machine : world.machines()) {
            for (Group group : world.groups()) {
                boolean master = of(machine, group.name()).equals(Optional.of(Role.MASTER));
                boolean speaks =
                        world.kind(machine.index()) == NodeProgram.Kind.OURS
                                && machine.daemonRuns();
                if (speaks && master != machine.scripts().runsAll(group.name())) {
                    return Optional.of(
                            "%s told that it is %s for %s"
                                    .formatted(
                                            machine.name(),
                                            of(machine, group.name())
                                                    .map(Role::name)
                                                    .orElse("nothing"),
                                            group.name()));
                }
            }
        }
        return Optional.empty();
    }
}
