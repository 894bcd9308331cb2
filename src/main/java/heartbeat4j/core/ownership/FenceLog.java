package heartbeat4j.core.ownership;

import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Formats;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.policy.FenceDevice;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;

import java.time.Duration;
import java.util.Optional;

/** What is said of the reset of a node, in a pair as among more, and an operator's part in it. */
public final class FenceLog {
    /** Why a silent node is reset; told to the device, and to people. */
    public static final String DEAD = "it is dead and may still run something";

    /** Why one is reset that is heard. */
    public static final String ASKS = "it asks for it: something of it does not stop";

    private FenceLog() {}

    /**
     * It is to be reset from now on.
     *
     * @param later how long it has to wait, after a comma; may be empty
     */
    public static void begins(
            Outbox outbox, FenceDevice device, NodeName node, String later, String why) {
        outbox.decide(
                INFO, "Resetting node %s with [%s]%s".formatted(node, device.name(), later), why);
    }

    /** It is dead, and is to be reset after that time. */
    public static void beginsAfter(
            Outbox outbox, FenceDevice device, NodeName node, Duration wait) {
        String later = wait.isZero() ? "" : ", %s from now".formatted(Formats.seconds(wait));
        begins(outbox, device, node, later, DEAD);
    }

    /** What the first attempt waits for; may be empty. */
    public static String goesFirst(Duration wait) {
        return wait.isZero() ? "" : "the other node goes first, if it lives";
    }

    /** Why it cannot be carried out, if so. */
    public static Optional<String> refusal(Policy policy, NodeName node) {
        if (node.equals(policy.self())) {
            return Optional.of("this node does not reset itself; say it on another node");
        }
        if (!policy.nodes().contains(node)) {
            return Optional.of("%s is not a node of ha.cf".formatted(node));
        }
        return policy.fence().isEmpty()
                ? Optional.of("ha.cf names no device here: add fence_command or stonith_host")
                : Optional.empty();
    }

    /** Whether a node would be reset by itself, by what is heard of it. */
    public static String advice(Moment now, Peer peer, boolean left, Moment evidence) {
        if (peer.alive() && !left) {
            return "no: it is heard, and does not ask for it";
        }
        if (left) {
            return "no: it has left in order";
        }
        if (!peer.dead()) {
            return "not yet: it has never been heard, and the time to wait for it is not over";
        }
        return now.reached(evidence)
                ? "yes, if it may still run something"
                : "not yet: this node was late itself, and listens for %s more first"
                        .formatted(Formats.tenths(evidence.since(now)));
    }

    /** A dead node may run on: there is nothing that could reset it. */
    public static void unprotected(Transmitter transmitter, Outbox outbox, NodeName node) {
        outbox.announce(WARN, "No STONITH device configured.");
        outbox.announce(WARN, "Shared disks are not protected.");
        report(transmitter, outbox, node, "n_stnth");
    }

    /** To all nodes, and to the programs of this one that are called for it. */
    public static void report(
            Transmitter transmitter, Outbox outbox, NodeName node, String result) {
        Message sent = transmitter.sendToAll(new Body.FenceReport(node.text(), result));
        outbox.add(new Action.RunHandler("stonith", sent));
    }

    /** Why it changes nothing that an operator vouches for the node. */
    public static Optional<String> notAwaited(NodeName node) {
        return Optional.of("this node is not waiting for a reset of %s".formatted(node));
    }

    /** An operator says that the node is off. */
    public static void vouched(Outbox outbox, NodeName node) {
        outbox.decide(
                WARN,
                "Reset of node %s confirmed by an operator".formatted(node),
                "an operator says that it is off");
    }

    public static void announce(Outbox outbox, NodeName node) {
        outbox.decide(WARN, "Resetting node %s".formatted(node), "an operator asked for it");
    }
}
