package heartbeat4j.tools.common;

import heartbeat4j.config.syntax.TimeText;
import heartbeat4j.daemon.control.ControlRequest;
import java.util.Optional;
import java.util.OptionalLong;

/** The daemon request that the arguments of an {@code ha} command stand for. */
public sealed interface OperatorRequest {
  /**
   * A valid request.
   *
   * @param printResponse whether to print the daemon's response even after a change
   */
  record Valid(ControlRequest request, boolean printResponse) implements OperatorRequest {}

  /** The arguments are invalid. */
  record Invalid(String reason) implements OperatorRequest {}

  /**
   * Moves a group to a node.
   *
   * @param until how long the group stays there; empty means indefinitely
   */
  static OperatorRequest move(
      String group, String node, String until, String reason, boolean forced) {
    OptionalLong seconds = until.isEmpty() ? OptionalLong.of(0) : parseSeconds(until);
    if (seconds.isEmpty()) {
      return invalidDuration(until);
    }
    if (validateNodeName(node).isPresent()) {
      return validateNodeName(node).get();
    }
    if (!ControlRequest.isSingleArgument(group)) {
      return new Invalid("\"" + group + "\" is not a group name");
    }
    String sanitizedReason = reason.replaceAll("\\p{Cntrl}", " ").strip();
    return validWithoutOutput(
        new ControlRequest.Move(group, node, seconds.getAsLong(), sanitizedReason, forced));
  }

  /** Parses a duration; empty unless it is above zero and at most ten years. */
  static OptionalLong parseSeconds(String text) {
    return TimeText.parseSeconds(text).stream()
        .filter(it -> it <= ControlRequest.Move.SECONDS_MAX)
        .findFirst();
  }

  static Invalid invalidDuration(String text) {
    return new Invalid("invalid duration \"" + text + "\"; use a form like 90s, 30min, 8h or 2d");
  }

  /**
   * Switches a cluster-wide setting on or off.
   *
   * @param target a group or node; empty for the cluster, or for this node
   * @param time after which the setting expires; may be empty
   */
  static OperatorRequest changeSetting(
      String kind, String target, boolean on, String time, String user, boolean forced) {
    OptionalLong seconds = time.isEmpty() ? OptionalLong.of(0) : parseSeconds(time);
    if (seconds.isEmpty()) {
      return invalidDuration(time);
    }
    if (!target.isEmpty() && !ControlRequest.isSingleArgument(target)) {
      return new Invalid("\"%s\" is not the name of a group or node".formatted(target));
    }
    String name = user.replaceAll("[^A-Za-z0-9._@$-]", "_");
    String truncatedUser =
        name.substring(0, Math.min(name.length(), ControlRequest.Administer.USER_MAX));
    return new Valid(
        new ControlRequest.Administer(kind, on, seconds.getAsLong(), truncatedUser, target, forced),
        true);
  }

  /**
   * Overrides the weight of a real server.
   *
   * @param time after which the override expires; empty means never
   */
  static OperatorRequest setWeight(String server, int weight, String time) {
    OptionalLong seconds = time.isEmpty() ? OptionalLong.of(0) : parseSeconds(time);
    if (seconds.isEmpty()) {
      return invalidDuration(time);
    }
    return ControlRequest.isSingleArgument(server) && weight <= ControlRequest.Weigh.WEIGHT_MAX
        ? validWithoutOutput(new ControlRequest.Weigh(server, weight, seconds.getAsLong()))
        : new Invalid("expected a server and a weight from 0 to 65535");
  }

  /** Clears a group's recorded failures on all nodes. */
  static OperatorRequest clearFailures(String group) {
    return ControlRequest.isSingleArgument(group)
        ? new Valid(new ControlRequest.Clear(group), true)
        : new Invalid("\"%s\" is not a group name".formatted(group));
  }

  /** Fences a node or tests its fence device; exactly one of the two flags must be set. */
  static OperatorRequest fence(String node, boolean dryRun, boolean yes) {
    if (validateNodeName(node).isPresent()) {
      return validateNodeName(node).get();
    }
    return yes == dryRun
        ? new Invalid(
            "use either --dry-run, or --yes to fence %s (kills all its services)".formatted(node))
        : new Valid(new ControlRequest.Fence(node, dryRun), true);
  }

  /** Confirms that a node is powered off. */
  static OperatorRequest confirmFence(String node) {
    return validateNodeName(node)
        .orElseGet(() -> validWithoutOutput(new ControlRequest.ConfirmFence(node)));
  }

  private static OperatorRequest validWithoutOutput(ControlRequest request) {
    return new Valid(request, false);
  }

  private static Optional<OperatorRequest> validateNodeName(String text) {
    return ControlRequest.isNodeName(text) && ControlRequest.isSingleArgument(text)
        ? Optional.empty()
        : Optional.of(new Invalid("\"" + text + "\" is not a node name"));
  }
}
