package heartbeat4j.protocol.model.status;

import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.resource.FailureCause.Operation;

/**
 * Which resource has failed, where and why. No component holds arguments or script output.
 *
 * @param resource its script, or the address of a virtual IP
 * @param cause a phrase such as "HTTP 404"
 * @param active the group may still be running on that node
 */
public record ResourceFailure(
    String resource, String node, OpenEnum<Operation> operation, String cause, boolean active) {
  public String describe() {
    return describeAs(resource);
  }

  /** The same with another name for the resource, such as one with its arguments. */
  public String describeAs(String name) {
    return "%s: %s on %s".formatted(name, cause, node);
  }

  NextStep remedy(String group) {
    String target = resource + " on " + node;
    return switch (operation.constant().orElse(Operation.MONITOR)) {
      case MONITOR, START -> new NextStep("repair " + target + ", then run", "ha clear " + group);
      case STOP ->
          new NextStep("stop " + target + " manually; the cluster notices that within a minute");
      case STRAY_CHECK ->
          new NextStep("stop " + target + " manually, disable it at boot, and check the data");
      case WATCH ->
          new NextStep(
              "start " + target + " manually, or add its monitor to ha.cf and run", "ha apply");
    };
  }
}
