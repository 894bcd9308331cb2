package heartbeat4j.core.ownership;

import static heartbeat4j.core.Fixture.ALICE;
import static heartbeat4j.core.Fixture.ETH0;
import static heartbeat4j.core.Fixture.OURS;
import static heartbeat4j.core.Fixture.OUR_UUID;
import static heartbeat4j.core.Fixture.START;
import static heartbeat4j.core.Fixture.THEIRS;
import static heartbeat4j.core.Fixture.seconds;

import heartbeat4j.core.Fixture;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.ConfigConsistency;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Membership;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.StallDetector;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.ConfigDigest;
import heartbeat4j.core.message.HealthPenalty;
import heartbeat4j.core.message.HealthReport;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Outbox;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The parts of alice's rule book, whose peers say what a test tells them to. */
final class Chamber {
    final Outbox outbox = new Outbox();
    final StallDetector pulse = new StallDetector(START);
    final Map<GroupName, Candidacy> candidacies = new LinkedHashMap<>();
    final Transmitter transmitter;
    final Electorate electorate;
    final Voter voter;
    Moment now = START;
    ConfigDigest files;
    private final Membership membership;
    private final ConfigConsistency consistency;
    private long sequence;

    Chamber(Policy policy) {
        transmitter = new Transmitter(policy, OUR_UUID, OURS, outbox);
        membership =
                new Membership(policy, transmitter, outbox, now, Duration.ZERO, new TreeMap<>());
        consistency = new ConfigConsistency(policy, membership.peers(), OURS);
        ResourceTable resources = new ResourceTable(policy, List.of(), consistency, outbox);
        resources.settle(now);
        resources.finished(now, Fixture.runs(outbox.drain()).stream().map(Fixture::ended).toList());
        resources.settle(now);
        files = consistency.report(resources);
        LocalCondition condition =
                LocalCondition.of(
                        now,
                        policy,
                        pulse.health(),
                        membership.peers(),
                        resources,
                        transmitter,
                        outbox);
        electorate =
                new Electorate(policy, membership.peers(), consistency, transmitter, condition);
        electorate.updateSelf(true);
        voter = new Voter(electorate, now);
        for (Bundle bundle : Bundle.of(policy, policy.groups())) {
            candidacies.put(
                    bundle.name(), new Candidacy(now, bundle, electorate, resources, outbox));
        }
    }

    static OwnershipReport.Entry word(GroupName group, Stance stance, NodeName vote) {
        return new OwnershipReport.Entry(group, stance, Optional.of(vote), Optional.empty());
    }

    /** That node answers a heartbeat that alice sends now; it is ready, and patient for 8 s. */
    void says(NodeName node, OwnershipReport.Entry... words) {
        says(node, 0, words);
    }

    /** The same with so many points against it. */
    void says(NodeName node, int points, OwnershipReport.Entry... words) {
        transmitter.beat(now, Fixture.status(Peer.ACTIVE));
        List<OwnershipReport.Echo> heard =
                List.of(new OwnershipReport.Echo(ALICE, OURS, transmitter.lastSent()));
        HealthReport fitness =
                new HealthReport(
                        0,
                        Holdings.NONE,
                        Optional.empty(),
                        new HealthPenalty(points, new TreeMap<>()),
                        HealthReport.HEALTHY.undecided());
        Message message =
                new Message(
                        Fixture.header(node, THEIRS, ++sequence, Optional.empty()),
                        Fixture.status(Peer.ACTIVE).withHealth(fitness).withFiles(files),
                        List.of());
        membership.arrived(now, message, ETH0);
        consistency.received(peer(node).peer(), message);
        peer(node)
                .applyReport(
                        sequence,
                        new OwnershipReport(true, true, seconds(8), heard, List.of(words)),
                        ALICE,
                        transmitter);
        electorate.updateSelf(true);
    }

    PeerOwnershipState peer(NodeName node) {
        return electorate.member(node).orElseThrow();
    }

    /** Who is silent for 5 s is dead. */
    void pass(Duration time) {
        now = now.plus(time);
        membership.evaluate(now, pulse);
    }
}
