package heartbeat4j.protocol.assessment;

import static heartbeat4j.protocol.model.status.StatusProblem.Severity.CRITICAL;
import static heartbeat4j.protocol.model.status.StatusProblem.Severity.WARNING;

import heartbeat4j.protocol.membership.VersionFloor;
import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.status.AdminView;
import heartbeat4j.protocol.model.status.Finding;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.HealthCheckStatus;
import heartbeat4j.protocol.model.status.LinkStatus;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.SettingKind;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.model.status.StatusDocument.Node;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.status.StatusProblem.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Lists the problems of a status, from which the verdict, the exit code and the metrics follow. */
final class ClusterProblems {
  private final StatusDocument document;
  private final List<GroupView> groups;
  private final List<StatusProblem> problems = new ArrayList<>();

  private ClusterProblems(StatusDocument document, List<GroupView> groups) {
    this.document = document;
    this.groups = groups;
  }

  /**
   * The problems, critical ones first.
   *
   * @param groups those of the document, with their summaries
   */
  static List<StatusProblem> of(StatusDocument document, List<GroupView> groups) {
    if (document.observed().isPresent()) {
      return document.observed().get().differences().stream()
          .map(it -> new StatusProblem(Code.OBSERVER_DIFFERENCE, WARNING, document.self(), it))
          .toList();
    }
    return new ClusterProblems(document, groups).find();
  }

  private List<StatusProblem> find() {
    document.nodes().forEach(this::checkNode);
    document.nodes().forEach(this::checkVersion);
    document.quorum().filter(it -> !it.present()).ifPresent(this::addNoQuorum);
    document.fences().forEach(this::addPendingFence);
    document.condition().memberObstacles().forEach(it -> problems.add(it.toProblem()));
    document.nodes().stream().filter(Node::isDeadMember).forEach(this::checkPendingTakeover);
    document.admin().transitions().forEach(this::checkBlockedOnPeer);
    List<StatusProblem> failingChecks =
        document.checks().stream()
            .filter(HealthCheckStatus::isFailing)
            .map(this::toProblem)
            .toList();
    checkGroupsAndFindings(subjectsOf(Code.MONITOR_FAILED, failingChecks));
    problems.addAll(
        HostProblems.of(
            document.self(),
            document.helpers(),
            document.balancer(),
            document.addresses(),
            document.notified()));
    problems.addAll(failingChecks);
    if (!groups.isEmpty() && groups.stream().allMatch(document::isDisabled)) {
      addWarning(Code.ALL_GROUPS_DISABLED, document.self());
    }
    if (!document.admin().settings().isEmpty()) {
      document.admin().ignoring().forEach(it -> addWarning(Code.SETTINGS_IGNORED, it));
    }
    problems.sort(
        Comparator.comparing(StatusProblem::severity).reversed().thenComparing(causesFirst()));
    findOpponentInMaintenance().ifPresent(this::adviseOnSplitPair);
    return new FailureAttribution(document).explain(problems);
  }

  /** The silent peer of a pair whose fencing is deferred by the maintenance of the cluster. */
  private Optional<String> findOpponentInMaintenance() {
    List<Node> members = document.nodes().stream().filter(it -> !it.isPingNode()).toList();
    boolean inMaintenance =
        document.admin().settings().stream()
            .anyMatch(it -> it.kind().is(SettingKind.MAINTENANCE) && it.target().isEmpty());
    return members.size() == 2 && inMaintenance && !document.fences().isEmpty()
        ? members.stream().filter(Node::isDeadMember).map(Node::name).findFirst()
        : Optional.empty();
  }

  /** Waiting does not help such a pair, and the end of its maintenance is refused. */
  private void adviseOnSplitPair(String peer) {
    String advice =
        "maintenance cannot be ended while %s is silent; repair the link, or power %s off and run";
    NextStep nextStep = new NextStep(advice, "ha fence-confirm %s").withName(peer);
    problems.replaceAll(it ->
        it.code() == Code.GROUP_UNMANAGED || it.code() == Code.FENCING_PENDING
            ? new StatusProblem(it.code(), it.severity(), it.subject(), it.text(), nextStep)
            : it);
  }

  /** A finding describes an effect, so it follows the problems that may be its cause. */
  private Comparator<StatusProblem> causesFirst() {
    Map<StatusProblem, Integer> positions = new LinkedHashMap<>();
    for (Finding finding : document.condition().findings()) {
      finding.toProblem().ifPresent(it -> positions.putIfAbsent(it, positions.size()));
    }
    return Comparator.comparingInt(it -> positions.getOrDefault(it, -1));
  }

  private void checkNode(Node node) {
    String name = node.name();
    String diagnosis = document.condition().diagnoses().get(name);
    String cause = diagnosis == null ? "" : ": " + diagnosis;
    String state = "node " + name + " is " + node.state();
    if (node.shutDown()) {
      String text = "node " + name + " has shut down";
      var nextStep = new NextStep("when the work on " + name + " is done, start heartbeat there");
      problems.add(
          new StatusProblem(Code.NODE_DEAD, WARNING, name, text + cause, nextStep).withCause(text));
    } else if (node.isDeadMember()) {
      add(Code.NODE_DEAD, WARNING, name, state + cause);
    } else if (node.state().is(NodeStatus.ACTIVE) || node.state().is(NodeStatus.PING)) {
      if (diagnosis != null) {
        add(Code.HEARTBEATS_LOST, WARNING, name, "node " + name + cause);
      }
      checkLinks(node);
    } else if (node.isPingNode()) {
      add(Code.PING_NODE_DEAD, WARNING, name, "ping " + state + cause);
    } else {
      String text = state + ", but has not joined the cluster" + cause;
      add(Code.NODE_STARTING, WARNING, name, text);
    }
  }

  private void checkVersion(Node node) {
    String version = node.version().orElse("");
    if (VersionFloor.excludes(version) && !node.isDeadMember()) {
      String text =
          "node %s runs version %s, but the oldest supported one is %s"
              .formatted(node.name(), version, VersionFloor.RELEASE);
      add(Code.NODE_VERSION_UNSUPPORTED, CRITICAL, node.name(), text);
    }
  }

  /** A fault of a local interface is reported for the peers that it cuts off. */
  private void checkLinks(Node node) {
    for (StatusDocument.Link link : node.links()) {
      if (!node.self() && !link.state().is(LinkStatus.UP)) {
        String text = "link " + link.name() + " to " + node.name() + " is " + link.state();
        add(Code.LINK_DEAD, WARNING, node.name(), text);
      }
    }
  }

  private void addNoQuorum(Status.Quorate quorum) {
    String text = "this node has no quorum: " + quorum.detail();
    add(Code.NO_QUORUM, CRITICAL, document.self(), text);
  }

  private void addPendingFence(Status.Fence fence) {
    String node = fence.node().text();
    String text = "fencing of " + node + " by " + fence.device() + ": " + fence.describe();
    if (fence.lastFailure().isEmpty()) {
      add(Code.FENCING_PENDING, WARNING, node, text);
    } else {
      add(Code.FENCING_FAILED, CRITICAL, node, text);
    }
  }

  /** A dead node owns its groups until it has been fenced or its votes have expired. */
  private void checkPendingTakeover(Node node) {
    String name = node.name();
    long count = groups.stream().filter(it -> it.cluster().owners().contains(name)).count();
    if (count > 0) {
      String subject = count == 1 ? "1 group of %s has" : count + " groups of %s have";
      String text = subject.formatted(name) + " not been taken over";
      add(Code.TAKEOVER_PENDING, CRITICAL, name, text);
    }
  }

  private void checkBlockedOnPeer(AdminView.Transition it) {
    if (it.state().is(GroupStatus.BLOCKED) && !it.node().equals(document.self())) {
      String text = "group " + it.group() + " is blocked on " + it.node() + ": a stop failed";
      add(Code.GROUP_BLOCKED, CRITICAL, it.group(), text);
    }
  }

  private void checkGroupsAndFindings(Set<String> withFailedMonitor) {
    // During a planned move a group is briefly without an owner, which is no problem.
    boolean ownerExpected =
        document.settled()
            || document.nodes().stream().anyMatch(Node::isDeadMember)
            || !document.condition().memberObstacles().isEmpty();
    Set<String> blockedOnPeers = subjectsOf(Code.GROUP_BLOCKED, problems);
    Map<String, List<Finding>> byGroup = addFindingsExceptOfGroups();
    for (GroupView group : groups) {
      var context =
          new GroupProblems.Context(
              byGroup.get(group.name()),
              ownerExpected,
              blockedOnPeers.contains(group.name()),
              withFailedMonitor.contains(group.name()));
      problems.addAll(new GroupProblems(document, group, context).find());
    }
  }

  /** Returns the other findings, by group. Effects of a node's problem are dropped. */
  private Map<String, List<Finding>> addFindingsExceptOfGroups() {
    boolean nodeAbsent =
        problems.stream()
            .anyMatch(it -> it.code() == Code.NODE_DEAD || it.code() == Code.NODE_STARTING);
    Set<String> otherMembers = subjectsOf(Code.MEMBERS_DIFFER, problems);
    Map<String, List<Finding>> byGroup = new TreeMap<>();
    groups.forEach(it -> byGroup.put(it.name(), new ArrayList<>()));
    for (Finding finding : document.condition().findings()) {
      Optional<StatusProblem> problem = finding.toProblem();
      if (problem.isEmpty()) {
        Optional.ofNullable(byGroup.get(finding.subject())).ifPresent(it -> it.add(finding));
        continue;
      }
      if ((finding.kind() == Finding.Kind.NO_STANDBY && nodeAbsent)
          || (finding.kind() == Finding.Kind.CONFIGURATION_DIFFERS
              && otherMembers.contains(finding.subject()))) {
        continue;
      }
      if (problem.get().code().subjectType() == StatusProblem.SubjectType.GROUP
          && byGroup.containsKey(finding.subject())) {
        byGroup.get(finding.subject()).add(finding);
      } else {
        problems.add(problem.get());
      }
    }
    return byGroup;
  }

  private static Set<String> subjectsOf(Code code, List<StatusProblem> problems) {
    return problems.stream()
        .filter(it -> it.code() == code)
        .map(StatusProblem::subject)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private StatusProblem toProblem(HealthCheckStatus check) {
    String text = "check " + check.name() + " is failing: " + check.describeLastResult();
    for (GroupView group : groups) {
      if (group.hasMonitor(check)) {
        Severity severity = group.state().is(GroupStatus.RUNNING) ? CRITICAL : WARNING;
        return new StatusProblem(Code.MONITOR_FAILED, severity, group.name(), text);
      }
    }
    return new StatusProblem(Code.CHECK_FAILING, WARNING, check.name(), text);
  }

  private void addWarning(Code code, String node) {
    add(code, WARNING, node, code.summaryFor(node));
  }

  private void add(Code code, Severity severity, String subject, String text) {
    problems.add(new StatusProblem(code, severity, subject, text));
  }
}
