package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Moment;

/**
 * The lifecycle phase of this node with respect to resources.
 *
 * <pre>
 * Init --peers up or dead, resources probed--> Starting --peer has reported--> Stable
 * Stable --shutdown or stall--> Leaving --all stopped, shutdone--> Left
 * </pre>
 *
 * Starting occurs only with a peer that knows only local and foreign resource sets.
 */
public sealed interface Phase {
  record Init() implements Phase {}

  record Starting() implements Phase {}

  record Stable() implements Phase {}

  /**
   * Releasing everything.
   *
   * @param rejoin peers may have declared this node dead; a new generation follows
   * @param joined it had joined the cluster before
   */
  record Leaving(boolean rejoin, boolean joined, String reason) implements Phase {}

  /** Everything is released; the node stays until the given time for retransmissions. */
  record Left(Moment until, boolean rejoin, String reason) implements Phase {}

  /** Whether this generation has joined: it reports the state "active" and what it holds. */
  default boolean joined() {
    return switch (this) {
      case Init _ -> false;
      case Leaving(_, boolean joined, _) -> joined;
      case Starting _, Stable _, Left _ -> true;
    };
  }

  /** Whether it is known which groups this node should run. */
  default boolean isPastStartup() {
    return !(this instanceof Init || this instanceof Starting);
  }

  /** Whether the node is releasing everything, or has done so. */
  default boolean isLeaving() {
    return this instanceof Leaving || this instanceof Left;
  }

  default boolean isStable() {
    return this instanceof Stable;
  }

  /** Whether the node stops everything because peers may have taken over, and then rejoins. */
  default boolean isRejoining() {
    return switch (this) {
      case Leaving(boolean rejoin, _, _) -> rejoin;
      case Left(_, boolean rejoin, _) -> rejoin;
      case Init _, Starting _, Stable _ -> false;
    };
  }

  default String label() {
    return switch (this) {
      case Init _ -> "not yet active";
      case Starting _ -> "waiting to be told what the other node holds";
      case Stable _ -> "stable";
      case Leaving _ -> "stopping its resources";
      case Left _ -> "leaving";
    };
  }
}
