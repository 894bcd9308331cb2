package heartbeat4j.protocol.node;

import static heartbeat4j.protocol.model.Fixture.ETH0;
import static heartbeat4j.protocol.model.Fixture.LIMITS;
import static heartbeat4j.protocol.model.Fixture.TIMING;

import heartbeat4j.protocol.membership.PreviousGeneration;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.ResourceKey;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.RequestId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Hosts that each have a haresources of their own, change it and read it again, in simulated time.
 * Whenever a script starts something that runs on another host, that is an error.
 */
final class ReloadCluster {
  private record ScheduledTask(long at, long number, Runnable task) {}

  private final PriorityQueue<ScheduledTask> tasks =
      new PriorityQueue<>(
          (a, b) -> a.at != b.at ? Long.compare(a.at, b.at) : Long.compare(a.number, b.number));
  private final Map<NodeName, Host> hosts = new LinkedHashMap<>();
  private final List<String> transcript = new ArrayList<>();
  private final Random random;
  private final Failback failback;
  private final Optional<GroupMoves> moves;
  private long now = 1_000_000_000_000L;
  private long counter;

  ReloadCluster(
      long seed,
      Failback failback,
      Optional<GroupMoves> moves,
      List<String> names,
      String... lines) {
    this.moves = moves;
    this.random = new Random(seed);
    this.failback = failback;
    names.forEach(name -> hosts.put(NodeName.of(name), new Host(NodeName.of(name), lines)));
    hosts.values().forEach(host -> host.startDaemon(PreviousGeneration.NONE));
  }

  Host host(String name) {
    return hosts.get(NodeName.of(name));
  }

  List<Host> hosts() {
    return List.copyOf(hosts.values());
  }

  /** Returns the log of events, for failure messages. */
  String transcript() {
    return String.join("\n", transcript);
  }

  /** Returns the start and stop calls since the last call, and clears the transcript. */
  List<String> drainScriptCalls() {
    List<String> all = transcript.stream().filter(line -> line.contains(" runs ")).toList();
    transcript.clear();
    return all.stream().map(line -> line.replaceFirst(".* runs ", "")).toList();
  }

  void run(int seconds) {
    long end = now + Duration.ofSeconds(seconds).toNanos();
    while (!tasks.isEmpty() && tasks.peek().at() <= end) {
      ScheduledTask next = tasks.poll();
      now = next.at();
      next.task().run();
    }
    now = end;
  }

  /** Maps the identity of each running resource to its host and location. */
  Map<String, String> resourceLocations() {
    Map<String, String> places = new TreeMap<>();
    for (Host host : hosts.values()) {
      host.running.forEach(
          (resource, place) -> places.merge(resource, host + place, (a, b) -> a + " " + b));
    }
    return places;
  }

  private void schedule(long nanos, Runnable task) {
    tasks.add(new ScheduledTask(now + nanos, ++counter, task));
  }

  private long randomDelayNanos(int minMillis, int maxMillis) {
    return Duration.ofMillis(random.nextInt(minMillis, maxMillis)).toNanos();
  }

  private void log(Host host, String text) {
    transcript.add("%8.2f %s %s".formatted((now - 1e12) / 1e9, host, text));
  }

  /** A machine, its daemon and what runs there. */
  final class Host {
    private final NodeName name;
    private final Map<String, String> running = new TreeMap<>();
    private final Map<GroupName, Group> markers = new TreeMap<>();
    private final Map<Long, Message> sent = new TreeMap<>();
    private List<Group> groups;
    private Optional<Node> node = Optional.empty();
    private boolean omitsConfigDigest;
    private long generation;
    private long wakePlanned;

    private Host(NodeName name, String... lines) {
      this.name = name;
      this.groups = parse(lines);
    }

    /** Omits the configuration digest from this host's heartbeats, as older releases do. */
    void omitConfigDigest() {
      omitsConfigDigest = true;
    }

    /** Replaces this host's haresources without reloading it. */
    void write(String... lines) {
      groups = parse(lines);
      log(this, "has the file " + String.join(" | ", lines));
    }

    void reload() {
      log(this, "reads it");
      step(new Event.PolicyChanged(policy()));
    }

    void reload(String... lines) {
      write(lines);
      reload();
    }

    /** Requests a daemon restart that leaves the resources running; the node may refuse it. */
    void restart() {
      step(new Event.RestartRequested(new RequestId(1), 30));
    }

    void sendCommand(Event.OperatorCommand command) {
      step(new Event.CommandReceived(new RequestId(1), command));
    }

    boolean isAlive() {
      return node.isPresent();
    }

    private void startDaemon(PreviousGeneration former) {
      generation = ++counter;
      log(this, "starts with " + markers.values().stream().map(Group::toHaresourcesLine).toList());
      sent.clear();
      node =
          Optional.of(
              new Node(
                  new Moment(now),
                  policy(),
                  new NodeUuid(name.text().length(), name.text().charAt(0)),
                  new Generation(generation),
                  List.copyOf(markers.values()),
                  former));
      step(new Event.TimePassed());
    }

    private Policy policy() {
      return Policy.builder(name, List.copyOf(hosts.keySet()), TIMING)
          .links(List.of(ETH0))
          .groups(groups)
          .failback(failback)
          .limits(LIMITS)
          .moves(moves.orElseGet(() -> GroupMoves.defaultFor(hosts.size(), groups)))
          .build();
    }

    private void step(Event event) {
      if (node.isEmpty()) {
        return;
      }
      node.get().step(new Moment(now), event).forEach(this::perform);
      if (node.isPresent() && !node.get().wakeAt().equals(Moment.NEVER)) {
        long at = Math.max(now, node.get().wakeAt().nanos());
        if (at != wakePlanned) {
          wakePlanned = at;
          long scheduledGeneration = generation;
          schedule(at - now, () -> wake(scheduledGeneration, at));
        }
      }
    }

    private void wake(long scheduledGeneration, long at) {
      if (scheduledGeneration == generation && at == wakePlanned) {
        wakePlanned = 0;
        step(new Event.TimePassed());
      }
    }

    private void perform(Action action) {
      switch (action) {
        case Action.Send(Message message) -> {
          sent.put(message.header().sequence(), message);
          send(message);
        }
        case Action.Resend(long sequence) -> send(sent.get(sequence));
        case Action.RunScript job -> run(job);
        case Action.GroupHeld(Group line) -> markers.put(line.name(), line);
        case Action.GroupReleased(GroupName group) -> markers.remove(group);
        case Action.Announce(Notice notice) -> log(this, "says " + notice.line());
        case Action.LeaveRunning _ -> {
          log(this, "leaves all running");
          node = Optional.empty();
          generation = ++counter;
          schedule(randomDelayNanos(500, 3000), () -> startDaemon(PreviousGeneration.NONE));
        }
        case Action.Rejoin(boolean joined, String reason) -> {
          log(this, "begins anew: " + reason);
          PreviousGeneration former = node.orElseThrow().asPreviousGeneration(joined);
          node = Optional.empty();
          generation = ++counter;
          schedule(1, () -> startDaemon(former));
        }
        default -> {}
      }
    }

    private void send(Message message) {
      Message outgoing = omitsConfigDigest ? withoutConfigDigest(message) : message;
      for (Host other : hosts.values()) {
        if (other != this) {
          schedule(
              randomDelayNanos(1, 40), () -> other.step(new Event.MessageArrived(outgoing, ETH0)));
        }
      }
    }

    private static Message withoutConfigDigest(Message message) {
      return message.body() instanceof Body.Status status
          ? new Message(
              message.header(), status.withConfigDigest(ConfigDigest.NONE), message.extra())
          : message;
    }

    private void run(Action.RunScript job) {
      ResourceKey key = job.resource().key();
      long scheduledGeneration = generation;
      if (job.verb() != Verb.STATUS) {
        log(this, "runs " + name + " " + job.verb().word() + " " + job.resource());
      }
      if (job.verb() == Verb.START) {
        start(key);
      }
      schedule(randomDelayNanos(20, 700), () -> finishScript(job, key, scheduledGeneration));
    }

    private void start(ResourceKey key) {
      for (Host other : hosts.values()) {
        if (other != this && other.running.containsKey(key.what())) {
          throw new AssertionError(
              "%s starts %s, which runs on %s%n%s"
                  .formatted(name, key.what(), other, transcript()));
        }
      }
      if (running.getOrDefault(key.what(), key.place()).equals(key.place())) {
        running.put(key.what(), key.place());
      } else {
        throw new AssertionError(
            "%s has %s at two places%n%s".formatted(name, key.what(), transcript()));
      }
    }

    private void finishScript(Action.RunScript job, ResourceKey key, long scheduledGeneration) {
      if (job.verb() == Verb.STOP) {
        running.remove(key.what(), key.place());
      }
      boolean runs = key.place().equals(running.get(key.what()));
      String output = job.verb() == Verb.STATUS ? runs ? "running" : "stopped" : "";
      if (scheduledGeneration == generation) {
        step(new Event.ScriptFinished(job.job(), new ScriptResult(0, false, output, "")));
      }
    }

    @Override
    public String toString() {
      return name.text();
    }
  }

  private static List<Group> parse(String... lines) {
    return java.util.Arrays.stream(lines)
        .map(line -> Group.parse(new GroupName(line.split(" ")[1]), line).orElseThrow())
        .collect(Collectors.toList());
  }
}
