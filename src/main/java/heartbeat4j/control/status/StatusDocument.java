package heartbeat4j.control.status;

import heartbeat4j.core.CheckName;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.observer.Observation;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.Monitor;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupFinder;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.ResourceIdentity;
import heartbeat4j.core.resource.ResourceStatus;
import heartbeat4j.core.status.Finding;
import heartbeat4j.core.status.Status;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The answer to {@code status}: the state of the core and of the daemon, in strings, numbers and
 * {@link OpenEnum} values. {@link StatusJson} writes and reads it.
 *
 * @param holdings what {@code cl_status rscstatus} says when settled
 * @param nodes cluster members and ping nodes in ha.cf order
 * @param pings a sentence on how many ping nodes this node and the peer reach; may be empty
 * @param quorum present in a cluster of more than two nodes
 * @param parameters the effective ha.cf directives, with values as written
 * @param balancer present if a load balancer is running
 * @param overlaps how long two nodes can hold the same virtual IP, by kind of failure
 * @param fences the pending fencing operations
 * @param checks this node's health checks
 * @param notified the last notify command of each group
 * @param admin maintenance, standby and disabled groups
 * @param addresses the virtual IPs on this host
 * @param dropped counts of packets dropped since startup, by reason
 * @param ignored counts of members' messages ignored in this generation, by reason
 * @param keys absent from an observer and from a daemon before 4.2.0
 * @param observed present in the status of an observer
 */
public record StatusDocument(
        String version,
        long pid,
        String self,
        OpenEnum<NodeStatus> state,
        String phase,
        boolean settled,
        OpenEnum<Holdings> holdings,
        OpenEnum<Failback> failback,
        long generation,
        List<Node> nodes,
        List<GroupView> groups,
        String pings,
        Optional<Quorum> quorum,
        List<Decision> decisions,
        SortedMap<String, String> parameters,
        List<Counters> links,
        List<Helper> helpers,
        Optional<Balancer> balancer,
        List<Address> addresses,
        List<Overlap> overlaps,
        Status.Condition condition,
        List<PendingFence> fences,
        List<HealthCheckStatus> checks,
        List<NotifyStatus> notified,
        AdminView admin,
        SortedMap<String, Long> dropped,
        SortedMap<String, Long> ignored,
        Optional<Keys> keys,
        Optional<Observed> observed) {
    public StatusDocument {
        nodes = List.copyOf(nodes);
        groups = List.copyOf(groups);
        decisions = List.copyOf(decisions);
        parameters = new TreeMap<>(parameters);
        links = List.copyOf(links);
        helpers = List.copyOf(helpers);
        addresses = List.copyOf(addresses);
        overlaps = List.copyOf(overlaps);
        fences = List.copyOf(fences);
        checks = List.copyOf(checks);
        notified = List.copyOf(notified);
        dropped = new TreeMap<>(dropped);
        ignored = new TreeMap<>(ignored);
    }

    /**
     * A cluster member or ping node.
     *
     * @param silentMillis the time since its last heartbeat; absent if none was received, and for
     *     this node
     * @param links those that should reach it
     * @param version a peer's software version, once known
     * @param shutDown it has announced a clean shutdown; its state follows after deadtime
     */
    public record Node(
            String name,
            OpenEnum<Status.Kind> type,
            boolean self,
            OpenEnum<NodeStatus> state,
            long generation,
            OptionalLong silentMillis,
            Optional<OpenEnum<Holdings>> holdings,
            List<Link> links,
            Optional<String> version,
            boolean witness,
            boolean shutDown) {
        public Node {
            links = List.copyOf(links);
        }

        public boolean isPingNode() {
            return type.is(Status.Kind.PING);
        }

        /** The state for operators, in which a node is dead as soon as it has shut down. */
        public OpenEnum<NodeStatus> effectiveState() {
            return shutDown ? OpenEnum.of(NodeStatus.DEAD) : state;
        }
    }

    /** The numbers of the keys that the daemon has loaded from authkeys. */
    public record Keys(int signing, List<Integer> accepted) {
        public Keys {
            accepted = List.copyOf(accepted);
        }
    }

    /** A heartbeat link to a node. */
    public record Link(String name, OpenEnum<LinkStatus> state) {}

    /**
     * A resource group as this node sees it.
     *
     * @param ownership absent if a peer reports only local and foreign resource sets
     * @param wanted absent while no node is eligible, and from an older daemon
     * @param ageMillis the time since this node saw its owners or its state change; absent from an
     *     observer and from an older daemon
     */
    public record GroupView(
            String name,
            String preferred,
            boolean claimed,
            OpenEnum<GroupStatus> state,
            String reason,
            Optional<GroupOwnershipView> ownership,
            Optional<Wanted> wanted,
            List<ResourceView> resources,
            OptionalLong ageMillis) {
        public GroupView {
            resources = List.copyOf(resources);
        }
    }

    /** A group's owners by majority vote, and what this node is about to do with the group. */
    public record GroupOwnershipView(List<String> owners, String summary) {
        public GroupOwnershipView {
            owners = List.copyOf(owners);
        }
    }

    /** The node on which a group should run, and why. */
    public record Wanted(String node, String reason) {}

    /** Whether this node has quorum, and the vote counts as text. */
    public record Quorum(boolean present, String summary) {}

    /** A resource and the result of the last run of its script. */
    public record ResourceView(String text, String lastRun, Optional<String> monitor) {
        /** The value of {@link #monitor} without a monitor; daemons before 4.3.0 send none. */
        private static final String UNMONITORED = "none";

        static ResourceView of(Status.ResourceView view) {
            String monitor = view.monitor().map(Monitor.Method::word).orElse(UNMONITORED);
            return new ResourceView(view.text(), view.lastRun(), Optional.of(monitor));
        }

        /** How it is monitored; empty for an unmonitored resource that is not a service. */
        public Optional<String> describeMonitor() {
            return monitor.filter(
                            it ->
                                    !it.equals(UNMONITORED)
                                            || ResourceIdentity.isService(Resource.parse(text)))
                    .map(
                            it ->
                                    it.equals(UNMONITORED)
                                                    || it.equals(Monitor.Method.STATUS.word())
                                            ? it
                                            : "status and " + it);
        }

        /** The name of its script, without the arguments. */
        public String script() {
            return Resource.parse(text).script();
        }

        /** Its last status call could not determine its state. */
        public boolean isStateUnknown() {
            return lastRun.startsWith(ResourceStatus.UNKNOWN.text());
        }
    }

    /** A past decision with its age and reason. */
    public record Decision(long agoMillis, String text, String reason) {}

    /** The traffic counters of one link, by name. */
    public record Counters(String link, SortedMap<String, Long> values) {
        public Counters {
            values = new TreeMap<>(values);
        }
    }

    /**
     * An auxiliary component from ha.cf: the watchdog, the fence device or a respawned program.
     *
     * @param name its ha.cf line, without secrets
     * @param needsAttention whether it needs an operator's attention
     */
    public record Helper(
            String name, OpenEnum<HelperStatus> state, String reason, boolean needsAttention) {
        public Helper(String name, HelperStatus state, String reason, boolean needsAttention) {
            this(name, OpenEnum.of(state), reason, needsAttention);
        }
    }

    /**
     * A summary of the load balancer.
     *
     * @param withoutServer the virtual services without an available real server
     * @param problems other problems that need attention
     * @param notes facts that are not problems
     */
    public record Balancer(
            int services, List<String> withoutServer, List<String> problems, List<String> notes) {
        public Balancer {
            problems = List.copyOf(problems);
            notes = List.copyOf(notes);
            withoutServer = List.copyOf(withoutServer);
        }
    }

    /**
     * How long two nodes can hold the same virtual IP.
     *
     * @param when the kind of failure
     * @param atMostMillis absent: as long as the failure lasts
     */
    public record Overlap(String when, OptionalLong atMostMillis, String reason) {}

    /**
     * A virtual IP on this host, and the state of its announcement.
     *
     * @param interfaceName the interface; empty while it is on none
     * @param needsAttention whether it needs an operator's attention
     * @param lease absent if its script does not report how it manages the address
     */
    public record Address(
            String address,
            String group,
            String interfaceName,
            OpenEnum<VipStatus> state,
            String reason,
            boolean needsAttention,
            Optional<Lease> lease) {}

    /**
     * The lease of a virtual IP.
     *
     * @param seconds its lifetime without renewal; if absent, it stays until its script removes it
     * @param refreshedMillis the time since the last renewal
     * @param lost how often the address disappeared and was restored
     */
    public record Lease(OptionalInt seconds, Optional<Long> refreshedMillis, long lost) {}

    /**
     * The part of the status that only an observer reports.
     *
     * @param differences where the cluster currently differs from what heartbeat4j would do
     * @param wanted by group, the node on which heartbeat4j would run it; absent while it would
     *     wait or cannot know
     */
    public record Observed(List<String> differences, SortedMap<String, String> wanted) {
        public Observed {
            differences = List.copyOf(differences);
            wanted = new TreeMap<>(wanted);
        }
    }

    /**
     * The status values that come from the daemon rather than the core.
     *
     * @param nextChecks the milliseconds until a health check runs again
     */
    public record DaemonState(
            String version,
            long pid,
            SortedMap<String, String> parameters,
            List<Counters> links,
            List<Helper> helpers,
            Optional<Balancer> balancer,
            List<Address> addresses,
            Function<CheckName, OptionalLong> nextChecks,
            List<NotifyStatus> notified,
            SortedMap<String, Long> dropped,
            SortedMap<String, Long> ignored,
            Optional<Keys> keys) {}

    /** Without the ages of the groups. */
    public static StatusDocument of(Status status, Moment now, DaemonState daemon) {
        return of(status, now, daemon, new GroupAges());
    }

    public static StatusDocument of(Status status, Moment now, DaemonState daemon, GroupAges ages) {
        return new StatusDocument(
                daemon.version(),
                daemon.pid(),
                status.self().text(),
                OpenEnum.parse(NodeStatus.values(), status.state()),
                status.phase(),
                status.settled(),
                OpenEnum.of(status.holdings()),
                OpenEnum.of(status.failback()),
                status.generation().number(),
                status.nodes().stream().map(StatusDocument::of).toList(),
                status.groups().stream().map(it -> of(it, ages.ageMillis(now, it.name()))).toList(),
                status.pings(),
                status.quorum().map(it -> new Quorum(it.present(), it.detail())),
                status.decisions().stream().map(d -> of(d, now)).toList(),
                daemon.parameters(),
                daemon.links(),
                daemon.helpers(),
                daemon.balancer(),
                daemon.addresses(),
                DuplicateAddressRisk.of(status.overlaps(), daemon.addresses()),
                status.condition(),
                status.fences().stream().map(PendingFence::of).toList(),
                status.checks().stream()
                        .map(
                                it ->
                                        HealthCheckStatus.of(
                                                it, daemon.nextChecks().apply(it.check().name())))
                        .toList(),
                daemon.notified(),
                AdminView.of(status.admin()),
                daemon.dropped(),
                daemon.ignored(),
                daemon.keys(),
                Optional.empty());
    }

    /** The status of an observer on that host; no node is marked as self. */
    public static StatusDocument of(
            String host, Observation observation, Moment now, DaemonState daemon) {
        SortedMap<String, String> wanted = new TreeMap<>();
        for (Observation.GroupView group : observation.groups()) {
            group.wanted().ifPresent(node -> wanted.put(group.name().text(), node.text()));
        }
        return new StatusDocument(
                daemon.version(),
                daemon.pid(),
                host,
                OpenEnum.of(NodeStatus.OBSERVING),
                observation.handOver(),
                true,
                OpenEnum.of(Holdings.NONE),
                OpenEnum.of(observation.failback()),
                0,
                observation.nodes().stream().map(StatusDocument::of).toList(),
                observation.groups().stream().map(StatusDocument::of).toList(),
                "",
                Optional.empty(),
                observation.decisions().stream().map(d -> of(d, now)).toList(),
                daemon.parameters(),
                daemon.links(),
                daemon.helpers(),
                daemon.balancer(),
                daemon.addresses(),
                List.of(),
                Status.Condition.HEALTHY,
                List.of(),
                List.of(),
                List.of(),
                AdminView.NONE,
                daemon.dropped(),
                daemon.ignored(),
                daemon.keys(),
                Optional.of(new Observed(observation.differences(), wanted)));
    }

    private static GroupView of(Observation.GroupView group) {
        return new GroupView(
                group.name().text(),
                group.preferred().text(),
                false,
                OpenEnum.of(GroupStatus.OBSERVED),
                group.reason(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                OptionalLong.empty());
    }

    private static Node of(Status.Node node) {
        return new Node(
                node.name().text(),
                OpenEnum.of(node.kind()),
                node.self(),
                OpenEnum.parse(NodeStatus.values(), node.state()),
                node.generation().number(),
                node.silentMillis(),
                node.holdings().map(OpenEnum::of),
                node.links().stream().map(StatusDocument::of).toList(),
                Optional.of(node.version()).filter(it -> !it.isEmpty()),
                node.witness(),
                node.shutDown());
    }

    private static Link of(Status.Link link) {
        return new Link(link.name().text(), OpenEnum.parse(LinkStatus.values(), link.state()));
    }

    private static GroupView of(Status.GroupView group, OptionalLong ageMillis) {
        return new GroupView(
                group.name().text(),
                group.preferred().text(),
                group.claimed(),
                OpenEnum.of(GroupStatus.of(group.state())),
                group.reason(),
                group.ownership().map(StatusDocument::of),
                group.wanted().map(it -> new Wanted(it.node().text(), it.reason())),
                group.resources().stream().map(ResourceView::of).toList(),
                ageMillis);
    }

    static Overlap of(Status.Overlap overlap) {
        OptionalLong millis =
                overlap.atMost().stream().mapToLong(duration -> duration.toMillis()).findFirst();
        return new Overlap(overlap.failure(), millis, overlap.reason());
    }

    private static GroupOwnershipView of(Status.Ownership ownership) {
        return new GroupOwnershipView(
                ownership.owners().stream().map(NodeName::text).toList(), ownership.detail());
    }

    private static Decision of(Status.Decision decision, Moment now) {
        long ago = now.since(decision.at()).toMillis();
        return new Decision(ago, decision.what(), decision.reason());
    }

    /** The resource sets that this node holds, such as "the local groups". */
    public String describeHoldings() {
        if (holdings.is(Holdings.NONE)) {
            return "no groups";
        }
        return holdings.is(Holdings.ALL) ? "all groups" : "the " + holdings + " groups";
    }

    /** Finds a node by name, ignoring case as Heartbeat does. */
    public Optional<Node> findNode(String name) {
        return nodes.stream().filter(node -> node.name().equalsIgnoreCase(name)).findFirst();
    }

    /** Whether that node has been declared dead. */
    public boolean isDead(String name) {
        return findNode(name).filter(node -> node.state().is(NodeStatus.DEAD)).isPresent();
    }

    /** Finds a group by its name, or by a resource, address or script unique to it. */
    public Optional<GroupView> findGroup(String name) {
        List<Group> lines = groups.stream().map(StatusDocument::toGroup).toList();
        List<Group> found = GroupFinder.findMatches(lines, name);
        return found.size() == 1
                ? Optional.of(groups.get(lines.indexOf(found.getFirst())))
                : Optional.empty();
    }

    /**
     * Converts a view back to a group. An observer's view has no resources, so the group's name
     * stands in as its first resource.
     */
    private static Group toGroup(GroupView group) {
        List<Resource> resources =
                group.resources().stream().map(it -> Resource.parse(it.text())).toList();
        return new Group(
                new GroupName(group.name()),
                NodeName.of(group.preferred()),
                resources.isEmpty() ? List.of(Resource.parse(group.name())) : resources);
    }

    /** Whether the group is disabled and maintenance does not postpone that. */
    public boolean isDisabled(GroupView group) {
        return admin.disabled().contains(group.name()) && !admin.unmanaged().contains(group.name());
    }

    /** The nodes known to run a group, in ha.cf order; more than one means split brain. */
    public List<String> owners(GroupView group) {
        if (isDisabled(group)) {
            return List.of();
        }
        if (group.ownership().isPresent()) {
            // With two nodes, this node counts only if the group is actually running here.
            boolean countSelf = quorum.isPresent() || group.state().is(GroupStatus.RUNNING);
            return group.ownership().get().owners().stream()
                    .filter(owner -> countSelf || !owner.equals(self))
                    .toList();
        }
        return nodes.stream()
                .filter(node -> !node.isPingNode() && isHoldingGroup(node, group))
                .map(Node::name)
                .toList();
    }

    private boolean isHoldingGroup(Node node, GroupView group) {
        if (node.self()) {
            return group.state().is(GroupStatus.RUNNING);
        }
        boolean preferred = node.name().equals(group.preferred());
        return !node.state().is(NodeStatus.DEAD)
                && node.holdings()
                        .flatMap(OpenEnum::constant)
                        .filter(h -> preferred ? h.includesLocal() : h.includesForeign())
                        .isPresent();
    }

    /** The findings of one kind. */
    public List<Finding> findings(Finding.Kind kind) {
        return condition.findings().stream().filter(it -> it.kind() == kind).toList();
    }

    /** The running scripts and the failure counts, which inform but are no problems. */
    public List<String> transitionAndRestartNotes() {
        return Stream.of(Finding.Kind.TRANSITION, Finding.Kind.RESTARTED)
                .flatMap(it -> findings(it).stream())
                .map(Finding::text)
                .toList();
    }

    /** The texts of all findings about the group. */
    public List<String> describeFindings(GroupView group) {
        return condition.findings().stream()
                .filter(it -> it.subject().equals(group.name()))
                .map(Finding::text)
                .distinct()
                .toList();
    }

    /** The text of the group's first finding of that kind. */
    public Optional<String> firstFindingText(Finding.Kind kind, GroupView group) {
        for (Finding finding : condition.findings()) {
            if (finding.kind() == kind && finding.subject().equals(group.name())) {
                return Optional.of(finding.text());
            }
        }
        return Optional.empty();
    }

    /** The script for which a start or stop of the group waits, with its node and age. */
    public Optional<String> describeRunningScript(GroupView group) {
        return firstFindingText(Finding.Kind.TRANSITION, group);
    }

    /** Whether the group's owner is known to run only some of its resources. */
    public boolean isPartlyRunning(GroupView group) {
        return firstFindingText(Finding.Kind.PARTIAL, group).isPresent();
    }

    /** The most recent decisions, newest first. */
    public List<Decision> newestDecisions(int limit) {
        return decisions.stream()
                .sorted(Comparator.comparingLong(Decision::agoMillis))
                .limit(limit)
                .toList();
    }
}
