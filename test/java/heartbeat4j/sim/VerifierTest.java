package heartbeat4j.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.auth.Method;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.GroupMoves;
import heartbeat4j.core.policy.Timing;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Verb;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Tests which scripted histories the verifier rejects and which it accepts. */
class VerifierTest {
    private static final Timing TIMING =
            new Timing(
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(4),
                    Duration.ofSeconds(8),
                    Duration.ofSeconds(8),
                    Duration.ofMillis(250));
    private static final Group WEB = World.group("alice", "web");

    private World world = world(0);
    private Machine alice;
    private Machine bob;
    private Machine carol;
    private long beats;

    private static World world(int witnesses) {
        ClusterSetup cast =
                new ClusterSetup(
                        Collections.nCopies(3, NodeProgram.Kind.PUPPET),
                        Collections.nCopies(3, Failback.ON),
                        witnesses,
                        true,
                        GroupMoves.TOGETHER);
        return new World(
                new Random(1),
                Faults.NONE,
                TIMING,
                cast,
                List.of(WEB),
                Sabotage.NONE,
                Method.CRC,
                World.UNREAD);
    }

    @BeforeEach
    void allAreUpAndAliceRunsTheGroup() {
        begin(world);
        acquires(alice);
    }

    private void begin(World begun) {
        world = begun;
        alice = world.machines().get(0);
        bob = world.machines().get(1);
        carol = world.machines().get(2);
        world.machines().forEach(Machine::start);
        passes(1, alice, bob, carol);
    }

    // ---- one owner ----

    @Test
    void deadOwnersGroupMoves() {
        alice.powerCut();
        passes(9, bob, carol);

        assertDoesNotThrow(() -> acquires(bob));
    }

    @Test
    void startWhileTheOwnerIsReachableFails() {
        passes(2, alice, bob, carol);

        found("while it is active on alice", () -> acquires(bob));
    }

    /** The owner has lost its majority and does not give way. */
    @Test
    void startWhileAnUnreachableOwnerKeepsRunningFails() {
        passes(9, bob, carol);

        found("while it is active on alice", () -> acquires(bob));
    }

    @Test
    void startWhileAnUnreachableOwnerIsStillStoppingPasses() {
        launches(alice, Verb.STOP);
        passes(9, bob, carol);
        world.verifier().sent(alice, ++beats);

        assertDoesNotThrow(() -> acquires(bob));
    }

    @Test
    void startJustAfterTheOwnersStopBeganFails() {
        passes(7, bob, carol);
        launches(alice, Verb.STOP);
        passes(2, bob, carol);
        world.verifier().sent(alice, ++beats);

        found("while it is active on alice", () -> acquires(bob));
    }

    @Test
    void startWhileAStoppingOwnerSendsNoHeartbeatsFails() {
        launches(alice, Verb.STOP);
        passes(9, bob, carol);

        found("while it is active on alice", () -> acquires(bob));
    }

    @Test
    void withAFenceDeviceStartWhileTheOwnerHangsFails() {
        world.installFences(
                SimulatedFences.Quality.drawn(new Random(1), Time.SECOND), new Random(1));
        alice.freeze();
        passes(9, bob, carol);

        found("row FENCING", () -> acquires(bob));
    }

    @Test
    void withAWatchdogStartWhileTheOwnerHangsFails() {
        world.setSelfFence(true);
        alice.pause();
        passes(9, bob, carol);

        found("row WATCHDOG", () -> acquires(bob));
    }

    @Test
    void startOfTheSameResourceInARenamedGroupFails() {
        Group renamed = World.group("alice", "mail", "web");
        bob.reload(List.of(renamed));

        found(
                "bob starts web",
                () ->
                        world.verifier()
                                .launched(
                                        bob,
                                        renamed.name(),
                                        new ResourceSlot(renamed, 1),
                                        Verb.START,
                                        true));
    }

    @Test
    void overlapThatOutlastsItsCauseFails() {
        alice.pause();
        passes(9, bob, carol);
        acquires(bob);
        alice.resume();

        found("neither stops it", () -> passes(20, alice, bob, carol));
    }

    @Test
    void startWhileTheOwnerIsStalledPasses() {
        alice.pause();
        passes(9, bob, carol);

        assertDoesNotThrow(() -> acquires(bob));
    }

    /** The daemon resumed within deadtime, and mistook its queued packets for fresh ones. */
    @Test
    void startAfterAStalledOwnerHasResumedFails() {
        alice.pause();
        passes(4, bob, carol);
        alice.resume();
        passes(5, bob, carol);

        found("while it is active on alice", () -> acquires(bob));
    }

    @Test
    void startWhileACrashedDaemonsResourceRunsPasses() {
        alice.crashDaemon();
        passes(6, bob, carol);
        alice.start();
        passes(3, bob, carol);

        assertDoesNotThrow(() -> acquires(bob));
    }

    @Test
    void startWhileARestartedOwnerIsReachableFails() {
        alice.crashDaemon();
        passes(3, bob, carol);
        alice.start();
        passes(2, alice, bob, carol);

        found("while it is active on alice", () -> acquires(bob));
    }

    // ---- majorities ----

    @Test
    void startWithoutAMajorityFails() {
        alice.powerCut();
        passes(11, bob);

        found("has heard only 0 of 2", () -> acquires(bob));
    }

    @Test
    void restartedNodeWithoutHeartbeatsHasNoMajority() {
        alice.powerCut();
        passes(3, bob, carol);
        bob.crashDaemon();
        bob.start();

        found("has heard only 0 of 2", () -> acquires(bob));
    }

    @Test
    void ownerThatKeepsItsGroupsWithoutAMajorityFails() {
        passes(11, bob, carol);

        found("alice keeps web", () -> world.verifier().audit());
    }

    @Test
    void ownerThatStopsAfterLosingItsMajorityPasses() {
        passes(5, bob, carol);
        launches(alice, Verb.STOP);
        passes(6, bob, carol);

        assertDoesNotThrow(() -> world.verifier().audit());
    }

    @Test
    void startOnAWitnessFails() {
        begin(world(1));

        found("carol is a witness", () -> acquires(carol));
    }

    // ---- helpers ----

    /** Advances time; the given machines exchange a heartbeat every second. */
    private void passes(int seconds, Machine... together) {
        for (int i = 0; i < seconds; i++) {
            world.agenda().runUntil(world.now() + Time.SECOND);
            for (Machine from : together) {
                beats++;
                for (Machine to : together) {
                    if (to != from) {
                        world.verifier().heard(to, from.index(), beats);
                    }
                }
            }
        }
    }

    private void acquires(Machine machine) {
        launches(machine, Verb.STATUS);
        ends(machine);
        launches(machine, Verb.START);
        machine.scripts().repair(WEB.name());
        ends(machine);
    }

    private void launches(Machine machine, Verb verb) {
        world.verifier().launched(machine, WEB.name(), new ResourceSlot(WEB, 0), verb, true);
    }

    private void ends(Machine machine) {
        world.verifier().attention().ended(machine, new GroupName("web"));
    }

    private static void found(String words, Runnable what) {
        Violation violation = assertThrows(Violation.class, what::run);
        assertTrue(violation.getMessage().contains(words), violation.getMessage());
    }
}
