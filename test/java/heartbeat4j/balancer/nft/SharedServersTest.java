package heartbeat4j.balancer.nft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.balancer.health.ServerHealthTrackerTest;
import heartbeat4j.balancer.model.Endpoint;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests for which servers a packet without a conntrack entry can still be mapped to a service. */
class SharedServersTest {
  private static String service(String virtual, String real) {
    return "virtual = %s\n    real = %s\n    checktype = on\n".formatted(virtual, real);
  }

  private static String services(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> service("198.51.100." + (100 + i) + ":80", "192.0.2.7:80 masq"))
        .collect(Collectors.joining());
  }

  private static List<String> lost(String text) {
    return new SharedServers(ServerHealthTrackerTest.file(text))
        .serversLosingConnectionsOnTakeover().stream().map(Endpoint::toString).toList();
  }

  @Test
  void serverSharedByTooManyServicesCannotBeMapped() {
    assertEquals(List.of(), lost(services(1)));
    assertEquals(List.of(), lost(services(SharedServers.SERVICES_MAX)));
    assertEquals(List.of("192.0.2.7:80"), lost(services(SharedServers.SERVICES_MAX + 1)));
  }

  @Test
  void serverSharedWithAFirewallMarkServiceCannotBeMapped() {
    assertEquals(List.of("192.0.2.7:80"), lost(services(1) + service("7", "192.0.2.7:80 masq")));
  }

  @Test
  void directRoutingAndUdpServicesDoNotCountAsSharing() {
    assertEquals(
        List.of(), lost(services(1) + service("198.51.100.200:80", "192.0.2.7:80 gate") + UDP));
  }

  private static final String UDP =
      service("198.51.100.100:80", "192.0.2.7:80 masq") + "    protocol = udp\n";
}
