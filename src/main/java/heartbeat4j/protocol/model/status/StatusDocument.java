package heartbeat4j.protocol.model.status;

import heartbeat4j.protocol.model.BalancerFinding;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupFinder;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The answer to {@code status}: the state of the core and of the daemon, and their assessment. The
 * components of these records, in their order, are the keys of {@code ha status --json}.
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
 * @param keys absent from an observer
 * @param observed present in the status of an observer
 * @param databases the replicated ones
 * @param problems critical ones first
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
    Optional<Status.Quorate> quorum,
    List<Decision> decisions,
    SortedMap<String, String> parameters,
    List<Counters> links,
    List<Helper> helpers,
    Optional<Balancer> balancer,
    List<Overlap> overlaps,
    Status.Condition condition,
    List<Status.Fence> fences,
    List<Address> addresses,
    List<HealthCheckStatus> checks,
    List<NotifyStatus> notified,
    AdminView admin,
    SortedMap<String, Long> dropped,
    SortedMap<String, Long> ignored,
    Optional<Keys> keys,
    Optional<Observed> observed,
    List<DatabaseStatus> databases,
    List<StatusProblem> problems) {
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
    databases = List.copyOf(databases);
    problems = List.copyOf(problems);
  }

  /** A copy of an assessed document in which the groups and their problems have these labels. */
  public StatusDocument withLabels(GroupLabels labels) {
    return withAssessment(
        groups.stream().map(it -> it.copy(labels.labelOf(it.name()), it.cluster())).toList(),
        problems.stream().map(it -> it.withLabels(labels)).toList());
  }

  public GroupLabels labels() {
    SortedMap<String, String> labels = new TreeMap<>();
    groups.forEach(group -> group.label().ifPresent(it -> labels.put(group.name(), it)));
    return new GroupLabels(labels);
  }

  /** A copy with the results of an assessment. */
  public StatusDocument withAssessment(List<GroupView> assessed, List<StatusProblem> found) {
    return copy(assessed, databases, found);
  }

  /** A copy with the replicated databases, and with problems that include theirs. */
  public StatusDocument withDatabases(List<DatabaseStatus> replicated, List<StatusProblem> found) {
    return copy(groups, replicated, found);
  }

  private StatusDocument copy(
      List<GroupView> assessed, List<DatabaseStatus> replicated, List<StatusProblem> found) {
    return new StatusDocument(
        version,
        pid,
        self,
        state,
        phase,
        settled,
        holdings,
        failback,
        generation,
        nodes,
        assessed,
        pings,
        quorum,
        decisions,
        parameters,
        links,
        helpers,
        balancer,
        overlaps,
        condition,
        fences,
        addresses,
        checks,
        notified,
        admin,
        dropped,
        ignored,
        keys,
        observed,
        replicated,
        found);
  }

  /**
   * A cluster member or ping node.
   *
   * @param silentMillis the time since its last heartbeat or ping reply; absent if none was
   *     received, for a dead ping node, and for this node
   * @param holdings the resource sets that it reports, from its viewpoint; absent if unknown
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

    /** Without a version; it is no witness, and has not shut down. */
    public static Node of(
        NodeName name,
        Status.Kind type,
        String state,
        Generation generation,
        OptionalLong silentMillis,
        Optional<Holdings> holdings,
        List<Link> links) {
      return new Node(
          name.text(),
          OpenEnum.of(type),
          /* self= */ false,
          OpenEnum.parse(NodeStatus.values(), state),
          generation.number(),
          silentMillis,
          holdings.map(OpenEnum::of),
          links,
          Optional.empty(),
          /* witness= */ false,
          /* shutDown= */ false);
    }

    public Node withLinks(List<Link> changed) {
      return new Node(
          name,
          type,
          self,
          state,
          generation,
          silentMillis,
          holdings,
          changed,
          version,
          witness,
          shutDown);
    }

    public boolean isDeadMember() {
      return !isPingNode() && state.is(NodeStatus.DEAD);
    }

    public boolean isPingNode() {
      return type.is(Status.Kind.PING);
    }

    /** The state for operators, which tells a clean shutdown from a failure. */
    public OpenEnum<NodeStatus> effectiveState() {
      return shutDown ? OpenEnum.of(NodeStatus.STOPPED) : state;
    }
  }

  /** The numbers of the keys that the daemon has loaded from authkeys. */
  public record Keys(int signing, List<Integer> accepted) {
    public Keys {
      accepted = List.copyOf(accepted);
    }
  }

  /** A heartbeat link to a node. */
  public record Link(String name, OpenEnum<LinkStatus> state) {
    public Link(String name, boolean up) {
      this(name, OpenEnum.of(up ? LinkStatus.UP : LinkStatus.DEAD));
    }
  }

  /**
   * A resource group as this node sees it.
   *
   * @param label from {@code group_name} in this node's ha.cf
   * @param ownership absent if a peer reports only local and foreign resource sets
   * @param wanted absent while no node is eligible
   * @param ageMillis the time since this node saw its owners or its state change; absent from an
   *     observer
   * @param addressInUse its last start was refused, because a peer that has never sent a heartbeat
   *     may be using its address
   * @param cluster where it runs
   */
  public record GroupView(
      String name,
      Optional<String> label,
      String preferred,
      boolean claimed,
      OpenEnum<GroupStatus> state,
      String reason,
      Optional<GroupOwnershipView> ownership,
      Optional<Status.Wanted> wanted,
      List<ResourceView> resources,
      OptionalLong ageMillis,
      boolean addressInUse,
      GroupSummary cluster) {
    public GroupView {
      resources = List.copyOf(resources);
    }

    /** The name for people: its label, if it has one. */
    public String displayName() {
      return label.orElse(name);
    }

    public boolean hasMonitor(HealthCheckStatus check) {
      return resources.stream().anyMatch(it -> check.isMonitorOf(name, it.text()));
    }

    public GroupView withCluster(GroupSummary summary) {
      return copy(label, summary);
    }

    private GroupView copy(Optional<String> newLabel, GroupSummary summary) {
      return new GroupView(
          name,
          newLabel,
          preferred,
          claimed,
          state,
          reason,
          ownership,
          wanted,
          resources,
          ageMillis,
          addressInUse,
          summary);
    }

    /**
     * Its line of haresources. An observer's view has no resources, so the group's name stands in
     * as its first resource.
     */
    public Group toGroup() {
      List<Resource> parsed = resources.stream().map(it -> Resource.parse(it.text())).toList();
      return new Group(
          new GroupName(name),
          NodeName.of(preferred),
          parsed.isEmpty() ? List.of(Resource.parse(name)) : parsed);
    }
  }

  /** A group's owners by majority vote, and what this node is about to do with the group. */
  public record GroupOwnershipView(List<String> owners, String summary) {
    public GroupOwnershipView {
      owners = List.copyOf(owners);
    }
  }

  /**
   * A resource and the result of the last run of its script.
   *
   * @param stateUnknown its last status call or application check could not determine its state
   */
  public record ResourceView(
      String text, String lastRun, Optional<String> monitor, boolean stateUnknown) {
    /** The value of {@link #monitor} without a monitor. */
    private static final String UNMONITORED = "none";

    public static ResourceView of(
        String text, String lastRun, Optional<Monitor.Method> monitor, boolean stateUnknown) {
      String word = monitor.map(Monitor.Method::word).orElse(UNMONITORED);
      return new ResourceView(text, lastRun, Optional.of(word), stateUnknown);
    }

    /** How it is monitored; empty for an unmonitored resource that is not a service. */
    public Optional<String> describeMonitor() {
      return monitor
          .filter(it -> !it.equals(UNMONITORED) || ResourceIdentity.isService(Resource.parse(text)))
          .map(it ->
              it.equals(UNMONITORED) || it.equals(Monitor.Method.STATUS.word())
                  ? it
                  : "status and " + it);
    }
  }

  /** A past decision with its age and reason; see {@link Status.Decision}. */
  public record Decision(
      long agoMillis, String text, String reason, Optional<Status.Wording> plain) {
    public Decision inPlainWords() {
      return plain.map(it -> new Decision(agoMillis, it.what(), it.because(), plain)).orElse(this);
    }
  }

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
   * @param code the problem that this state is; absent while fencing is pending, which is a problem
   *     of its own
   */
  public record Helper(
      String name,
      OpenEnum<HelperStatus> state,
      String reason,
      boolean needsAttention,
      Optional<StatusProblem.Code> code) {
    public static Helper healthy(String name, HelperStatus state, String reason) {
      return new Helper(name, OpenEnum.of(state), reason, false, Optional.empty());
    }

    public static Helper failed(
        StatusProblem.Code code, String name, HelperStatus state, String reason) {
      return new Helper(name, OpenEnum.of(state), reason, true, Optional.of(code));
    }
  }

  /**
   * A summary of the load balancer.
   *
   * @param withoutServer the virtual services without an available real server
   * @param problems other problems that need attention
   * @param notes facts that are not problems
   * @param findings the problems and notes with their codes; absent before 5.0.0
   */
  public record Balancer(
      int services,
      List<String> withoutServer,
      List<String> problems,
      List<String> notes,
      List<BalancerFinding> findings) {
    public Balancer {
      findings = List.copyOf(findings);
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
   * @param wanted by group, the node on which heartbeat4j would run it; absent while it would wait
   *     or cannot know
   */
  public record Observed(List<String> differences, SortedMap<String, String> wanted) {
    public Observed {
      differences = List.copyOf(differences);
      wanted = new TreeMap<>(wanted);
    }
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

  /** Finds a group by its name or label, or by a resource, address or script unique to it. */
  public Optional<GroupView> findGroup(String name) {
    List<Group> lines = groups.stream().map(GroupView::toGroup).toList();
    List<Group> found = GroupFinder.findMatches(lines, labels().resolve(name));
    return found.size() == 1
        ? Optional.of(groups.get(lines.indexOf(found.getFirst())))
        : Optional.empty();
  }

  /** The replicated databases of a group. */
  public List<DatabaseStatus> databasesOf(String group) {
    return databases.stream().filter(it -> it.group().equals(group)).toList();
  }

  /** Whether the group is disabled and maintenance does not postpone that. */
  public boolean isDisabled(GroupView group) {
    return admin.disabled().contains(group.name()) && !admin.unmanaged().contains(group.name());
  }

  /** The findings of one kind. */
  public List<Finding> findings(Finding.Kind kind) {
    return condition.findings().stream().filter(it -> it.kind() == kind).toList();
  }

  /** The running scripts, awaited checks and failure counts, which inform but are no problems. */
  public List<String> transitionAndRestartNotes() {
    return Stream.of(Finding.Kind.TRANSITION, Finding.Kind.UNANSWERED, Finding.Kind.RESTARTED)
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

  /** The script for which a start or stop of the group waits, with its node and age. */
  public Optional<String> describeRunningScript(GroupView group) {
    return findings(Finding.Kind.TRANSITION).stream()
        .filter(it -> it.subject().equals(group.name()))
        .map(Finding::text)
        .findFirst();
  }

  /** The most recent decisions, newest first. */
  public List<Decision> newestDecisions(int limit) {
    return decisions.stream()
        .sorted(Comparator.comparingLong(Decision::agoMillis))
        .limit(limit)
        .toList();
  }
}
