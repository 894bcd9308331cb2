package heartbeat4j.protocol.model.step;

/** What a probe found out about the host of a silent peer, strongest evidence first. */
public enum HostEvidence {
  /** Its heartbeats arrive and the replay filter rejects them. */
  OLD_GENERATION(
      "its heartbeats are rejected as replays: if it was restored from a backup and does not"
          + " rejoin, write %s to /var/lib/heartbeat/hb_generation there (with"
          + " hbgenmethod time, correct its clock) and restart it"),
  /** The host sends packets that no local key authenticates. */
  OTHER_KEY("its packets are signed with a different key: run ha apply on this node"),
  /** The host sends authenticated packets under a name that is not in ha.cf. */
  OTHER_NAME("its host reports the name %s: the node directive in ha.cf must match uname -n there"),
  /** The host reports that nothing listens on the heartbeat port. */
  PORT_CLOSED(
      "its host refuses UDP port %s: heartbeat is not running there or uses another"
          + " udpport, or a firewall rejects the packets"),
  /** The host replies to ping. */
  ANSWERS(
      "its host replies to ping but its heartbeats do not arrive: check that heartbeat is"
          + " running there and that both firewalls allow UDP port %s");

  private final String sentence;

  HostEvidence(String sentence) {
    this.sentence = sentence;
  }

  /** A sentence for operators. */
  public String describe(String detail) {
    return sentence.formatted(detail);
  }
}
