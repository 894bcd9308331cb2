package heartbeat4j.core.ownership;

import static heartbeat4j.core.Fixture.ALICE;
import static heartbeat4j.core.Fixture.ETH0;
import static heartbeat4j.core.Fixture.OURS;
import static heartbeat4j.core.Fixture.OUR_UUID;
import static heartbeat4j.core.Fixture.START;
import static heartbeat4j.core.Fixture.THEIRS;
import static heartbeat4j.core.Fixture.seconds;

import heartbeat4j.core.Files;
import heartbeat4j.core.Fitness;
import heartbeat4j.core.Fixture;
import heartbeat4j.core.GroupName;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Message;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.Outbox;
import heartbeat4j.core.Points;
import heartbeat4j.core.Policy;
import heartbeat4j.core.Voice;
import heartbeat4j.core.Voice.Stance;
import heartbeat4j.core.groups.Accord;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Membership;
import heartbeat4j.core.membership.OwnPulse;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.Transmitter;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The parts of alice's rule book, whose peers say what a test tells them to. */
final class Chamber {
    final Outbox outbox = new Outbox();
    final OwnPulse pulse = new OwnPulse(START);
    final Map<GroupName, Candidacy> candidacies = new LinkedHashMap<>();
    final Transmitter transmitter;
    final Electorate electorate;
    final Voter voter;
    Moment now = START;
    Files files;
    private final Membership membership;
    private final Accord accord;
    private long sequence;

    Chamber(Policy policy) {
        transmitter = new Transmitter(policy, OUR_UUID, OURS, outbox);
        membership =
                new Membership(policy, transmitter, outbox, now, Duration.ZERO, new TreeMap<>());
        accord = new Accord(policy, membership.peers(), OURS);
        ResourceTable resources = new ResourceTable(policy, List.of(), accord, outbox);
        resources.settle(now);
        resources.finished(now, Fixture.runs(outbox.drain()).stream().map(Fixture::ended).toList());
        resources.settle(now);
        files = accord.words(resources);
        OwnCondition condition =
                OwnCondition.of(now, policy, pulse.health(), membership.peers(), resources, outbox);
        electorate = new Electorate(policy, membership.peers(), accord, transmitter, condition);
        electorate.lookAtSelf(true);
        voter = new Voter(electorate, now);
        for (Bundle bundle : Bundle.of(policy, policy.groups())) {
            candidacies.put(
                    bundle.name(), new Candidacy(now, bundle, electorate, resources, outbox));
        }
    }

    static Voice.Word word(GroupName group, Stance stance, NodeName vote) {
        return new Voice.Word(group, stance, Optional.of(vote), Optional.empty());
    }

    /** That node answers a heartbeat that alice sends now; it is ready, and patient for 8 s. */
    void says(NodeName node, Voice.Word... words) {
        says(node, 0, words);
    }

    /** The same with so many points against it. */
    void says(NodeName node, int points, Voice.Word... words) {
        transmitter.beat(now, Fixture.status(Peer.ACTIVE));
        List<Voice.Echo> heard = List.of(new Voice.Echo(ALICE, OURS, transmitter.lastSent()));
        Fitness fitness =
                new Fitness(
                        0,
                        Holdings.NONE,
                        Optional.empty(),
                        new Points(points, new TreeMap<>()),
                        Fitness.WELL.undecided());
        Message message =
                new Message(
                        Fixture.header(node, THEIRS, ++sequence, Optional.empty()),
                        Fixture.status(Peer.ACTIVE).withFitness(fitness).withFiles(files),
                        List.of());
        membership.arrived(now, message, ETH0);
        accord.heard(peer(node).peer(), message);
        peer(node)
                .told(
                        sequence,
                        new Voice(true, true, seconds(8), heard, List.of(words)),
                        ALICE,
                        transmitter);
        electorate.lookAtSelf(true);
    }

    PeerVoice peer(NodeName node) {
        return electorate.member(node).orElseThrow();
    }

    /** Who is silent for 5 s is dead. */
    void pass(Duration time) {
        now = now.plus(time);
        membership.judge(now, pulse);
    }
}
