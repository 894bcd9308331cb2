package heartbeat4j.daemon.control.clientapi;

/** Receives the events of client connections; called on their threads. */
public interface ClientListener {
  /** Heartbeat's reason for a client that closed its connection. */
  String END = "EOF";

  void onConnected(ClientChannel channel);

  /**
   * Receives a client's message. The next one is not delivered until this one is handled.
   *
   * @param done must be called once, when the next message may be delivered
   */
  void onMessage(ClientChannel channel, ClientMessage message, Runnable done);

  /** A client has disconnected ({@link #END}), or was disconnected for this reason. */
  void onDisconnected(ClientChannel channel, String reason);

  /** Logs a problem, such as a rejected client. */
  void warn(String text);
}
