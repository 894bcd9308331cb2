package heartbeat4j.tools.remote;

/** Opens sessions with nodes. */
public interface Connector {
  /** This host's node name, in lower case. The host need not be a member. */
  String localNode();

  /** Connects to a node or to this host; throws a {@link NodeException} if that fails. */
  Session connect(String node);
}
