package heartbeat4j.protocol.ownership;

/** Makes this node release all groups. */
public interface LeaveCommands {
  void beginShutdown(String reason);

  /** Releases everything and rejoins, because peers may have taken over from this node. */
  void releaseAndRejoin(String reason);
}
