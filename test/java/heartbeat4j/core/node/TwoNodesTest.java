package heartbeat4j.core.node;

import static heartbeat4j.core.Fixture.ETH0;
import static heartbeat4j.core.Fixture.OURS;
import static heartbeat4j.core.Fixture.OUR_UUID;
import static heartbeat4j.core.Fixture.START;
import static heartbeat4j.core.Fixture.THEIRS;
import static heartbeat4j.core.Fixture.fromBob;
import static heartbeat4j.core.Fixture.lines;
import static heartbeat4j.core.Fixture.millis;
import static heartbeat4j.core.Fixture.seconds;
import static heartbeat4j.core.Fixture.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.core.Fixture;
import heartbeat4j.core.Generation;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.ConfigChecksums;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.PreviousGeneration;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.ConfigDigest;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.GroupMoves;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.RequestId;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

class TwoNodesTest {
    private static final String ALONE = "Groups move independently.";
    private static final String TOGETHER = "The groups of a node move together.";
    private static final String OLD = "Groups move as with Heartbeat 3.";
    private static final ConfigDigest SPEAKS =
            new ConfigDigest(
                    new TreeMap<>(
                            Map.of(
                                    ConfigDigest.GROUPS,
                                    "x",
                                    ConfigDigest.MOVES,
                                    ConfigChecksums.sum(GroupMoves.ALONE.name()))),
                    Optional.empty());

    private final Policy policy = Fixture.policy(Failback.ON).with(GroupMoves.ALONE);
    private final Node node =
            new Node(START, policy, OUR_UUID, OURS, List.of(), PreviousGeneration.NONE);
    private final List<Action> actions = new ArrayList<>();
    private Moment now = START;

    private void step(Event event) {
        for (Action action : node.step(now, event)) {
            actions.add(action);
            if (action instanceof Action.RunScript job) {
                step(Fixture.ended(job));
            }
        }
    }

    private void hears(Generation life, long sequence, String state, ConfigDigest files) {
        now = now.plus(millis(10));
        Body beat = status(state).withFiles(files);
        step(new Event.MessageArrived(fromBob(life, sequence, beat), ETH0));
        step(new Event.TimePassed());
    }

    private List<String> said() {
        return lines(actions).stream().filter(List.of(ALONE, TOGETHER, OLD)::contains).toList();
    }

    private Optional<String> refusal() {
        RequestId request = new RequestId(7);
        Event.OperatorCommand move =
                new Event.OperatorCommand.Move(
                        new GroupName("ip"), NodeName.of("bob"), seconds(0), "a test");
        return node.step(now, new Event.CommandReceived(request, move)).stream()
                .filter(Action.Reply.class::isInstance)
                .map(action -> ((Action.Reply) action).text())
                .findFirst();
    }

    @Test
    void theOtherNodesHeartbeatsTellHowGroupsMoveInEachOfItsLives() {
        step(new Event.TimePassed());
        hears(THEIRS, 1, Peer.UP, ConfigDigest.NONE);
        assertEquals(List.of(OLD), said());
        assertTrue(refusal().orElseThrow().contains("move together: bob runs"), "refused");

        hears(new Generation(THEIRS.number() + 1), 1, Peer.UP, SPEAKS);
        assertEquals(List.of(OLD, ALONE), said());

        hears(new Generation(THEIRS.number() + 2), 1, Peer.UP, ConfigDigest.NONE);
        assertEquals(List.of(OLD, ALONE, OLD), said());
    }

    @Test
    void whoeverIsAloneSaysWhatEitherKindOfNodeUnderstands() {
        for (int beat = 0; beat < 40; beat++) {
            now = now.plus(seconds(1));
            step(new Event.TimePassed());
        }

        Body.Status last =
                Fixture.sent(actions).stream()
                        .filter(Body.Status.class::isInstance)
                        .map(Body.Status.class::cast)
                        .toList()
                        .getLast();
        assertEquals(Optional.of(Holdings.ALL), last.claim().map(Body.Claim::holdings));
        assertEquals(
                List.of(OwnershipReport.Stance.OWNING, OwnershipReport.Stance.OWNING),
                last.ownership().orElseThrow().entries().stream()
                        .map(OwnershipReport.Entry::stance)
                        .toList());
    }

    /** Both join when the switch between them does, but one of them is the first. */
    @Test
    void whatBelongsToANodeThatIsAboutToJoinIsLeftToIt() {
        step(new Event.TimePassed());
        OwnershipReport joins =
                new OwnershipReport(
                        false,
                        true,
                        seconds(10),
                        List.of(new OwnershipReport.Echo(NodeName.of("alice"), OURS, 1)),
                        List.of());
        Body.Status beat =
                new Body.Status(
                                Peer.UP,
                                OptionalLong.of(10_000),
                                true,
                                Optional.empty(),
                                Optional.of(joins))
                        .withFiles(SPEAKS);

        step(new Event.MessageArrived(fromBob(THEIRS, 1, beat), ETH0));
        now = now.plus(millis(10));
        step(new Event.TimePassed());

        assertEquals(
                List.of(new GroupName("ip::")),
                lastSaid().entries().stream().map(OwnershipReport.Entry::group).toList());
    }

    private OwnershipReport lastSaid() {
        return Fixture.sent(actions).stream()
                .filter(Body.Status.class::isInstance)
                .map(body -> ((Body.Status) body).ownership())
                .toList()
                .getLast()
                .orElseThrow();
    }

    @Test
    void aReloadThatWantsItOtherwiseIsFollowedAtOnce() {
        step(new Event.TimePassed());
        hears(THEIRS, 1, Peer.UP, SPEAKS);
        assertEquals(List.of(), said());

        step(new Event.PolicyChanged(policy.with(GroupMoves.TOGETHER)));
        assertEquals(List.of(TOGETHER), said());

        step(new Event.PolicyChanged(policy));
        assertEquals(List.of(TOGETHER, ALONE), said());
    }

    @Test
    void whileThePeerIsDeadTheRulesStayUntilItIsBack() {
        step(new Event.TimePassed());
        hears(THEIRS, 1, Peer.UP, SPEAKS);
        for (int beat = 0; beat < 6; beat++) {
            now = now.plus(seconds(1));
            step(new Event.TimePassed());
        }

        step(new Event.PolicyChanged(policy.with(GroupMoves.TOGETHER)));
        assertEquals(List.of(), said());

        hears(THEIRS, 2, Peer.UP, SPEAKS);
        assertEquals(List.of(TOGETHER), said());
    }
}
