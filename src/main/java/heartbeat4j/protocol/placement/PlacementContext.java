package heartbeat4j.protocol.placement;

import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.resources.FailbackSchedule;
import heartbeat4j.protocol.safety.voting.Voting;

/** The collaborators that the placements of all bundles share. */
public record PlacementContext(
    Voting voting, HealthComparison health, FailbackSchedule failbackSchedule, Outbox outbox) {
  public Ranking ranking() {
    return new Ranking(voting.electorate(), voting.eligibility());
  }
}
