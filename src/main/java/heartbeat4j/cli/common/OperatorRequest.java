package heartbeat4j.cli.common;

import heartbeat4j.config.syntax.TimeText;
import heartbeat4j.control.ControlRequest;

import java.util.Optional;
import java.util.OptionalLong;

/** The daemon request that the arguments of an {@code ha} command stand for. */
public sealed interface OperatorRequest {
    /**
     * A valid request.
     *
     * @param shown whether to print the daemon's response
     */
    record Sound(ControlRequest request, boolean shown) implements OperatorRequest {}

    /** The arguments are invalid. */
    record Wrong(String reason) implements OperatorRequest {}

    /**
     * Moves a group to a node.
     *
     * @param until how long the group stays there; empty means indefinitely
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
            return new Wrong("\"" + group + "\" is not a group name");
        }
        String shown = reason.replaceAll("\\p{Cntrl}", " ").strip();
        return sound(new ControlRequest.Move(group, node, seconds.getAsLong(), shown));
    }

    /** Parses a duration; empty unless it is above zero and at most ten years. */
    static OptionalLong seconds(String text) {
        return TimeText.seconds(text).stream()
                .filter(it -> it <= ControlRequest.Move.SECONDS_MAX)
                .findFirst();
    }

    static Wrong noTime(String text) {
        return new Wrong("invalid duration \"" + text + "\"; use a form like 90s, 30min, 8h or 2d");
    }

    /**
     * Switches a cluster-wide setting on or off.
     *
     * @param target a group or node; empty for the cluster, or for this node
     * @param time after which the setting expires; may be empty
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
     * Overrides the weight of a real server.
     *
     * @param time after which the override expires; empty means never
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

    /** Clears a group's recorded failures on this node. */
    static OperatorRequest clear(String group) {
        return ControlRequest.isWord(group)
                ? sound(new ControlRequest.Clear(group))
                : new Wrong("\"%s\" is not a group name".formatted(group));
    }

    /** Fences a node or tests its fence device; exactly one of the two flags must be set. */
    static OperatorRequest fence(String node, boolean dryRun, boolean yes) {
        if (notNode(node).isPresent()) {
            return notNode(node).get();
        }
        return yes == dryRun
                ? new Wrong(
                        "use either --dry-run, or --yes to fence %s (kills all its services)"
                                .formatted(node))
                : new Sound(new ControlRequest.Fence(node, dryRun), true);
    }

    /** Confirms that a node is powered off. */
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
