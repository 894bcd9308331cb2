package heartbeat4j.protocol.resources;

/**
 * A request to direct the outside world to this node again, because another node may have directed
 * it to itself. The group's cloud addresses are started again.
 *
 * @param notifies the role MASTER is notified again too
 */
public record Reclaim(String reason, boolean notifies) {
  public static Reclaim ofAll(String reason) {
    return new Reclaim(reason, /* notifies= */ true);
  }

  public static Reclaim ofAddresses(String reason) {
    return new Reclaim(reason, /* notifies= */ false);
  }
}
