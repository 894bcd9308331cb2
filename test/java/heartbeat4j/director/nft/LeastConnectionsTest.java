package heartbeat4j.director.nft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.core.Moment;
import heartbeat4j.director.health.ServerHealthTracker;
import heartbeat4j.director.health.ServerHealthTrackerTest;
import heartbeat4j.director.model.CheckResult;
import heartbeat4j.director.model.DirectorFile;
import heartbeat4j.director.model.Endpoint;
import heartbeat4j.director.model.TrafficDistribution;
import heartbeat4j.director.model.TrafficDistribution.Member;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

class LeastConnectionsTest {
    private static final String SERVICE =
            """
            virtual = 192.0.2.100:80
                real = 198.51.100.1:80 masq %d
                real = 198.51.100.2:80 masq
                real = 198.51.100.3:80 masq
                scheduler = wlc
            """;

    private static TrafficDistribution share(int weight) {
        DirectorFile file = ServerHealthTrackerTest.file(SERVICE.formatted(weight));
        ServerHealthTracker verdicts = new ServerHealthTracker(file);
        file.services()
                .getFirst()
                .servers()
                .forEach(
                        server ->
                                verdicts.onResult(
                                        new Moment(0),
                                        server.healthCheck(),
                                        new CheckResult(true, "", Duration.ZERO)));
        return verdicts.shares().getFirst();
    }

    /** So many connections are open after a minute, second by second. */
    private static Map<Integer, Double> play(int weight, int arrivals, double... endsPerSecond) {
        LeastConnections least = new LeastConnections();
        TrafficDistribution share = share(weight);
        Map<Endpoint, Double> open = new HashMap<>();
        Map<Integer, Double> last = new HashMap<>();
        for (int second = 0; second < 60; second++) {
            TrafficDistribution now =
                    least.step(share, server -> open.getOrDefault(server, 0.0).intValue());
            double whole = now.members().stream().mapToInt(Member::weight).sum();
            for (int i = 0; i < 3; i++) {
                Member member = now.members().get(i);
                double before = open.getOrDefault(member.endpoint(), 0.0);
                double there = before + arrivals * member.weight() / whole;
                open.put(member.endpoint(), there - Math.min(there * 0.95, endsPerSecond[i]));
                last.put(i, open.get(member.endpoint()));
            }
        }
        return last;
    }

    @Test
    void slowServerDoesNotDrown() {
        Map<Integer, Double> open = play(1, 150, 200, 200, 25);

        assertTrue(open.get(2) < 60, open::toString);
    }

    @Test
    void heavyServerHasMore() {
        Map<Integer, Double> open = play(3, 300, 90, 90, 90);

        assertTrue(open.get(0) > 2 * open.get(1), open::toString);
    }

    @Test
    void aloneOneGetsAll() {
        TrafficDistribution share = share(0);
        TrafficDistribution one =
                new TrafficDistribution(
                        share.service(), share.members().subList(0, 2), share.fallback());

        assertEquals(one, new LeastConnections().step(one, _ -> 5));
    }
}
