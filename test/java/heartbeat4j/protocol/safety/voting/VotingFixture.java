package heartbeat4j.protocol.safety.voting;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.ETH0;
import static heartbeat4j.protocol.model.Fixture.OUR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.OUR_UUID;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.THEIR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.seconds;

import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.StallDetector;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Acknowledgement;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.ownership.BundleTable;
import heartbeat4j.protocol.ownership.ConfigMismatches;
import heartbeat4j.protocol.ownership.LocalCondition;
import heartbeat4j.protocol.ownership.PhaseTracker;
import heartbeat4j.protocol.ownership.RuleContext;
import heartbeat4j.protocol.placement.PlacementFactory;
import heartbeat4j.protocol.placement.Ranking;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.safety.resourcechange.ConfigConsistency;
import heartbeat4j.protocol.safety.resourcechange.ResourceExclusion;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The components of alice's ownership protocol. The test supplies the reports of her peers. */
public final class VotingFixture {
  public final CurrentPolicy policy;
  public final Outbox outbox = new Outbox();
  public final StallDetector stallDetector = new StallDetector(START);
  public final Map<GroupName, Candidacy> candidacies = new LinkedHashMap<>();
  public final Transmitter transmitter;
  final Electorate electorate;
  public final Voting voting;
  public final Ranking ranking;
  final Voter voter;
  public Moment now = START;
  public ConfigDigest configDigest;
  private final Membership membership;
  private final ConfigConsistency consistency;
  private long sequence;

  public VotingFixture(Policy configured) {
    policy = new CurrentPolicy(configured);
    transmitter = new Transmitter(policy, OUR_UUID, OUR_GENERATION, outbox);
    membership = new Membership(policy, transmitter, outbox, now, Duration.ZERO, new TreeMap<>());
    consistency = new ConfigConsistency(policy, membership.peers());
    ResourceExclusion exclusion = new ResourceExclusion(consistency);
    ResourceTable resources = new ResourceTable(policy, List.of(), exclusion, outbox);
    resources.evaluate(now);
    resources.onScriptsFinished(
        now,
        Fixture.scriptRuns(outbox.drainActions()).stream().map(Fixture::scriptSucceeded).toList());
    resources.evaluate(now);
    configDigest = exclusion.buildHeartbeatDigest(resources);
    LocalCondition condition =
        LocalCondition.of(
            now,
            policy,
            stallDetector.localHealth(),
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
            new ConfigMismatches(consistency),
            condition,
            new PhaseTracker(transmitter, resources, outbox),
            PlacementFactory.STANDARD);
    BundleTable table =
        new BundleTable(policy, membership.peers(), context.placementFactory(), context);
    voting = table.voting();
    ranking = table.placementContext().ranking();
    electorate = voting.electorate();
    electorate.updateLocalView(true, HealthPenalty.NONE);
    voter = new Voter(electorate, now);
    table.candidacies().syncWithConfig(now, configured, new Phase.Init());
    candidacies.putAll(table.candidacies().byName());
  }

  public static OwnershipReport.Entry entry(GroupName group, Stance stance, NodeName vote) {
    return new OwnershipReport.Entry(group, stance, Optional.of(vote), Optional.empty());
  }

  /**
   * Sends a heartbeat from alice and delivers the node's report, which acknowledges it. The node is
   * ready and has a vote timeout of 8 s.
   */
  public void receiveReport(NodeName node, OwnershipReport.Entry... entries) {
    receiveReport(node, 0, entries);
  }

  /** Delivers such a report from a node that has the given health penalty. */
  public void receiveReport(NodeName node, int penalty, OwnershipReport.Entry... entries) {
    transmitter.sendHeartbeat(now, Fixture.status(Peer.ACTIVE));
    List<OwnershipReport.Echo> echoes =
        List.of(new OwnershipReport.Echo(ALICE, OUR_GENERATION, transmitter.lastSentSequence()));
    HealthReport health =
        new HealthReport(
            0,
            Holdings.NONE,
            Optional.empty(),
            new HealthPenalty(penalty, new TreeMap<>()),
            HealthReport.HEALTHY.undecided());
    Message message =
        new Message(
            Fixture.header(node, THEIR_GENERATION, ++sequence, Optional.empty()),
            Fixture.status(Peer.ACTIVE).withHealth(health).withConfigDigest(configDigest),
            List.of());
    membership.receive(now, message, ETH0);
    OwnershipReport report = new OwnershipReport(true, true, seconds(8), echoes, List.of(entries));
    consistency.onMessage(peer(node).peer(), message, Acknowledgement.NONE);
    Body heartbeat = Fixture.status(Peer.ACTIVE).withOwnership(report);
    peer(node)
        .applyReport(
            sequence, report, Acknowledgement.in(heartbeat, ALICE, OUR_GENERATION), transmitter);
    electorate.updateLocalView(true, HealthPenalty.NONE);
  }

  public PeerOwnershipState peer(NodeName node) {
    return electorate.findPeer(node).orElseThrow();
  }

  /** Advances time and declares peers dead that have been silent for the deadtime of 5 s. */
  public void advance(Duration time) {
    now = now.plus(time);
    membership.detectFailures(now, stallDetector);
  }
}
