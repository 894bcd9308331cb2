package heartbeat4j.protocol.assessment;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.AdminView;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.GroupSummary;
import heartbeat4j.protocol.model.status.HealthCheckStatus;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.NotifyStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.Address;
import heartbeat4j.protocol.model.status.StatusDocument.Decision;
import heartbeat4j.protocol.model.status.StatusDocument.GroupOwnershipView;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.observer.Observation;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/** Builds and assesses the status document; everything that shows a status only renders it. */
public final class StatusDocuments {
  private StatusDocuments() {}

  /**
   * The status values that come from the daemon rather than the core.
   *
   * @param nextChecks the milliseconds until a health check runs again
   * @param addressInUse see {@link GroupView#addressInUse}
   */
  public record DaemonState(
      String version,
      long pid,
      SortedMap<String, String> parameters,
      List<StatusDocument.Counters> links,
      List<StatusDocument.Helper> helpers,
      Optional<StatusDocument.Balancer> balancer,
      List<Address> addresses,
      Predicate<GroupName> addressInUse,
      Function<CheckName, OptionalLong> nextChecks,
      List<NotifyStatus> notified,
      SortedMap<String, Long> dropped,
      SortedMap<String, Long> ignored,
      Optional<StatusDocument.Keys> keys) {
    /** The state of a process that manages nothing on its host. */
    public static DaemonState passive(
        String version,
        long pid,
        SortedMap<String, String> parameters,
        SortedMap<String, Long> dropped) {
      return new DaemonState(
          version,
          pid,
          parameters,
          List.of(),
          List.of(),
          Optional.empty(),
          List.of(),
          _ -> false,
          _ -> OptionalLong.empty(),
          List.of(),
          dropped,
          new TreeMap<>(),
          Optional.empty());
    }
  }

  /** The status of a cluster node; {@code ages} yields {@link GroupView#ageMillis}. */
  public static StatusDocument of(
      Status status,
      Moment now,
      DaemonState daemon,
      BiFunction<Moment, GroupName, OptionalLong> ages) {
    List<GroupView> groups =
        status.groups().stream().map(it -> toView(it, ages.apply(now, it.name()), daemon)).toList();
    List<HealthCheckStatus> checks =
        status.checks().stream()
            .map(it -> it.withNextMillis(daemon.nextChecks().apply(new CheckName(it.name()))))
            .toList();
    return assess(
        new StatusDocument(
            daemon.version(),
            daemon.pid(),
            status.self().text(),
            OpenEnum.parse(NodeStatus.values(), status.state()),
            status.phase(),
            status.settled(),
            OpenEnum.of(status.holdings()),
            OpenEnum.of(status.failback()),
            status.generation().number(),
            status.nodes(),
            groups,
            status.pings(),
            status.quorum(),
            withAges(status.decisions(), now),
            daemon.parameters(),
            daemon.links(),
            daemon.helpers(),
            daemon.balancer(),
            DuplicateAddressRisk.of(status.overlaps(), daemon.addresses()),
            status.condition(),
            status.fences(),
            daemon.addresses(),
            checks,
            daemon.notified(),
            status.admin(),
            daemon.dropped(),
            daemon.ignored(),
            daemon.keys(),
            Optional.empty(),
            List.of(),
            List.of()));
  }

  /** The status of an observer on that host; no node is marked as self. */
  public static StatusDocument of(
      String host, Observation observation, Moment now, DaemonState daemon) {
    SortedMap<String, String> wanted = new TreeMap<>();
    for (Observation.GroupView group : observation.groups()) {
      group.wanted().ifPresent(node -> wanted.put(group.name().text(), node.text()));
    }
    return assess(
        new StatusDocument(
            daemon.version(),
            daemon.pid(),
            host,
            OpenEnum.of(NodeStatus.OBSERVING),
            observation.handOver(),
            /* settled= */ true,
            OpenEnum.of(Holdings.NONE),
            OpenEnum.of(observation.failback()),
            0,
            observation.nodes(),
            observation.groups().stream().map(StatusDocuments::toView).toList(),
            "",
            Optional.empty(),
            withAges(observation.decisions(), now),
            daemon.parameters(),
            daemon.links(),
            daemon.helpers(),
            daemon.balancer(),
            List.of(),
            Status.Condition.HEALTHY,
            List.of(),
            daemon.addresses(),
            List.of(),
            List.of(),
            AdminView.NONE,
            daemon.dropped(),
            daemon.ignored(),
            daemon.keys(),
            Optional.of(new StatusDocument.Observed(observation.differences(), wanted)),
            List.of(),
            List.of()));
  }

  /** Derives where each group runs, and then the problems, from the rest of the document. */
  public static StatusDocument assess(StatusDocument facts) {
    List<GroupView> groups = new GroupLocator(facts).locateAll();
    return facts.withAssessment(groups, ClusterProblems.of(facts, groups));
  }

  private static GroupView toView(
      Status.GroupView group, OptionalLong ageMillis, DaemonState daemon) {
    return new GroupView(
        group.name().text(),
        Optional.empty(),
        group.preferred().text(),
        group.claimed(),
        OpenEnum.of(GroupStatus.of(group.state())),
        group.reason(),
        group.ownership().map(StatusDocuments::toView),
        group.wanted(),
        group.resources(),
        ageMillis,
        daemon.addressInUse().test(group.name()),
        GroupSummary.UNKNOWN);
  }

  private static GroupView toView(Observation.GroupView group) {
    return new GroupView(
        group.name().text(),
        Optional.empty(),
        group.preferred().text(),
        /* claimed= */ false,
        OpenEnum.of(GroupStatus.OBSERVED),
        group.reason(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        OptionalLong.empty(),
        /* addressInUse= */ false,
        GroupSummary.UNKNOWN);
  }

  private static GroupOwnershipView toView(Status.Ownership ownership) {
    return new GroupOwnershipView(
        ownership.owners().stream().map(NodeName::text).toList(), ownership.detail());
  }

  private static List<Decision> withAges(List<Status.Decision> decisions, Moment now) {
    return decisions.stream()
        .map(it -> new Decision(now.since(it.at()).toMillis(), it.what(), it.reason(), it.plain()))
        .toList();
  }
}
