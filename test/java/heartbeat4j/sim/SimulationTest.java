package heartbeat4j.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.core.policy.GroupMoves;

import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.LongStream;

/** Runs the fault simulation with regression seeds, fixed seeds and, on request, new ones. */
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
@Timeout(value = 30, unit = TimeUnit.MINUTES) // its methods share the CPUs
class SimulationTest {
    private static final long ALL_KINDS_FROM = 10_000_000;

    /** The rows of the guarantee table that exclude two owners whenever an owner falls silent. */
    private static final List<Row> SAFE_ROWS = List.of(Row.FENCING, Row.WATCHDOG);

    /** Regression seeds, each with the failure that it once exposed; never remove one. */
    private static final long[] KEPT = {
        721, // took groups on the report of a node that had long received nothing from it
        2024368060894L, // shut down before it knew what it ran, and was taken for Heartbeat 3
        1404776225239L, // forgot a group that a former daemon had left to a lying status
        2245, // retried a failed group just taken by a peer that received no heartbeats
        2598, // the verifier missed a heartbeat that a replay had delivered first
        2641, // started a group before the restarted peer had reported what was left running
        2760, // a reordered request was refused, so failback was delayed again and again
        1501, // the verifier missed a heartbeat that was repeated on request
        10285, // the simulated machine lost the end of a script while its daemon was paused
        10783, // retransmissions to its previous generation ended a handover too early
        12870, // the verifier took two owners for agreement
        13377, // the late "done" of one hand-over ended the next
        14478, // as 10783, with both nodes asked to hand over at once
        15465, // as 10783, after a power cut
        10363, // a refusal overtook "done", which was then ignored for good
        10735, // as 10363
        11365, // as 10363
        12395, // as 10363
        13008, // as 10363
        14556, // as 10363
        71535296448187L, // requested "done" forty times during a one-way cut, then gave up
        1_000000007900093L, // a Heartbeat heard "in flux" after "stable", and waited for ever
        1_000000007900325L, // the verifier blamed us for a Heartbeat's takeover in legacy mode
        1_000000007900337L, // busy loop while it released all groups
        71535296446415L, // skipped fencing too early, so a group ran on both nodes
        1_000000000700232L, // the verifier blamed us for a report that was overtaken on its way
        71535296448397L, // as 71535296446415
        2_000000000000017L, // a leaving node forgot who had to be fenced, and cast a vote
        2_000000000010244L, // got a report on the end of an older generation, and waited for ever
        2_020415254174814L, // reported a fencing result after it had finally stopped sending
        14035487245105L, // the verifier took a short stall in progress for a long one
        -14035487247483L, // the simulator took many requests for a busy loop
        -141945081956355L, // the verifier expected the fence order despite poor reception
        -500_000000000039L, // a failback that waited for ping nodes went on when both had lost them
        14035487247516L, // forgot what a start script had begun when its address went
        213873999575594L, // fenced early by a peer that should have awaited its restart
        83509419207182L, // an old heartbeat, replayed, counted as being in touch with the sender
        83509419209277L, // as 83509419207182
        -125335799710727L, // as 83509419207182
        -83509419213111L, // the verifier asked a dead daemon to drop an address after a suspend
        -1000000023691L, // took over from a node whose first heartbeat after a cut was overtaken
        1000000024186L, // retried a failed start while isolated
        -1000000008191L, // mutual fencing: each expected the other to time out later
        1000000039956L, // as -1000000008191
        -2000000022739L, // a failback that waited went on when the other had lost its ping nodes
        2003200000009705L, // busy loop when a timer of a failed group had expired
        2003200000002890L, // the verifier took for settled what a node had yet to give up
        2003200000008614L, // as 2003200000002890
        2003200000004643L, // as 2182306617752762, after an adoption
        2182306617752762L, // the verifier took a repair for a new takeover
        2182306617755742L, // the verifier took a replayed heartbeat for a sign of life
        2003200000000113L, // trusted an old heartbeat that came late, and fenced nobody
        2000000000130910L, // as 2003200000000113, when another node had heard it
        2000000000131454L, // took a group back after a failed handover, and waited for ever
        4000000000000017L, // without quorum, did not fence a node that had since taken a group
        202496194585521L, // the verifier took a heartbeat sent once more for a sign of life
        -700069L, // held a failback for ever when the other's new count of ping nodes was overtaken
        93, // the verifier took an address on a dead interface for reachable
        1798159129008L, // took an address that it had waited for, and given up meanwhile
        1798159130414L, // as 1798159129008, after a suspend
        4002615505738493L, // a witness claimed a group that a lying status reported as running
        4002615506543631L, // the verifier wanted a lone witness to know who is off
        1001798161664028L, // busy loop when a failed, contested group was due for a retry
        1001798161662542L, // the verifier blamed us for half a group that a Heartbeat left
        -1798161781551L, // with auto_failback legacy it kept an address on a dead interface
        -1798162163439L, // the verifier did not wait for an empty resource set to move
        3000040867328698L, // the verifier took a failback after a failed start for a needless move
        1001798162733015L, // a Heartbeat agreed to a cancelled hand-over, and waited for an hour
        1001798161663754L, // as 1001798162733015, and it held nothing
        1001798160141226L, // as 1001798162733015, and its reply was lost
        1001798162733428L, // as 1001798162733015, but it was the one that gave
        1001798169595529L, // as 1001798162733015; it held nothing, and its reply was lost
        1001798170472509L, // as 1001798162733015; its reply was reordered
        1001798170651428L, // as 1001798169595529; the request was given up before its death
        1001798162731440L, // the verifier blamed us when a Heartbeat started what it had given
        1001798160141072L, // as 1001798162731440, when it stopped
        1001798169594596L, // as 1001798162731440, queued during the hand-over
        1001798170883627L, // as 1001798162731440, by its mach_down
        1001798169594871L, // as 1000000007900325, just as it declared its peer dead
        1001798169595321L, // the verifier blamed us for a takeover from our previous daemon
        1001798169597009L, // the verifier blamed us when its mach_down ended in a failback
        1001798170475163L, // the verifier took Heartbeat's status call for a takeover
        1001798170660244L, // the verifier checked reports to a Heartbeat that was stopping
        1001798170880763L, // took a group on a Heartbeat's report while a later one was missing
        1001798170886123L, // as 1001798170880763, and gave one up
        1001798170883371L, // left a group to a Heartbeat that only counted it as its own
        1001798170880372L, // a Heartbeat had not heard the one report, and stayed in transition
        1001798171127755L, // called itself settled while it was about to give up everything
        1001798171135250L, // the verifier missed a Heartbeat's verdict on our former daemon
        6001798171970269L, // retried a start while a peer behind a one-way cut ran the group
        6001798171970400L, // took an earlier release's failed start for an operator command
        4002615524488518L, // without quorum, trusted the fencing of a node that had returned
        1001798174229536L, // the verifier minded that a Heartbeat dropped an overtaken packet
        1001798174827875L, // as 1001798174229536, an ack for its previous generation
        1001798174830640L, // the verifier looked at the very moment of a failback that was held
        1001798175384909L, // as 1001798170880763, when a failed start was tried again
        8000000000000034L, // an isolated owner sent no heartbeats during a slow stop
        8000000000000172L, // the rollback of one line stopped a disk that another line used
        8000000007500114L, // as 8000000000000172, with an address
        8000000007500118L, // started a disk that a reload had split from a line on another node
        8000000007500184L, // with different files, both nodes of a pair fenced first
        8000000007500364L, // after a stall it retransmitted a heartbeat that claimed its groups
        8000003750000112L, // a reload started the resource of a peer that was yet to be fenced
        8000004500000730L, // after a VM pause and a reload, neither of two owners yielded
        8000004500000798L, // never retried an added resource whose start and stop had failed
        8000004500000989L, // a renamed group ran on for a vote timeout after quorum was lost
        8000004500001458L, // went on with a start although the returned peer still had the disk
        8000004500002211L, // as 8000004500001458, with a shared disk
        8000004500002720L, // did not restart a shared service that another group had stopped
        8000004500002724L, // a lost address counted as started after a reload had moved it
        8000004500002731L, // requested a move while giving up everything after a stall
        8000004500003457L, // started a resource that a reload had moved into its group elsewhere
        8000004500003675L, // the verifier expected a lease to expire during a VM pause
        1500000990, // a waiting start took an address although its previous owner had returned
        8000004500008062L, // a reload listed one address twice in a running group
        8000004500008407L, // monitored by the positions of a line that had changed since
        8000004500008664L, // began a start in the step between a peer's death and its fencing
        -1500002823, // held a failback for ever after both nodes had regained their ping nodes
        8000004500010703L, // the verifier expected rest before a move with a time limit was over
        8000004500011537L, // a witness took a new line whose first status call had timed out
        8000004500012160L, // the order of two lines with one address decided who was preferred
        8001348668894316L, // added a resource on top of one that may never have been started
        8001348669379439L, // sent a heartbeat of its old generation after one of the new
        6000449556460061L, // as 8001348669379439
        8001348669379059L, // the verifier expected a notification for a line of another file
        8001348669380180L, // the verifier took a VM pause within a suspend for noticeable
        8001348670060368L, // fenced a node as dead that had returned and asked to be fenced
        8001348670060636L, // without quorum, two restarted nodes each believed the other fenced
        8001348670060745L, // a lost address of unknown status still counted as started
        8001348670061507L, // the hanging start of a renamed group was not aborted
        9148744261639968L, // a fenced pair's owner withdrew its claim, then retried its start
        9148744261639643L, // a pending start went on while the returned peer stopped the address
        9148744261637585L, // tied lines of two nodes did not fail back to the second one
        12155374745064135L, // a second line added the address of a dead interface again
        12421967143187976L, // addresses added on both sides of a script were started together
        13670219194444350L, // a restarted owner lost quorum and kept its group
        11635120036450179L, // a VM pause before a stall prolongs the lease
        11635120036452435L, // a stopping group missed that another one removed its address
        11635120036454620L, // quorum off: a found group was kept against a peer's vote
        13457742760880596L, // a cut-off group waits for another line's start of a shared service
        13457742760882247L, // a starting daemon kept what its peer had taken over
        1727374354520324L, // a restarted Heartbeat 3 was sent the hand-overs of its past again
        10971544749777892L, // a group went on starting while another one removed its address
        11440320508370637L, // the same, when that stop was a retry
        1003499691218976412L, // a probe after maintenance ran on a node that had left
        1003499691218976466L, // a node rejoined while such a probe ran
        1002846949099768234L, // a setting could not be ended after a reload changed its target
        10091092056293611L, // a stop waited for another line's hung start of a shared service
        14152073096102028L, // the check for a settled cluster fell into a failback that was due
    };

    private static final int FIXED = share(300);
    private static final int FIXED_WITH_PINGS = share(100);
    private static final int FIXED_MIXED = share(150);
    private static final int FIXED_COUNCILS = share(24);
    private static final int FIXED_WATCHED_COUNCILS = share(8);
    private static final int FIXED_WITHOUT_QUORUM = share(12);
    private static final int FIXED_SIDES = share(60);
    private static final int FIXED_MANY_GROUPS = share(12);
    private static final int FIXED_EXCHANGED = share(60);
    private static final int FIXED_ALL_KINDS = share(800);

    /** CI runs all fixed seeds; a local run, which must be short, runs the first tenth. */
    private static int share(int seeds) {
        return "true".equals(System.getenv("CI")) ? seeds : Math.ceilDiv(seeds, 10);
    }

    @Test
    @EnabledIfSystemProperty(named = "sim.seed", matches = "-?\\d+")
    void oneSeedIsReplayedWithItsTranscript() {
        long seed = Long.getLong("sim.seed");
        GroupMoves moves =
                Boolean.getBoolean("sim.sides")
                        ? GroupMoves.AS_HEARTBEAT
                        : ClusterSetup.moves(seed);
        Simulation.Report report = Simulation.run(seed, moves, Sabotage.NONE, System.out::println);

        assertEquals(Optional.empty(), report.failure(), report::replayLine);
    }

    @Test
    @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void regressionSeedsPass() {
        assertEquals(List.of(), Campaign.failures(LongStream.of(KEPT)));
    }

    @Test
    @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void fixedSeedsPass() {
        assertEquals(List.of(), Campaign.failures(LongStream.rangeClosed(1, FIXED)));
    }

    /** Most regression seeds arose with the Heartbeat 3 protocol, so pairs run with it too. */
    @Test
    @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void regressionSeedsOfPairsPassWithTheHeartbeat3Protocol() {
        LongStream pairs = LongStream.of(KEPT).filter(seed -> !ClusterSetup.isCouncil(seed));
        Function<Long, Simulation.Report> run =
                seed -> Simulation.run(seed, GroupMoves.AS_HEARTBEAT, Sabotage.NONE, World.UNREAD);
        List<String> failures =
                Campaign.runAll(pairs, run).stream()
                        .filter(report -> report.failure().isPresent())
                        .map(report -> report.replayLine() + " -Dsim.sides=true")
                        .toList();

        assertEquals(List.of(), failures);
    }

    /** These use the compact ownership report, and spread the groups of a dead node. */
    @Test
    @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void fixedSeedsWithManyGroupsPass() {
        LongStream seeds = LongStream.range(0, FIXED_MANY_GROUPS);

        assertEquals(
                List.of(),
                Campaign.failures(seeds.map(seed -> ClusterSetup.MANY_GROUPS_FROM + seed)));
    }

    /** Negative seeds have ping nodes. */
    @Test
    @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void fixedSeedsWithPingNodesPass() {
        assertEquals(List.of(), Campaign.failures(LongStream.range(-FIXED_WITH_PINGS, 0)));
    }

    /** One node is a Heartbeat 3.0.6, by turns the first and the second. */
    @Test
    @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void fixedSeedsWithAHeartbeat3PeerPass() {
        LongStream seeds = LongStream.rangeClosed(1, FIXED_MIXED);

        assertEquals(
                List.of(), Campaign.failures(seeds.map(seed -> ClusterSetup.MIXED_FROM + seed)));
    }

    /** Three nodes and more, and two with a witness. */
    @Test
    @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void fixedSeedsOfMoreThanTwoNodesPass() {
        LongStream seeds = LongStream.range(0, FIXED_COUNCILS);

        assertEquals(
                List.of(), Campaign.failures(seeds.map(seed -> ClusterSetup.COUNCIL_FROM + seed)));
    }

    /** These have ping nodes too, and an operator moves a group after healing. */
    @Test
    @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void fixedSeedsOfMoreThanTwoNodesWithPingNodesPass() {
        LongStream seeds = LongStream.range(0, FIXED_WATCHED_COUNCILS);

        assertEquals(
                List.of(),
                Campaign.failures(seeds.map(seed -> ClusterSetup.WATCHED_COUNCIL_FROM + seed)));
    }

    /** With {@code quorum off}, the surviving nodes run everything. */
    @Test
    @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void fixedSeedsWithoutQuorumPass() {
        LongStream seeds = LongStream.range(0, FIXED_WITHOUT_QUORUM);

        assertEquals(
                List.of(),
                Campaign.failures(seeds.map(seed -> ClusterSetup.QUORUM_OFF_FROM + seed)));
    }

    /** Pairs of earlier releases, which move whole resource sets only. */
    @Test
    @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void fixedSeedsOfEarlierReleasesPass() {
        LongStream seeds = LongStream.range(0, FIXED_SIDES);

        assertEquals(
                List.of(), Campaign.failures(seeds.map(seed -> ClusterSetup.SIDES_FROM + seed)));
    }

    /** Pairs whose nodes are upgraded from such a release and downgraded again. */
    @Test
    @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void fixedSeedsWithUpgradesAndDowngradesPass() {
        LongStream seeds = LongStream.range(0, FIXED_EXCHANGED);

        assertEquals(
                List.of(),
                Campaign.failures(seeds.map(seed -> ClusterSetup.EXCHANGED_FROM + seed)));
    }

    @Test
    @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void fixedSeedsOfAllKindsPass() {
        Campaign campaign = new Campaign(Optional.empty(), OptionalInt.empty(), false);

        assertEquals(List.of(), campaign.from(ALL_KINDS_FROM, FIXED_ALL_KINDS, Long.MAX_VALUE));
        for (Row row : SAFE_ROWS) {
            assertTrue(coverage(campaign, row).checked() > 0, "no owner fell silent in row " + row);
        }
        assertNothingExempt(campaign);
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS) // as long as was asked for
    @EnabledIf(value = "newSeedsRequested", disabledReason = "needs -Dsim.count or -Dsim.seconds")
    void newSeedsPass() {
        Integer nodes = Integer.getInteger("sim.nodes");
        Campaign campaign =
                new Campaign(
                        Optional.ofNullable(System.getProperty("sim.row"))
                                .map(row -> Row.valueOf(row.toUpperCase(Locale.ROOT))),
                        nodes == null ? OptionalInt.empty() : OptionalInt.of(nodes),
                        Boolean.getBoolean("sim.heartbeat"));

        List<String> failures =
                campaign.from(
                        Long.getLong("sim.first", System.currentTimeMillis()),
                        Long.getLong("sim.count", Long.MAX_VALUE),
                        Long.getLong("sim.seconds", Integer.MAX_VALUE) * Time.SECOND);

        assertEquals(List.of(), failures);
        assertNothingExempt(campaign);
    }

    static boolean newSeedsRequested() {
        return Long.getLong("sim.count") != null || Long.getLong("sim.seconds") != null;
    }

    private static void assertNothingExempt(Campaign campaign) {
        for (Row row : SAFE_ROWS) {
            Coverage coverage = coverage(campaign, row);
            assertEquals(0, coverage.exempt(), row + ": " + coverage);
        }
    }

    private static Coverage coverage(Campaign campaign, Row row) {
        return campaign.coverage().getOrDefault(row, Coverage.NONE);
    }
}
