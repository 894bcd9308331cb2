package heartbeat4j.protocol.placement;

/** The automatic moves that the ping nodes of a pair allow: none goes to a worse-connected node. */
public record PingLimits(boolean allowsFailback, boolean allowsHealthMove) {
  public static final PingLimits NONE =
      new PingLimits(/* allowsFailback= */ true, /* allowsHealthMove= */ true);
}
