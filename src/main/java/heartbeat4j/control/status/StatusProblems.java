package heartbeat4j.control.status;

import static heartbeat4j.control.status.StatusProblem.Severity.CRITICAL;
import static heartbeat4j.control.status.StatusProblem.Severity.WARNING;

import heartbeat4j.control.status.StatusDocument.GroupView;
import heartbeat4j.control.status.StatusDocument.Helper;
import heartbeat4j.control.status.StatusDocument.Node;
import heartbeat4j.control.status.StatusProblem.Code;
import heartbeat4j.control.status.StatusProblem.Severity;
import heartbeat4j.core.status.MemberObstacle;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The problems of a status document, critical ones first. They are derived from the document's
 * other values, so a daemon of an earlier release has them too.
 */
public record StatusProblems(List<StatusProblem> list) {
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
        document.observed().ifPresentOrElse(finder::differences, finder::all);
        finder.critical.addAll(finder.warnings);
        return new StatusProblems(finder.critical);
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
    public StatusProblems about(StatusDocument document, GroupView group) {
        return new StatusProblems(
                list.stream().filter(it -> affects(it, document, group)).toList());
    }

    private static boolean affects(
            StatusProblem problem, StatusDocument document, GroupView group) {
        String subject = problem.subject();
        return switch (problem.code().subjectType()) {
            case GROUP -> subject.equals(group.name());
            case CHECK ->
                    document.checks().stream()
                            .anyMatch(it -> it.name().equals(subject) && it.concerns(group.name()));
            case ADDRESS ->
                    document.addresses().stream()
                            .anyMatch(
                                    it ->
                                            it.address().equals(subject)
                                                    && it.group().equals(group.name()));
            case NODE ->
                    problem.code() == Code.NO_QUORUM
                            || problem.code() == Code.OBSERVER_DIFFERENCE
                            || (document.dead(subject) && document.owners(group).contains(subject));
            case SERVICE -> false;
        };
    }

    /** Collects the problems of one document. */
    private static final class Finder {
        private final StatusDocument document;
        private final List<StatusProblem> critical = new ArrayList<>();
        private final List<StatusProblem> warnings = new ArrayList<>();
        private final Set<String> blockedOnPeers = new HashSet<>();

        Finder(StatusDocument document) {
            this.document = document;
        }

        void differences(StatusDocument.Observed observed) {
            for (String difference : observed.differences()) {
                add(Code.OBSERVER_DIFFERENCE, WARNING, document.self(), difference);
            }
        }

        void all() {
            document.nodes().forEach(this::node);
            document.quorum().filter(it -> !it.present()).ifPresent(this::noQuorum);
            document.fences().forEach(this::fence);
            document.condition().memberObstacles().forEach(this::memberObstacle);
            // During a planned move a group is briefly without an owner, which is no problem.
            boolean ownerExpected =
                    document.settled()
                            || document.nodes().stream().anyMatch(Finder::lost)
                            || !document.condition().memberObstacles().isEmpty();
            document.nodes().stream().filter(Finder::lost).forEach(this::pendingTakeover);
            document.admin().transitions().forEach(this::blockedOnPeer);
            document.groups().forEach(group -> group(group, ownerExpected));
            document.helpers().stream().filter(Helper::attention).forEach(this::helper);
            document.balancer().ifPresent(this::balancer);
            document.addresses().stream().filter(it -> it.attention()).forEach(this::address);
            document.checks().stream().filter(HealthCheckStatus::failing).forEach(this::check);
            document.notified().stream().filter(NotifyStatus::failed).forEach(this::notified);
            if (!document.admin().settings().isEmpty()) {
                document.admin().ignoring().forEach(this::ignoring);
            }
        }

        private static boolean lost(Node node) {
            return !node.ping() && node.state().equals("dead");
        }

        private void node(Node node) {
            String name = node.name();
            String diagnosis = document.condition().diagnoses().get(name);
            String cause = diagnosis == null ? "" : ": " + diagnosis;
            if (!node.state().equals("active") && !node.state().equals("ping")) {
                Code code =
                        node.ping()
                                ? Code.PING_NODE_DEAD
                                : lost(node) ? Code.NODE_DEAD : Code.NODE_STARTING;
                String type = node.ping() ? "ping node " : "node ";
                String joined =
                        code == Code.NODE_STARTING ? ", but has not joined the cluster" : "";
                add(code, WARNING, name, type + name + " is " + node.state() + joined + cause);
                return;
            }
            if (diagnosis != null) {
                add(Code.HEARTBEATS_LOST, WARNING, name, "node " + name + cause);
            }
            for (StatusDocument.Link link : node.links()) {
                if (!link.state().equals("up")) {
                    String text = "link " + link.name() + " to " + name + " is " + link.state();
                    add(Code.LINK_DEAD, WARNING, name, text);
                }
            }
        }

        private void noQuorum(StatusDocument.Quorum quorum) {
            String text = "this node has no quorum: " + quorum.summary();
            add(Code.NO_QUORUM, CRITICAL, document.self(), text);
        }

        private void memberObstacle(MemberObstacle obstacle) {
            Code code =
                    switch (obstacle.kind()) {
                        case MEMBERS_DIFFER -> Code.MEMBERS_DIFFER;
                        case REMOVED_NODE_ALIVE -> Code.REMOVED_NODE_ALIVE;
                        case NODE_UNACCOUNTED -> Code.NODE_UNACCOUNTED;
                        case OMITTED_BY_PEER -> Code.OMITTED_BY_PEER;
                        case MEMBER_CHANGE_PENDING -> Code.MEMBER_CHANGE_PENDING;
                        case PEER_HOLDS_STARTS -> Code.PEER_HOLDS_STARTS;
                    };
            add(
                    code,
                    WARNING,
                    obstacle.node().text(),
                    "no group can start or fail over: " + obstacle.text());
        }

        private void fence(PendingFence fence) {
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
        private void pendingTakeover(Node node) {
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

        private void blockedOnPeer(AdminView.Transition it) {
            if (it.state().equals("blocked") && !it.node().equals(document.self())) {
                blockedOnPeers.add(it.group());
                add(
                        Code.GROUP_BLOCKED,
                        CRITICAL,
                        it.group(),
                        "group " + it.group() + " is blocked on " + it.node() + ": a stop failed");
            }
        }

        private void group(GroupView group, boolean ownerExpected) {
            List<String> owners = document.owners(group);
            String name = group.name();
            String subject = "group " + name;
            boolean down = owners.isEmpty() && !document.disabled(group);
            if (group.state().equals("blocked")) {
                add(Code.GROUP_BLOCKED, CRITICAL, name, subject + " is blocked: " + group.reason());
            } else if (group.state().equals("failed")) {
                String text = subject + " is failed: " + group.reason();
                add(Code.GROUP_FAILED, down ? CRITICAL : WARNING, name, text);
            } else if (owners.size() > 1 && document.settled()) {
                String text = subject + " runs on " + String.join(" and ", owners);
                add(Code.GROUP_MULTIPLE_OWNERS, CRITICAL, name, text);
            } else if (down && ownerExpected && !blockedOnPeers.contains(name)) {
                String state =
                        group.state().equals("starting")
                                ? " is still starting: "
                                : " runs nowhere: ";
                String text = subject + state + group.reason();
                add(Code.GROUP_NOT_RUNNING, CRITICAL, name, text);
            }
            for (StatusDocument.ResourceView resource : group.resources()) {
                if (group.state().equals("running") && resource.unknown()) {
                    String text = "resource " + resource.text() + ": " + resource.lastRun();
                    add(Code.RESOURCE_UNKNOWN, WARNING, name, text);
                }
            }
        }

        private void helper(Helper helper) {
            if (helper.state().startsWith("resetting ") && !document.fences().isEmpty()) {
                // The pending fencing operations are problems of their own.
                return;
            }
            Code code =
                    switch (helper.name().split(" ", 2)[0]) {
                        case "watchdog" -> Code.WATCHDOG_FAILED;
                        case "respawn", "failfast" -> Code.RESPAWN_FAILED;
                        case "metrics" -> Code.METRICS_NOT_LISTENING;
                        case "configuration" -> Code.CONFIGURATION_INVALID;
                        case "state" -> Code.STATE_UNWRITABLE;
                        case "takeover" -> Code.TAKEOVER_AT_RISK;
                        default -> Code.FENCE_DEVICE_FAILED;
                    };
            String text = helper.name() + " is " + helper.state() + ": " + helper.reason();
            Severity severity = helper.state().equals(Helper.UNSAFE) ? CRITICAL : WARNING;
            add(code, severity, document.self(), text);
        }

        private void balancer(StatusDocument.Balancer balancer) {
            for (String service : balancer.idle()) {
                String text = "service " + service + " has no server";
                add(Code.SERVICE_WITHOUT_SERVER, CRITICAL, service, text);
            }
            for (String problem : balancer.problems()) {
                add(
                        Code.LOAD_BALANCER_FAILED,
                        WARNING,
                        document.self(),
                        "load balancer: " + problem);
            }
        }

        private void address(StatusDocument.Address address) {
            boolean unusable = Set.of("conflict", "missing", "not kept").contains(address.state());
            String text = "address " + address.address() + ": " + address.reason();
            add(Code.ADDRESS_FAILED, unusable ? CRITICAL : WARNING, address.address(), text);
        }

        private void check(HealthCheckStatus check) {
            String text = "check " + check.name() + " is failing: " + check.answer();
            Optional<GroupView> monitored = monitoredGroup(check);
            if (monitored.isEmpty()) {
                add(Code.CHECK_FAILING, WARNING, check.name(), text);
                return;
            }
            GroupView group = monitored.get();
            add(
                    Code.MONITOR_FAILED,
                    group.state().equals("running") ? CRITICAL : WARNING,
                    group.name(),
                    text);
        }

        /** A monitor is a check of one group, named after a resource; long arguments are cut. */
        private Optional<GroupView> monitoredGroup(HealthCheckStatus check) {
            String name = check.name();
            Predicate<String> named =
                    text -> name.contains("::") ? text.startsWith(name) : text.equals(name);
            return document.groups().stream()
                    .filter(it -> check.groups().size() == 1 && check.concerns(it.name()))
                    .filter(it -> it.resources().stream().anyMatch(r -> named.test(r.text())))
                    .findFirst();
        }

        private void notified(NotifyStatus status) {
            String text =
                    "notify command %s failed for %s (%s): %s"
                            .formatted(
                                    status.command(),
                                    status.group(),
                                    status.role(),
                                    status.outcome());
            add(Code.NOTIFY_FAILED, WARNING, status.group(), text);
        }

        private void ignoring(String node) {
            String text = "node " + node + " ignores maintenance, standby and disabled groups";
            add(Code.SETTINGS_IGNORED, WARNING, node, text);
        }

        private void add(Code code, Severity severity, String subject, String text) {
            (severity == CRITICAL ? critical : warnings)
                    .add(new StatusProblem(code, severity, subject, text));
        }
    }
}
