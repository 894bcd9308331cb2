package heartbeat4j.core.groups;

import heartbeat4j.core.NodeName;
import heartbeat4j.core.policy.Monitor;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.ResourceIdentity;
import heartbeat4j.core.resource.ResourceKey;
import heartbeat4j.core.status.Status.GroupState;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Compares what runs here with what haresources wants: after a reload, and after a restart with
 * another file. A resource that has changed its line goes to the group of that line and runs on;
 * what no line names any more is left to its group, which stops it. What another node may run by
 * another file is not started, nor what stands to its right.
 */
final class Regrouping {
    private static final String LEAVES = "the group goes to another node by now";

    private final Map<GroupName, GroupRunner> runners;
    private final ConfigConsistency consistency;
    private final SharedResources shared;
    private final Map<GroupName, Group> lines = new LinkedHashMap<>();
    private final Map<ResourceKey, GroupName> homes = new LinkedHashMap<>();
    private final Set<GroupName> moving = new TreeSet<>();
    private final Map<GroupName, List<Monitor>> monitors = new TreeMap<>();
    private final Map<GroupName, String> heldBack = new TreeMap<>();
    private final Set<GroupName> receiving = new TreeSet<>();
    private final Set<GroupName> barred = new TreeSet<>();
    private final Set<String> leaving = new TreeSet<>();

    /** Groups with active resources that this node has not been voted the owner of. */
    private final Set<GroupName> unconfirmed = new TreeSet<>();

    private Policy policy;
    private boolean unfinished;
    private boolean keeps;
    private long revision;

    Regrouping(
            Policy policy,
            Map<GroupName, GroupRunner> runners,
            ConfigConsistency consistency,
            SharedResources shared) {
        this.policy = policy;
        this.runners = runners;
        this.consistency = consistency;
        this.shared = shared;
    }

    void setPolicy(Policy changed) {
        policy = changed;
        revision++;
        lines.clear();
        homes.clear();
        for (Group group : changed.groups()) {
            lines.put(group.name(), group);
            group.resources().forEach(each -> homes.putIfAbsent(each.key(), group.name()));
        }
        markSharedFirstResources();
        monitors.clear();
        for (Monitor monitor : changed.health().monitors()) {
            monitors.computeIfAbsent(monitor.group(), _ -> new ArrayList<>()).add(monitor);
        }
        regroup();
    }

    private void markSharedFirstResources() {
        Map<ResourceKey, Integer> uses = new LinkedHashMap<>();
        for (Group line : lines.values()) {
            line.resources().forEach(each -> uses.merge(each.key(), 1, Integer::sum));
        }
        lines.forEach(
                (name, line) ->
                        runners.get(name)
                                .setFirstShared(uses.get(line.resources().getFirst().key()) > 1));
    }

    /** A resource of that group waits for the scripts of its old or its new one. */
    boolean moving(GroupName group) {
        return moving.contains(group);
    }

    /** Nothing of it may be started. */
    boolean barred(GroupName group) {
        return barred.contains(group);
    }

    /**
     * The groups that have yet to start a resource which a peer reports as active. Unlike {@link
     * #barred}, this also holds back a start that began while the peer was dead.
     */
    Predicate<GroupRunner> conflictsWithPeer() {
        return consistency.complete()
                ? _ -> false
                : runner -> runner.anyNotYetRun(consistency::activeOnPeer);
    }

    /** What runs is not yet divided into groups as haresources says, or not yet stopped. */
    boolean changing() {
        return keeps || !moving.isEmpty() || !leaving.isEmpty();
    }

    /** Another node may own this group already, so votes do not protect what runs of it here. */
    void inherit(GroupName group) {
        unconfirmed.add(group);
    }

    Set<GroupName> unconfirmed() {
        return unconfirmed;
    }

    void confirmOwnership(Predicate<GroupName> owned) {
        unconfirmed.removeIf(
                it ->
                        !runners.containsKey(it)
                                || !runners.get(it).change().holds()
                                || owned.test(it));
    }

    /** A resource is about to come to that group from another one. */
    boolean receives(GroupName group) {
        return receiving.contains(group);
    }

    /** Why the group, or what its line has more than runs, is not started; a sentence. */
    Optional<String> heldBack(GroupName group) {
        return Optional.ofNullable(heldBack.get(group));
    }

    /** Counts the changes of haresources, and of the nodes of a group. */
    long revision() {
        return revision;
    }

    /** Comes after every event. */
    void settle() {
        if (unfinished || !consistency.complete()) {
            regroup();
        }
    }

    private void regroup() {
        moving.clear();
        receiving.clear();
        for (GroupRunner from : List.copyOf(runners.values())) {
            boolean blocked = from.state() == GroupState.BLOCKED;
            if (from.change().holds() && !blocked && !move(from)) {
                moving.add(from.group().name());
            }
        }
        findLeaving();
        barred.clear();
        keeps = false;
        unfinished = changing();
        for (Group group : policy.groups()) {
            if (!moving.contains(group.name())) {
                redefine(runners.get(group.name()), group);
            }
        }
    }

    /** Returns false while something has to wait. */
    private boolean move(GroupRunner from) {
        boolean done = true;
        List<Resource> moved = new ArrayList<>();
        for (Resource resource : from.group().resources()) {
            GroupName home = homeOf(from.group().name(), resource);
            if (home.equals(from.group().name())) {
                continue;
            }
            GroupRunner to = runners.get(home);
            if (from.change().atRest() && to.change().atRest()) {
                to.change().receive(resource, from.change());
                shared.addUser(resource, home);
                inherit(home);
                moved.add(resource);
            } else {
                receiving.add(home);
                done = false;
            }
        }
        if (!moved.isEmpty()) {
            from.change().give(moved);
        }
        return done;
    }

    /** The group in whose line it stands; its present one when that is so, or when none has it. */
    private GroupName homeOf(GroupName present, Resource resource) {
        Group line = lines.get(present);
        boolean stays = line != null && GroupLine.names(line, resource);
        return stays ? present : homes.getOrDefault(resource.key(), present);
    }

    private void redefine(GroupRunner runner, Group line) {
        boolean stays = staysWhereItIs(runner, line);
        List<Resource> now = new ArrayList<>();
        Optional<String> why = Optional.empty();
        for (Resource resource : line.resources()) {
            boolean here = runner.change().holds() && GroupLine.names(runner.group(), resource);
            if (here && (runner.change().sure() || obstacle(line.name(), resource).isEmpty())) {
                now.add(resource);
            } else if (here) {
                // It may run here or there: that is found out first.
                now.add(resource);
                barred.add(line.name());
                unfinished = true;
            } else if (why.isEmpty()) {
                why = stays ? Optional.of(LEAVES) : obstacle(line.name(), resource);
                if (why.isEmpty()) {
                    now.add(resource);
                }
            }
        }
        keeps |= stays && runner.change().holds();
        unfinished |= stays || why.isPresent();
        why.ifPresentOrElse(
                it -> heldBack.put(line.name(), it), () -> heldBack.remove(line.name()));
        if (now.isEmpty()) {
            barred.add(line.name());
        }
        List<NodeName> order = stays ? runner.group().order() : line.order();
        if (!order.equals(runner.group().order())) {
            revision++;
            if (runner.change().holds()) {
                inherit(line.name());
            }
        }
        Group wanted = new Group(line.name(), order, now.isEmpty() ? line.resources() : now);
        runner.setTruncated(why.isPresent());
        runner.redefine(wanted, policy.limits(), monitors.getOrDefault(line.name(), List.of()));
    }

    /**
     * A group whose line names other nodes runs on as before until all have read the file: they
     * would hand it to and fro.
     */
    private boolean staysWhereItIs(GroupRunner runner, Group line) {
        boolean changes = !runner.group().order().equals(line.order());
        boolean open = runner.change().holds() ? !consistency.agreed() : consistency.silence();
        return changes && open && (policy.nodes().size() <= 2 || runner.change().holds());
    }

    private Optional<String> obstacle(GroupName group, Resource resource) {
        if (!leaving.isEmpty() && leaving.contains(ResourceIdentity.of(resource).name())) {
            return Optional.of(resource + " has to stop first as part of another group");
        }
        boolean waits = heldBack.containsKey(group) && consistency.occupied(group);
        return consistency
                .elsewhere(resource)
                .or(() -> waits ? Optional.of("another node stops it first") : Optional.empty())
                .map(why -> "%s is not started: %s".formatted(resource, why));
    }

    /** What runs here, and stops because no line wants it so. */
    private void findLeaving() {
        leaving.clear();
        for (GroupRunner runner : runners.values()) {
            GroupName name = runner.group().name();
            if (runner.change().holds()) {
                runner.group().resources().stream()
                        .filter(
                                each ->
                                        !lines.containsKey(name)
                                                || !GroupLine.names(lines.get(name), each))
                        .forEach(each -> leaving.add(ResourceIdentity.of(each).name()));
            }
        }
    }
}
