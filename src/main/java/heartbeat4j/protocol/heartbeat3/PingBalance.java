package heartbeat4j.protocol.heartbeat3;

/** How this node's count of reachable ping nodes compares with the peer's reported count. */
enum PingBalance {
  UNKNOWN(" has not reported its count"),
  WE_REACH_MORE(" reaches fewer"),
  SAME(" reaches the same number"),
  WE_REACH_FEWER(" reaches more");

  private final String peerDescription;

  PingBalance(String peerDescription) {
    this.peerDescription = peerDescription;
  }

  /** What follows the other node's name in a sentence. */
  String peerDescription() {
    return peerDescription;
  }
}
