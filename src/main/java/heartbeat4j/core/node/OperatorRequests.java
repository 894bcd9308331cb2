package heartbeat4j.core.node;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.admin.AdminCommands;
import heartbeat4j.core.admin.AdminCommands.Answer;
import heartbeat4j.core.admin.Administration;
import heartbeat4j.core.groups.ConfigConsistency;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.ownership.Ipfail;
import heartbeat4j.core.ownership.Motive;
import heartbeat4j.core.ownership.OwnershipProtocol;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupFinder;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Event.Order;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.RequestId;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Dispatches an operator's command and replies to it. */
record OperatorRequests(
        OwnershipProtocol takeover,
        ResourceTable resources,
        ConfigConsistency accord,
        Administration admin,
        Ipfail ipfail,
        Outbox outbox) {

    void run(Moment now, Policy policy, RequestId request, Order order) {
        Answer answer =
                switch (order) {
                    case Order.Standby(Holdings scope) ->
                            moved(takeover.begin(scope, Motive.ORDER, "an operator requested it"));
                    case Order.Takeover(String scope) -> moved(takeover.askForTakeover(scope));
                    case Order.Move(GroupName name, NodeName to, Duration left, String reason) ->
                            moved(
                                    withGroup(
                                            policy,
                                            name,
                                            it ->
                                                    takeover.move(
                                                            new Order.Move(it, to, left, reason))));
                    case Order.Clear(GroupName name) ->
                            answer(withGroup(policy, name, resources::clear));
                    case Order.ConfirmFence(NodeName node) ->
                            moved(takeover.fences().confirm(node));
                    case Order.Fence(NodeName node) -> moved(takeover.fences().order(now, node));
                    case Order.Administer command -> administer(now, policy, command);
                };
        outbox.add(new Action.Reply(request, answer.accepted(), answer.text()));
    }

    /** A name that matches nothing is passed on: a removed group may still be stopping. */
    private static Optional<String> withGroup(
            Policy policy, GroupName name, Function<GroupName, Optional<String>> command) {
        List<Group> found = GroupFinder.matches(policy.groups(), name.text());
        return found.size() > 1
                ? Optional.of(GroupFinder.problem(policy.groups(), name.text()))
                : command.apply(found.isEmpty() ? name : found.getFirst().name());
    }

    /** An accepted command overrides any move that ipfail has requested so far. */
    private Answer moved(Optional<String> refusal) {
        if (refusal.isEmpty()) {
            ipfail.keepEverything();
        }
        return answer(refusal);
    }

    private static Answer answer(Optional<String> refusal) {
        return new Answer(refusal.isEmpty(), refusal.orElse("request accepted"));
    }

    private Answer administer(Moment now, Policy policy, Order.Administer command) {
        if (!takeover.phase().stable()) {
            return new Answer(false, "this node is " + takeover.phase().word());
        }
        if (takeover.quorum().filter(it -> !it.present()).isPresent()) {
            return new Answer(false, "this node has no quorum; run the command on one that has");
        }
        return new AdminCommands(policy, accord.agreed(), admin)
                .run(now, command, takeover.bySides());
    }
}
