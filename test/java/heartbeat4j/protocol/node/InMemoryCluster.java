package heartbeat4j.protocol.node;

import static heartbeat4j.protocol.model.Fixture.ETH0;
import static heartbeat4j.protocol.model.Fixture.START;

import heartbeat4j.protocol.membership.PreviousGeneration;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * A cluster of real nodes with any number of groups, in which messages and scripts take no time.
 */
final class InMemoryCluster {
  private static final CheckName DISK = new CheckName("disk");

  private final List<ClusterHost> hosts = new ArrayList<>();
  private final int groupCount;
  private final int resourcesPerGroup;
  private Moment now = START;
  private int steps;

  /** A machine with its daemon. */
  private final class ClusterHost {
    private final NodeName name;
    private final Node node;
    private final Deque<Event> pendingEvents = new ArrayDeque<>();
    private final TreeSet<String> running = new TreeSet<>();
    private boolean dead;

    ClusterHost(int number, Policy policy) {
      name = policy.self();
      node =
          new Node(
              now,
              policy,
              new NodeUuid(number, number),
              new Generation(100),
              List.of(),
              PreviousGeneration.NONE);
    }

    void step(Event event) {
      steps++;
      for (Action action : node.step(now, event)) {
        if (action instanceof Action.Send(Message message)) {
          deliverToPeers(message);
        } else if (action instanceof Action.RunScript run) {
          pendingEvents.add(new Event.ScriptFinished(run.job(), result(run)));
        }
      }
    }

    private void deliverToPeers(Message message) {
      for (ClusterHost other : hosts) {
        boolean addressed = message.header().destination().filter(other.name::equals).isPresent();
        if (other != this && (addressed || message.header().destination().isEmpty())) {
          other.pendingEvents.add(new Event.MessageArrived(message, ETH0));
        }
      }
    }

    private ScriptResult result(Action.RunScript run) {
      String resource = run.resource().text();
      switch (run.verb()) {
        case START -> running.add(resource);
        case STOP -> running.remove(resource);
        case STATUS -> {}
      }
      String output = running.contains(resource) ? "running" : "stopped";
      return new ScriptResult(0, false, output, "");
    }
  }

  /** Creates nodes that have not started yet. The groups prefer the nodes in turn. */
  InMemoryCluster(int groupCount, int resourcesPerGroup, NodeName... nodes) {
    this.groupCount = groupCount;
    this.resourcesPerGroup = resourcesPerGroup;
    for (NodeName self : nodes) {
      hosts.add(new ClusterHost(hosts.size() + 1, policy(self, List.of(nodes))));
    }
  }

  Policy policy(NodeName self, List<NodeName> nodes) {
    List<Group> lines =
        IntStream.range(0, groupCount)
            .mapToObj(i -> Fixture.group(nodes.get(i % nodes.size()), resourceNames(i)))
            .toList();
    List<Monitor> monitors = new ArrayList<>();
    for (Group line : lines) {
      monitors.add(
          new Monitor(
              line.name(),
              Optional.empty(),
              Duration.ofSeconds(60),
              Duration.ofSeconds(5),
              2,
              1,
              1));
    }
    Check disk = new Check(DISK, 1, 1, OptionalInt.empty(), List.of());
    return Policy.builder(self, nodes, Fixture.TIMING)
        .links(List.of(ETH0))
        .groups(lines)
        .failback(Failback.ON)
        .limits(Fixture.LIMITS)
        .health(new HealthRules(List.of(disk), monitors, Duration.ZERO, Optional.empty()))
        .moves(GroupMoves.ALONE)
        .build();
  }

  private String[] resourceNames(int group) {
    return IntStream.range(0, resourcesPerGroup)
        .mapToObj(i -> "web::" + group + "-" + i)
        .toArray(String[]::new);
  }

  InMemoryCluster run(Duration time) {
    Moment end = now.plus(time);
    while (!end.equals(now)) {
      hosts.forEach(this::processEvents);
      if (hosts.stream().allMatch(host -> host.dead || host.pendingEvents.isEmpty())) {
        now = Moment.earlier(end, nextWakeUp());
      }
    }
    return this;
  }

  private void processEvents(ClusterHost host) {
    while (!host.dead && !host.pendingEvents.isEmpty()) {
      List<Event.ScriptFinished> ended = new ArrayList<>();
      while (host.pendingEvents.peek() instanceof Event.ScriptFinished end) {
        ended.add(end);
        host.pendingEvents.remove();
      }
      host.step(
          ended.size() > 1
              ? new Event.ScriptsFinished(ended)
              : ended.isEmpty() ? host.pendingEvents.remove() : ended.getFirst());
    }
    if (!host.dead && now.hasReached(host.node.wakeAt())) {
      host.step(new Event.TimePassed());
    }
  }

  private Moment nextWakeUp() {
    Moment next = Moment.NEVER;
    for (ClusterHost host : hosts) {
      next = host.dead ? next : Moment.earlier(next, host.node.wakeAt());
    }
    return Moment.later(now, next);
  }

  /** Simulates a power failure of the node. */
  InMemoryCluster kill(NodeName name) {
    host(name).dead = true;
    return this;
  }

  /** Queues a result for the node's health check, which applies to all groups. */
  InMemoryCluster reportCheckResult(NodeName name, boolean good) {
    host(name).pendingEvents.add(new Event.CheckFinished(DISK, good, "full"));
    return this;
  }

  /** The node itself, for a test that steps it by hand from here on. */
  Node node(NodeName name) {
    return host(name).node;
  }

  /** The events that have queued up for the node since {@link #kill} stopped it. */
  List<Event> backlog(NodeName name) {
    return List.copyOf(host(name).pendingEvents);
  }

  Moment now() {
    return now;
  }

  private ClusterHost host(NodeName name) {
    return hosts.stream().filter(host -> host.name.equals(name)).findFirst().orElseThrow();
  }

  /** Returns the number of resources that run on the node. */
  int runningCount(NodeName name) {
    return host(name).running.size();
  }

  /** Returns the number of steps that all nodes together have taken. */
  int steps() {
    return steps;
  }
}
