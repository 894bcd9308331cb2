package heartbeat4j.protocol.node;

import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.ControlCharacters;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.RequestId;
import heartbeat4j.protocol.resources.ResourceTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Passes an operator's command on to peers, and replies with their answers: {@code ha clear} to all
 * of them, and {@code ha move} to a target that already owns the group. Neither needs agreement,
 * and a late request does no harm.
 */
final class PeerCommands {
  /** A longer result is cut off, so that it fits into a packet. */
  private static final int RESULT_LENGTH_MAX = 300;

  private static final Duration WAIT = OperatorCommand.Clear.ANSWER_TIMEOUT;

  /** A command that waits for answers; the result of an awaited peer says that it gave none. */
  private record Pending(
      RequestId request,
      Moment deadline,
      Set<NodeName> awaited,
      Map<NodeName, String> results,
      boolean move) {}

  private final Membership membership;
  private final ResourceTable resources;
  private final Transmitter transmitter;
  private final Outbox outbox;

  /** In the order of their deadlines. */
  private final List<Pending> pending = new ArrayList<>();

  PeerCommands(
      Membership membership, ResourceTable resources, Transmitter transmitter, Outbox outbox) {
    this.membership = membership;
    this.resources = resources;
    this.transmitter = transmitter;
    this.outbox = outbox;
  }

  /**
   * Clears the group here, and sends the request to the peers. If it is accepted, the reply follows
   * from {@link #replyIfDue}.
   *
   * @param silent this node has suspended its heartbeats, and sends nothing else either
   */
  CommandResult beginClear(
      Moment now, Policy policy, RequestId request, GroupName group, boolean silent) {
    String cleared = describeClearing(group);
    CommandResult result = resources.clearFailures(group);
    if (!result.isAccepted()) {
      return result;
    }
    Map<NodeName, String> results = new TreeMap<>();
    results.put(policy.self(), cleared);
    Set<NodeName> awaited = new TreeSet<>();
    for (Peer peer : membership.peers()) {
      if (silent || !peer.isAlive() || peer.isShuttingDown()) {
        results.put(peer.name(), "not in contact");
      } else if (peer.sendsReceptionReports()) {
        results.put(peer.name(), "no answer; run ha clear there");
        awaited.add(peer.name());
      } else {
        results.put(peer.name(), "not cleared, because it runs Heartbeat 3");
      }
    }
    results.keySet().removeIf(it -> !policy.nodes().contains(it) || policy.quorum().isWitness(it));
    awaited.retainAll(results.keySet());
    if (!awaited.isEmpty()) {
      transmitter.send(new Body.ClearRequest(request.number(), group));
    }
    pending.add(new Pending(request, now.plus(WAIT), awaited, results, /* move= */ false));
    return result;
  }

  /** Only the owner knows whether it would keep the group, so its answer is the reply. */
  void forwardToOwner(Moment now, RequestId request, OperatorCommand.Move move) {
    OptionalLong number = OptionalLong.of(request.number());
    transmitter.send(
        new Body.MoveRequest(move.group(), move.to(), move.left(), move.reason(), number));
    Map<NodeName, String> results = new TreeMap<>();
    results.put(move.to(), "it has not confirmed that it keeps the group; see ha status");
    pending.add(new Pending(request, now.plus(WAIT), results.keySet(), results, /* move= */ true));
  }

  void sendAnswer(Peer to, long request, boolean accepted, String result) {
    transmitter.sendTo(to, new Body.CommandAnswer(request, accepted, result));
  }

  void onRequest(Policy policy, Peer sender, Body.ClearRequest request) {
    if (policy.nodes().contains(sender.name()) && !policy.quorum().isWitness(policy.self())) {
      String cleared = describeClearing(request.group());
      boolean known = resources.clearFailures(request.group()).isAccepted();
      sendAnswer(sender, request.request(), true, known ? cleared : "has no such group");
    }
  }

  private String describeClearing(GroupName group) {
    String failures =
        ControlCharacters.toSpaces(String.join(", ", resources.describeFailures(group)));
    return failures.isEmpty()
        ? "nothing to clear"
        : "cleared " + failures.substring(0, Math.min(failures.length(), RESULT_LENGTH_MAX));
  }

  void onAnswer(Peer sender, Body.CommandAnswer answer) {
    String text = ControlCharacters.toSpaces(answer.result());
    for (Pending command : List.copyOf(pending)) {
      if (command.request().number() != answer.request()
          || !command.awaited().contains(sender.name())) {
        continue;
      }
      if (command.move()) {
        pending.remove(command);
        outbox.addBeforeExitOrRejoin(new Action.Reply(command.request(), answer.accepted(), text));
      } else {
        command.awaited().remove(sender.name());
        command.results().put(sender.name(), text);
      }
    }
  }

  /**
   * Replies to the commands that have all their answers, or can expect no more.
   *
   * @param silent this node has suspended its heartbeats, and reads no messages
   */
  void replyIfDue(Moment now, boolean silent) {
    for (Pending command : List.copyOf(pending)) {
      if (command.awaited().isEmpty()
          || now.hasReached(command.deadline())
          || silent
          || outbox.isProcessEnding()) {
        pending.remove(command);
        String text =
            command.results().entrySet().stream()
                .map(it -> it.getKey() + ": " + it.getValue())
                .collect(Collectors.joining("\n"));
        outbox.addBeforeExitOrRejoin(new Action.Reply(command.request(), !command.move(), text));
      }
    }
  }

  Moment wakeAt() {
    return pending.isEmpty() ? Moment.NEVER : pending.getFirst().deadline();
  }

  /** A reload of the members can begin a new generation while a command waits. */
  void continueFrom(PeerCommands previous) {
    pending.addAll(previous.pending);
  }
}
