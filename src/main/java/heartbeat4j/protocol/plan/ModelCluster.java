package heartbeat4j.protocol.plan;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.ownership.ClusterSnapshot;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Presence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Runs {@link ModelHost}s in virtual time on a perfect network, and records what they do. */
final class ModelCluster {
  /** A model that needs more steps is abandoned: its groups may never come to rest. */
  private static final int STEPS_MAX = 5_000_000;

  /** Heartbeats without a script or fencing after which a steady cluster is at rest. */
  private static final int QUIET_BEATS = 3;

  private final Map<NodeName, ModelHost> hosts = new LinkedHashMap<>();
  private final List<Plan.Step> steps = new ArrayList<>();

  /** By group and node, the index of the step that the next script may extend. */
  private final Map<String, Integer> openSteps = new TreeMap<>();

  private final BooleanSupplier timedOut;
  private Optional<String> refusal = Optional.empty();
  private Moment now = new Moment(0);
  private Moment lastActivityAt = now;
  private int stepCount;

  ModelCluster(BooleanSupplier timedOut) {
    this.timedOut = timedOut;
  }

  void add(ModelHost host) {
    hosts.put(host.name(), host);
  }

  ModelHost host(NodeName name) {
    return hosts.get(name);
  }

  List<ModelHost> liveHosts() {
    return hosts.values().stream().filter(ModelHost::isUp).toList();
  }

  Moment now() {
    return now;
  }

  ClusterSnapshot snapshot(ModelHost host) {
    return host.node().clusterSnapshot(now).orElseThrow();
  }

  /** Returns the steps since the last call. */
  List<Plan.Step> drainSteps() {
    List<Plan.Step> drained = List.copyOf(steps);
    steps.clear();
    openSteps.clear();
    return drained;
  }

  /**
   * Runs until all nodes report a steady state. Without quorum or fencing they never do, so it also
   * ends when nothing has happened for longer than any timer runs.
   */
  void runUntilSteady(Duration keepalive, Duration longestWait) throws NoPlanException {
    Duration quiet = Durations.multiply(keepalive, QUIET_BEATS);
    lastActivityAt = now;
    do {
      runUntil(now.plus(quiet));
      if (refusal.isPresent()) {
        throw new NoPlanException("the command would be refused: " + refusal.get());
      }
    } while (!now.hasReached(lastActivityAt.plus(quiet))
        || !(now.hasReached(lastActivityAt.plus(longestWait)) || isSteady()));
  }

  private boolean isSteady() {
    return liveHosts().stream().map(this::snapshot).allMatch(this::isSteady);
  }

  private boolean isSteady(ClusterSnapshot view) {
    return view.obstacles().isEmpty()
        && view.members().stream()
            .allMatch(it -> host(it.name()).isUp() == (it.presence() == Presence.UP));
  }

  private void runUntil(Moment end) throws NoPlanException {
    while (true) {
      boolean busy = false;
      Moment next = end;
      for (ModelHost host : hosts.values()) {
        while (host.processNextEvent()) {
          busy = true;
          countStepOrAbort();
        }
        next = host.isUp() ? Moment.earlier(next, host.node().wakeAt()) : next;
      }
      if (!busy && now.hasReached(end)) {
        return;
      }
      now = busy ? now : next;
    }
  }

  private void countStepOrAbort() throws NoPlanException {
    if (++stepCount > STEPS_MAX || timedOut.getAsBoolean()) {
      throw NoPlanException.ofModelFailure("the simulation did not finish within its limits");
    }
  }

  // ---- effects of the hosts ----

  void broadcast(NodeName sender, Message message) {
    for (ModelHost host : hosts.values()) {
      if (!host.name().equals(sender)) {
        host.receive(message);
      }
    }
  }

  void fence(NodeName fencer, NodeName victim) {
    host(victim).powerOff();
    steps.add(new Plan.Fence(fencer, victim));
    openSteps.clear();
    lastActivityAt = now;
  }

  void recordRefusal(String reason) {
    refusal = Optional.of(reason);
  }

  /** A group's scripts form one step, although those of other groups run between them. */
  void recordScript(NodeName node, Action.RunScript job) {
    if (!now.equals(lastActivityAt)) {
      openSteps.clear();
    }
    lastActivityAt = now;
    String key = job.group() + " " + node;
    Integer index = openSteps.get(key);
    if (index != null
        && steps.get(index) instanceof Plan.Scripts open
        && open.verb() == job.verb()
        && hasSameVerb(steps.getLast(), open)) {
      List<Resource> resources = new ArrayList<>(open.resources());
      resources.add(job.resource());
      steps.set(index, new Plan.Scripts(node, job.verb(), job.group(), resources));
    } else {
      openSteps.put(key, steps.size());
      steps.add(new Plan.Scripts(node, job.verb(), job.group(), List.of(job.resource())));
    }
  }

  /** A start must not be listed ahead of a stop that it may have waited for. */
  private static boolean hasSameVerb(Plan.Step last, Plan.Scripts open) {
    return last instanceof Plan.Scripts scripts && scripts.verb() == open.verb();
  }
}
