package heartbeat4j.balancer.dataplane;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.balancer.DataPlaneFixture;
import heartbeat4j.balancer.dataplane.HostRouting.Restriction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tells the load balancer's forwarding from that of a router, on a host in a directory. */
class HostRoutingTest {
  private static final String V4 = "net/ipv4/ip_forward";
  private static final String V6 = "net/ipv6/conf/all/forwarding";
  private static final String NFTABLES = "director.settings";
  private static final String IPVS = "director.ipvs.forwarding";

  @TempDir private Path root;

  @BeforeEach
  void boot() throws IOException {
    write("proc/sys/" + V4, "0");
    write("proc/sys/" + V6, "0");
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text);
  }

  /** Each call stands for a new daemon. */
  private HostRouting routing() {
    return new HostRouting(root, root.resolve(NFTABLES), _ -> {});
  }

  private ForwardingSysctls dataPlane(String file) {
    return new ForwardingSysctls(root.resolve(file), root.resolve("proc/sys"), _ -> {});
  }

  private Set<String> restricted() {
    return routing().restriction(Set.of(V4, V6)).sysctls();
  }

  private String valueAfterStop() throws IOException {
    routing().retainIfUsedByOthers();
    dataPlane(NFTABLES).restore();
    dataPlane(IPVS).restore();
    return Files.readString(root.resolve("proc/sys/" + V4));
  }

  @Test
  void onlyTheFamilyThatWasNotRoutedBeforeIsRestricted() throws IOException {
    write("proc/sys/" + V4, "1");

    assertEquals(Set.of(V6), restricted());
  }

  @ParameterizedTest
  @ValueSource(strings = {NFTABLES, IPVS})
  void forwardingOfAnEarlierDaemonIsRestrictedUntilItIsRestored(String file) throws IOException {
    dataPlane(file).enforceAndLogFailures(Map.of(V4, "1"));

    assertEquals(Set.of(V4), routing().restriction(Set.of()).sysctls());
    assertEquals("0", valueAfterStop());
    assertEquals(Set.of(), routing().restriction(Set.of()).sysctls());
  }

  @ParameterizedTest
  @CsvSource({
    "etc/sysctl.conf, net.ipv4.ip_forward=1",
    "etc/sysctl.d/60-router.conf, -net/ipv4/ip_forward = 1",
    "usr/lib/sysctl.d/60-router.conf, net.ipv4.conf.all.forwarding = 1"
  })
  void routerThatIsDeclaredLaterRoutesAlsoAfterTheStop(String file, String line)
      throws IOException {
    dataPlane(NFTABLES).enforceAndLogFailures(Map.of(V4, "1"));

    write(file, line + "\n#net.ipv6.conf.all.forwarding=1\n");

    assertEquals(Set.of(V6), restricted());
    assertEquals("1", valueAfterStop());
  }

  @ParameterizedTest
  @CsvSource({
    "etc/sysctl.d/50-router.conf, ''",
    "run/sysctl.d/90-host.conf, net.ipv4.ip_forward=0",
    "etc/sysctl.conf, net.ipv4.ip_forward=0"
  })
  void overriddenSettingDeclaresNoRouter(String file, String line) throws IOException {
    write("usr/lib/sysctl.d/50-router.conf", "net.ipv4.ip_forward=1\n");
    write("etc/sysctl.d/99-router.conf.old", "net.ipv4.ip_forward=1\n");

    write(file, line);

    assertEquals(Set.of(V4, V6), restricted());
  }

  @Test
  void guestsKeepTheirForwardingAndTheRestrictionOutlastsTheStop() throws IOException {
    dataPlane(NFTABLES).enforceAndLogFailures(Map.of(V4, "1"));
    for (String name : List.of("docker0", "br-0123456789ab", "br-lan", "eth0")) {
      write("proc/sys/net/ipv4/conf/" + name, "");
    }
    write("etc/sysctl.conf", "net.ipv4.conf.eth2/7.forwarding=1\n");

    assertEquals("1", valueAfterStop());
    assertEquals(
        new Restriction(Set.of(V4), Set.of("docker0", "br-0123456789ab", "eth2.7")),
        routing().restriction(Set.of()));
  }

  @ParameterizedTest
  @CsvSource({"nftables, gate, true", "ipvs, masq, true", "ipvs, gate, false"})
  void ipvsNeedsForwardingOnlyForMasq(String plane, String method, boolean needed) {
    String text = "dataplane = %s\nvirtual = 198.51.100.100:80\n\treal = 192.0.2.7:80 %s\n";

    Set<String> sysctls =
        HostRouting.sysctlsNeededBy(List.of(DataPlaneFixture.file(text.formatted(plane, method))));

    assertEquals(needed ? Set.of(V4) : Set.of(), sysctls);
  }
}
