package heartbeat4j.director.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.core.Moment;
import heartbeat4j.director.config.AnyHost;
import heartbeat4j.director.config.DirectorFileParser;
import heartbeat4j.director.model.CheckResult;
import heartbeat4j.director.model.DirectorFile;
import heartbeat4j.director.model.Endpoint;
import heartbeat4j.director.model.RealServer;
import heartbeat4j.director.model.ServerCheck;
import heartbeat4j.director.model.TrafficDistribution;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

public class ServerHealthTrackerTest {
    private static final Moment START = new Moment(0);
    private static final CheckResult GOOD = new CheckResult(true, "HTTP 200", Duration.ofMillis(3));
    private static final CheckResult BAD =
            new CheckResult(false, "HTTP 500", Duration.ofMillis(12));

    private static final String TWO_SERVERS =
            """
            failurecount = 2
            virtual = 192.0.2.100:80
                real = 198.51.100.11:80 masq 5
                real = 198.51.100.12:80 masq 3
                fallback = 198.51.100.99:80 masq
            """;

    private final DirectorFile file = file(TWO_SERVERS);
    private final ServerHealthTracker verdicts = new ServerHealthTracker(file);

    public static DirectorFile file(String text) {
        DirectorFile.Read read = DirectorFileParser.read(text, new AnyHost());
        return assertInstanceOf(DirectorFile.Read.Accepted.class, read, read::toString).file();
    }

    private static RealServer server(DirectorFile file, int index) {
        return file.services().getFirst().servers().get(index);
    }

    private List<String> answered(int server, CheckResult answer) {
        return verdicts
                .onResult(START, server(verdicts.file(), server).healthCheck(), answer)
                .stream()
                .map(ServiceEvent::text)
                .toList();
    }

    /** "11:5 12:3", or the fallback. */
    private String shared() {
        TrafficDistribution share = verdicts.shares().getFirst();
        String members =
                String.join(
                        " ",
                        share.members().stream()
                                .map(m -> last(m.endpoint()) + ":" + m.weight())
                                .toList());
        return members + share.fallback().map(f -> " -> " + last(f.endpoint())).orElse("");
    }

    private static int last(Endpoint endpoint) {
        return endpoint.address().getAddress()[3];
    }

    @Test
    void serverGetsNothingBeforeItsFirstGoodAnswer() {
        assertEquals("11:0 12:0 -> 99", shared());

        List<String> news = answered(0, GOOD);

        assertEquals("11:5 12:0", shared());
        assertEquals(
                List.of(
                        "real server 198.51.100.11:80 of 192.0.2.100:80 tcp is up:"
                                + " HTTP 200 after 3 ms",
                        "service 192.0.2.100:80 tcp is up"),
                news);
    }

    @Test
    void serverIsOutAfterItsLastFailureAndTheReasonIsSaid() {
        answered(0, GOOD);
        answered(1, GOOD);

        assertEquals(List.of(), answered(0, BAD));
        assertEquals("11:5 12:3", shared());

        assertEquals(
                List.of(
                        "real server 198.51.100.11:80 of 192.0.2.100:80 tcp is down:"
                                + " HTTP 500 after 12 ms,"
                                + " 2 of 2 failures"),
                answered(0, BAD));
        assertEquals("12:3", shared());
    }

    @Test
    void firstFailureAfterAStartDoesNotEndTheConnectionsOfAServer() {
        answered(1, GOOD);

        answered(0, BAD);
        assertEquals("11:0 12:3", shared());

        answered(0, BAD);
        assertEquals("12:3", shared());
    }

    @Test
    void oneGoodAnswerForgetsTheFailuresBefore() {
        answered(0, GOOD);
        answered(0, BAD);
        answered(0, GOOD);
        answered(0, BAD);

        assertEquals("11:5 12:0", shared());
    }

    @Test
    void sorryServerTakesOverWithTheLastOneAndGivesBack() {
        answered(0, GOOD);
        answered(0, BAD);

        List<String> news = answered(0, BAD);

        assertEquals("12:0 -> 99", shared());
        assertEquals(
                "service 192.0.2.100:80 tcp has no available real server;"
                        + " new connections go to 198.51.100.99:80"
                        + " masq",
                news.getLast());
        answered(1, GOOD);
        assertEquals("12:3", shared());
    }

    @Test
    void drainedServerKeepsWhatItHasUntilTheOrderEnds() {
        answered(0, GOOD);
        answered(1, GOOD);
        Moment end = START.plus(Duration.ofMinutes(30));

        verdicts.setOverrides(Map.of(server(file, 0).endpoint(), new WeightOverride(0, end)));
        assertEquals("11:0 12:3", shared());

        verdicts.setOverrides(Map.of());
        assertEquals("11:5 12:3", shared());
    }

    @Test
    void weightOfAnOperatorOutlivesAReload() {
        answered(0, GOOD);
        verdicts.setOverrides(
                Map.of(server(file, 0).endpoint(), new WeightOverride(9, Moment.NEVER)));

        verdicts.reloaded(file(TWO_SERVERS.replace("masq 5", "masq 6")));
        assertEquals("11:9 12:0", shared());

        verdicts.setOverrides(Map.of());
        assertEquals("11:6 12:0", shared());
    }

    @Test
    void reloadKeepsWhatIsKnownAndANewServerWaits() {
        answered(0, GOOD);
        answered(1, BAD);
        answered(1, BAD);

        verdicts.reloaded(file(TWO_SERVERS + "    real = 198.51.100.13:80 masq 1\n"));

        assertEquals("11:5 13:0", shared());
        answered(2, GOOD);
        assertEquals("11:5 13:1", shared());
    }

    @Test
    void maintainedServerGetsNothingNew() {
        answered(0, GOOD);
        answered(1, GOOD);

        verdicts.maintained(Set.of(server(file, 1).endpoint()));

        assertEquals("11:5 12:0", shared());
    }

    @Test
    void quiescentServerKeepsItsConnectionsWhenItFails() {
        verdicts.reloaded(file("quiescent = yes\n" + TWO_SERVERS));
        answered(0, GOOD);
        answered(1, GOOD);
        answered(0, BAD);
        answered(0, BAD);

        assertEquals("11:0 12:3", shared());
    }

    @Test
    void weightNoughtInTheFileMeansNoNewConnections() {
        verdicts.reloaded(file(TWO_SERVERS.replace("masq 3", "masq 0")));
        answered(0, GOOD);
        answered(1, GOOD);

        assertEquals("11:5 12:0", shared());
    }

    @Test
    void quorumIsWonAboveItsBandAndLostBelow() {
        verdicts.reloaded(file(TWO_SERVERS + "    quorum = 5\n    hysteresis = 2\n"));

        answered(0, GOOD);
        assertEquals("11:0 12:0 -> 99", shared(), "5 is less than 5 + 2");
        answered(1, GOOD);
        assertEquals("11:5 12:3", shared());
        answered(0, BAD);
        answered(0, BAD);
        assertEquals("12:3", shared(), "3 is not less than 5 - 2");
        answered(1, BAD);
        answered(1, BAD);
        assertEquals(" -> 99", shared());
        answered(1, GOOD);
        assertEquals("12:0 -> 99", shared());
    }

    @Test
    void failedServerReturnsAfterSoManySuccesses() {
        String three = TWO_SERVERS.replace("masq 3", "masq risecount:3 3");
        verdicts.reloaded(file("risecount = 2\n" + three));
        for (CheckResult answer : List.of(GOOD, BAD, BAD, GOOD)) {
            answered(0, answer);
            answered(1, answer);
        }
        assertEquals(" -> 99", shared());

        answered(0, GOOD);
        answered(1, GOOD);
        assertEquals("11:5", shared());
        answered(1, GOOD);
        assertEquals("11:5 12:3", shared());
    }

    /** There may be thousands: nothing is worked out anew for them. */
    @Test
    void answerLeavesOtherServicesAlone() {
        String second = "virtual = 192.0.2.101:80\n    real = 198.51.100.21:80 masq\n";
        verdicts.reloaded(file(TWO_SERVERS + second));
        TrafficDistribution other = verdicts.shares().get(1);

        answered(0, GOOD);

        assertEquals("11:5 12:0", shared());
        assertSame(other, verdicts.shares().get(1));
    }

    @Test
    void eachServerIsLookedAtInItsOwnTime() {
        String own = TWO_SERVERS.replace("masq 3", "masq checkinterval:1 3");
        CheckSchedule schedule = new CheckSchedule();
        schedule.plan(START, file("checkinterval = 10\n" + own));
        Map<ServerCheck, Integer> looks = new HashMap<>();

        for (int i = 0; i < 600; i++) {
            for (ServerCheck check : schedule.due(START.plus(Duration.ofMillis(100L * i)))) {
                looks.merge(check, 1, Integer::sum);
                schedule.ended(check, GOOD);
            }
        }

        assertTrue(looks.get(server(file, 0).healthCheck()) <= 7, looks::toString);
        assertTrue(looks.get(server(file, 1).healthCheck()) >= 59, looks::toString);
    }

    @Test
    void oneCheckCountsInAllServicesOfItsServer() {
        String second = "virtual = 192.0.2.101:80\n    real = 198.51.100.11:80 masq\n";
        verdicts.reloaded(file(TWO_SERVERS + second));

        List<String> news = answered(0, GOOD);

        assertEquals(4, news.size(), news::toString);
    }

    /** Whatever happens, the shares are what a look at the last answers says. */
    @Property(tries = 100, seed = "1", shrinking = ShrinkingMode.OFF)
    void sharesFollowFromTheAnswersAlone(@ForAll Random random) {
        DirectorFile any =
                file("failurecount = " + (1 + random.nextInt(3)) + "\n" + services(random));
        ServerHealthTracker judge = new ServerHealthTracker(any);
        Map<ServerCheck, Boolean> in = new HashMap<>();
        Map<ServerCheck, Integer> failures = new HashMap<>();
        List<RealServer> servers =
                any.services().stream().flatMap(s -> s.servers().stream()).toList();

        for (int i = 0; i < 200; i++) {
            RealServer server = servers.get(random.nextInt(servers.size()));
            boolean good = random.nextInt(3) > 0;
            judge.onResult(START, server.healthCheck(), good ? GOOD : BAD);
            int failed = good ? 0 : failures.merge(server.healthCheck(), 1, Integer::sum);
            failures.put(server.healthCheck(), failed);
            boolean before = in.getOrDefault(server.healthCheck(), false);
            if (good || failed >= server.fall() || in.containsKey(server.healthCheck())) {
                in.put(server.healthCheck(), good || (before && failed < server.fall()));
            }

            for (TrafficDistribution share : judge.shares()) {
                agrees(share, in);
            }
        }
    }

    private static String services(Random random) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i <= random.nextInt(3); i++) {
            text.append("virtual = 192.0.2.%d:80\n".formatted(100 + i));
            for (int j = 0; j <= random.nextInt(4); j++) {
                text.append(
                        "    real = 198.51.100.%d:80 masq %d\n"
                                .formatted(11 + random.nextInt(3) * 10 + j, 1 + random.nextInt(4)));
            }
            if (random.nextBoolean()) {
                text.append("    fallback = 198.51.100.99 masq\n");
            }
        }
        return text.toString();
    }

    private static void agrees(TrafficDistribution share, Map<ServerCheck, Boolean> in) {
        Map<Endpoint, Integer> expected = new HashMap<>();
        for (RealServer server : share.service().servers()) {
            if (!in.containsKey(server.healthCheck())) {
                expected.put(server.endpoint(), 0);
            } else if (in.get(server.healthCheck())) {
                expected.put(server.endpoint(), server.weight());
            }
        }
        Map<Endpoint, Integer> actual = new HashMap<>();
        share.members().forEach(member -> actual.put(member.endpoint(), member.weight()));
        assertEquals(expected, actual);
        boolean none = expected.values().stream().allMatch(weight -> weight == 0);
        boolean sorry = none && share.service().fallback().isPresent();
        assertEquals(sorry, share.fallback().isPresent());
        assertEquals(none && !sorry, share.refuses());
    }

    @Test
    void looksAreSpreadOverTheIntervalAndNoneIsLate() {
        StringBuilder text = new StringBuilder("checkinterval = 10\nvirtual = 192.0.2.100:80\n");
        text.append("    real = 198.51.100.1->198.51.100.100:80 masq\n");
        CheckSchedule schedule = new CheckSchedule();
        schedule.plan(START, file(text.toString()));
        Map<ServerCheck, Moment> last = new HashMap<>();
        Duration tick = Duration.ofMillis(100);
        int most = 0;

        for (Moment now = START; now.nanos() < 60_000_000_000L; now = now.plus(tick)) {
            List<ServerCheck> due = schedule.due(now);
            for (ServerCheck check : due) {
                Moment before = last.put(check, now);
                assertTrue(before == null || now.since(before).toMillis() <= 10_100);
                schedule.ended(check, GOOD);
            }
            if (now.nanos() > 20_000_000_000L) {
                most = Math.max(most, due.size());
            }
        }

        assertEquals(100, last.size());
        assertTrue(most <= 2, "so many at once: " + most);
    }

    @Test
    void lookThatHangsDelaysNoOther() {
        CheckSchedule schedule = new CheckSchedule();
        schedule.plan(START, file);
        List<ServerCheck> first = schedule.due(START.plus(Duration.ofSeconds(1)));
        schedule.ended(first.get(1), GOOD);

        assertEquals(2, first.size());
        assertEquals(List.of(first.get(1)), schedule.due(START.plus(Duration.ofSeconds(20))));
    }

    @Test
    void deadServersLeavePlacesToTheOthers() {
        CheckResult none = new CheckResult(false, "no answer", Duration.ofSeconds(5));
        CheckSchedule schedule = new CheckSchedule();
        schedule.plan(
                START,
                file(
                        """
                        virtual = 192.0.2.100:80
                            real = 198.51.100.1->198.51.103.232:80 masq
                        """));
        List<ServerCheck> all = schedule.due(START.plus(Duration.ofSeconds(5)));
        ServerCheck alive = all.getLast();
        all.forEach(check -> schedule.ended(check, check == alive ? GOOD : none));

        List<ServerCheck> next = schedule.due(START.plus(Duration.ofSeconds(60)));

        assertEquals(1000, all.size());
        assertEquals(CheckSchedule.SLOW_MAX + 1, next.size());
        assertTrue(next.contains(alive));

        next.forEach(check -> schedule.ended(check, none));

        List<ServerCheck> last = schedule.due(START.plus(Duration.ofSeconds(61)));
        assertEquals(1000 - CheckSchedule.SLOW_MAX - 1, last.size());
        assertTrue(last.stream().noneMatch(next::contains));
    }
}
