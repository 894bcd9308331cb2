package heartbeat4j.core.admin;

import heartbeat4j.core.AdminSetting;
import heartbeat4j.core.AdminSetting.Kind;
import heartbeat4j.core.AdminSetting.SettingKey;
import heartbeat4j.core.Durations;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupFinder;
import heartbeat4j.core.step.Event.OperatorCommand.Administer;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Validates an operator's command to switch a setting on or off, and applies it.
 *
 * @param sameFiles all live nodes have this haresources, so a group that it lacks is gone
 */
public record AdminCommands(Policy policy, boolean sameFiles, Administration admin) {

    /** The text is what the command has done, or why it is refused. */
    public record Answer(boolean accepted, String text) {}

    /**
     * Applies the command unless it is refused.
     *
     * @param heartbeat3 the other node is, or was last, addressed in Heartbeat 3's protocol
     */
    public Answer run(Moment now, Administer command, boolean heartbeat3) {
        Optional<SettingKey> key = key(now, command);
        if (key.isEmpty()) {
            return new Answer(/* accepted= */ false, unknownTarget(command));
        }
        Optional<String> refusal =
                command.on() ? refusal(now, key.get(), heartbeat3) : Optional.empty();
        if (refusal.isPresent()) {
            return new Answer(/* accepted= */ false, refusal.get());
        }
        Optional<Group> line = scopes().targets().group(key.get());
        AdminSetting setting =
                setting(key.get(), command)
                        .withResources(admin.resourcesInUse(key.get()))
                        .withMoreResources(
                                line.map(it -> scopes().resources(command.kind(), it))
                                        .orElseGet(TreeSet::new));
        if (command.on()) {
            admin.set(now, setting);
        } else {
            end(now, setting, line, command);
        }
        return new Answer(/* accepted= */ true, admin.describe(key.get(), command.on()));
    }

    /** {@link Administration#set} assigns the version. */
    private AdminSetting setting(SettingKey key, Administer command) {
        return new AdminSetting(
                key,
                command.on(),
                0,
                policy.self(),
                command.user(),
                command.setAt(),
                command.time(),
                List.of());
    }

    /** Ends the setting, and what other settings cover of that line since a reload. */
    private void end(Moment now, AdminSetting off, Optional<Group> line, Administer command) {
        List<AdminSetting> active = active(now, command.kind());
        List<AdminSetting> covering =
                active.stream().filter(it -> line.isPresent() && endsWith(it, line.get())).toList();
        // A remainder may replace one of these, so the line's own setting takes over the probes.
        List<String> covered = covering.stream().flatMap(it -> it.resources().stream()).toList();
        // Store "off" even if it is already off here: a node that is down may have it on.
        admin.set(now, off.withMoreResources(covered));
        List<AdminSetting> remainders =
                covering.stream()
                        .flatMap(it -> scopes().remainder(it, line.orElseThrow()).stream())
                        .toList();
        Set<SettingKey> replaced = new TreeSet<>(List.of(off.key()));
        for (AdminSetting remainder : remainders) {
            boolean replaces = covering.stream().anyMatch(it -> it.key().equals(remainder.key()));
            admin.set(
                    now,
                    replaced.add(remainder.key()) && replaces ? remainder : joined(now, remainder));
        }
        for (AdminSetting other : active) {
            // Settings of groups that a reload has removed would otherwise be listed forever.
            boolean orphan =
                    sameFiles && other.key().ofGroup() && scopes().targets().lines(other).isEmpty();
            if ((orphan || covering.contains(other)) && !replaced.contains(other.key())) {
                admin.set(now, setting(other.key(), command));
            }
        }
    }

    /** Maintenance that was set for a line which shares a resource with this one continues. */
    private boolean endsWith(AdminSetting setting, Group line) {
        List<Group> unit = scopes().unit(setting.key().kind(), line);
        Optional<Group> named = scopes().targets().group(setting.key());
        return scopes().targets().lines(setting).stream().anyMatch(unit::contains)
                && named.filter(it -> unit.contains(it) && !it.equals(line)).isEmpty();
    }

    /** If the line of a remainder has a setting already, the two last as long as the longer. */
    private AdminSetting joined(Moment now, AdminSetting remainder) {
        Optional<Duration> left = remainder.left();
        for (AdminSetting other : active(now, remainder.key().kind())) {
            if (other.key().equals(remainder.key())) {
                left = left.flatMap(one -> other.left().map(it -> Durations.longer(one, it)));
            }
        }
        List<String> present =
                admin.store().on(remainder.key()).map(AdminSetting::resources).orElse(List.of());
        return remainder.withLeft(left).withMoreResources(present);
    }

    private SettingScopes scopes() {
        return admin.scopes();
    }

    private Optional<SettingKey> key(Moment now, Administer command) {
        String name = command.target();
        if (command.kind() == Kind.STANDBY) {
            Optional<NodeName> node =
                    name.isEmpty()
                            ? Optional.of(policy.self())
                            : policy.nodes().stream()
                                    .filter(it -> it.text().equalsIgnoreCase(name))
                                    .findFirst();
            return node.map(it -> new SettingKey(Kind.STANDBY, it.text()))
                    .or(() -> orphan(now, command));
        }
        if (name.isEmpty()) {
            return Optional.of(new SettingKey(Kind.MAINTENANCE, AdminSetting.CLUSTER))
                    .filter(it -> it.kind() == command.kind());
        }
        List<Group> found = GroupFinder.matches(policy.groups(), name);
        return found.size() == 1
                ? Optional.of(
                        new SettingKey(
                                command.kind(), scopes().targets().target(found.getFirst().name())))
                : orphan(now, command);
    }

    private Optional<SettingKey> orphan(Moment now, Administer command) {
        return active(now, command.kind()).stream()
                .map(AdminSetting::key)
                .filter(it -> !command.on() && admin.name(it).equals(command.target()))
                .findFirst();
    }

    private List<AdminSetting> active(Moment now, Kind kind) {
        return admin.store().active(now).stream().filter(it -> it.key().kind() == kind).toList();
    }

    private String unknownTarget(Administer command) {
        if (command.kind() == Kind.STANDBY) {
            return "unknown node %s; ha.cf lists %s".formatted(command.target(), policy.nodes());
        }
        return command.target().isEmpty()
                ? "no group specified"
                : GroupFinder.problem(policy.groups(), command.target());
    }

    private Optional<String> refusal(Moment now, SettingKey key, boolean heartbeat3) {
        List<NodeName> old = heartbeat3 ? policy.peers() : admin.unsupported();
        if (!old.isEmpty()) {
            return Optional.of(
                    "%s runs Heartbeat 3 or an earlier heartbeat4j, which would ignore this"
                                    .formatted(old.getFirst())
                            + " command; upgrade that node first");
        }
        boolean full = admin.store().active(now).size() >= SettingStore.ON_MAX;
        return full && !admin.store().isOn(key)
                ? Optional.of(
                        "the limit of %d active settings is reached; end one first"
                                .formatted(SettingStore.ON_MAX))
                : Optional.empty();
    }
}
