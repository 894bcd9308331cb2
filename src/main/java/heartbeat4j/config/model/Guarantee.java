package heartbeat4j.config.model;

/** The rows of the manual's guarantee table: when a resource may be active on two nodes. */
public enum Guarantee {
  FENCING,
  SELF_FENCING,
  /** Three or more members with quorum, or two with a tie-breaker. */
  QUORUM,
  /** Two members without a tie-breaker, or more with {@code quorum off}. */
  PLAIN_PAIR;

  public boolean protectsStorage() {
    return this == FENCING || this == SELF_FENCING;
  }

  /** The row in plain words, for a cluster with this many members, including witnesses. */
  public String describe(int members) {
    String sentence =
        switch (this) {
          case FENCING -> "With fencing, a resource never runs on two nodes at once.";
          case SELF_FENCING ->
              "With a working watchdog, a resource never runs on two nodes at once.";
          case QUORUM ->
              members > 2
                  ? "With quorum, a node that is cut off stops its groups. A resource runs twice"
                      + " only if that node hangs or fails to stop it in time."
                  : "Without fencing, a resource can run on both nodes if they"
                      + " lose contact, despite the tie-breaker.";
          case PLAIN_PAIR ->
              "Without fencing, a resource can run on two nodes at once if they lose contact.";
        };
    return sentence + " See man ha-guarantees.";
  }
}
