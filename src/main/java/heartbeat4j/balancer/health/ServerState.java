package heartbeat4j.balancer.health;

import heartbeat4j.balancer.model.RealServer;

/** The health state of one real server. */
public enum ServerState {
  /** Not checked yet; gets no new connections. */
  UNKNOWN,
  IN,
  OUT;

  /** The first result decides; a later change needs {@code rise} or {@code fall} in a row. */
  ServerState nextState(Streak streak, RealServer server) {
    if (streak.last().healthy()) {
      return this == UNKNOWN || streak.count() >= server.rise() ? IN : this;
    }
    return this == UNKNOWN || streak.count() >= server.fall() ? OUT : this;
  }
}
