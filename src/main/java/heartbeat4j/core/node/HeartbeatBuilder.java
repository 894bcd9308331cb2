package heartbeat4j.core.node;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.groups.Checks;
import heartbeat4j.core.groups.ConfigConsistency;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.groups.StopFailures;
import heartbeat4j.core.membership.Membership;
import heartbeat4j.core.message.AddressReport;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.FencingState;
import heartbeat4j.core.message.HealthReport;
import heartbeat4j.core.ownership.OwnCondition;
import heartbeat4j.core.ownership.OwnershipProtocol;
import heartbeat4j.core.policy.Policy;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/** Builds the content of this node's heartbeats. */
final class HeartbeatBuilder {
    private final Membership membership;
    private final OwnershipProtocol takeover;
    private final OwnCondition condition;
    private final StopFailures stopFailures;
    private final PlannedRestart restart;
    private final ConfigConsistency consistency;
    private final ResourceTable resources;
    private OptionalInt lease = OptionalInt.empty();

    HeartbeatBuilder(
            Membership membership,
            OwnershipProtocol takeover,
            OwnCondition condition,
            StopFailures stopFailures,
            PlannedRestart restart,
            ConfigConsistency consistency,
            ResourceTable resources) {
        this.membership = membership;
        this.takeover = takeover;
        this.condition = condition;
        this.stopFailures = stopFailures;
        this.restart = restart;
        this.consistency = consistency;
        this.resources = resources;
    }

    Body.Status heartbeat(Moment now, Policy policy, String state) {
        int health = condition.health().score();
        Duration deadtime = condition.health().deadtime(policy.timing().deadtime());
        Checks checks = condition.checks();
        HealthReport alone =
                new HealthReport(
                        health,
                        Holdings.NONE,
                        Optional.empty(),
                        checks.points(),
                        checks.undecided(now));
        Body.Status beat =
                restart.announce(
                        takeover.heartbeat(state, deadtime)
                                .withAddresses(
                                        new AddressReport(
                                                longer(lease, ordered(policy)), policy.asks()))
                                .withFitness(takeover.fitness(alone))
                                .withFence(
                                        new FencingState(
                                                policy.fence().isPresent(),
                                                stopFailures.wantsFence(),
                                                takeover.fences().words(),
                                                condition.selfFence().state()))
                                .withFiles(consistency.words(resources)));
        beat.deadtimeMillis()
                .ifPresent(millis -> takeover.fences().tells(now, Duration.ofMillis(millis)));
        return beat;
    }

    private OptionalInt ordered(Policy policy) {
        return policy.lease().seconds(policy.timing(), membership.asksForAddresses());
    }

    /** Records that a heartbeat was sent, which a lease renewal follows. */
    void sent(Policy policy) {
        lease = ordered(policy);
    }

    /** The previous lease stays in force until the renewal that follows this heartbeat. */
    private static OptionalInt longer(OptionalInt before, OptionalInt now) {
        return before.isPresent() && now.isPresent() && before.getAsInt() > now.getAsInt()
                ? before
                : now;
    }

    /** The lease to grant after the last heartbeat, which may have advertised a longer one. */
    OptionalInt lease() {
        return lease;
    }
}
