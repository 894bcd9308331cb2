package heartbeat4j.director.model;

import static heartbeat4j.core.Invariants.check;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A server behind a virtual service.
 *
 * @param weight its share of new connections; 0 means none
 * @param least below so many connections a full server gets new ones again
 * @param most a server with so many connections is full
 * @param look how it is found to be good
 * @param interval so often it is looked at
 * @param agent says how much the server wants to do
 * @param fall so many failed checks in a row take it out
 * @param rise so many good ones put it in again
 * @param quiescent when out it keeps its persistent clients' connections, with weight 0
 */
public record RealServer(
        Endpoint endpoint,
        ForwardingMethod forward,
        int weight,
        OptionalInt least,
        OptionalInt most,
        ServerCheck look,
        Optional<ServerCheck.Agent> agent,
        Duration interval,
        int fall,
        int rise,
        boolean quiescent) {
    public static final int WEIGHT_MAX = 65_535;

    public RealServer {
        check(weight >= 0 && weight <= WEIGHT_MAX, "weight %d", weight);
        check(fall > 0 && rise > 0, "fall %d, rise %d", fall, rise);
    }
}
