package heartbeat4j.linux.netlink;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.linux.Ip;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests which routes are retained from a routing table of any size. */
class RouteFilterTest {
  private static final int ETH0 = 2;
  private static final InetAddress WEB = Ip.of("198.51.100.10");
  private static final InetAddress SIX = Ip.of("2001:db8::10");

  private final RouteFilter filter = new RouteFilter(List.of(WEB, SIX));

  /** Returns a route message as the kernel sends it; without a gateway, the route is on-link. */
  private static NetlinkMessage route(String network, int prefix, int index, String gateway) {
    byte[] destination = Ip.of(network).getAddress();
    int family = destination.length == 4 ? 2 : 10;
    int scope = gateway.isEmpty() ? 253 : 0;
    NetlinkMessage.Body body =
        new NetlinkMessage.Body()
            .bytes(family, prefix, 0, 0, 254, 3, scope, 1)
            .int32(0)
            .attribute(15, 254);
    if (prefix > 0) {
      body.attribute(1, destination);
    }
    if (!gateway.isEmpty()) {
      body.attribute(5, Ip.of(gateway).getAddress());
    }
    return body.attribute(4, index).toMessage(24, 0);
  }

  private List<Route> filterRoutes(NetlinkMessage... messages) {
    List<Route> all = new ArrayList<>();
    for (NetlinkMessage message : messages) {
      filter.decodeIfRelevant(message).ifPresent(all::add);
    }
    return all;
  }

  @Test
  void routesThatLeadToTheAddressesAreKept() {
    List<Route> kept =
        filterRoutes(
            route("0.0.0.0", 0, ETH0, "198.51.100.1"),
            route("198.51.100.0", 24, ETH0, ""),
            route("198.51.100.10", 32, ETH0, ""),
            route("198.51.100.11", 32, ETH0, ""),
            route("198.51.0.0", 17, ETH0, ""),
            route("198.51.128.0", 17, ETH0, ""),
            route("2001:db8::", 64, ETH0, ""),
            route("2001:db8:1::", 64, ETH0, ""));

    assertEquals(
        List.of("0.0.0.0/0", "198.51.100.0/24", "198.51.100.10/32", "198.51.0.0/17"),
        kept.stream().limit(4).map(RouteFilterTest::text).toList());
    assertEquals("2001:db8:0:0:0:0:0:0/64", text(kept.getLast()));
    assertEquals(5, kept.size());
  }

  private static String text(Route route) {
    return route.destination().getHostAddress() + "/" + route.prefix();
  }

  @Test
  void fullRoutingTableIsReducedToOneRoutePerGateway() {
    List<Route> kept = new ArrayList<>();
    IntStream.range(0, 300_000)
        .mapToObj(i ->
            route(
                "%d.%d.%d.0".formatted(11 + i / 65_536, i / 256 % 256, i % 256),
                24,
                ETH0 + i % 2,
                "10.0.0." + (1 + i % 4)))
        .map(filter::decodeIfRelevant)
        .flatMap(Optional::stream)
        .forEach(kept::add);

    assertEquals(
        List.of("2 10.0.0.1", "3 10.0.0.2", "2 10.0.0.3", "3 10.0.0.4"),
        kept.stream()
            .map(r -> r.index() + " " + r.gateway().orElseThrow().getHostAddress())
            .toList());
  }

  @Test
  void truncatedRoutesAndOtherTablesAreIgnored() {
    NetlinkMessage whole = route("198.51.100.0", 24, ETH0, "");
    for (int length = 0; length < whole.body().length; length++) {
      byte[] part = Arrays.copyOf(whole.body(), length);
      assertEquals(Optional.empty(), filter.decodeIfRelevant(new NetlinkMessage(24, 0, 0, part)));
    }
    whole.body()[4] = (byte) 255;
    assertEquals(Optional.empty(), filter.decodeIfRelevant(whole));
  }
}
