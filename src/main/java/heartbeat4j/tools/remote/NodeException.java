package heartbeat4j.tools.remote;

/** A step failed on a node. The message states the cause and the remedy, for the operator. */
public final class NodeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Whether the node answered. */
  public enum Kind {
    /** The node reported the failure. */
    REFUSED,
    /** There is no answer. A request that was under way may have been carried out. */
    UNREACHABLE,
    /** The name of the node does not resolve, which says nothing about the host. */
    UNRESOLVED
  }

  private final Kind kind;

  public NodeException(String message) {
    this(Kind.REFUSED, message);
  }

  public NodeException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  /** A command refuses before it has changed anything. */
  public static NodeException refusal(String reason) {
    return new NodeException(reason + "\nnothing was changed");
  }

  public Kind kind() {
    return kind;
  }
}
