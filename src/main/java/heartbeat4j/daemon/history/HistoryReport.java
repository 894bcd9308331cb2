package heartbeat4j.daemon.history;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupFinder;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The merged history of the cluster.
 *
 * @param groups the configured groups; empty if the daemon is not running
 * @param events in order
 * @param failovers in order; their steps are among the events, except {@link
 *     EventKind#OUTAGE_BEGAN}
 * @param labels the present ones, which also apply to earlier events
 */
public record HistoryReport(
    List<Source> sources,
    List<Group> groups,
    List<TimedEvent> events,
    List<Failover> failovers,
    GroupLabels labels) {
  /**
   * A queried node.
   *
   * @param included whether its events were received
   * @param problem why some or all of them are missing; may be empty
   */
  public record Source(String node, boolean included, String problem) {}

  public HistoryReport {
    sources = List.copyOf(sources);
    groups = List.copyOf(groups);
    events = List.copyOf(events);
    failovers = List.copyOf(failovers);
  }

  public HistoryReport(
      List<Source> sources, List<Group> groups, List<TimedEvent> events, List<Failover> failovers) {
    this(sources, groups, events, failovers, GroupLabels.NONE);
  }

  public HistoryReport withLabels(GroupLabels present) {
    return new HistoryReport(sources, groups, events, failovers, present);
  }

  /** The events from that Unix time on; a failover that ends later is kept whole. */
  public HistoryReport since(long millis) {
    return filter(it -> it.millis() >= millis, it -> it.steps().getLast().millis() >= millis);
  }

  /** The events of exactly that group, its failovers, and the gaps that may hide some. */
  public HistoryReport ofGroup(String group) {
    return filter(
        it -> it.event().group().equals(group) || it.is(EventKind.GAP),
        it -> it.group().equals(group));
  }

  /** The events on or about that node, and the failovers from and to it. */
  public HistoryReport ofNode(String node) {
    return filter(
        it -> it.node().equals(node) || it.event().peer().equals(node),
        it -> it.from().equals(node) || it.to().equals(node));
  }

  private HistoryReport filter(Predicate<TimedEvent> event, Predicate<Failover> failover) {
    List<Failover> kept = failovers.stream().filter(failover).toList();
    Set<TimedEvent> steps = new HashSet<>();
    kept.forEach(it -> steps.addAll(it.steps()));
    return new HistoryReport(
        sources, groups, events.stream().filter(event.or(steps::contains)).toList(), kept, labels);
  }

  /**
   * The Unix time since which the group has run on that node; empty if it has stopped, or if its
   * start is not among the events. A daemon that adopts a running group starts nothing.
   */
  public OptionalLong runningSince(String group, String node) {
    OptionalLong since = OptionalLong.empty();
    for (TimedEvent it : events) {
      if (it.node().equals(node) && it.event().group().equals(group)) {
        if (it.is(EventKind.RESOURCE_START)) {
          since = OptionalLong.of(it.millis());
        } else if (it.is(EventKind.GROUP_STOPPED)) {
          since = OptionalLong.empty();
        }
      }
    }
    return since;
  }

  public boolean hasNode(String node) {
    return sources.stream().anyMatch(it -> it.node().equals(node))
        || events.stream().anyMatch(it -> it.event().peer().equals(node));
  }

  /**
   * The groups that a name denotes: configured ones as for other commands, or else groups that
   * occur only in the events.
   */
  public List<String> findGroups(String typed) {
    String name = labels.resolve(typed);
    List<Group> found = GroupFinder.findMatches(groups, name);
    return (found.isEmpty() ? GroupFinder.findMatches(groupsSeenInEvents(), name) : found)
        .stream().map(group -> group.name().text()).toList();
  }

  private List<Group> groupsSeenInEvents() {
    return events.stream()
        .map(TimedEvent::event)
        .filter(it -> ResourceLabels.isParsableAsResource(it.group()))
        .collect(Collectors.groupingBy(HistoryEvent::group))
        .entrySet()
        .stream()
        .map(it -> groupFromEvents(it.getKey(), it.getValue()))
        .toList();
  }

  private static Group groupFromEvents(String name, List<HistoryEvent> events) {
    List<Resource> resources =
        events.stream()
            .map(it -> ResourceLabels.isParsableAsResource(it.resource()) ? it.resource() : name)
            .distinct()
            .map(Resource::parse)
            .toList();
    return new Group(new GroupName(name), new NodeName("unknown"), resources);
  }
}
