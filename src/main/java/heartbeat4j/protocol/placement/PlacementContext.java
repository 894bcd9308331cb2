package heartbeat4j.core.placement;

import heartbeat4j.core.groups.FailbackSchedule;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.voting.Voting;

/** The collaborators that the placements of all bundles share. */
public record PlacementContext(
        Voting voting, HealthComparison health, FailbackSchedule failbackSchedule, Outbox outbox) {
    public Ranking ranking() {
        return new Ranking(voting.electorate(), voting.eligibility());
    }
}
