package heartbeat4j.protocol.node;

import heartbeat4j.protocol.heartbeat3.Ipfail;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupFinder;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.RequestId;
import heartbeat4j.protocol.ownership.FenceSource;
import heartbeat4j.protocol.ownership.MoveCommands;
import heartbeat4j.protocol.ownership.RuleContext;
import heartbeat4j.protocol.placement.MoveReason;
import heartbeat4j.protocol.resources.admin.AdminCommands;
import heartbeat4j.protocol.resources.admin.AdminCommands.Answer;
import heartbeat4j.protocol.resources.admin.Administration;
import heartbeat4j.protocol.safety.memberchange.MemberChange;
import heartbeat4j.protocol.safety.resourcechange.ConfigConsistency;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Dispatches an operator's command and replies to it. */
record OperatorRequests(
    MoveCommands ownership,
    FenceSource fencing,
    PeerCommands peerCommands,
    ConfigConsistency consistency,
    Administration admin,
    MemberChange members,
    Ipfail ipfail,
    DrbdGuard drbd,
    Outbox outbox) {

  OperatorRequests(
      MoveCommands ownership,
      FenceSource fencing,
      RuleContext context,
      Ipfail ipfail,
      PeerCommands peerCommands,
      DrbdGuard drbd) {
    this(
        ownership,
        fencing,
        peerCommands,
        context.consistency(),
        context.condition().admin(),
        context.condition().memberChange(),
        ipfail,
        drbd,
        context.outbox());
  }

  void executeAndReply(
      Moment now, Policy policy, RequestId request, OperatorCommand operatorCommand) {
    if (operatorCommand instanceof OperatorCommand.Move move
        && ownership.phase().isStable()
        && !move.to().equals(policy.self())
        && isOnlyOwner(policy, move.to(), move.group())) {
      peerCommands.forwardToOwner(now, request, move);
      return;
    }
    boolean moves =
        operatorCommand instanceof OperatorCommand.Standby
            || operatorCommand instanceof OperatorCommand.Takeover
            || operatorCommand instanceof OperatorCommand.Move;
    Answer answer =
        moves && members.blocksStarts()
            ? new Answer(
                /* accepted= */ false,
                "no group can start elsewhere while the cluster settings"
                    + " change; see ha status")
            : dispatch(now, policy, request, operatorCommand);
    boolean awaitsPeers = operatorCommand instanceof OperatorCommand.Clear && answer.accepted();
    if (!awaitsPeers) {
      outbox.add(new Action.Reply(request, answer.accepted(), answer.text()));
    }
  }

  /** Answers the request of {@link PeerCommands#forwardToOwner}, if this node is its target. */
  void answerForwardedMove(Policy policy, Peer sender, Body.MoveRequest request) {
    NodeName to = request.to();
    if (to.equals(policy.self()) && policy.nodes().contains(sender.name())) {
      Answer answer =
          isOnlyOwner(policy, to, request.group())
              ? move(policy, request.group(), to, request.left(), request.reason())
              : new Answer(/* accepted= */ false, to + " no longer owns the group; see ha status");
      peerCommands.sendAnswer(
          sender, request.request().orElseThrow(), answer.accepted(), answer.text());
    }
  }

  private boolean isOnlyOwner(Policy policy, NodeName node, GroupName name) {
    List<Group> found = GroupFinder.findMatches(policy.groups(), name.text());
    return found.size() == 1
        && !ownership.usesLegacyProtocol()
        && List.of(node).equals(ownership.ownersByGroup().get(found.getFirst().name()));
  }

  private Answer dispatch(
      Moment now, Policy policy, RequestId request, OperatorCommand operatorCommand) {
    return switch (operatorCommand) {
      case OperatorCommand.Standby(Holdings scope) ->
          answerAndOverrideIpfail(
              ownership.beginHandover(scope, MoveReason.OPERATOR, "an operator requested it"));
      case OperatorCommand.Takeover(String scope) ->
          answerAndOverrideIpfail(ownership.requestTakeover(scope));
      case OperatorCommand.Move it -> move(policy, it.group(), it.to(), it.left(), it.reason());
      case OperatorCommand.Clear(GroupName name) ->
          toAnswer(
              runOnMatchingGroup(
                  policy,
                  name,
                  it ->
                      peerCommands.beginClear(
                          now, policy, request, it, ownership.areHeartbeatsSuspended())));
      case OperatorCommand.ConfirmFence(NodeName node) ->
          members.awaitsRemovedNode(node)
              ? toAnswer(members.confirmRemovedNodeOff(node))
              : answerAndOverrideIpfail(fencing.fences().confirmOffByOperator(node));
      case OperatorCommand.AcceptMembers _ -> toAnswer(members.acceptByOperator());
      case OperatorCommand.Fence(NodeName node) ->
          answerAndOverrideIpfail(fencing.fences().requestByOperator(now, node));
      case OperatorCommand.Administer command -> runAdminCommand(now, policy, command);
    };
  }

  private Answer move(Policy policy, GroupName name, NodeName to, Duration left, String reason) {
    return answerAndOverrideIpfail(
        runOnMatchingGroup(
            policy, name, it -> ownership.move(new OperatorCommand.Move(it, to, left, reason))));
  }

  /** A name that matches nothing is passed on: a removed group may still be stopping. */
  private static CommandResult runOnMatchingGroup(
      Policy policy, GroupName name, Function<GroupName, CommandResult> command) {
    List<Group> found = GroupFinder.findMatches(policy.groups(), name.text());
    return found.size() > 1
        ? CommandResult.refused(GroupFinder.noUniqueMatchMessage(policy.groups(), name.text()))
        : command.apply(found.isEmpty() ? name : found.getFirst().name());
  }

  /** An accepted command overrides any move that ipfail has requested so far. */
  private Answer answerAndOverrideIpfail(CommandResult result) {
    if (result instanceof CommandResult.Accepted) {
      ipfail.cancelHandover();
    }
    return toAnswer(result);
  }

  private static Answer toAnswer(CommandResult result) {
    return switch (result) {
      case CommandResult.Accepted _ -> new Answer(/* accepted= */ true, "request accepted");
      case CommandResult.Unchanged(String state) -> Answer.unchanged(state);
      case CommandResult.Refused(String reason, _) -> new Answer(/* accepted= */ false, reason);
    };
  }

  private Answer runAdminCommand(Moment now, Policy policy, OperatorCommand.Administer command) {
    if (!ownership.phase().isStable()) {
      return new Answer(/* accepted= */ false, "this node is " + ownership.phase().label());
    }
    if (ownership.quorum().filter(it -> !it.present()).isPresent()) {
      return new Answer(
          /* accepted= */ false, "this node has no quorum; run the command on one that has");
    }
    if (command.on() && command.kind() == AdminSetting.Kind.STANDBY) {
      String node = command.target().isEmpty() ? policy.self().text() : command.target();
      Optional<String> refusal = drbd.findStandbyRefusal(policy, node);
      if (refusal.isPresent()) {
        return new Answer(/* accepted= */ false, refusal.get());
      }
    }
    return new AdminCommands(policy, consistency.isHaresourcesAgreed(), admin)
        .run(now, command, ownership.usesLegacyProtocol(), fencing.fences().opponentInFenceRace());
  }
}
