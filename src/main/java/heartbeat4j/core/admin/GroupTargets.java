package heartbeat4j.core.admin;

import heartbeat4j.core.AdminSetting;
import heartbeat4j.core.groups.ConfigChecksums;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.ResourceIdentity;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Maps the targets of settings, and their checksums, to the groups of one haresources file. */
final class GroupTargets {
    static final String CLUSTER_ID = id(AdminSetting.CLUSTER);

    private final List<Group> groups;

    // Filled on first use, since most clusters have no settings.
    private final Map<GroupName, String> targets = new TreeMap<>();
    private final Map<String, Group> byId = new TreeMap<>();

    GroupTargets(List<Group> groups) {
        this.groups = groups;
    }

    /** See {@link AdminSetting.SettingKey#target}. */
    String target(GroupName group) {
        if (targets.isEmpty()) {
            Map<String, Integer> uses = new TreeMap<>();
            groups.forEach(it -> uses.merge(first(it), 1, Integer::sum));
            for (Group it : groups) {
                String target = uses.get(first(it)) == 1 ? first(it) : "=" + it.name();
                targets.put(it.name(), target.replaceAll("\\p{Cntrl}", "?"));
            }
        }
        return targets.getOrDefault(group, "=" + group);
    }

    private static String first(Group group) {
        return group.resources().getFirst().key().what();
    }

    /** The target as written in the group's haresources line. */
    static String spelled(String target) {
        return target.replaceAll("^=|::$", "");
    }

    static String id(String target) {
        return ConfigChecksums.sum(target);
    }

    Optional<Group> group(String id) {
        if (byId.isEmpty()) {
            groups.forEach(it -> byId.put(id(target(it.name())), it));
        }
        return Optional.ofNullable(byId.get(id));
    }

    /** The group of each target, and the lines whose scripts would touch its resources. */
    SortedSet<GroupName> affected(Collection<String> ids) {
        SortedSet<GroupName> affected = new TreeSet<>();
        SortedSet<String> keys = new TreeSet<>();
        for (String id : ids) {
            if (id.equals(CLUSTER_ID)) {
                groups.forEach(it -> affected.add(it.name()));
                return affected;
            }
            group(id).ifPresent(it -> affected.add(it.name()));
            group(id).ifPresent(it -> keys.addAll(ResourceIdentity.exclusiveKeys(it)));
        }
        if (!keys.isEmpty()) {
            groups.stream().filter(it -> shares(it, keys)).forEach(it -> affected.add(it.name()));
        }
        return affected;
    }

    /**
     * The successors of a target in the previous file: the same line, or new lines with its
     * resources.
     */
    List<Group> successors(GroupTargets before, String id) {
        Optional<Group> old = before.group(id);
        if (old.isEmpty() || group(id).isPresent()) {
            return List.of();
        }
        List<Group> same =
                groups.stream().filter(it -> it.name().equals(old.get().name())).toList();
        List<String> keys = ResourceIdentity.exclusiveKeys(old.get());
        return same.isEmpty()
                ? groups.stream().filter(it -> shares(it, keys) && !before.has(it.name())).toList()
                : same;
    }

    private boolean has(GroupName name) {
        return groups.stream().anyMatch(it -> it.name().equals(name));
    }

    private static boolean shares(Group line, Collection<String> keys) {
        return ResourceIdentity.exclusiveKeys(line).stream().anyMatch(keys::contains);
    }
}
