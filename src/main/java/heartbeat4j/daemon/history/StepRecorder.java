package heartbeat4j.daemon.history;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.GroupPlacement;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.Role;
import heartbeat4j.protocol.model.step.StateChange;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Derives history events from the input and output of the core; on the event loop's thread. */
public final class StepRecorder {
  /** The FIFO messages that change the cluster, and the commands that send them. */
  private static final Map<String, String> SCRIPT_COMMANDS =
      Map.of(
          "ask_resources", "hb_standby",
          "hb_takeover", "hb_takeover",
          "addnode", "hb_addnode",
          "delnode", "hb_delnode",
          "setweight", "hb_setweight",
          "setsite", "hb_setsite");

  private final History history;
  private final GroupOutages outages = new GroupOutages();
  private final Map<JobId, Operation> operations = new HashMap<>();
  private final Map<FenceId, NodeName> fences = new HashMap<>();
  private final Set<FenceId> cancelled = new HashSet<>();

  /** By resource key, the last start of each resource that has not been announced or stopped. */
  private final Map<String, Action.RunScript> unannounced = new HashMap<>();

  /** The starts whose address was announced before their result reached the event loop. */
  private final Set<JobId> announcedEarly = new HashSet<>();

  /** Set by the first request to shut down, which commands repeat. */
  private boolean stopping;

  private record Operation(Action.RunScript job, Moment since) {}

  public StepRecorder(History history) {
    this.history = history;
  }

  /** Records the first event of this daemon. */
  public void onDaemonStarted(long generation, String version) {
    history.onMessageSent(new MessageId(generation, 0));
    history.record(HistoryEvent.of(EventKind.DAEMON_STARTED).withSubject(version));
  }

  /** Notes which groups are running in the cluster. */
  public void observePlacements(Moment now, List<GroupPlacement> placements) {
    history.runCatchingErrors(() -> outages.recordPlacements(now, placements));
  }

  /** Records one step of the core, before its actions are performed. */
  public void onStep(Moment now, Event input, List<StateChange> changes, List<Action> actions) {
    history.runCatchingErrors(() -> recordStep(now, input, changes, actions));
  }

  private void recordStep(
      Moment now, Event input, List<StateChange> changes, List<Action> actions) {
    record(now, input);
    for (StateChange change : changes) {
      record(now, change);
    }
    for (Action action : actions) {
      record(now, action);
    }
    // Last, because every event of the step precedes its messages.
    for (Action action : actions) {
      if (action instanceof Action.Send(Message sent) && sent.header().sequence() > 0) {
        history.onMessageSent(messageIdOf(sent));
      }
    }
  }

  private static MessageId messageIdOf(Message message) {
    return new MessageId(message.header().generation().number(), message.header().sequence());
  }

  private void record(Moment now, Event input) {
    if (input instanceof Event.MessageArrived(Message message, _, _)) {
      if (message.header().sequence() > 0) {
        history.onMessageReceived(message.header().source().text(), messageIdOf(message));
      }
    } else if (input instanceof Event.ScriptEnds ends) {
      ends.all().forEach(end -> onScriptFinished(now, end.job(), end.result()));
    } else if (input instanceof Event.FenceFinished(FenceId attempt, FenceResult result)) {
      onFenceFinished(attempt, result);
    } else if (input instanceof Event.AddressLost lost) {
      history.record(
          newEvent(EventKind.RESOURCE_FAILED, lost.group())
              .withResource(lost.address())
              .withReason("address_lost")
              .withDetail(lost.how()));
    } else if (input instanceof Event.ShutdownRequested(String reason) && !stopping) {
      stopping = true;
      history.record(HistoryEvent.of(EventKind.DAEMON_STOPPING).withDetail(reason));
    } else if (input instanceof Event.PolicyChanged) {
      history.record(HistoryEvent.of(EventKind.RELOADED));
    } else if (input instanceof Event.ScriptMessage(List<Message.Text> texts)) {
      Message.findFieldValue(texts, "t")
          .map(SCRIPT_COMMANDS::get)
          .map(HistoryEvent.of(EventKind.COMMAND).withDetail("via the FIFO")::withSubject)
          .ifPresent(history::record);
    }
  }

  private void record(Moment now, StateChange change) {
    switch (change) {
      case StateChange.PeerStatus(NodeName node, String state) ->
          history.record(newEvent(EventKind.NODE_STATUS, node).withOutcome(state));
      case StateChange.PeerLeft(NodeName node) ->
          history.record(newEvent(EventKind.NODE_LEFT, node));
      case StateChange.PeerDead(NodeName node, Optional<Duration> silence) -> {
        long millis = silence.map(Duration::toMillis).orElse(HistoryEvent.NO_DURATION);
        history.record(newEvent(EventKind.NODE_DEAD, node).withMillis(millis));
        silence.ifPresent(it -> outages.onNodeDied(node, now.minus(it)));
      }
      case StateChange.FenceConfirmed(NodeName node, boolean byOperator) ->
          history.record(
              newEvent(EventKind.FENCED, node)
                  .withOutcome(HistoryEvent.OK)
                  .withReason(byOperator ? "operator" : "peer"));
      case StateChange.QuorumChanged(boolean present, String detail) ->
          history.record(
              HistoryEvent.of(EventKind.QUORUM)
                  .withOutcome(present ? "gained" : "lost")
                  .withDetail(detail));
      case StateChange.CheckChanged it ->
          history.record(
              HistoryEvent.of(EventKind.HEALTH_CHECK)
                  .withSubject(it.name().toString())
                  .withOutcome(it.good() ? "recovered" : "failed")
                  .withDetail(it.detail()));
      case StateChange.GroupHealth(GroupName group, boolean healthy, String detail) ->
          history.record(
              newEvent(EventKind.GROUP_HEALTH, group)
                  .withOutcome(healthy ? "healthy" : "unhealthy")
                  .withDetail(detail));
      case StateChange.MonitorFailed(GroupName group, Resource resource, String detail) ->
          history.record(
              newEvent(EventKind.RESOURCE_FAILED, group)
                  .withResource(resource.text())
                  .withReason("monitor")
                  .withDetail(detail));
      case StateChange.OwnerChanged it -> onOwnerChanged(now, it);
    }
  }

  private void onOwnerChanged(Moment now, StateChange.OwnerChanged change) {
    HistoryEvent event =
        HistoryEvent.of(change.acquired() ? EventKind.GROUP_ACQUIRED : EventKind.GROUP_RELEASED)
            .withPeer(change.peer().map(NodeName::text).orElse(""))
            .withReason(change.reason().code())
            .withSubject(String.join(", ", change.failedChecks()))
            .withDetail(change.detail());
    for (GroupName group : change.groups()) {
      long downMillis = outages.recordOwnerChange(now, group, change);
      history.record(event.withGroup(group.text()).withMillis(downMillis));
    }
  }

  private void record(Moment now, Action action) {
    if (action instanceof Action.RunScript job) {
      onScriptStarted(now, job);
    } else if (action instanceof Action.NotifyRole role && !role.isRepeat()) {
      onRoleChanged(role);
    } else if (action instanceof Action.NotifyLink link) {
      history.record(
          newEvent(EventKind.LINK, link.node())
              .withSubject(link.link().text())
              .withOutcome(link.up() ? "up" : "down"));
    } else if (action instanceof Action.Fence fence) {
      fences.put(fence.attempt(), fence.node());
      history.record(newEvent(EventKind.FENCE_STARTED, fence.node()));
    } else if (action instanceof Action.CancelFence(FenceId attempt)) {
      if (fences.containsKey(attempt)) {
        cancelled.add(attempt);
      }
    } else if (action instanceof Action.Reboot(String reason)) {
      history.record(HistoryEvent.of(EventKind.REBOOTING).withDetail(reason));
    } else if (action instanceof Action.Rejoin(_, String reason)) {
      history.record(HistoryEvent.of(EventKind.REJOINING).withDetail(reason));
    } else if (action instanceof Action.LeaveRunning) {
      history.record(HistoryEvent.of(EventKind.DAEMON_STOPPED).withReason("restart"));
    } else if (action instanceof Action.Exit) {
      history.record(HistoryEvent.of(EventKind.DAEMON_STOPPED));
    }
  }

  private void onScriptStarted(Moment now, Action.RunScript job) {
    if (job.verb() == Verb.STATUS) {
      return;
    }
    operations.put(job.job(), new Operation(job, now));
    if (job.verb() == Verb.START) {
      unannounced.put(job.resource().key().what(), job);
    } else {
      unannounced.remove(job.resource().key().what());
    }
  }

  private void onScriptFinished(Moment now, JobId id, ScriptResult result) {
    Operation operation = operations.remove(id);
    if (operation == null) {
      return;
    }
    Action.RunScript job = operation.job();
    String failure = result.timedOut() ? "timeout" : "exit " + result.exitCode();
    history.record(
        newEvent(job.verb() == Verb.START ? EventKind.RESOURCE_START : EventKind.RESOURCE_STOP, job)
            .withOutcome(result.succeeded() ? HistoryEvent.OK : failure)
            .withMillis(now.since(operation.since()).toMillis())
            .withDetail(result.succeeded() ? "" : result.errorLine()));
    if (announcedEarly.remove(id)) {
      history.record(newEvent(EventKind.ADDRESS_ANNOUNCED, job));
    }
  }

  /** The first announcement of a virtual IP has been sent. */
  public void onAddressAnnounced(Resource address) {
    Action.RunScript start = unannounced.remove(address.key().what());
    if (start != null && operations.containsKey(start.job())) {
      announcedEarly.add(start.job());
    } else if (start != null) {
      history.record(newEvent(EventKind.ADDRESS_ANNOUNCED, start));
    }
  }

  private void onFenceFinished(FenceId attempt, FenceResult result) {
    NodeName node = fences.remove(attempt);
    String failure = cancelled.remove(attempt) ? "cancelled" : "failed";
    if (node != null) {
      history.record(
          result.verdict() == FenceResult.Verdict.OK
              ? newEvent(EventKind.FENCED, node).withOutcome(HistoryEvent.OK)
              : newEvent(EventKind.FENCE_FAILED, node)
                  .withOutcome(failure)
                  .withDetail(result.reason()));
    }
  }

  private void onRoleChanged(Action.NotifyRole change) {
    if (change.role() == Role.MASTER) {
      history.record(newEvent(EventKind.GROUP_RUNNING, change.group()));
    } else if (change.role() == Role.FAULT) {
      history.record(newEvent(EventKind.GROUP_FAULT, change.group()).withDetail(change.reason()));
    } else if (change.before().equals(Optional.of(Role.MASTER))) {
      history.record(newEvent(EventKind.GROUP_STOPPED, change.group()));
    }
  }

  private static HistoryEvent newEvent(EventKind kind, NodeName peer) {
    return HistoryEvent.of(kind).withPeer(peer.text());
  }

  private static HistoryEvent newEvent(EventKind kind, GroupName group) {
    return HistoryEvent.of(kind).withGroup(group.text());
  }

  private static HistoryEvent newEvent(EventKind kind, Action.RunScript job) {
    return newEvent(kind, job.group()).withResource(job.resource().text());
  }
}
