package heartbeat4j.protocol.safety.voting;

/** How this node knows that a peer is off. */
public enum OffEvidence {
  FENCED("has been fenced"),
  OPERATOR("was confirmed off by an operator"),
  /** The report does not say whether the node has shut down, was fenced or was confirmed off. */
  PEER_REPORT("is reported as off by another node"),
  SHUTDOWN("has shut down cleanly"),
  PREVIOUS_DAEMON("was known to be off before the restart");

  private final String predicate;

  OffEvidence(String predicate) {
    this.predicate = predicate;
  }

  /** A phrase that follows the node's name. */
  public String describe() {
    return predicate;
  }
}
