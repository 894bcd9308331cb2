package heartbeat4j.balancer.health;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.protocol.model.Moment;

/**
 * A weight that an operator has set for a real server, in every service that it belongs to.
 *
 * @param weight replaces the configured weight; 0 drains the server: existing connections continue,
 *     and it gets no new ones
 * @param until when the configured weight applies again
 */
public record WeightOverride(int weight, Moment until) {
  public WeightOverride {
    check(weight >= 0 && weight <= RealServer.WEIGHT_MAX, "weight %d", weight);
  }

  public boolean isDraining() {
    return weight == 0;
  }
}
