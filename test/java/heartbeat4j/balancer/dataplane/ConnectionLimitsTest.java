package heartbeat4j.balancer.dataplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import heartbeat4j.balancer.health.ServerHealthTrackerTest;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.TrafficDistribution.Member;
import heartbeat4j.balancer.model.VirtualService;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConnectionLimitsTest {
  private final VirtualService service =
      ServerHealthTrackerTest.file(
              """
              virtual = 192.0.2.100:80
                  real = 198.51.100.11:80 masq 5 l:50 u:100
                  real = 198.51.100.12:80 masq 3 u:100
                  real = 198.51.100.13:80 masq 1
              """)
          .services()
          .getFirst();

  private final TrafficDistribution share =
      new TrafficDistribution(
          service,
          service.servers().stream()
              .map(s -> new Member(s.endpoint(), s.forward(), s.weight()))
              .toList(),
          Optional.empty());

  private final ConnectionLimits limits = new ConnectionLimits();

  private List<Integer> weights(int connectionsPerServer) {
    limits.updateFullServers(service, _ -> connectionsPerServer);
    return limits.withoutFullServers(share).members().stream().map(Member::weight).toList();
  }

  @Test
  void fullServerHasWeightZeroUntilBelowItsLowerThreshold() {
    assertEquals(List.of(5, 3, 1), weights(99));
    assertEquals(List.of(0, 0, 1), weights(100));
    assertEquals(List.of(0, 0, 1), weights(75));
    assertEquals(List.of(0, 3, 1), weights(74));
    assertEquals(List.of(0, 3, 1), weights(50));
    assertEquals(List.of(5, 3, 1), weights(49));
  }

  @Test
  void distributionIsUnchangedIfNoServerIsFull() {
    weights(10);

    assertSame(share, limits.withoutFullServers(share));
  }
}
