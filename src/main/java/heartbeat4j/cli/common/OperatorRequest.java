package heartbeat4j.cli.common;

import heartbeat4j.config.syntax.TimeText;
import heartbeat4j.control.ControlRequest;

import java.util.Optional;
import java.util.OptionalLong;

/** The daemon request that the arguments of an {@code ha} command stand for. */
public sealed interface OperatorRequest {
    /**
     * It can be given.
     *
     * @param shown whether the daemon's answer is for the one who asks
     */
    record Sound(ControlRequest request, boolean shown) implements OperatorRequest {}

    /** The words are none, for this reason. */
    record Wrong(String reason) implements OperatorRequest {}

    /**
     * One group to one node.
     *
     * @param until how long it should stay there; empty means for ever
     */
    static OperatorRequest move(String group, String node, String until, String reason) {
        OptionalLong seconds = until.isEmpty() ? OptionalLong.of(0) : seconds(until);
        if (seconds.isEmpty()) {
            return noTime(until);
        }
        if (notNode(node).isPresent()) {
            return notNode(node).get();
        }
        if (!ControlRequest.isWord(group)) {
            return new Wrong("\"" + group + "\" is no group");
        }
        String shown = reason.replaceAll("\\p{Cntrl}", " ").strip();
        return sound(new ControlRequest.Move(group, node, seconds.getAsLong(), shown));
    }

    /** Empty when it is no time above zero, or more than ten years. */
    static OptionalLong seconds(String text) {
        return TimeText.seconds(text).stream()
                .filter(it -> it <= ControlRequest.Move.SECONDS_MAX)
                .findFirst();
    }

    static Wrong noTime(String text) {
        return new Wrong("\"" + text + "\" is no time; write 90s, 30min, 8h or 2d");
    }

    /**
     * Switches a cluster-wide setting on or off.
     *
     * @param target a group or node; empty for the cluster, or for this node
     * @param time after which it ends by itself; may be empty
     */
    static OperatorRequest administer(
            String kind, String target, boolean on, String time, String user) {
        OptionalLong seconds = time.isEmpty() ? OptionalLong.of(0) : seconds(time);
        if (seconds.isEmpty()) {
            return noTime(time);
        }
        if (!target.isEmpty() && !ControlRequest.isWord(target)) {
            return new Wrong("\"%s\" is not the name of a group or node".formatted(target));
        }
        String name = user.replaceAll("[^A-Za-z0-9._@$-]", "_");
        String shown =
                name.substring(0, Math.min(name.length(), ControlRequest.Administer.USER_MAX));
        return new Sound(
                new ControlRequest.Administer(kind, on, seconds.getAsLong(), shown, target), true);
    }

    /**
     * Another weight for a server behind the load balancer.
     *
     * @param time how long it counts; empty means until another word
     */
    static OperatorRequest weigh(String server, int weight, String time) {
        OptionalLong seconds = time.isEmpty() ? OptionalLong.of(0) : seconds(time);
        if (seconds.isEmpty()) {
            return noTime(time);
        }
        return ControlRequest.isWord(server) && weight <= ControlRequest.Weigh.WEIGHT_MAX
                ? sound(new ControlRequest.Weigh(server, weight, seconds.getAsLong()))
                : new Wrong("expected a server and a weight from 0 to 65535");
    }

    /** What failed on this node with that group is repaired. */
    static OperatorRequest clear(String group) {
        return ControlRequest.isWord(group)
                ? sound(new ControlRequest.Clear(group))
                : new Wrong("\"%s\" is no name of a group".formatted(group));
    }

    /** Reset a node, or say what that would do; one of both must be said. */
    static OperatorRequest fence(String node, boolean dryRun, boolean yes) {
        if (notNode(node).isPresent()) {
            return notNode(node).get();
        }
        return yes == dryRun
                ? new Wrong(
                        "say --dry-run, or --yes to reset %s: whatever runs there is lost"
                                .formatted(node))
                : new Sound(new ControlRequest.Fence(node, dryRun), true);
    }

    /** That node is off. */
    static OperatorRequest confirmFence(String node) {
        return notNode(node).orElseGet(() -> sound(new ControlRequest.ConfirmFence(node)));
    }

    private static OperatorRequest sound(ControlRequest request) {
        return new Sound(request, false);
    }

    private static Optional<OperatorRequest> notNode(String text) {
        return ControlRequest.isNodeName(text) && ControlRequest.isWord(text)
                ? Optional.empty()
                : Optional.of(new Wrong("\"" + text + "\" is not a node name"));
    }
}
