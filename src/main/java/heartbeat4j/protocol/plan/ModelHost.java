package heartbeat4j.protocol.plan;

import heartbeat4j.protocol.membership.PreviousGeneration;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.AdminState;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.node.Node;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** One host of the model: a real {@link Node} whose scripts and devices succeed immediately. */
final class ModelHost {
  private static final ScriptResult RUNNING =
      new ScriptResult(0, /* timedOut= */ false, "running", "");
  private static final ScriptResult STOPPED =
      new ScriptResult(0, /* timedOut= */ false, "stopped", "");

  private final ModelCluster cluster;
  private final List<NodeName> unreachable;
  private final Deque<Event> queue = new ArrayDeque<>();
  private final List<Event.ScriptFinished> finished = new ArrayList<>();
  private final Set<String> running = new TreeSet<>();
  private Policy policy;
  private AdminState admin;
  private Node node;
  private List<Event.CheckFinished> checkResults = List.of();
  private boolean up = true;

  /**
   * Starts a daemon that finds these groups running.
   *
   * @param unreachable the ping nodes and tie-breakers that do not answer this host
   */
  ModelHost(
      ModelCluster cluster,
      Policy policy,
      List<Group> groups,
      AdminState admin,
      List<NodeName> unreachable) {
    this.cluster = cluster;
    this.policy = policy;
    this.admin = admin;
    this.unreachable = unreachable;
    groups.forEach(group -> group.resources().forEach(it -> running.add(resourceKey(it))));
    beginGeneration(new Generation(1), groups, PreviousGeneration.NONE);
  }

  private void beginGeneration(
      Generation generation, List<Group> groups, PreviousGeneration former) {
    NodeUuid uuid = new NodeUuid(1, policy.nodes().indexOf(name()) + 1);
    node = new Node(cluster.now(), policy, uuid, generation, groups, former);
    node.restorePersistentState(cluster.now(), new TreeMap<>(), admin, MemberState.NONE);
    queue.addAll(checkResults);
  }

  NodeName name() {
    return policy.self();
  }

  Node node() {
    return node;
  }

  boolean isUp() {
    return up;
  }

  void powerOff() {
    up = false;
    queue.clear();
    finished.clear();
  }

  void post(Event event) {
    if (up) {
      queue.add(event);
    }
  }

  /** Reports health check results; they are repeated for a node that rejoins. */
  void reportChecks(List<Event.CheckFinished> results) {
    checkResults = results;
    results.forEach(this::post);
  }

  void reload(Policy changed) {
    policy = changed;
    post(new Event.PolicyChanged(changed));
  }

  /** Delivers a peer's message. As in the engine, a numbered one concerns every node. */
  void receive(Message message) {
    Message.Header header = message.header();
    if (header.sequence() != 0 || header.destination().map(name()::equals).orElse(true)) {
      post(new Event.MessageArrived(message, ModelPolicy.LINK));
    }
  }

  /** Handles the next input, or the timer if it is due; returns false if there is neither. */
  boolean processNextEvent() {
    Event event;
    if (!finished.isEmpty()) {
      event = new Event.ScriptsFinished(finished);
      finished.clear();
    } else if (!queue.isEmpty()) {
      event = queue.remove();
    } else if (up && cluster.now().hasReached(node.wakeAt())) {
      event = new Event.TimePassed();
    } else {
      return false;
    }
    node.step(cluster.now(), event).forEach(this::perform);
    return true;
  }

  private void perform(Action action) {
    switch (action) {
      case Action.Send(Message message) -> cluster.broadcast(name(), message);
      case Action.Ping(Message message) -> simulatePing(message);
      case Action.RunScript job ->
          finished.add(new Event.ScriptFinished(job.job(), simulateScript(job)));
      case Action.Fence fence -> {
        cluster.fence(name(), fence.node());
        FenceResult result = new FenceResult(FenceResult.Verdict.OK, "");
        post(new Event.FenceFinished(fence.attempt(), result));
      }
      case Action.FeedWatchdog(int seconds, _) ->
          post(new Event.WatchdogFed(seconds, seconds, /* pipe= */ false));
      case Action.StoreAdminState(AdminState state) -> admin = state;
      case Action.Reply(_, boolean accepted, String text) -> {
        if (!accepted) {
          cluster.recordRefusal(text);
        }
      }
      case Action.Rejoin(boolean joined, _) ->
          beginGeneration(
              new Generation(node.generation().number() + 1),
              node.possiblyActiveGroups(),
              node.asPreviousGeneration(joined));
      case Action.Exit _, Action.Reboot _, Action.LeaveRunning _ -> powerOff();
      case Action.Resend _,
          Action.AbortScript _,
          Action.GroupHeld _,
          Action.GroupReleased _,
          Action.PrepareTakeover _,
          Action.AwaitHandOver _,
          Action.DropAddresses _,
          Action.CancelFence _,
          Action.EndSelfFence _,
          Action.StorePeerGenerations _,
          Action.StoreTakeoverWait _,
          Action.StoreMembers _,
          Action.StoreNewerChange _,
          Action.OutdateDrbd _,
          Action.RunHandler _,
          Action.NotifyClients _,
          Action.NotifyLink _,
          Action.NotifyRole _,
          Action.Announce _,
          Action.Joined _ -> {}
    }
  }

  private void simulatePing(Message request) {
    NodeName target = request.header().source();
    if (!unreachable.contains(target)) {
      post(new Event.PingReplied(target, request.extra()));
    }
  }

  private ScriptResult simulateScript(Action.RunScript job) {
    String key = resourceKey(job.resource());
    switch (job.verb()) {
      case START -> running.add(key);
      case STOP -> running.remove(key);
      case STATUS -> {}
    }
    if (job.verb() != Verb.STATUS) {
      cluster.recordScript(name(), job);
    }
    return running.contains(key) ? RUNNING : STOPPED;
  }

  private static String resourceKey(Resource resource) {
    return resource.key().what() + " " + resource.key().place();
  }
}
