package heartbeat4j.core.voting;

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
import heartbeat4j.core.ownership.BundleTable;
import heartbeat4j.core.ownership.LocalCondition;
import heartbeat4j.core.ownership.PhaseTracker;
import heartbeat4j.core.ownership.RuleContext;
import heartbeat4j.core.placement.PlacementFactory;
import heartbeat4j.core.placement.Ranking;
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
public final class Chamber {
    public final Outbox outbox = new Outbox();
    public final StallDetector pulse = new StallDetector(START);
    public final Map<GroupName, Candidacy> candidacies = new LinkedHashMap<>();
    public final Transmitter transmitter;
    final Electorate electorate;
    public final Voting voting;
    public final Ranking ranking;
    final Voter voter;
    public Moment now = START;
    public ConfigDigest files;
    private final Membership membership;
    private final ConfigConsistency consistency;
    private long sequence;

    public Chamber(Policy policy) {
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
        RuleContext context =
                new RuleContext(
                        transmitter,
                        outbox,
                        resources,
                        consistency,
                        condition,
                        new PhaseTracker(transmitter, resources, outbox),
                        PlacementFactory.STANDARD);
        BundleTable table =
                new BundleTable(policy, membership.peers(), context.placement(), context);
        voting = table.voting();
        ranking = table.placementContext().ranking();
        electorate = voting.electorate();
        electorate.updateSelf(true, HealthPenalty.NONE);
        voter = new Voter(electorate, now);
        table.candidacies().syncWithConfig(now, policy, new Phase.Init());
        candidacies.putAll(table.candidacies().byName());
    }

    public static OwnershipReport.Entry word(GroupName group, Stance stance, NodeName vote) {
        return new OwnershipReport.Entry(group, stance, Optional.of(vote), Optional.empty());
    }

    /** That node answers a heartbeat that alice sends now; it is ready, and patient for 8 s. */
    public void says(NodeName node, OwnershipReport.Entry... words) {
        says(node, 0, words);
    }

    /** The same with so many points against it. */
    public void says(NodeName node, int points, OwnershipReport.Entry... words) {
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
        electorate.updateSelf(true, HealthPenalty.NONE);
    }

    public PeerOwnershipState peer(NodeName node) {
        return electorate.member(node).orElseThrow();
    }

    /** Who is silent for 5 s is dead. */
    public void pass(Duration time) {
        now = now.plus(time);
        membership.evaluate(now, pulse);
    }
}
