package heartbeat4j.core.admin;

import static heartbeat4j.core.Notice.Level.INFO;

import heartbeat4j.core.AdminSetting;
import heartbeat4j.core.AdminSetting.Kind;
import heartbeat4j.core.AdminSetting.SettingKey;
import heartbeat4j.core.Formats;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.admin.Maintenance.PeerReport;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.message.AdminReport;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.status.AdminStatus;
import heartbeat4j.core.status.Status.GroupState;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.AdminState;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.Wait;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Replicates the administrative settings through heartbeats, and derives the {@link Restrictions}.
 * They only ever withhold an action or stop a group, so no safety guarantee depends on the nodes
 * agreeing on them.
 */
public final class Administration {
    /** The inputs of the restrictions and of the report. */
    private record Inputs(
            String digest, List<String> owned, List<String> others, SortedSet<String> anywhere) {}

    private final ResourceTable resources;
    private final List<Peer> peers;
    private final Outbox outbox;
    private final SettingStore store = new SettingStore();
    private final Maintenance maintenance;
    private Policy policy;
    private GroupTargets targets;
    private Inputs inputs = new Inputs(store.digest(), List.of(), List.of(), new TreeSet<>());
    private Restrictions restrictions = Restrictions.NONE;
    private SortedSet<NodeName> awaited = new TreeSet<>();
    private Moment stepAt = Moment.NEVER;
    private boolean reloaded;
    private boolean unsent;

    public Administration(Policy policy, List<Peer> peers, ResourceTable resources, Outbox outbox) {
        this.policy = policy;
        this.peers = peers;
        this.resources = resources;
        this.outbox = outbox;
        this.targets = new GroupTargets(policy.groups());
        this.maintenance = new Maintenance(targets, resources);
    }

    /** Restores the last {@link Action.StoreAdminState}; called before the first step. */
    public void restore(Moment now, AdminState stored) {
        stored.unprobed().forEach(id -> maintenance.set(id, false));
        stored.settings().forEach(it -> store.merge(now, it));
        store.active(now).stream()
                .filter(it -> it.key().kind() == Kind.MAINTENANCE)
                .forEach(it -> maintenance.set(id(it), true));
    }

    /** A group keeps its settings when a reload changes its first resource, and so its name. */
    public void setPolicy(Moment now, Policy changed) {
        GroupTargets before = targets;
        policy = changed;
        targets = new GroupTargets(changed.groups());
        maintenance.setTargets(targets);
        reloaded = true;
        for (AdminSetting old : store.active(now)) {
            for (Group renamed :
                    old.key().ofGroup() ? targets.successors(before, id(old)) : List.<Group>of()) {
                SettingKey key = new SettingKey(old.key().kind(), target(renamed));
                // With the old version, so that a node that reloads late undoes no newer command.
                merge(
                        now,
                        new AdminSetting(
                                key,
                                true,
                                old.version(),
                                old.node(),
                                old.user(),
                                old.setAt(),
                                old.left()));
            }
        }
    }

    /** Applies a command given on this node. */
    void set(
            Moment now,
            SettingKey key,
            boolean on,
            String user,
            long setAt,
            Optional<Duration> left) {
        long version = store.nextVersion(setAt);
        merge(now, new AdminSetting(key, on, version, policy.self(), user, setAt, left));
    }

    /** Merges the settings from a peer's newest heartbeat. */
    public void receive(Moment now, AdminReport report) {
        report.settings().forEach(it -> merge(now, it));
    }

    private void merge(Moment now, AdminSetting setting) {
        Optional<AdminSetting> before = store.on(setting.key());
        if (!store.merge(now, setting)) {
            return;
        }
        if (setting.key().kind() == Kind.MAINTENANCE) {
            maintenance.set(id(setting), setting.on());
        }
        if (before.isPresent() || setting.on()) {
            boolean expired = before.map(AdminSetting::expired).equals(Optional.of(setting));
            outbox.decide(
                    INFO,
                    describe(setting.key(), setting.on()),
                    expired ? "the setting has expired" : origin(setting));
        }
    }

    private static String origin(AdminSetting setting) {
        String time =
                setting.left()
                        .map(it -> Duration.ofSeconds(Math.round(it.toMillis() / 1000.0)))
                        .map(it -> " for " + Formats.minutesOrSeconds(it))
                        .orElse("");
        return "requested by %s on %s%s".formatted(setting.user(), setting.node(), time);
    }

    /** As in "Node bob is in standby". */
    String describe(SettingKey key, boolean on) {
        String subject =
                key.kind() == Kind.STANDBY
                        ? "Node " + key.target()
                        : key.ofGroup() ? "Group " + name(key) : "The cluster";
        return subject
                + switch (key.kind()) {
                    case MAINTENANCE -> on ? " is in maintenance" : " leaves maintenance";
                    case STANDBY -> on ? " is in standby" : " is online";
                    case DISABLED -> on ? " is disabled" : " is enabled";
                };
    }

    /** The target as operators know it. */
    String name(SettingKey key) {
        return group(key).map(it -> it.name().text()).orElse(GroupTargets.spelled(key.target()));
    }

    String target(Group group) {
        return targets.target(group.name());
    }

    Optional<Group> group(SettingKey key) {
        return key.ofGroup() ? targets.group(GroupTargets.id(key.target())) : Optional.empty();
    }

    private static String id(AdminSetting setting) {
        return GroupTargets.id(setting.key().target());
    }

    /** All stored settings, including those that are off. */
    public List<AdminSetting> settings(Moment now) {
        return store.all(now);
    }

    SettingStore store() {
        return store;
    }

    /**
     * Returns the current restrictions; called before the groups are evaluated.
     *
     * @param gone that peer runs nothing any more, so its probes are not waited for
     * @param leaving this node stops everything; its next generation probes
     */
    public Restrictions settle(Moment now, Predicate<Peer> gone, boolean leaving) {
        if (now.reached(store.wakeAt())) {
            store.expired(now).forEach(it -> merge(now, it));
        }
        if (!idle()) {
            List<PeerReport> reports = reports(now, gone);
            if (leaving) {
                maintenance.restartProbes();
            } else {
                maintenance.settle(reports);
            }
            stepAt = maintenance.due(reports) ? now : Moment.NEVER;
            awaited = maintenance.awaited(policy.self(), reports);
            update(now, maintenance.unprobed(reports));
        }
        return restrictions;
    }

    /** True in nearly every step. */
    private boolean idle() {
        for (Peer peer : peers) {
            if (peer.admin().filter(AdminReport::unprobed).isPresent()) {
                return false;
            }
        }
        return !reloaded
                && maintenance.idle()
                && inputs.anywhere().isEmpty()
                && inputs.digest().equals(store.digest());
    }

    private List<PeerReport> reports(Moment now, Predicate<Peer> gone) {
        Duration deaf = policy.timing().keepalives(Peer.RECONNECT_BEATS);
        List<PeerReport> reports = new ArrayList<>();
        for (Peer peer : peers) {
            if (peer.admin().isPresent() && !gone.test(peer)) {
                boolean behind = differs(peer) && peer.alive() && !peer.oneWayFor(now, deaf);
                reports.add(new PeerReport(peer.name(), peer.admin().get(), behind));
            }
        }
        return reports;
    }

    private boolean differs(Peer peer) {
        return peer.admin().filter(it -> !it.digest().equals(store.digest())).isPresent();
    }

    private void update(Moment now, SortedSet<String> unprobed) {
        Inputs before = inputs;
        inputs =
                new Inputs(
                        store.digest(),
                        maintenance.unprobedOwned(),
                        maintenance.unprobedOthers(),
                        unprobed);
        if (inputs.equals(before) && !reloaded) {
            return;
        }
        reloaded = false;
        if (!inputs.equals(new Inputs(before.digest, before.owned, before.others, unprobed))) {
            unsent = true;
            outbox.addBeforeEnd(
                    new Action.StoreAdminState(
                            new AdminState(store.all(now), maintenance.unprobed())));
        }
        Restrictions next = restrictions(now);
        // A reload alone can also change the unmanaged groups, by renaming or removing one.
        if (!unprobed.containsAll(before.anywhere)
                && !next.unmanaged().containsAll(restrictions.unmanaged())) {
            outbox.decide(INFO, "Maintenance has ended", "all reachable nodes have been probed");
        }
        restrictions = next;
    }

    private Restrictions restrictions(Moment now) {
        SortedSet<NodeName> standby = new TreeSet<>();
        SortedSet<GroupName> disabled = new TreeSet<>();
        for (AdminSetting setting : store.active(now)) {
            SettingKey key = setting.key();
            if (key.kind() == Kind.STANDBY && NodeName.isValid(key.target())) {
                standby.add(NodeName.of(key.target()));
            } else if (key.kind() == Kind.DISABLED) {
                group(key).ifPresent(it -> disabled.add(it.name()));
            }
        }
        return new Restrictions(
                standby,
                disabled,
                targets.affected(inputs.anywhere()),
                targets.affected(inputs.owned()),
                store.isOn(new SettingKey(Kind.MAINTENANCE, AdminSetting.CLUSTER)));
    }

    public Moment wakeAt() {
        return Moment.earlier(stepAt, store.wakeAt());
    }

    /** What ending maintenance waits for. */
    public Optional<Wait> waits() {
        if (awaited.isEmpty()) {
            return Optional.empty();
        }
        String nodes = awaited.stream().map(NodeName::text).collect(Collectors.joining(", "));
        return Optional.of(
                Wait.atMostUntil(
                        Moment.NEVER,
                        "Maintenance has not ended",
                        "the resources on %s have not been probed".formatted(nodes)));
    }

    /** The report has changed in a way that peers should learn before the next keepalive. */
    public boolean hasNews() {
        return unsent;
    }

    /** The report for a heartbeat that is being sent now. */
    public AdminReport report(Moment now) {
        unsent = false;
        SortedMap<String, GroupState> transitions = new TreeMap<>();
        resources.transitions().entrySet().stream()
                .sorted(Comparator.comparing(it -> it.getValue() == GroupState.STOPPED))
                .limit(AdminReport.TRANSITIONS_MAX)
                .forEach(it -> transitions.put(id(it.getKey()), it.getValue()));
        return new AdminReport(
                store.digest(),
                unconfirmed().isEmpty() ? List.of() : store.all(now),
                maintenance.unprobedOwned(),
                maintenance.unprobedOthers(),
                transitions);
    }

    private String id(GroupName group) {
        return GroupTargets.id(targets.target(group));
    }

    private List<NodeName> unconfirmed() {
        return live(this::differs);
    }

    /** Live peers whose version has no administrative settings. */
    List<NodeName> unsupported() {
        return live(it -> it.admin().isEmpty());
    }

    private List<NodeName> live(Predicate<Peer> rule) {
        return peers.stream()
                .filter(it -> it.alive() && !it.shuttingDown() && rule.test(it))
                .map(Peer::name)
                .toList();
    }

    public AdminStatus status(Moment now) {
        List<AdminStatus.Transition> transitions = new ArrayList<>();
        resources
                .transitions()
                .forEach(
                        (group, state) ->
                                transitions.add(
                                        new AdminStatus.Transition(group, policy.self(), state)));
        boolean complete = true;
        for (Peer peer : peers) {
            if (peer.alive() && !peer.shuttingDown() && peer.admin().isPresent()) {
                SortedMap<String, GroupState> reported = peer.admin().get().transitions();
                complete &=
                        reported.size() < AdminReport.TRANSITIONS_MAX
                                || reported.containsValue(GroupState.STOPPED);
                reported.forEach(
                        (id, state) -> transition(id, peer, state).ifPresent(transitions::add));
            }
        }
        return new AdminStatus(
                store.active(now).stream().map(this::view).toList(),
                unconfirmed(),
                unsupported(),
                List.copyOf(restrictions.unmanaged()),
                List.copyOf(restrictions.disabled()),
                !awaited.isEmpty(),
                transitions,
                complete);
    }

    private Optional<AdminStatus.Transition> transition(String id, Peer peer, GroupState state) {
        return targets.group(id)
                .map(it -> new AdminStatus.Transition(it.name(), peer.name(), state));
    }

    private AdminStatus.Setting view(AdminSetting it) {
        return new AdminStatus.Setting(
                it.key().kind(), name(it.key()), it.user(), it.node(), it.setAt(), it.left());
    }
}
