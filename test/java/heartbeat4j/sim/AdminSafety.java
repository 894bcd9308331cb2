package heartbeat4j.sim;

import static heartbeat4j.sim.Verifier.require;

import heartbeat4j.core.AdminSetting;
import heartbeat4j.core.AdminSetting.Kind;
import heartbeat4j.core.GroupName;
import heartbeat4j.core.Resource;
import heartbeat4j.core.Verb;

import java.util.Map;
import java.util.TreeMap;

/**
 * A node starts nothing against a setting that it has stored. A start follows from the status call
 * before it, so the setting must be older than that call. Beside Heartbeat 3 settings do not apply.
 */
final class AdminSafety {
    private final World world;
    private final Map<String, Long> lastLaunch = new TreeMap<>();
    private long launches;

    AdminSafety(World world) {
        this.world = world;
    }

    /** How many scripts have been launched on all machines. */
    long launches() {
        return launches;
    }

    void launched(Machine machine, GroupName group, Place place, Verb verb) {
        launches++;
        String key = Acquisitions.key(machine, group);
        if (verb == Verb.STATUS) {
            lastLaunch.put(key, world.now());
        }
        if (verb != Verb.START || world.bySides() || machine.admin().on().isEmpty()) {
            return;
        }
        long decided = lastLaunch.getOrDefault(key, 0L);
        AdminDisk disk = machine.admin();
        String target = target(machine, group);
        // Maintenance keeps addresses up, and postpones the other two settings.
        boolean postponed = !disk.read().unprobed().isEmpty() || peersUnprobed(machine);
        boolean maintenance =
                disk.onBefore(Kind.MAINTENANCE, AdminSetting.CLUSTER, decided)
                        || disk.onBefore(Kind.MAINTENANCE, target, decided);
        boolean disabled = disk.onBefore(Kind.DISABLED, target, decided);
        boolean standby = disk.onBefore(Kind.STANDBY, machine.name().text(), decided);
        require(
                (!(maintenance || disabled) || (place.address() && postponed))
                        && (!standby || postponed),
                "%s starts %s at %s s against %s",
                machine.name(),
                place.resource(),
                Time.text(world.now()),
                disk.on());
    }

    private static String target(Machine machine, GroupName group) {
        String first = Resource.parse(group.text()).key().what();
        long lines =
                machine.groups().stream().filter(it -> new Place(it, 0).id().equals(first)).count();
        return lines > 1 ? "=" + group : first;
    }

    private static boolean peersUnprobed(Machine machine) {
        return machine.status().filter(it -> !it.admin().unmanaged().isEmpty()).isPresent();
    }
}
