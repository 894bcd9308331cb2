package heartbeat4j.sim.trace;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Connectivity;
import heartbeat4j.protocol.model.message.FencingState;
import heartbeat4j.protocol.model.message.MemberReport;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.model.step.OwnershipReason;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.protocol.ownership.ReportCompactor;
import heartbeat4j.sim.checks.Violation;
import heartbeat4j.sim.world.ResourceSlot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Follows the trace of one daemon generation: its input updates the model's variables, and its
 * output is checked against them.
 */
final class ModelNode {
  /** The facts that come from the simulated hosts instead of the trace. */
  interface Host {
    /** The resources that are active on this node's host, and for which rule 3 holds. */
    Collection<ResourceSlot> active();

    /** Whether the last status call for a resource of the line gave no usable answer. */
    boolean hasUnknownStatus(Group line);

    /** Whether the last script for a resource of the line found a manual copy running. */
    boolean wasFoundRunning(Group line);

    /** Whether an operator has started the resource, and no script has changed it since. */
    boolean wasStartedByHand(ResourceSlot slot);

    /** The line of that name in this node's haresources, or in an earlier one. */
    Group line(GroupName name);

    /** The highest generation that the node has really begun. */
    Generation newestGeneration(NodeName node);

    /** The member lists and protections that this node has stored last. */
    MemberState storedMembers();

    /** False while the daemon uses the Heartbeat 3 protocol, which has no votes. */
    boolean usesVoting();
  }

  /** A fence attempt, which can confirm only the generations that had begun before it. */
  private record Attempt(NodeName victim, Generation covered) {}

  private final Host host;
  private final Consumer<ModelStep> checked;
  private final ModelView view;
  private final ModelVotes votes;
  private final ModelClaims claims;
  private final ReportCompactor compactor;
  private final Map<FenceId, Attempt> attempts = new LinkedHashMap<>();
  private List<OwnershipReport.Entry> lastEntries = List.of();
  private List<FencingState.Silent> lastSilent = List.of();
  private boolean lastSettled = true;

  /** Set by input that may change a verdict; cleared when a heartbeat has been checked. */
  private boolean changed;

  ModelNode(
      Moment now, Policy policy, Generation generation, Host host, Consumer<ModelStep> checked) {
    this.host = host;
    this.checked = checked;
    this.view = new ModelView(now, policy, generation);
    this.votes = new ModelVotes(view, checked);
    this.claims = new ModelClaims(view, votes, host, checked);
    this.compactor = new ReportCompactor(policy);
  }

  Policy policy() {
    return view.policy();
  }

  Collection<ModelPeer> peers() {
    return view.peers();
  }

  /** Continues from the previous generation after a planned restart. */
  void inherit(ModelNode previous) {
    view.inherit(previous.view);
  }

  /** Throws a {@link Violation} if the model does not allow the step. */
  void checkStep(Moment now, Event input, List<StateChange> changes, List<Action> actions) {
    view.setNow(now);
    apply(input, actions);
    claims.recordFoundLines();
    for (Action action : actions) {
      if (action instanceof Action.StoreMembers it) {
        claims.onMembersStored(it.state());
      }
    }
    if (!changes.isEmpty()) {
      checkAcquisitions(changes);
    }
    for (Action action : actions) {
      if (action instanceof Action.Send(Message message) && message.body() instanceof Body.Status) {
        checkHeartbeat(compactor.decode(message));
      } else if (action instanceof Action.Fence it) {
        attempts.put(it.attempt(), new Attempt(it.node(), host.newestGeneration(it.node())));
      }
    }
  }

  // ---- input ----

  private void apply(Event input, List<Action> actions) {
    if (input instanceof Event.MessageArrived(Message message, _, _)) {
      onMessage(view.sender(message.header().source()), message);
    } else if (input instanceof Event.FenceFinished(FenceId id, FenceResult result)) {
      Attempt attempt = attempts.remove(id);
      if (attempt != null && result.verdict() == FenceResult.Verdict.OK) {
        confirmOff(attempt.victim(), attempt.covered());
      }
    } else if (input
            instanceof Event.CommandReceived(_, Event.OperatorCommand.ConfirmFence(NodeName node))
        && actions.stream().anyMatch(it -> it instanceof Action.Reply reply && reply.accepted())) {
      confirmOff(node, host.newestGeneration(node));
    } else if (input instanceof Event.PolicyChanged(Policy policy)) {
      onReload(policy);
    }
  }

  private void onMessage(ModelPeer peer, Message message) {
    Message.Header header = message.header();
    peer.onMessage(header);
    if (message.body() instanceof Body.ShutdownDone) {
      peer.confirmOff(header.generation());
    } else if (message.body() instanceof Body.Status && peer.isNew(header)) {
      Body.Status status = (Body.Status) compactor.decode(message).body();
      if (peer.mayChangeState(header, status) || view.isGone(peer)) {
        votes.noteReleases(peer);
        changed = true;
      }
      peer.onHeartbeat(view.now(), header, status, view.policy());
      for (FencingState.Silent silent : status.fence().silent()) {
        if (silent.off()) {
          confirmOff(silent.node(), silent.generation());
        }
      }
      status
          .ownership()
          .flatMap(OwnershipReport::connectivity)
          .ifPresent(it -> it.relayed().forEach(this::onRelayedReport));
    } else if (peer.isOvertaken(header)
        && compactor.decode(message).body() instanceof Body.Status status
        && status.ownership().filter(it -> it.runs().isEmpty()).isPresent()) {
      votes.noteReleases(peer);
      peer.onOvertakenReport(header, status.ownership().get());
      changed = true;
    }
  }

  private void onRelayedReport(Connectivity.Report report) {
    Optional<ModelPeer> peer = view.peer(report.node()).filter(it -> it.isNew(report));
    if (peer.isPresent()) {
      votes.noteReleases(peer.get());
      peer.get().onRelayedReport(report);
      changed = true;
    }
  }

  private void confirmOff(NodeName node, Generation upTo) {
    view.peer(node).ifPresent(it -> it.confirmOff(upTo));
  }

  private void onReload(Policy policy) {
    view.peers().forEach(votes::noteReleases);
    if (!MemberList.of(policy).equals(MemberList.of(view.policy()))) {
      claims.onSettingsChanged();
    }
    if (!policy.groups().equals(view.policy().groups())) {
      claims.onLinesChanged(policy.groups());
    }
    view.setPolicy(policy);
    compactor.indexGroups(policy);
    changed = true;
  }

  // ---- output ----

  /** The daemon's record only says when it acquires; a bundle without lines runs nothing. */
  private void checkAcquisitions(List<StateChange> changes) {
    List<StateChange.OwnerChanged> acquisitions = new ArrayList<>();
    for (StateChange change : changes) {
      if (change instanceof StateChange.OwnerChanged it
          && it.acquired()
          && !it.groups().isEmpty()) {
        acquisitions.add(it);
      }
    }
    if (!acquisitions.isEmpty() && host.usesVoting()) {
      acquisitions.forEach(it ->
          claims.checkAcquisition(it.groups(), it.reason() == OwnershipReason.ALREADY_RUNNING));
      changed = true;
    }
  }

  private void checkHeartbeat(Message message) {
    Body.Status status = (Body.Status) message.body();
    long sequence = message.header().sequence();
    claims.onHeartbeatSent(sequence);
    if (status.ownership().isEmpty()) {
      // Before its first report, or with the Heartbeat 3 protocol.
      votes.forget();
      claims.forget();
      lastEntries = List.of();
      return;
    }
    List<OwnershipReport.Entry> entries = status.ownership().get().entries();
    boolean settled =
        status.members().map(it -> it.stage() == MemberReport.Stage.SETTLED).orElse(true);
    if (changed || settled != lastSettled || !entries.equals(lastEntries)) {
      votes.checkHeartbeat(entries, settled);
      claims.checkHeartbeat(sequence, entries, settled, status);
      changed = false;
      lastSettled = settled;
      lastEntries = entries;
    }
    if (!status.fence().silent().equals(lastSilent)) {
      status.fence().silent().stream()
          .filter(it -> it.off() && !lastSilent.contains(it))
          .forEach(this::requireConfirmed);
      lastSilent = status.fence().silent();
    }
  }

  private void requireConfirmed(FencingState.Silent silent) {
    if (!view.peer(silent.node()).orElseThrow().covers(silent.generation())) {
      throw view.violation(
          "5",
          "reports generation %s of %s as off, which no confirmation covers",
          silent.generation(),
          silent.node());
    }
    checked.accept(ModelStep.OFF_REPORTED);
  }
}
