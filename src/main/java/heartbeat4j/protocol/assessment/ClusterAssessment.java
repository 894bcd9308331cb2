package heartbeat4j.protocol.assessment;

import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.PingMonitor;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.ServiceReport;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.Finding;
import heartbeat4j.protocol.model.status.Finding.Kind;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.HostProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.ownership.ConfigMismatches;
import heartbeat4j.protocol.ownership.OwnershipView;
import heartbeat4j.protocol.ownership.RuleContext;
import heartbeat4j.protocol.resources.LocalServices;
import heartbeat4j.protocol.resources.MissedChanges;
import heartbeat4j.protocol.resources.admin.Administration;
import heartbeat4j.protocol.safety.memberchange.MemberChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Derives the findings of the status from the service reports of all nodes. A node evaluates its
 * own report like those of its peers, so nodes that are in contact come to the same result.
 */
public final class ClusterAssessment {
  /** A sample costs time in proportion to groups and nodes, so it is not taken in every step. */
  private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);

  private final CurrentPolicy policy;
  private final Outbox outbox;
  private final Membership membership;
  private final OwnershipView ownership;
  private final Administration admin;
  private final ConfigMismatches mismatches;
  private final MemberChange memberChange;
  private final MissedChanges missedChanges;
  private final LocalServices services;
  private final StopAssessment stops;
  private final LocalReporter localReporter;
  private ReportLayout layout;
  private Moment nextSample = Moment.LONG_AGO;

  /** The peers that were alive at the last sample, with their states. */
  private final Map<NodeName, String> sampledPeers = new TreeMap<>();

  private DifferenceTimes differences = new DifferenceTimes();

  public ClusterAssessment(
      CurrentPolicy policy,
      Membership membership,
      PingMonitor pings,
      OwnershipView ownership,
      RuleContext context) {
    this.outbox = context.outbox();
    this.membership = membership;
    this.ownership = ownership;
    this.admin = context.condition().admin();
    this.mismatches = context.mismatches();
    this.memberChange = context.condition().memberChange();
    this.missedChanges = context.condition().missedChanges();
    this.services = context.resources().localServices();
    this.stops = new StopAssessment(ownership, context.condition().tiebreaker());
    this.localReporter = new LocalReporter(services, context.condition(), ownership, pings, stops);
    this.policy = policy;
    this.layout = ReportLayout.of(policy.get());
  }

  public void onPolicyChanged() {
    ReportLayout before = layout;
    layout = ReportLayout.of(policy.get());
    migrateDifferenceTimes(before);
  }

  private void migrateDifferenceTimes(ReportLayout before) {
    if (!before.groups().equals(layout.groups())) {
      differences.migrateToNewGroups(before.groups(), layout.groups());
    }
  }

  /** The age of an outage carries over to the next generation of this process. */
  public void continueFrom(ClusterAssessment previous) {
    differences = previous.differences;
    migrateDifferenceTimes(previous.layout);
    localReporter.continueFrom(previous.localReporter);
  }

  public void onHostExamined(Event.HostExamined result) {
    localReporter.onHostExamined(result);
  }

  /** Called after every step. It needs no timer, because each heartbeat causes a step. */
  public void sampleIfDue(Moment now) {
    // A silent node sends no heartbeats, so this may be its last step for a long time.
    if (!now.hasReached(nextSample) && !ownership.areHeartbeatsSuspended() && !hasPeerAppeared()) {
      return;
    }
    nextSample = now.plus(SAMPLE_INTERVAL);
    localReporter.trackIncompleteReload(now);
    if (ownership.hasJoined() && !ownership.isLeaving() && !outbox.isProcessEnding()) {
      services.launchDueChecks(now, admin.currentRestrictions().unmanaged());
    }
    sampleDifferences(now);
    stops.sample(now);
    sampledPeers.clear();
    for (Peer peer : membership.peers()) {
      if (peer.isAlive()) {
        sampledPeers.put(peer.name(), peer.state());
      }
    }
  }

  private void sampleDifferences(Moment now) {
    boolean sameLines =
        peersInContact().stream()
            .flatMap(it -> it.serviceReport().stream())
            .allMatch(layout::matches);
    if (!sameLines) {
      differences.recordChangedLines();
    }
    Map<NodeName, ServiceReport> reports = collectReports(now);
    boolean allAgree = sameLines && reports.keySet().containsAll(policy.get().nodes());
    differences.recordSample(
        now, assessGroups(now, reports), this::wasAbsentAtLastSample, allAgree);
  }

  private boolean hasReportedSince(NodeName node, Moment moment) {
    return node.equals(policy.get().self()) || ownership.hasAcknowledgedSince(node, moment);
  }

  private boolean hasPeerAppeared() {
    for (Peer peer : membership.peers()) {
      if (peer.isAlive() && !peer.state().equals(sampledPeers.get(peer.name()))) {
        return true;
      }
    }
    return false;
  }

  private boolean wasAbsentAtLastSample(NodeName node) {
    return !node.equals(policy.get().self()) && !Peer.ACTIVE.equals(sampledPeers.get(node));
  }

  /** This node's report, for a heartbeat. */
  public ServiceReport localServiceReport(Moment now) {
    return localReporter.buildReport(now, policy.get(), layout);
  }

  /** Passes on what each peer in contact reports about each of these groups. */
  public void forEachPeerCondition(
      List<GroupName> groups, BiConsumer<NodeName, GroupCondition> consumer) {
    collectPeerReports()
        .forEach((peer, report) -> {
          for (int i = 0; i < layout.groups().size(); i++) {
            if (groups.contains(layout.groups().get(i).name())) {
              consumer.accept(peer, report.groups().get(i));
            }
          }
        });
  }

  public List<Finding> findings(Moment now) {
    Map<NodeName, ServiceReport> reports = collectReports(now);
    List<Finding> findings = new ArrayList<>();
    for (NodeName node : policy.get().nodes()) {
      missedChanges
          .outdatedNodes()
          .describe(node)
          .ifPresent(text -> findings.add(new Finding(Kind.NODE_OUTDATED, node.text(), text)));
    }
    List<GroupAssessment> groups = assessGroups(now, reports);
    Map<GroupName, List<NodeName>> owners = ownership.ownersByGroup();
    for (GroupAssessment group : groups) {
      findings.addAll(group.findings(now, differences, policy.get()));
      if (owners.getOrDefault(group.name(), List.of()).isEmpty()) {
        findings.addAll(group.findingsWithoutOwner());
      }
      services
          .failureCounts(group.name())
          .forEach(
              (resource, count) -> findings.add(restartFinding(group.name(), resource, count)));
    }
    for (Peer peer : peersInContact()) {
      ServiceReport report = reports.get(peer.name());
      configDifferenceFinding(peer, report).ifPresent(findings::add);
      report
          .problem()
          .filter(it -> !stops.isFoundHereToo(now, policy.get(), it))
          .map(it ->
              StopAssessment.findTiebreakerProblem(peer.name(), it)
                  .orElseGet(() -> peerProblemFinding(peer.name(), it)))
          .ifPresent(findings::add);
    }
    findings.addAll(FenceDeviceDifferences.find(policy.get(), peersInContact()));
    memberChange.silentOrphanedNodes().forEach(it -> findings.add(removedNodeFinding(it)));
    findings.addAll(stops.findings(now, policy.get()));
    incompleteReloadReason(now, groups)
        .map(text -> new Finding(Kind.RELOAD_INCOMPLETE, policy.get().self().text(), text))
        .ifPresent(findings::add);
    return findings;
  }

  private Optional<String> incompleteReloadReason(Moment now, List<GroupAssessment> groups) {
    if (localReporter.isReloadOverdue(now)) {
      return Optional.of("resources that were removed, reassigned or disabled still run here");
    }
    if (!differences.isReloadOverdue(now)) {
      return Optional.empty();
    }
    // A group that is overdue itself has a finding of its own.
    return groups.stream()
        .filter(it -> !it.isInTargetState())
        .map(GroupAssessment::name)
        .filter(it -> !GroupAssessment.exceedsTransitionTime(now, differences.differingSince(it)))
        .findFirst()
        .map("group %s does not yet run as the changed haresources requires"::formatted);
  }

  private Map<NodeName, ServiceReport> collectReports(Moment now) {
    Map<NodeName, ServiceReport> reports = collectPeerReports();
    reports.put(policy.get().self(), localServiceReport(now));
    return reports;
  }

  private Map<NodeName, ServiceReport> collectPeerReports() {
    Map<NodeName, ServiceReport> reports = new TreeMap<>();
    List<Peer> withoutReport = new ArrayList<>();
    for (Peer peer : peersInContact()) {
      peer.serviceReport()
          .filter(layout::matches)
          .ifPresentOrElse(it -> reports.put(peer.name(), it), () -> withoutReport.add(peer));
    }
    if (!withoutReport.isEmpty()) {
      InferredReports inferred = new InferredReports(ownership, admin);
      withoutReport.forEach(peer -> reports.put(peer.name(), inferred.inferFor(peer, layout)));
    }
    return reports;
  }

  /** A silent node reads no heartbeats, so what it knows about its peers is outdated. */
  private List<Peer> peersInContact() {
    List<Peer> peers = new ArrayList<>(membership.peers());
    peers.removeIf(it ->
        ownership.areHeartbeatsSuspended()
            || !it.isAlive()
            || it.isShuttingDown()
            || !ownership.isMember(it));
    return peers;
  }

  private List<GroupAssessment> assessGroups(Moment now, Map<NodeName, ServiceReport> reports) {
    Optional<NodeName> overduePeer =
        peersInContact().stream()
            .filter(it -> it.isSilentFor(now, policy.get().timing().deadtime()))
            .map(Peer::name)
            .findFirst();
    var freshness =
        new GroupAssessment.Freshness(
            !reports.keySet().containsAll(policy.get().nodes()),
            overduePeer,
            this::hasReportedSince);
    List<GroupAssessment> groups = new ArrayList<>();
    for (int i = 0; i < layout.groups().size(); i++) {
      groups.add(new GroupAssessment(layout, i, reports, admin.currentRestrictions(), freshness));
    }
    return groups;
  }

  private Finding restartFinding(GroupName group, Resource resource, int count) {
    return new Finding(
        Kind.RESTARTED,
        group.text(),
        "%s was restarted by its monitor on %s; its failure count is %d"
            .formatted(resource, policy.get().self(), count));
  }

  private Optional<Finding> configDifferenceFinding(Peer peer, ServiceReport report) {
    List<String> parts = new ArrayList<>(mismatches.differingFiles(peer));
    boolean bothRunGroups =
        Collections.disjoint(
            policy.get().quorum().witnesses(), List.of(policy.get().self(), peer.name()));
    if (bothRunGroups && !report.checks().equals(layout.checksChecksum())) {
      parts.add("the health checks or monitors");
    }
    if (parts.isEmpty()) {
      return Optional.empty();
    }
    String text =
        "the configuration of %s differs in %s"
            .formatted(peer.name(), String.join(" and in ", parts));
    return Optional.of(new Finding(Kind.CONFIGURATION_DIFFERS, peer.name().text(), text));
  }

  private static Finding peerProblemFinding(NodeName peer, HostProblem problem) {
    Kind warning = problem.code().equals(Code.DISK_HELD.id()) ? Kind.DISK_HELD : Kind.PEER_WARNING;
    return new Finding(
        problem.critical() ? Kind.PEER_CRITICAL : warning,
        peer.text(),
        "node %s reports the problem %s".formatted(peer, problem.describe()));
  }

  private static Finding removedNodeFinding(NodeName node) {
    return new Finding(
        Kind.REMOVED_NODE_SILENT,
        node.text(),
        "the removed node %s fell silent before it had stopped its groups".formatted(node));
  }
}
