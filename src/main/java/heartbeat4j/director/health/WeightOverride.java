package heartbeat4j.director.health;

import static heartbeat4j.core.Invariants.check;

import heartbeat4j.core.Moment;
import heartbeat4j.director.model.RealServer;

/**
 * What an operator has said about a server; it holds in every service that the server belongs to.
 *
 * @param weight instead of that in the file; 0 drains it: what is open goes on, nothing new comes
 * @param until then the file counts again
 */
public record WeightOverride(int weight, Moment until) {
    public WeightOverride {
        check(weight >= 0 && weight <= RealServer.WEIGHT_MAX, "weight %d", weight);
    }

    public boolean drains() {
        return weight == 0;
    }
}
