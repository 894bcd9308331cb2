package heartbeat4j.director.health;

import static heartbeat4j.core.Invariants.check;

import heartbeat4j.core.Moment;
import heartbeat4j.director.model.RealServer;

/**
 * A weight that an operator has set for a real server, in every service that it belongs to.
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
