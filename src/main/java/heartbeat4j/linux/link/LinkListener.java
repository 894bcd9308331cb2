package heartbeat4j.linux.link;

/**
 * Receives packets and state changes from the links. Methods are called on the links' own threads,
 * in order for each link, and must not block; they usually add to a queue.
 */
public interface LinkListener {
  /** Called at the start of each sender and receiver thread, so that its priority can be raised. */
  default void onThreadStart() {}

  void onPacket(Datagram packet);

  /** The link has opened or recovered; called once per change. */
  void onOpened(Link link);

  /** The link has failed, fully or in part; called once per change, while retries continue. */
  void onFailed(Link link, LinkFailure failure);
}
