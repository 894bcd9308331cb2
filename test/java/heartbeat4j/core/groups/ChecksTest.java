package heartbeat4j.core.groups;

import static heartbeat4j.core.Fixture.MAIL;
import static heartbeat4j.core.Fixture.START;
import static heartbeat4j.core.Fixture.WEB;
import static heartbeat4j.core.Fixture.after;
import static heartbeat4j.core.Fixture.seconds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.core.CheckName;
import heartbeat4j.core.Fixture;
import heartbeat4j.core.message.HealthPenalty;
import heartbeat4j.core.policy.Check;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.HealthRules;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.Outbox;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

class ChecksTest {
    private static final CheckName NGINX = new CheckName("chk_nginx");
    private static final CheckName DISK = new CheckName("disk");

    private final Outbox outbox = new Outbox();
    private final ResourceTable resources =
            new ResourceTable(
                    Fixture.policy(Failback.ON),
                    List.of(),
                    new ConfigConsistency(Fixture.policy(Failback.ON), List.of(), Fixture.OURS),
                    outbox);

    private Checks board(Check... checks) {
        return new Checks(START, rules(checks), resources, outbox);
    }

    private static HealthRules rules(Check... checks) {
        return new HealthRules(List.of(checks), List.of(), Duration.ZERO, Optional.empty());
    }

    private static Check unfit(CheckName name, int fall, int rise, GroupName... groups) {
        return new Check(name, fall, rise, OptionalInt.empty(), List.of(groups));
    }

    private static Check weighing(CheckName name, int weight, GroupName... groups) {
        return new Check(name, 1, 1, OptionalInt.of(weight), List.of(groups));
    }

    private void answer(Checks board, CheckName name, boolean... good) {
        for (boolean each : good) {
            String words = each ? "exit code 0" : "exit code 1";
            board.record(START, new Event.CheckFinished(name, each, words));
        }
    }

    @Test
    void aCheckThatNeverAnsweredSpeaksAgainstNothingButIsUndecided() {
        Checks board = board(unfit(NGINX, 3, 2));

        assertEquals(HealthPenalty.NONE, board.points());
        assertTrue(board.undecided(START));
        assertFalse(board.undecided(after(seconds(60))), "it may never answer");
        assertEquals(Optional.empty(), board.views(START).getFirst().good());
    }

    @Test
    void theFirstAnswerDecidesAtOnce() {
        Checks board = board(unfit(NGINX, 3, 2));

        answer(board, NGINX, false);

        assertEquals(HealthPenalty.UNHEALTHY, board.points().of(WEB));
        assertFalse(board.undecided(START));
        assertEquals(List.of("Health check chk_nginx is failing"), Fixture.lines(outbox.drain()));
    }

    @Test
    void theInterfaceOfAnAddressCountsForItsGroupUnlessALineSaysMore() {
        CheckName card = new CheckName("eth0");
        Checks board = board();
        var known = new Event.AddressInterfaces(List.of(unfit(card, 1, 1, WEB)));
        board.watch(START, known);

        answer(board, card, false);

        assertEquals(HealthPenalty.UNHEALTHY, board.points().of(WEB));
        assertEquals(0, board.points().of(MAIL));

        board.setRules(START, rules(weighing(card, 7)));

        assertEquals(7, board.points().of(WEB), "the line goes before");
        assertEquals(7, board.points().of(MAIL));

        board.setRules(START, rules());
        board.watch(START, new Event.AddressInterfaces(List.of()));

        assertEquals(HealthPenalty.NONE, board.points());
    }

    @Test
    void builtInCheckCountsForItsGroupsAcrossReloadsAndDisappearsOnRecovery() {
        Check check = unfit(DISK, 1, 1, WEB);
        Checks board = board();

        board.builtIn(START, new Event.BuiltInCheck(check, false, "refused"));
        board.builtIn(START, new Event.BuiltInCheck(check, false, "refused"));
        board.setRules(START, rules());

        assertEquals(HealthPenalty.UNHEALTHY, board.points().of(WEB));
        assertEquals(0, board.points().of(MAIL));
        assertFalse(board.undecided(START));

        board.builtIn(START, new Event.BuiltInCheck(check, true, "works"));

        assertEquals(HealthPenalty.NONE, board.points());
        assertEquals(List.of(), board.views(START));
        assertEquals(
                List.of("Health check disk is failing", "Health check disk has recovered"),
                Fixture.lines(outbox.drain()));
    }

    @Test
    void itTakesSoManyAnswersInARowToChange() {
        Checks board = board(unfit(NGINX, 3, 2));

        answer(board, NGINX, true, false, false, true, false, false);
        assertEquals(HealthPenalty.NONE, board.points());
        assertTrue(board.undecided(START));

        answer(board, NGINX, false);
        assertEquals(HealthPenalty.UNHEALTHY, board.points().of(WEB));
        Status.Decision bad = outbox.decisions().getLast();
        assertEquals("exit code 1, 3 times in a row", bad.because());

        answer(board, NGINX, true, false, true);
        assertEquals(HealthPenalty.UNHEALTHY, board.points().of(WEB));

        answer(board, NGINX, true);
        assertEquals(HealthPenalty.NONE, board.points());
        assertEquals("Health check chk_nginx has recovered", outbox.decisions().getLast().what());
    }

    @Test
    void weightsAddUpForTheGroupsThatTheyConcern() {
        Checks board = board(weighing(NGINX, 50, WEB), weighing(DISK, 20));

        answer(board, NGINX, false);
        answer(board, DISK, false);

        assertEquals(70, board.points().of(WEB));
        assertEquals(20, board.points().of(MAIL));
        assertEquals(
                "health check chk_nginx is failing, health check disk is failing",
                board.failures(WEB));
    }

    @Test
    void oneCheckWithoutWeightCountsMoreThanAllWeights() {
        Checks board = board(unfit(NGINX, 1, 1, WEB), weighing(DISK, Check.WEIGHT_MAX));

        answer(board, NGINX, false);
        answer(board, DISK, false);

        assertEquals(HealthPenalty.UNHEALTHY, board.points().of(WEB));
        assertEquals(Check.WEIGHT_MAX, board.points().of(MAIL));
    }

    @Test
    void aReloadKeepsWhatIsKnownOfAnOldCheckAndForgetsOneThatIsGone() {
        Checks board = board(unfit(NGINX, 1, 1), unfit(DISK, 1, 1));
        answer(board, NGINX, false);
        answer(board, DISK, false);

        board.setRules(START, rules(weighing(NGINX, 30)));
        answer(board, DISK, false);

        assertEquals(30, board.points().of(WEB));
        Status.CheckView view = board.views(after(seconds(4))).getFirst();
        assertEquals(Optional.of(seconds(4)), view.answered());
        assertEquals(1, board.views(START).size());
    }
}
