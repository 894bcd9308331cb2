package heartbeat4j.core.admin;

import heartbeat4j.core.AdminSetting;
import heartbeat4j.core.AdminSetting.Kind;
import heartbeat4j.core.AdminSetting.SettingKey;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupFinder;
import heartbeat4j.core.step.Event.OperatorCommand.Administer;

import java.util.List;
import java.util.Optional;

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
            return new Answer(false, unknownTarget(command));
        }
        Optional<String> refusal =
                command.on() ? refusal(now, key.get(), heartbeat3) : Optional.empty();
        if (refusal.isPresent()) {
            return new Answer(false, refusal.get());
        }
        // Store "off" even if it is already off here: a node that is down may have it on.
        admin.set(now, key.get(), command.on(), command.user(), command.setAt(), command.time());
        if (!command.on() && sameFiles) {
            // Settings of groups that a reload renamed or removed would otherwise be listed
            // forever.
            for (SettingKey orphan : orphans(now, command.kind())) {
                admin.set(now, orphan, false, command.user(), command.setAt(), Optional.empty());
            }
        }
        return new Answer(true, admin.describe(key.get(), command.on()));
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
                ? Optional.of(new SettingKey(command.kind(), admin.target(found.getFirst())))
                : orphan(now, command);
    }

    private Optional<SettingKey> orphan(Moment now, Administer command) {
        return active(now, command.kind()).stream()
                .filter(it -> !command.on() && admin.name(it).equals(command.target()))
                .findFirst();
    }

    private List<SettingKey> orphans(Moment now, Kind kind) {
        return active(now, kind).stream()
                .filter(it -> it.ofGroup() && admin.group(it).isEmpty())
                .toList();
    }

    private List<SettingKey> active(Moment now, Kind kind) {
        return admin.store().active(now).stream()
                .map(AdminSetting::key)
                .filter(it -> it.kind() == kind)
                .toList();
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
