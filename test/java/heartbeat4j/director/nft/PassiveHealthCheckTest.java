package heartbeat4j.director.nft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.core.Moment;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Servers 1 and 2, as connection tracking tells of them. */
class PassiveHealthCheckTest {
    private final List<String> dead = new ArrayList<>();
    private final PassiveHealthCheck traffic =
            new PassiveHealthCheck((mark, why) -> dead.add(mark + ": " + why));
    private Moment now = new Moment(0);
    private int id;

    private void pass(int millis) {
        now = now.plus(Duration.ofMillis(millis));
        traffic.timePassed(now);
    }

    private int begins(int mark) {
        traffic.onEvent(now, mark, ++id, false, false);
        return id;
    }

    private void isRefused(int mark) {
        traffic.onEvent(now, mark, begins(mark), false, true);
    }

    private void isAnswered(int mark, int after) {
        int connection = begins(mark);
        pass(after);
        traffic.onEvent(now, mark, connection, true, false);
    }

    @Test
    void serverThatRefusesClientsInARowIsDead() {
        isRefused(1);
        isRefused(2);
        isRefused(1);
        assertEquals(List.of(), dead);

        isRefused(1);

        assertEquals(List.of("1: 3 consecutive client connections were refused"), dead);
    }

    @Test
    void oneAnswerBetweenThemShowsThatItLives() {
        isRefused(1);
        isRefused(1);
        isAnswered(1, 1);
        isRefused(1);
        isRefused(1);

        assertEquals(List.of(), dead);
    }

    @Test
    void serverThatLeavesClientsWithoutAnAnswerIsDead() {
        for (int i = 0; i < 50; i++) {
            isAnswered(1, 1);
        }
        begins(1);
        begins(1);
        begins(1);
        pass(49);
        assertEquals(List.of(), dead);

        pass(1);

        assertEquals(List.of("1: 3 consecutive client connections timed out"), dead);
    }

    @Test
    void distantServerHasMoreTime() {
        isAnswered(1, 150);
        begins(1);
        begins(1);
        begins(1);

        pass(700);
        assertEquals(List.of(), dead);

        pass(300);
        assertEquals(1, dead.size());
    }

    @Test
    void lastWordsToADeadServerAreNoAnswersOfIt() {
        isAnswered(1, 1);
        begins(1);
        begins(1);
        begins(1);
        traffic.onEvent(now, 1, 1, true, false);
        traffic.onEvent(now, 1, 1000, true, true);

        pass(1000);

        assertEquals(1, dead.size());
    }

    @Test
    void endOfAnOldConnectionSaysNothing() {
        for (int i = 0; i < 9; i++) {
            traffic.onEvent(now, 1, 1000 + i, false, true);
            traffic.onEvent(now, 1, 2000 + i, true, true);
        }
        assertEquals(List.of(), dead);
    }
}
