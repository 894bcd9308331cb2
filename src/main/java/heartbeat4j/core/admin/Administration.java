package heartbeat4j.core.admin;

import static heartbeat4j.core.Notice.Level.INFO;

import heartbeat4j.core.AdminSetting;
import heartbeat4j.core.AdminSetting.Kind;
import heartbeat4j.core.AdminSetting.SettingKey;
import heartbeat4j.core.Formats;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.SettingHistory;
import heartbeat4j.core.admin.Maintenance.PeerReport;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.message.AdminReport;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.status.AdminStatus;
import heartbeat4j.core.status.Status.GroupState;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.AdminState;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.Wait;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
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
            long revision, List<String> owned, List<String> others, SortedSet<String> anywhere) {}

    private final ResourceTable resources;
    private final List<Peer> peers;
    private final Outbox outbox;
    private final SettingStore store = new SettingStore();
    private final Maintenance maintenance;
    private Policy policy;
    private SettingScopes scopes;

    /** The resources of haresources when it was last compared with the disabled groups. */
    private Set<String> known = new TreeSet<>();

    /** The peers' settings whose end the last heartbeat has reported. */
    private List<AdminSetting> corrected = List.of();

    private Inputs inputs = new Inputs(store.revision(), List.of(), List.of(), new TreeSet<>());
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
        this.scopes = new SettingScopes(new GroupTargets(policy.groups()), store);
        this.maintenance = new Maintenance(scopes, resources);
    }

    /** Restores the last {@link Action.StoreAdminState}; called before the first step. */
    public void restore(Moment now, AdminState stored) {
        stored.unprobed().forEach(maintenance::switchOff);
        stored.settings().forEach(it -> store.merge(now, it));
        store.merge(stored.history());
        if (stored.history().equals(SettingHistory.NONE) && !stored.settings().isEmpty()) {
            // Release 4.1.0 does not record whose commands its settings have overridden.
            long newest = store.history().newest();
            policy.nodes().forEach(it -> store.merge(SettingHistory.NONE.withSeen(it, newest)));
        }
        known = new TreeSet<>(stored.known());
        store.active(now).stream()
                .filter(it -> it.key().kind() == Kind.MAINTENANCE)
                .forEach(it -> maintenance.switchOn(id(it)));
    }

    public void setPolicy(Moment now, Policy changed) {
        policy = changed;
        scopes = new SettingScopes(new GroupTargets(changed.groups()), store);
        maintenance.setScopes(scopes);
        reloaded = true;
        follow(now);
    }

    /** Extends the settings by the resources that this node's haresources adds to them. */
    private void follow(Moment now) {
        List<AdminSetting> active = store.active(now);
        boolean disabled = active.stream().anyMatch(it -> it.key().kind() == Kind.DISABLED);
        Set<String> current = disabled ? scopes.targets().sums() : new TreeSet<>();
        for (AdminSetting setting : active) {
            Set<String> joining = scopes.joining(setting, known.isEmpty() ? current : known);
            merge(now, setting.withMoreResources(joining));
        }
        known = current;
    }

    /** Applies a command given on this node, and gives it the next version. */
    void set(Moment now, AdminSetting command) {
        merge(now, command.withVersion(store.nextVersion(command.setAt()), policy.self()));
    }

    /** The resources of the setting with that key, while it is on or its probes are missing. */
    List<String> resourcesInUse(SettingKey key) {
        return store.find(key)
                .filter(it -> it.on() || inputs.anywhere().contains(id(it)))
                .map(AdminSetting::resources)
                .orElse(List.of());
    }

    /** Merges the settings from a peer's newest heartbeat. */
    public void receive(Moment now, AdminReport report) {
        if (!report.settings().isEmpty()) {
            store.corrected(report.settings()).forEach(it -> merge(now, it));
            store.merge(report.history());
            unsent |= !corrected.containsAll(outdated());
        }
    }

    /** The settings that live peers have on, although they have ended. */
    private List<AdminSetting> outdated() {
        return peers.stream()
                .filter(Peer::alive)
                .flatMap(peer -> peer.admin().stream())
                .flatMap(report -> report.settings().stream())
                .filter(store::isOutdated)
                .map(it -> it.withLeft(Optional.empty()))
                .distinct()
                .toList();
    }

    private void merge(Moment now, AdminSetting setting) {
        SettingKey key = setting.key();
        Optional<AdminSetting> before = store.on(key);
        boolean timed = store.expires(key);
        if (!store.merge(now, setting)) {
            return;
        }
        Optional<AdminSetting> after = store.on(key);
        if (key.kind() == Kind.MAINTENANCE) {
            if (after.isPresent()) {
                maintenance.switchOn(id(setting));
            } else {
                maintenance.switchOff(id(setting));
            }
        }
        if (!before.map(AdminSetting::row).equals(after.map(AdminSetting::row))) {
            boolean expired =
                    before.map(it -> it.expired().row()).equals(Optional.of(setting.row()));
            outbox.decide(
                    INFO, describe(key, setting.on()), expired ? ending(timed) : origin(setting));
        }
    }

    /** A peer corrects an outdated setting by sending its expired form. */
    private static String ending(boolean timed) {
        return timed ? "the setting has expired" : "it was ended while this node was away";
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
        return scopes.targets()
                .group(key)
                .map(it -> it.name().text())
                .orElse(GroupTargets.spelled(key.target()));
    }

    SettingScopes scopes() {
        return scopes;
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
            if (inputs.revision() != store.revision()) {
                follow(now);
                maintenance.widenForgotten();
            }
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

    /** The result of the last {@link #settle}. */
    public Restrictions currentRestrictions() {
        return restrictions;
    }

    /** Stops the disabled resources of lines that also have enabled ones. */
    public void limitLines(Restrictions applied) {
        resources.setFirstDisabled(applied.firstDisabled());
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
                && inputs.revision() == store.revision();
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
        return peer.admin().filter(it -> !store.matches(it)).isPresent();
    }

    private void update(Moment now, SortedSet<String> unprobed) {
        Inputs before = inputs;
        inputs =
                new Inputs(
                        store.revision(),
                        maintenance.unprobedOwned(),
                        maintenance.unprobedOthers(),
                        unprobed);
        if (inputs.equals(before) && !reloaded) {
            return;
        }
        boolean changed =
                !inputs.equals(new Inputs(before.revision, before.owned, before.others, unprobed));
        if (changed || (reloaded && !known.isEmpty())) {
            outbox.addBeforeEnd(
                    new Action.StoreAdminState(
                            new AdminState(
                                    store.all(now),
                                    maintenance.unprobed(),
                                    store.history(),
                                    List.copyOf(known))));
        }
        unsent |= changed;
        reloaded = false;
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
        Map<GroupName, Resource> firstDisabled = new TreeMap<>();
        for (AdminSetting setting : store.active(now)) {
            SettingKey key = setting.key();
            if (key.kind() == Kind.STANDBY && NodeName.isValid(key.target())) {
                standby.add(NodeName.of(key.target()));
            } else if (key.kind() == Kind.DISABLED) {
                for (Group line : scopes.targets().lines(setting)) {
                    scopes.firstDisabled(setting, line)
                            .ifPresentOrElse(
                                    it -> firstDisabled.merge(line.name(), it, leftmost(line)),
                                    () -> disabled.add(line.name()));
                }
            }
        }
        SortedSet<GroupName> unmanaged = scopes.affected(inputs.anywhere());
        // The probes after maintenance must cover the whole line.
        firstDisabled.keySet().removeAll(unmanaged);
        firstDisabled.keySet().removeAll(disabled);
        return new Restrictions(
                standby,
                disabled,
                firstDisabled,
                unmanaged,
                scopes.affected(inputs.owned()),
                store.isOn(new SettingKey(Kind.MAINTENANCE, AdminSetting.CLUSTER)));
    }

    private static BinaryOperator<Resource> leftmost(Group line) {
        return BinaryOperator.minBy(Comparator.comparingInt(line.resources()::indexOf));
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
        boolean confirmed = unconfirmed().isEmpty();
        corrected = confirmed ? List.of() : outdated();
        return new AdminReport(
                store.digest(),
                store.detailsDigest(),
                confirmed ? List.of() : store.advertised(now, corrected),
                confirmed ? SettingHistory.NONE : store.history(),
                maintenance.unprobedOwned(),
                maintenance.unprobedOthers(),
                transitions);
    }

    private String id(GroupName group) {
        return GroupTargets.id(scopes.targets().target(group));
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
                views(now),
                unconfirmed(),
                unsupported(),
                List.copyOf(restrictions.unmanaged()),
                List.copyOf(restrictions.disabled()),
                !awaited.isEmpty(),
                transitions,
                complete);
    }

    private Optional<AdminStatus.Transition> transition(String id, Peer peer, GroupState state) {
        return scopes.targets()
                .group(id)
                .map(it -> new AdminStatus.Transition(it.name(), peer.name(), state));
    }

    /** A setting whose resources are now in several lines is listed for each of them. */
    private List<AdminStatus.Setting> views(Moment now) {
        Map<List<String>, AdminStatus.Setting> views = new LinkedHashMap<>();
        for (AdminSetting it : store.active(now)) {
            List<String> names = scopes.parts(it).stream().map(line -> line.name().text()).toList();
            for (String name : names.isEmpty() ? List.of(name(it.key())) : names) {
                views.putIfAbsent(
                        List.of(it.key().kind().word(), name),
                        new AdminStatus.Setting(
                                it.key().kind(),
                                name,
                                it.user(),
                                it.node(),
                                it.setAt(),
                                it.left()));
            }
        }
        return List.copyOf(views.values());
    }
}
