package heartbeat4j.balancer.ipvs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.DataPlaneFixture;
import heartbeat4j.balancer.dataplane.DataPlane;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.protocol.model.BalancerFinding;
import heartbeat4j.protocol.model.Moment;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The IPVS data plane against a fake kernel, with a clock that is moved by hand. */
class IpvsDataPlaneTest {
  private static final String WEB =
      """
      virtual = 198.51.100.100:80
          real = 192.0.2.7:80 masq 3
          real = 192.0.2.8:80 masq 1 l:5 u:10
          persistent = 600
          checktype = on
      """;

  private static final String MAIL =
      """
      virtual = 198.51.100.100:25
          real = 192.0.2.7:25 masq
          checktype = on
      """;

  private static final String SELF =
      """
      virtual = 198.51.100.101:80
          real = 198.51.100.5:80 gate 2
          real = 198.51.100.6:80 gate 2
          scheduler = sh
          checktype = on
      """;

  private static final List<String> MAIL_SAVED =
      List.of("-A -t 198.51.100.100:25 -s wrr", "-a -t 198.51.100.100:25 -r 192.0.2.7:25 -m -w 1");

  private static final String FORWARD = "net/ipv4/ip_forward";

  private static final Map<String, String> SYSCTLS =
      Map.of(
          FORWARD,
          "0",
          "net/ipv4/vs/expire_nodest_conn",
          "0",
          "net/ipv4/vs/expire_quiescent_template",
          "0",
          "net/ipv4/vs/conn_reuse_mode",
          "0",
          "net/ipv4/vs/sync_threshold",
          "3\t50",
          "net/ipv4/vs/sync_refresh_period",
          "0");

  @TempDir private Path run;
  @TempDir private Path sysctls;

  private final FakeIpvs kernel = new FakeIpvs();
  private final List<String> log = new ArrayList<>();
  private Moment now = new Moment(0);
  private IpvsDataPlane plane;

  @BeforeEach
  void boot() throws IOException {
    Files.createDirectories(sysctls.resolve("net/ipv4/vs"));
    for (var sysctl : SYSCTLS.entrySet()) {
      Files.writeString(sysctls.resolve(sysctl.getKey()), sysctl.getValue() + "\n");
    }
    startDaemon();
  }

  private void startDaemon() {
    plane = new IpvsDataPlane(DataPlaneFixture.context(run, () -> now, log), kernel, sysctls);
  }

  /** The files are named 0, 1 and so on. */
  private List<TrafficDistribution> configure(String... texts) {
    Map<String, DirectorFile> files = new TreeMap<>();
    for (String text : texts) {
      files.put("" + files.size(), DataPlaneFixture.file("dataplane = ipvs\n" + text));
    }
    plane.configure(files);
    kernel.changes.clear();
    return DataPlaneFixture.distributions(files);
  }

  private void configureAndApply(String... texts) {
    plane.applyDistributions(configure(texts));
  }

  private void advance(int millis) {
    for (int i = 0; i < millis; i += 100) {
      now = now.plus(Duration.ofMillis(100));
      plane.reconcile();
    }
  }

  private Map<String, String> sysctls() throws IOException {
    Map<String, String> values = new TreeMap<>();
    for (String name : SYSCTLS.keySet()) {
      values.put(name, Files.readString(sysctls.resolve(name)).strip());
    }
    return values;
  }

  @Test
  void restartKeepsTheWeightOfAServerThatHasNoHealthCheckResultYet() {
    configureAndApply(WEB);
    startDaemon();

    configureAndApply(WEB.replace("checktype = on", "checktype = connect"));

    assertEquals(List.of(), kernel.changes);
  }

  @Test
  void noProcessIsStartedWithoutConfiguredFiles() {
    configureAndApply();
    advance(10_000);
    plane.removeKernelState();

    assertEquals(0, kernel.processes);
    assertEquals(DataPlane.Status.OK, plane.status());
  }

  @Test
  void uncheckedServerIsAMemberWithWeightZero() {
    configureAndApply(MAIL.replace("= on", "= connect"));

    assertEquals("-a -t 198.51.100.100:25 -r 192.0.2.7:25 -m -w 0", kernel.saved().getLast());
  }

  @Test
  void valuesThatIpvsWouldRejectAreLeftOutOrCapped() {
    configureAndApply(
        WEB.replace("l:5", "l:11").replace("600", "9999999\n    schedflags = sh-port"));

    assertEquals("-A -t 198.51.100.100:80 -s wrr -p 2678400", kernel.changes.getFirst());
    assertTrue(kernel.changes.get(2).endsWith(" -x 10 -y 0"), kernel.changes::toString);
  }

  @Test
  void fallbackIsAddedBeforeTheLastServerGoes() {
    String text = MAIL + "    fallback = 127.0.0.1:2525\n";
    configureAndApply(text);

    configureAndApply(text.replace("= on", "= off"));

    assertEquals(
        List.of(
            "-a -t 198.51.100.100:25 -r 127.0.0.1:25 -g -w 1 -x 0 -y 0",
            "-d -t 198.51.100.100:25 -r 192.0.2.7:25"),
        kernel.changes);
  }

  @Test
  void restartedDaemonOnlyDeletesServicesRemovedFromTheFile() {
    configureAndApply(WEB + MAIL);
    plane.close();

    startDaemon();
    List<TrafficDistribution> shares = configure(WEB);
    plane.adoptActiveFile("0");
    advance(10_000);
    assertEquals(List.of(), kernel.changes);
    plane.applyDistributions(shares);

    assertEquals(List.of("-D -t 198.51.100.100:25"), kernel.changes);
  }

  @Test
  void leftoverServicesAreRemovedWhenNoFileUsesIpvs() {
    configureAndApply(MAIL);

    startDaemon();
    configureAndApply();

    assertEquals(List.of(), kernel.saved());
    assertEquals(Map.of(), kernel.daemons);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-C",
        "-E -t 198.51.100.100:80 -s rr",
        "-d -t 198.51.100.100:80 -r 192.0.2.7:80",
        "-a -t 198.51.100.100:80 -r 192.0.2.9:80 -m -w 1 -x 0 -y 0",
        "-e -t 198.51.100.100:80 -r 192.0.2.8:80 -m -w 1 -x 99 -y 5"
      })
  void alteredServiceIsRestoredWithinASecond(String damage) {
    configureAndApply(WEB);
    advance(1300);
    Set<String> before = Set.copyOf(kernel.saved());
    kernel.changes.clear();

    assertTrue(kernel.execute(damage));
    advance(1000);

    assertFalse(kernel.changes.isEmpty());
    assertEquals(before, Set.copyOf(kernel.saved()));
    assertEquals(1, log.stream().filter(it -> it.contains("by another program")).count());
  }

  @Test
  void unchangedKernelIsListedOnlyEveryFiveSeconds() {
    configureAndApply(MAIL);
    kernel.processes = 0;

    advance(21_000);

    assertEquals(4, kernel.processes);
  }

  @Test
  void syncDaemonsAreRestartedOnceWhenTheirInterfaceIsRecreated() {
    configureAndApply(MAIL);
    Map<String, String> before = Map.copyOf(kernel.daemons);
    kernel.changes.clear();

    kernel.interfaceIndex++;
    advance(20_000);

    assertEquals(
        List.of("--stop-daemon backup", "--stop-daemon master"),
        kernel.changes.stream().filter(it -> it.startsWith("--stop")).toList());
    assertEquals(before, kernel.daemons);
  }

  @Test
  void anotherProgramsServiceAndSyncDaemonAreLeftAlone() {
    kernel.execute("-A -t 198.51.100.100:443 -s rr");
    kernel.execute("-a -t 198.51.100.100:443 -r 192.0.2.7:25 -m -w 1 -x 0 -y 0");
    kernel.execute("--start-daemon master --mcast-interface eth9 --syncid 9");
    List<String> foreign = kernel.saved();

    configureAndApply(MAIL);
    assertEquals(
        List.of(
            new BalancerFinding(
                "sync_foreign",
                "another program synchronises IPVS connections on eth9 with sync ID 9")),
        plane.status().notes());
    plane.removeKernelState();

    assertEquals(foreign, kernel.saved());
    assertEquals(Map.of("master", "mcast=eth9, syncid=9"), kernel.daemons);
  }

  @Test
  void persistentUpdateFailureIsAnErrorUntilTheNextSuccess() {
    kernel.rejects = command -> command.startsWith("-a");
    configureAndApply(MAIL);
    assertEquals(Optional.empty(), plane.status().error());

    advance(3000);
    assertEquals(
        Optional.of(
            "IPVS services cannot be updated: \"ipvsadm -a -t 198.51.100.100:25 -r"
                + " 192.0.2.7:25 -m -w 1 -x 0 -y 0\" failed: ipvsadm: Memory"
                + " allocation problem"),
        plane.status().error());
    assertEquals(1, log.stream().filter(it -> it.contains("cannot be updated")).count());

    kernel.rejects = _ -> false;
    advance(1500);
    assertEquals(Optional.empty(), plane.status().error());
    assertEquals(MAIL_SAVED, kernel.saved());
  }

  @Test
  void failureDuringATakeoverIsAnErrorAtOnce() {
    kernel.rejects = _ -> true;
    List<TrafficDistribution> shares = configure(MAIL);

    plane.activateFile("0");
    plane.applyDistributions(shares);

    assertTrue(plane.status().error().isPresent());
  }

  @Test
  void standbyThatIsARealServerSchedulesOnlyToItselfWhileAnotherFileIsActive() {
    List<TrafficDistribution> shares = configure(MAIL, SELF);
    plane.activateFile("0");
    plane.applyDistributions(shares);
    List<String> standby = kernel.saved();
    assertEquals(MAIL_SAVED, standby.subList(0, 2));
    assertEquals(
        List.of(
            "-A -t 198.51.100.101:80 -s rr",
            "-a -t 198.51.100.101:80 -r 198.51.100.5:80 -g -w 1",
            "-a -t 198.51.100.101:80 -r 198.51.100.6:80 -g -w 0"),
        standby.subList(2, 5));

    plane.activateFile("1");
    plane.applyDistributions(shares);
    assertEquals(
        List.of(
            "-A -t 198.51.100.101:80 -s sh",
            "-a -t 198.51.100.101:80 -r 198.51.100.5:80 -g -w 2",
            "-a -t 198.51.100.101:80 -r 198.51.100.6:80 -g -w 2"),
        kernel.saved().subList(2, 5));

    plane.deactivateFile("1");
    assertEquals(standby, kernel.saved());
  }

  @Test
  void standbyKeepsItselfAsARealServerEvenIfItsCheckFails() {
    configureAndApply(SELF.replace("= on", "= off"));

    assertEquals("-a -t 198.51.100.101:80 -r 198.51.100.5:80 -g -w 1", kernel.saved().getLast());
  }

  @Test
  void syncUsesTheServersNetworkUnlessTheFileSaysOtherwise() {
    configureAndApply(MAIL);
    assertEquals(Set.of("backup", "master"), kernel.daemons.keySet());
    assertTrue(kernel.daemons.get("master").startsWith("mcast=eth1,"));

    configureAndApply("ipvs_sync = eth0\nipvs_syncid = 7\n" + MAIL);
    assertEquals(
        Map.of("backup", "mcast=eth0, syncid=7", "master", "mcast=eth0, syncid=7"), kernel.daemons);

    configureAndApply("ipvs_sync = no\n" + MAIL);
    assertEquals(Map.of(), kernel.daemons);
    assertEquals(List.of(), plane.status().warnings());
  }

  @Test
  void syncOnAnInterfaceWithoutIpv4UsesAnIpv6Group() {
    kernel.addresses.add(new IpvsKernel.Address("eth2", InetAddress.ofLiteral("fe80::5"), 64));

    configureAndApply("ipvs_sync = eth2\n" + MAIL);

    assertTrue(kernel.changes.getLast().endsWith(" --mcast-group ff02::81"));
  }

  @Test
  void missingSyncInterfaceAndConflictingFilesAreWarnings() {
    configureAndApply("ipvs_sync = eth7\n" + MAIL, "ipvs_sync = eth0\n" + WEB);

    List<String> warnings = plane.status().warnings();
    assertEquals(2, warnings.size(), warnings::toString);
    assertTrue(warnings.getFirst().contains("different values [eth7, eth0]"));
    assertTrue(warnings.getLast().contains("no interface eth7"));
    assertEquals(Optional.empty(), plane.status().error());
  }

  @Test
  void laterDaemonRestoresTheSysctlsAndLeavesNoFile() throws IOException {
    configureAndApply(MAIL);
    assertTrue(sysctls().entrySet().stream().noneMatch(SYSCTLS.entrySet()::contains));

    startDaemon();
    var _ = configure(MAIL);
    plane.removeKernelState();

    assertEquals(SYSCTLS, sysctls());
    assertEquals(List.of(), kernel.saved());
    try (var files = Files.list(run)) {
      assertEquals(List.of(), files.toList());
    }
  }

  @Test
  void directRoutingDoesNotEnableIpForwarding() throws IOException {
    configureAndApply(SELF);

    assertEquals("0", sysctls().get(FORWARD));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void serviceWithoutCleanStopOutlivesTheDaemon(boolean restarted) throws IOException {
    String text = WEB + MAIL + "    cleanstop = no\n";
    configureAndApply(text);
    if (restarted) {
      startDaemon();
      var _ = configure(text);
    }

    plane.removeKernelState();

    assertEquals(MAIL_SAVED, kernel.saved());
    assertEquals("1", sysctls().get(FORWARD));
  }

  @Test
  void ftpHelperIsLoadedForMasqServicesOnPort21() {
    configureAndApply(MAIL);
    assertFalse(kernel.ftp);

    configureAndApply(MAIL.replace(":25", ":21"));
    assertTrue(kernel.ftp);
  }

  @Test
  void serverAtItsThresholdIsFull() {
    configureAndApply(WEB);
    kernel.connections = 10;

    advance(1000);

    assertEquals(
        List.of("192.0.2.8:80"),
        plane.status().fullServers().stream().map(it -> it.endpoint().toString()).toList());
  }
}
