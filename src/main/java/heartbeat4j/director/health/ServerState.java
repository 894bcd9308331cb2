package heartbeat4j.director.health;

import heartbeat4j.director.model.RealServer;

/** The health state of one real server. */
public enum ServerState {
    /** Nobody has looked yet, so it gets nothing. */
    UNKNOWN,
    IN,
    OUT;

    /** One that is out or unknown is in again after {@code rise} good answers. */
    ServerState after(Streak streak, RealServer server) {
        if (streak.last().good()) {
            return this == UNKNOWN || streak.count() >= server.rise() ? IN : this;
        }
        return this == UNKNOWN || streak.count() >= server.fall() ? OUT : this;
    }
}
