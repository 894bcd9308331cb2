package heartbeat4j.balancer.nft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.health.ServerHealthTracker;
import heartbeat4j.balancer.health.ServerHealthTrackerTest;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.TrafficDistribution.Member;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LeastConnectionsTest {
  private static final String SERVICE =
      """
      virtual = 192.0.2.100:80
          real = 198.51.100.1:80 masq %d
          real = 198.51.100.2:80 masq
          real = 198.51.100.3:80 masq
          scheduler = wlc
      """;

  private static TrafficDistribution distribution(int weight) {
    DirectorFile file = ServerHealthTrackerTest.file(SERVICE.formatted(weight));
    ServerHealthTracker tracker = new ServerHealthTracker(file);
    file.services()
        .getFirst()
        .servers()
        .forEach(server ->
            tracker.onCheckResult(
                new Moment(0), server.healthCheck(), new CheckResult(true, "", Duration.ZERO)));
    return tracker.distributions().getFirst();
  }

  /** Simulates one minute in steps of a second; returns the open connections of each server. */
  private static Map<Integer, Double> simulate(int weight, int arrivals, double... endsPerSecond) {
    LeastConnections scheduler = new LeastConnections();
    TrafficDistribution share = distribution(weight);
    Map<Endpoint, Double> open = new HashMap<>();
    Map<Integer, Double> last = new HashMap<>();
    for (int second = 0; second < 60; second++) {
      TrafficDistribution now =
          scheduler.adjustWeights(share, server -> open.getOrDefault(server, 0.0).intValue());
      double totalWeight = now.members().stream().mapToInt(Member::weight).sum();
      for (int i = 0; i < 3; i++) {
        Member member = now.members().get(i);
        double before = open.getOrDefault(member.endpoint(), 0.0);
        double afterArrivals = before + arrivals * member.weight() / totalWeight;
        open.put(
            member.endpoint(), afterArrivals - Math.min(afterArrivals * 0.95, endsPerSecond[i]));
        last.put(i, open.get(member.endpoint()));
      }
    }
    return last;
  }

  @Test
  void slowServerIsNotOverloaded() {
    Map<Integer, Double> open = simulate(1, 150, 200, 200, 25);

    assertTrue(open.get(2) < 60, open::toString);
  }

  @Test
  void serverWithAHigherWeightHasMoreConnections() {
    Map<Integer, Double> open = simulate(3, 300, 90, 90, 90);

    assertTrue(open.get(0) > 2 * open.get(1), open::toString);
  }

  @Test
  void singleActiveServerKeepsItsWeight() {
    TrafficDistribution share = distribution(0);
    TrafficDistribution one =
        new TrafficDistribution(share.service(), share.members().subList(0, 2), share.fallback());

    assertEquals(one, new LeastConnections().adjustWeights(one, _ -> 5));
  }
}
