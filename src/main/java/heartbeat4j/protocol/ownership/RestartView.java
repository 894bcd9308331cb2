package heartbeat4j.protocol.ownership;

/** What decides whether the daemon may restart while its groups keep running. */
public interface RestartView extends PhaseView {
  /** Which of this node's heartbeats the live peers have acknowledged. */
  PeerAcknowledgements acknowledgements();

  RestartRules restartRules();
}
