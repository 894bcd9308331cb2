package heartbeat4j.control.status;

import static heartbeat4j.control.status.StatusProblem.Severity.CRITICAL;
import static heartbeat4j.control.status.StatusProblem.Severity.WARNING;

import heartbeat4j.control.status.StatusDocument.GroupView;
import heartbeat4j.control.status.StatusDocument.Helper;
import heartbeat4j.control.status.StatusDocument.Node;
import heartbeat4j.control.status.StatusProblem.Code;
import heartbeat4j.control.status.StatusProblem.Severity;
import heartbeat4j.core.status.AddressRefusal;
import heartbeat4j.core.status.Finding;
import heartbeat4j.core.status.MemberObstacle;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The problems of a status document, critical ones first: the failures that this node observes, and
 * every other difference between the wanted and the actual state (see {@link FindingProblems}).
 */
public record StatusProblems(List<StatusProblem> list) {
    private static final Set<Code> AFFECT_ALL_GROUPS =
            Set.of(
                    Code.NO_QUORUM,
                    Code.OBSERVER_DIFFERENCE,
                    Code.CONFIGURATION_DIFFERS,
                    Code.MEMBERS_DIFFER,
                    Code.REMOVED_NODE_ALIVE,
                    Code.REMOVED_NODE_SILENT,
                    Code.NODE_UNACCOUNTED,
                    Code.OMITTED_BY_PEER,
                    Code.MEMBER_CHANGE_PENDING,
                    Code.PEER_HOLDS_STARTS,
                    Code.PROTECTION_DIFFERS,
                    Code.PROTECTION_MISSING,
                    Code.PEER_KEY_DIFFERS,
                    Code.WAITING_FOR_ALL);

    /** The overall state: that of the most severe problem. */
    public enum Verdict {
        OK,
        WARNING,
        CRITICAL;

        /** The value in JSON. */
        public String id() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public StatusProblems {
        list = List.copyOf(list);
    }

    public static StatusProblems of(StatusDocument document) {
        Finder finder = new Finder(document);
        document.observed().ifPresentOrElse(finder::addObserverDifferences, finder::findAll);
        return withFindings(finder.problems, document.condition().findings());
    }

    private static StatusProblems withFindings(List<StatusProblem> causes, List<Finding> findings) {
        List<StatusProblem> all = new ArrayList<>(causes);
        all.addAll(FindingProblems.of(findings, causes));
        all.sort(Comparator.comparing(StatusProblem::severity).reversed());
        return new StatusProblems(all);
    }

    public Verdict verdict() {
        if (list.isEmpty()) {
            return Verdict.OK;
        }
        return count(CRITICAL) > 0 ? Verdict.CRITICAL : Verdict.WARNING;
    }

    public long count(Severity severity) {
        return list.stream().filter(problem -> problem.severity() == severity).count();
    }

    /** The problems that affect one group of the document. */
    public StatusProblems forGroup(StatusDocument document, GroupView group) {
        // A dead standby node is not a problem of the group. Its effect, that no node can take the
        // group over, is listed instead.
        return withFindings(
                list.stream().filter(it -> affectsGroup(it, document, group)).toList(),
                document.findings(Finding.Kind.NO_STANDBY).stream()
                        .filter(it -> it.subject().equals(group.name()))
                        .toList());
    }

    private static boolean affectsGroup(
            StatusProblem problem, StatusDocument document, GroupView group) {
        String subject = problem.subject();
        return switch (problem.code().subjectType()) {
            case GROUP -> subject.equals(group.name());
            case CHECK ->
                    document.checks().stream()
                            .anyMatch(
                                    it -> it.name().equals(subject) && it.appliesTo(group.name()));
            case ADDRESS ->
                    document.addresses().stream()
                            .anyMatch(
                                    it ->
                                            it.address().equals(subject)
                                                    && it.group().equals(group.name()));
            case NODE ->
                    AFFECT_ALL_GROUPS.contains(problem.code())
                            || (document.isDead(subject)
                                    && document.owners(group).contains(subject));
            case SERVICE -> false;
        };
    }

    /** Collects the problems of one document. */
    private static final class Finder {
        private final StatusDocument document;
        private final List<StatusProblem> problems = new ArrayList<>();
        private final Set<String> blockedOnPeers = new HashSet<>();

        Finder(StatusDocument document) {
            this.document = document;
        }

        void addObserverDifferences(StatusDocument.Observed observed) {
            for (String difference : observed.differences()) {
                add(Code.OBSERVER_DIFFERENCE, WARNING, document.self(), difference);
            }
        }

        void findAll() {
            document.nodes().forEach(this::checkNode);
            document.quorum().filter(it -> !it.present()).ifPresent(this::addNoQuorum);
            document.fences().forEach(this::addPendingFence);
            document.condition().memberObstacles().forEach(this::addMemberObstacle);
            // During a planned move a group is briefly without an owner, which is no problem.
            boolean ownerExpected =
                    document.settled()
                            || document.nodes().stream().anyMatch(Finder::isDeadMember)
                            || !document.condition().memberObstacles().isEmpty();
            document.nodes().stream()
                    .filter(Finder::isDeadMember)
                    .forEach(this::checkPendingTakeover);
            document.admin().transitions().forEach(this::checkBlockedOnPeer);
            document.groups().forEach(group -> checkGroup(group, ownerExpected));
            // The pending fencing operations are problems of their own.
            List<Helper> helpers =
                    document.helpers().stream()
                            .filter(
                                    it ->
                                            document.fences().isEmpty()
                                                    || !it.state().is(HelperStatus.RESETTING))
                            .toList();
            problems.addAll(
                    HostProblems.of(
                            document.self(),
                            helpers,
                            document.balancer(),
                            document.addresses(),
                            document.notified()));
            document.checks().stream()
                    .filter(HealthCheckStatus::isFailing)
                    .forEach(this::addFailingCheck);
            if (!document.admin().settings().isEmpty()) {
                document.admin().ignoring().forEach(this::addSettingsIgnored);
            }
        }

        private static boolean isDeadMember(Node node) {
            return !node.isPingNode() && node.state().is(NodeStatus.DEAD);
        }

        private void checkNode(Node node) {
            String name = node.name();
            String diagnosis = document.condition().diagnoses().get(name);
            String cause = diagnosis == null ? "" : ": " + diagnosis;
            if (node.shutDown() && !isDeadMember(node)) {
                add(Code.NODE_DEAD, WARNING, name, "node " + name + " has shut down");
                return;
            }
            if (!node.state().is(NodeStatus.ACTIVE) && !node.state().is(NodeStatus.PING)) {
                Code code =
                        node.isPingNode()
                                ? Code.PING_NODE_DEAD
                                : isDeadMember(node) ? Code.NODE_DEAD : Code.NODE_STARTING;
                String type = node.isPingNode() ? "ping node " : "node ";
                String joined =
                        code == Code.NODE_STARTING ? ", but has not joined the cluster" : "";
                add(code, WARNING, name, type + name + " is " + node.state() + joined + cause);
                return;
            }
            if (diagnosis != null) {
                add(Code.HEARTBEATS_LOST, WARNING, name, "node " + name + cause);
            }
            for (StatusDocument.Link link : node.links()) {
                // A fault of a local interface is reported for the peers that it cuts off.
                if (!node.self() && !link.state().is(LinkStatus.UP)) {
                    String text = "link " + link.name() + " to " + name + " is " + link.state();
                    add(Code.LINK_DEAD, WARNING, name, text);
                }
            }
        }

        private void addNoQuorum(StatusDocument.Quorum quorum) {
            String text = "this node has no quorum: " + quorum.summary();
            add(Code.NO_QUORUM, CRITICAL, document.self(), text);
        }

        private void addMemberObstacle(MemberObstacle obstacle) {
            Code code =
                    switch (obstacle.kind()) {
                        case MEMBERS_DIFFER -> Code.MEMBERS_DIFFER;
                        case REMOVED_NODE_ALIVE -> Code.REMOVED_NODE_ALIVE;
                        case NODE_UNACCOUNTED -> Code.NODE_UNACCOUNTED;
                        case OMITTED_BY_PEER -> Code.OMITTED_BY_PEER;
                        case MEMBER_CHANGE_PENDING -> Code.MEMBER_CHANGE_PENDING;
                        case PEER_HOLDS_STARTS -> Code.PEER_HOLDS_STARTS;
                        case PROTECTION_MISSING -> Code.PROTECTION_MISSING;
                        case PEER_KEY_DIFFERS -> Code.PEER_KEY_DIFFERS;
                        case WAITING_FOR_ALL -> Code.WAITING_FOR_ALL;
                    };
            String effect =
                    code == Code.PROTECTION_MISSING
                            ? "a takeover waits: "
                            : "no group can start or fail over: ";
            add(code, WARNING, obstacle.node().text(), effect + obstacle.text());
        }

        private void addPendingFence(PendingFence fence) {
            boolean failed = !fence.lastFailure().isEmpty();
            add(
                    failed ? Code.FENCING_FAILED : Code.FENCING_PENDING,
                    failed ? CRITICAL : WARNING,
                    fence.node(),
                    "fencing of "
                            + fence.node()
                            + " by "
                            + fence.device()
                            + ": "
                            + fence.describe());
        }

        /** A dead node owns its groups until it has been fenced or its votes have expired. */
        private void checkPendingTakeover(Node node) {
            long count =
                    document.groups().stream()
                            .filter(it -> document.owners(it).contains(node.name()))
                            .count();
            if (count > 0) {
                String groups = count == 1 ? "1 group of %s has" : count + " groups of %s have";
                add(
                        Code.TAKEOVER_PENDING,
                        CRITICAL,
                        node.name(),
                        groups.formatted(node.name()) + " not been taken over");
            }
        }

        private void checkBlockedOnPeer(AdminView.Transition transition) {
            if (transition.state().is(GroupStatus.BLOCKED)
                    && !transition.node().equals(document.self())) {
                blockedOnPeers.add(transition.group());
                add(
                        Code.GROUP_BLOCKED,
                        CRITICAL,
                        transition.group(),
                        "group "
                                + transition.group()
                                + " is blocked on "
                                + transition.node()
                                + ": a stop failed");
            }
        }

        private void checkGroup(GroupView group, boolean ownerExpected) {
            List<String> owners = document.owners(group);
            String name = group.name();
            String subject = "group " + name;
            boolean down = owners.isEmpty() && !document.isDisabled(group);
            if (group.state().is(GroupStatus.BLOCKED)) {
                add(Code.GROUP_BLOCKED, CRITICAL, name, subject + " is blocked: " + group.reason());
            } else if (group.state().is(GroupStatus.FAILED)) {
                addFailedGroup(group, down ? CRITICAL : WARNING);
            } else if (owners.size() > 1 && document.settled()) {
                String text = subject + " runs on " + String.join(" and ", owners);
                add(Code.GROUP_MULTIPLE_OWNERS, CRITICAL, name, text);
            } else if (down && ownerExpected && !blockedOnPeers.contains(name)) {
                String state =
                        group.state().is(GroupStatus.STARTING)
                                ? " is still starting: "
                                : " runs nowhere: ";
                String text = subject + state + group.reason();
                add(Code.GROUP_NOT_RUNNING, CRITICAL, name, text);
            }
            for (StatusDocument.ResourceView resource : group.resources()) {
                if (group.state().is(GroupStatus.RUNNING) && resource.isStateUnknown()) {
                    String text = "resource " + resource.text() + ": " + resource.lastRun();
                    add(Code.RESOURCE_UNKNOWN, WARNING, name, text);
                }
            }
        }

        /** A node that has never sent a heartbeat may not have been migrated yet. */
        private void addFailedGroup(GroupView group, Severity severity) {
            String name = group.name();
            List<String> unseen =
                    document.nodes().stream()
                            .filter(node -> isDeadMember(node) && node.silentMillis().isEmpty())
                            .map(Node::name)
                            .toList();
            if (!unseen.isEmpty() && group.reason().contains(AddressRefusal.UNSEEN_PEER)) {
                String text =
                        ("group %s waits: its address is in use, probably on %s, which has"
                                        + " never sent a heartbeat")
                                .formatted(name, String.join(" or ", unseen));
                add(Code.ADDRESS_IN_USE, severity, name, text);
            }
            add(
                    Code.GROUP_FAILED,
                    severity,
                    name,
                    "group " + name + " has failed: " + group.reason());
        }

        private void addFailingCheck(HealthCheckStatus check) {
            String text = "check " + check.name() + " is failing: " + check.describeLastResult();
            Optional<GroupView> monitored = monitoredGroup(check);
            if (monitored.isEmpty()) {
                add(Code.CHECK_FAILING, WARNING, check.name(), text);
                return;
            }
            GroupView group = monitored.get();
            add(
                    Code.MONITOR_FAILED,
                    group.state().is(GroupStatus.RUNNING) ? CRITICAL : WARNING,
                    group.name(),
                    text);
        }

        /**
         * The group that this check monitors, if it is a monitor. A monitor applies to one group
         * and is named after one of its resources, with long arguments truncated.
         */
        private Optional<GroupView> monitoredGroup(HealthCheckStatus check) {
            String name = check.name();
            Predicate<String> matchesName =
                    text -> name.contains("::") ? text.startsWith(name) : text.equals(name);
            return document.groups().stream()
                    .filter(it -> check.groups().size() == 1 && check.appliesTo(it.name()))
                    .filter(it -> it.resources().stream().anyMatch(r -> matchesName.test(r.text())))
                    .findFirst();
        }

        private void addSettingsIgnored(String node) {
            String text = "node " + node + " ignores maintenance, standby and disabled groups";
            add(Code.SETTINGS_IGNORED, WARNING, node, text);
        }

        private void add(Code code, Severity severity, String subject, String text) {
            problems.add(new StatusProblem(code, severity, subject, text));
        }
    }
}
