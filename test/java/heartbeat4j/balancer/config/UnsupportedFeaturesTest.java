package heartbeat4j.balancer.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.model.DataPlaneKind;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.config.diagnostics.Problem;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file gets the right data plane, and every difference from what it says is reported. */
class UnsupportedFeaturesTest {
  /** A host that has every file and module but one. */
  private record HostWithout(String missing) implements HostResolver {
    @Override
    public String localHostName() {
      return "alice";
    }

    @Override
    public Optional<InetAddress> resolve(String host, boolean v6) {
      return Optional.empty();
    }

    @Override
    public OptionalInt resolveServicePort(String service, String protocol) {
      return OptionalInt.empty();
    }

    @Override
    public boolean fileExists(String file) {
      return !file.endsWith("/" + missing);
    }

    @Override
    public String didYouMean(String word, Collection<String> cache) {
      return "";
    }
  }

  /**
   * @param service a port or {@code mark}, the end of a real line, and directives, separated by
   *     semicolons
   */
  private static String text(String dataPlane, String service) {
    String[] parts = service.split("; ", 2);
    return (dataPlane.equals("-") ? "" : "dataplane = " + dataPlane + "\n")
        + (parts[0].equals("mark") ? "virtual = 7" : "virtual = 198.51.100.100:" + parts[0])
        + "\n\treal = 192.0.2.7 "
        + parts[1].replace("; ", "\n\t")
        + "\n\tchecktype = on\n";
  }

  private static DirectorFile read(String text, String missing, ServiceCache cache) {
    return ((DirectorFile.Read.Accepted)
            DirectorFileParser.parse(text, new HostWithout(missing), cache))
        .file();
  }

  /** Expects exactly one finding, as its severity and a part of its text, or none. */
  private static void assertFinding(String expected, DirectorFile file) {
    List<Problem> limits = file.limits();
    assertEquals(expected == null ? 0 : 1, limits.size(), limits::toString);
    if (expected != null) {
      String[] parts = expected.split(" ", 2);
      assertEquals(parts[0], limits.getFirst().severity().name(), limits::toString);
      assertTrue(limits.getFirst().text().contains(parts[1]), limits::toString);
      assertEquals(!parts[0].equals("ERROR"), file.isSupported());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          - | 80; masq | - | NFTABLES |
          - | 80; ipip | - | IPVS |
          - | 80; masq; fallback = 192.0.2.9 ipip | - | IPVS |
          - | 80; masq; scheduler = lblc | - | IPVS |
          - | 80; masq; scheduler = lblcr | - | IPVS |
          - | 80; ipip | ip_vs | IPVS | ERROR ipip needs IPVS, but this kernel has no
          - | 80; ipip | ipvsadm | IPVS | ERROR install the package ipvsadm
          auto | 80; masq | - | IPVS |
          auto | 80; masq | ip_vs | NFTABLES | NOTE uses nftables here because this kernel
          auto | 80; masq | ipvsadm | NFTABLES | NOTE ipvsadm is not installed
          auto | 80; ipip | ip_vs | IPVS | ERROR ipip needs IPVS
          ipvs | 80; masq | ip_vs | IPVS | ERROR dataplane = ipvs needs IPVS
          ipvs | 80; masq | ip_vs_wrr | IPVS | ERROR no ip_vs_wrr module
          ipvs | 21; masq | ip_vs_ftp | IPVS | WARNING ip_vs_ftp module
          nftables | 80; ipip | - | NFTABLES | ERROR set dataplane = ipvs
          nftables | 80; masq; scheduler = lblc | - | NFTABLES | ERROR lblc needs IPVS
          """)
  void dataPlaneDependsOnTheFileAndTheHost(
      String directive, String service, String missing, DataPlaneKind plane, String finding) {
    DirectorFile file = read(text(directive, service), missing, new ServiceCache());

    assertEquals(plane, file.dataPlane());
    assertFinding(finding, file);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          80; masq; scheduler = wrrr | ERROR unknown scheduler | ERROR unknown scheduler
          80; masq; scheduler = random | | ERROR only nftables has it
          80; masq; scheduler = ovf | WARNING never overflows |
          80; gate; scheduler = wlc | WARNING cannot count |
          80; masq; scheduler = lc | NOTE up to a second old |
          80; gate 1 u:9 | WARNING u: is not enforced | NOTE counts closed connections
          80; masq 1 l:9 | NOTE without u: | NOTE without u:
          80; masq 9; real = 192.0.2.8 masq; scheduler = rr | WARNING by weight | NOTE wrr
          80; masq; real = 192.0.2.8 masq 0; scheduler = rr | |
          80; masq; persistent = 60 | NOTE after a takeover |
          80; masq; persistent = 2678401 | NOTE after a takeover | WARNING 31 days
          80; masq; netmask = 255.0.0.0 | NOTE no effect | NOTE no effect
          80; masq; passive = yes | | WARNING no effect on IPVS
          80; gate; passive = yes | WARNING gate servers | WARNING no effect on IPVS
          80; masq; ops = yes | WARNING protocol = udp | WARNING protocol = udp
          53; masq; ops = yes | WARNING go to one server |
          80; masq; cleanstop = no | WARNING forwarding ends |
          80; masq; scheduler = mh | | NOTE add mh-fallback
          80; masq; scheduler = mh; quiescent = yes | | WARNING add mh-fallback
          80; masq; scheduler = mh; schedflags = mh-fallback | |
          80; masq; scheduler = mh; schedflags = flag-1,x | WARNING x | WARNING x
          80; masq; fallback = 127.0.0.1 masq | | WARNING loopback address with masq
          80; masq; fallback = 127.0.0.1:8080 | | WARNING keeps the port
          21; masq | WARNING data connection |
          21; gate | WARNING data connection | WARNING persistent = 600
          mark; gate | WARNING fragmentation needed |
          """)
  void findingsForAServiceDependOnItsDataPlane(String service, String nftables, String ipvs) {
    assertFinding(nftables, read(text("nftables", service), "-", new ServiceCache()));
    assertFinding(ipvs, read(text("ipvs", service), "-", new ServiceCache()));
  }

  @Test
  void findingSharedBySeveralServicesIsReportedOnce() {
    String text = text("-", "mark; gate") + text("-", "mark; gate").replace("= 7", "= 8");

    assertFinding("WARNING (also line 4)", read(text, "-", new ServiceCache()));
  }

  @Test
  void unchangedServiceIsValidatedAgainWhenAnotherOneChangesTheDataPlane() {
    ServiceCache cache = new ServiceCache();
    String text = text("-", "80; masq; scheduler = random");
    assertFinding(null, read(text, "-", cache));

    assertFinding("ERROR only nftables", read(text + text("-", "81; ipip"), "-", cache));
  }
}
