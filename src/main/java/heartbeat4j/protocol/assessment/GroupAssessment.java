package heartbeat4j.protocol.assessment;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.ServiceReport;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.FailureCause;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.Finding;
import heartbeat4j.protocol.model.status.Finding.Kind;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.ResourceFailure;
import heartbeat4j.protocol.resources.admin.Restrictions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Compares the wanted state of one group with the reports of the nodes. Every state other than the
 * wanted one becomes a finding, so no kind of deviation needs a rule of its own.
 */
final class GroupAssessment {
  /** A difference that lasts longer is no longer a transition. */
  static final Duration TRANSITION_MAX = Duration.ofSeconds(30);

  private static final Set<GroupCondition> LEFT_RUNNING =
      EnumSet.of(GroupCondition.RUNNING, GroupCondition.UNCONFIRMED, GroupCondition.PARTIAL);

  /**
   * How current the reports are.
   *
   * @param nodeAbsent a member is not in contact, which is a problem of its own
   * @param overduePeer a peer that counts as alive only because its deadtime is extended
   * @param hasReportedSince whether a node's report is known to have been made after a moment
   */
  record Freshness(
      boolean nodeAbsent,
      Optional<NodeName> overduePeer,
      BiPredicate<NodeName, Moment> hasReportedSince) {}

  private final Group line;
  private final int index;
  private final Map<NodeName, ServiceReport> reports;
  private final Restrictions restrictions;
  private final Freshness freshness;
  private final List<NodeName> activeNodes = new ArrayList<>();

  /**
   * Assesses the group at that index of the layout.
   *
   * @param reports of this node and of the peers that are alive
   */
  GroupAssessment(
      ReportLayout layout,
      int index,
      Map<NodeName, ServiceReport> reports,
      Restrictions restrictions,
      Freshness freshness) {
    this.freshness = freshness;
    this.line = layout.groups().get(index);
    this.index = index;
    this.reports = reports;
    this.restrictions = restrictions;
    for (Map.Entry<NodeName, ServiceReport> report : reports.entrySet()) {
      if (report.getValue().groups().get(index).isActive()) {
        activeNodes.add(report.getKey());
      }
    }
  }

  static boolean exceedsTransitionTime(Moment now, Moment since) {
    return !since.equals(Moment.NEVER) && now.hasReached(since.plus(TRANSITION_MAX));
  }

  /** Maintenance postpones the stop of a disabled group. */
  static boolean isDisabled(GroupName group, Restrictions restrictions) {
    return restrictions.disabled().contains(group) && !restrictions.unmanaged().contains(group);
  }

  GroupName name() {
    return line.name();
  }

  boolean isInTargetState() {
    return isDisabled(name(), restrictions)
        ? activeNodes.isEmpty()
        : hasSingleCopyIn(GroupCondition.RUNNING);
  }

  /** No check can confirm the group before maintenance has ended, so this shows no outage. */
  boolean isUnconfirmedInMaintenance() {
    return restrictions.unmanaged().contains(name()) && hasSingleCopyIn(GroupCondition.UNCONFIRMED);
  }

  /** A delayed or replayed heartbeat says nothing about an outage that began after it was sent. */
  boolean reliesOnReportBefore(Moment outageStart) {
    return isActiveOn(node -> !freshness.hasReportedSince().test(node, outageStart));
  }

  /** The same holds for a node that reports the group as stopped: it may have started it since. */
  boolean haveAllNodesReportedSince(Moment moment) {
    return reports.keySet().stream().allMatch(it -> freshness.hasReportedSince().test(it, moment));
  }

  /** A report is missing or outdated, or nothing monitors the group. */
  boolean hasUnreliableReports() {
    return freshness.nodeAbsent()
        || freshness.overduePeer().isPresent()
        || restrictions.unmanaged().contains(name());
  }

  /** Whether it is active on several nodes, one of which matches. */
  boolean hasSecondCopyOn(Predicate<NodeName> node) {
    return activeNodes.size() > 1 && isActiveOn(node);
  }

  private boolean isActiveOn(Predicate<NodeName> node) {
    return activeNodes.stream().anyMatch(node);
  }

  private boolean differsWithoutGrace() {
    return !isInTargetState()
        && !hasSingleCopyIn(GroupCondition.IN_GRACE)
        && !isUnconfirmedInMaintenance();
  }

  private boolean hasSingleCopyIn(GroupCondition condition) {
    return activeNodes.size() == 1 && conditionOn(activeNodes.getFirst()) == condition;
  }

  private GroupCondition conditionOn(NodeName node) {
    GroupCondition reported = reports.get(node).groups().get(index);
    // The node's last report may be older than the command.
    return reported == GroupCondition.READY && restrictions.standby().contains(node)
        ? GroupCondition.STANDBY
        : reported;
  }

  /** Lists what differs. */
  List<Finding> findings(Moment now, DifferenceTimes times, Policy policy) {
    List<Finding> findings = new ArrayList<>();
    List<String> scripts = describeRunningScripts();
    scripts.forEach(it -> findings.add(new Finding(Kind.TRANSITION, name().text(), it)));
    reports.forEach((node, report) -> findings.addAll(serviceFindings(node, report)));
    List<NodeName> partial = nodesInCondition(GroupCondition.PARTIAL);
    partial.addAll(nodesInCondition(GroupCondition.PARTLY_FAILED));
    if (!partial.isEmpty() && nodesInCondition(GroupCondition.RUNNING).isEmpty()) {
      findings.add(finding(Kind.PARTIAL, describeConditionsOn(partial)));
    }
    List<NodeName> strays = nodesInCondition(GroupCondition.STRAY);
    if (!strays.isEmpty()) {
      findings.add(finding(Kind.STRAY, describeConditionsOn(strays)));
    } else if (hasSingleCopyIn(GroupCondition.PARTLY_FAILED)
        || (differsWithoutGrace() && exceedsTransitionTime(now, times.differingSince(name())))) {
      findings.add(persistentDeviationFinding(scripts));
    } else if (isUnconfirmed(now, times)) {
      findings.add(unconfirmedFinding());
    }
    if (!isDisabled(name(), restrictions)) {
      redundancyFinding(policy).ifPresent(findings::add);
    }
    return findings;
  }

  private List<Finding> serviceFindings(NodeName node, ServiceReport report) {
    List<Finding> findings = new ArrayList<>();
    for (ServiceReport.Failure it : report.failures()) {
      if (it.group() == index && it.resource() < line.resources().size()) {
        findings.add(failureFinding(node, line.resources().get(it.resource()), it.cause()));
      }
    }
    if (report.unanswered().contains(index)) {
      String text = "has passed no check on " + node + " since its last start or failure";
      findings.add(finding(Kind.UNANSWERED, text));
    }
    return findings;
  }

  private Finding failureFinding(NodeName node, Resource resource, FailureCause cause) {
    var failure =
        new ResourceFailure(
            resource.publicName(),
            node.text(),
            OpenEnum.of(cause.operation()),
            cause.describe(),
            activeNodes.contains(node));
    String advice =
        cause.operation() == FailureCause.Operation.WATCH
            ? "; the line \"monitor %s\" in ha.cf would restart it".formatted(resource.text())
            : "";
    return new Finding(
        Kind.FAILURE,
        name().text(),
        failure.describeAs(resource.text()) + advice,
        Optional.empty(),
        Optional.of(failure));
  }

  /**
   * Where the group runs although no node owns it, as while a restarted daemon awaits its peers.
   */
  List<Finding> findingsWithoutOwner() {
    List<Finding> findings = new ArrayList<>();
    for (NodeName node : activeNodes) {
      if (LEFT_RUNNING.contains(conditionOn(node))) {
        String text =
            "group %s was found running on %s; it is not managed until a node owns it"
                .formatted(name(), node);
        findings.add(
            new Finding(
                Kind.UNOWNED, name().text(), text, Optional.of(node.text()), Optional.empty()));
      }
    }
    return findings;
  }

  private List<String> describeRunningScripts() {
    List<String> texts = new ArrayList<>();
    for (Map.Entry<NodeName, ServiceReport> report : reports.entrySet()) {
      for (ServiceReport.Script script : report.getValue().scripts()) {
        if (script.group() == index) {
          String resource =
              script.resource() < line.resources().size()
                  ? line.resources().get(script.resource()).text()
                  : "a removed resource";
          texts.add(
              "%s of %s has been running on %s for %d s"
                  .formatted(script.verb().word(), resource, report.getKey(), script.ageSeconds()));
        }
      }
    }
    return texts;
  }

  private Finding persistentDeviationFinding(List<String> scripts) {
    if (activeNodes.isEmpty()) {
      String nodes = freshness.nodeAbsent() ? "no node that is in contact" : "no node";
      return finding(Kind.NOT_RUNNING, "runs on " + nodes);
    }
    String state =
        describeConditionsOn(activeNodes)
            + (scripts.isEmpty() ? "" : ": " + String.join("; ", scripts));
    if (activeNodes.size() > 1) {
      return finding(Kind.MULTIPLE_ACTIVE, state);
    }
    return isDisabled(name(), restrictions)
        ? finding(Kind.NOT_STOPPED, "is disabled, but " + state)
        : finding(Kind.INCOMPLETE, state);
  }

  private boolean isUnconfirmed(Moment now, DifferenceTimes times) {
    if (freshness.nodeAbsent()
        || restrictions.unmanaged().contains(name())
        || isDisabled(name(), restrictions)) {
      return false;
    }
    if (freshness.overduePeer().isPresent() || differsWithoutGrace()) {
      return exceedsTransitionTime(now, times.unconfirmedSince(name()));
    }
    Moment since = Moment.earlier(times.differingSince(name()), times.unconfirmedSince(name()));
    return isInTargetState() && exceedsTransitionTime(now, since) && reliesOnReportBefore(since);
  }

  private Finding unconfirmedFinding() {
    String cause =
        freshness.overduePeer().map(", because %s sends no heartbeats"::formatted).orElse("");
    return finding(
        Kind.UNCONFIRMED,
        "has not been confirmed to run on exactly one node for over %d s%s"
            .formatted(TRANSITION_MAX.toSeconds(), cause));
  }

  /** Why the failure of the group's node might not be survived. */
  private Optional<Finding> redundancyFinding(Policy policy) {
    if (restrictions.unmanaged().contains(name())) {
      return Optional.of(finding(Kind.UNMANAGED, "is in maintenance, so it does not fail over"));
    }
    List<NodeName> standbys = new ArrayList<>(policy.allowedOwners(line));
    standbys.removeAll(activeNodes);
    List<NodeName> failed = nodesInCondition(GroupCondition.FAILED);
    failed.retainAll(standbys);
    if (!failed.isEmpty()) {
      return Optional.of(finding(Kind.STANDBY_FAILED, describeConditionsOn(failed)));
    }
    // A cluster of one node is not meant to fail over.
    if (standbys.isEmpty() || !(isInTargetState() || isAwaitingCheck())) {
      return Optional.empty();
    }
    if (policy.requiresMajority() && 2 * (reports.size() - 1) <= policy.nodes().size()) {
      return Optional.of(
          finding(Kind.NO_STANDBY, "cannot fail over: the remaining nodes would have no quorum"));
    }
    if (!Collections.disjoint(standbys, nodesInCondition(GroupCondition.READY))) {
      return Optional.empty();
    }
    standbys.retainAll(reports.keySet());
    String reason =
        standbys.isEmpty()
            ? "no other node that may run it is in contact"
            : "it " + describeConditionsOn(standbys);
    return Optional.of(finding(Kind.NO_STANDBY, "has no node ready to take over: " + reason));
  }

  private boolean isAwaitingCheck() {
    return activeNodes.size() == 1
        && reports.get(activeNodes.getFirst()).unanswered().contains(index);
  }

  private List<NodeName> nodesInCondition(GroupCondition condition) {
    List<NodeName> nodes = new ArrayList<>(reports.keySet());
    nodes.removeIf(node -> conditionOn(node) != condition);
    return nodes;
  }

  private String describeConditionsOn(List<NodeName> nodes) {
    return nodes.stream()
        .map(node -> conditionOn(node).describe(node))
        .collect(Collectors.joining(" and "));
  }

  private Finding finding(Kind kind, String predicate) {
    return new Finding(kind, name().text(), "group " + name() + " " + predicate);
  }
}
