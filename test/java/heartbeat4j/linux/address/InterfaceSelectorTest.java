package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.linux.Ip;
import heartbeat4j.linux.netlink.Route;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class InterfaceSelectorTest {
  private static final int ETH0 = 2;
  private static final int ETH1 = 3;
  private static final OptionalInt UNSPECIFIED = OptionalInt.empty();
  private static final List<Route> ROUTES =
      List.of(
          new Route(Ip.of("0.0.0.0"), 0, ETH0),
          new Route(Ip.of("198.51.100.0"), 24, ETH0),
          new Route(Ip.of("198.51.100.64"), 26, ETH1),
          new Route(Ip.of("198.51.100.0"), 24, ETH1),
          new Route(Ip.of("2001:db8::"), 64, ETH1),
          behindGateway("10.0.0.0", 8, ETH1),
          behindGateway("198.51.100.8", 29, ETH1),
          behindGateway("2001:db8:ff::", 48, ETH0));

  private static Route behindGateway(String destination, int prefix, int index) {
    InetAddress gateway = Ip.of(destination.contains(":") ? "fe80::1" : "198.51.100.65");
    return new Route(Ip.of(destination), prefix, index, Optional.of(gateway), false);
  }

  @Test
  void longestPrefixMatchSelectsTheInterface() {
    assertEquals(found(ETH1, 26), place("198.51.100.65", UNSPECIFIED, UNSPECIFIED));
    assertEquals(found(ETH1, 64), place("2001:db8::10", UNSPECIFIED, UNSPECIFIED));
  }

  @Test
  void firstOfEquallySpecificRoutesWins() {
    assertEquals(found(ETH0, 24), place("198.51.100.10", UNSPECIFIED, UNSPECIFIED));
  }

  @Test
  void configuredInterfaceAndPrefixOverrideTheRoutes() {
    assertEquals(found(ETH1, 24), place("198.51.100.10", OptionalInt.of(ETH1), UNSPECIFIED));
    assertEquals(found(ETH0, 25), place("198.51.100.10", UNSPECIFIED, OptionalInt.of(25)));
    assertEquals(found(9, 28), place("198.51.100.10", OptionalInt.of(9), OptionalInt.of(28)));
  }

  @Test
  void addressCoveredOnlyByTheDefaultRouteGetsAHostPrefix() {
    assertEquals(found(ETH0, 32), place("203.0.113.9", UNSPECIFIED, UNSPECIFIED));
    assertEquals(found(ETH1, 32), place("203.0.113.9", OptionalInt.of(ETH1), UNSPECIFIED));
  }

  @Test
  void gatewayRouteDoesNotSupplyThePrefix() {
    assertEquals(found(ETH1, 32), place("10.1.2.3", UNSPECIFIED, UNSPECIFIED));
    assertEquals(found(ETH1, 32), place("10.1.2.3", OptionalInt.of(ETH1), UNSPECIFIED));
    assertEquals(found(ETH0, 128), place("2001:db8:ff::3", UNSPECIFIED, UNSPECIFIED));
    assertEquals(
        found(ETH0, 24), place("198.51.100.9", UNSPECIFIED, UNSPECIFIED), "wider, but here");
  }

  @Test
  void addressWithoutARouteHasNoInterface() {
    assertEquals(
        new InterfaceSelector.Unknown(), place("2001:db8:1::1", UNSPECIFIED, OptionalInt.of(64)));
  }

  private static InterfaceSelector place(String address, OptionalInt index, OptionalInt prefix) {
    return InterfaceSelector.find(Ip.of(address), index, prefix, ROUTES);
  }

  private static InterfaceSelector found(int index, int prefix) {
    return new InterfaceSelector.Found(index, prefix);
  }
}
