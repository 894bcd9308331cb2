package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.resource.Resource;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A virtual IP on eth1 in the subnet of eth0, before and after it has been added. */
class ReversePathFilterIT extends ScriptNetwork {
  private static final String ADDRESS = "198.51.100.10/24";

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAStrictFilterIsNamed(boolean added) throws Exception {
    addAddressIf(added);

    setFilters(0, 1);
    String obstacle = findObstacle(ADDRESS + "/eth1").orElseThrow();
    assertTrue(obstacle.contains("leaves through eth0"), obstacle);
    assertTrue(obstacle.contains("net.ipv4.conf.eth1.rp_filter=2"), obstacle);
    setFilters(1, 0);
    assertEquals(Optional.of(obstacle), findObstacle(ADDRESS + "/eth1"));
    setFilters(1, 2);
    assertEquals(Optional.empty(), findObstacle(ADDRESS + "/eth1"));
    setFilters(0, 0);
    assertEquals(Optional.empty(), findObstacle(ADDRESS + "/eth1"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRoutingRuleForTheAddressSatisfiesTheFilter(boolean added) throws Exception {
    addAddressIf(added);
    setFilters(1, 1);

    ip("-n", namespace, "route", "add", "198.51.100.0/24", "dev", "eth1", "table", "7");
    ip("-n", namespace, "rule", "add", "from", "198.51.100.10", "lookup", "7");

    assertEquals(Optional.empty(), findObstacle(ADDRESS + "/eth1"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {ADDRESS + "/eth0", "198.51.100.10/28/eth1", "203.0.113.9/24/eth1", "192.0.2.9"})
  void anAddressWhoseInterfaceHasTheRouteIsNotAffected(String resource) throws Exception {
    ip("-n", namespace, "route", "add", "default", "via", "198.51.100.1");
    setFilters(1, 1);

    assertEquals(Optional.empty(), findObstacle(resource));
  }

  private void addAddressIf(boolean added) throws Exception {
    if (added) {
      ip("-n", namespace, "addr", "add", ADDRESS, "dev", "eth1");
    }
  }

  private void setFilters(int all, int eth1) throws Exception {
    String command =
        "cd /proc/sys/net/ipv4/conf && echo %d >all/rp_filter && echo %d >eth1/rp_filter";
    ip("netns", "exec", namespace, "sh", "-c", command.formatted(all, eth1));
  }

  private Optional<String> findObstacle(String resource) throws Exception {
    AddressResource address = AddressResource.of(Resource.parse(resource)).orElseThrow();
    return inNetwork(_ -> ReversePathFilter.findObstacle(address));
  }
}
