package heartbeat4j.live.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;

/**
 * The standard test cluster: two hosts with short timeouts. Group p (a virtual IP and service p)
 * prefers primary, group s (service s) prefers secondary.
 */
public final class Cluster implements AutoCloseable {
  public static final String FLOATING = "198.51.100.100";

  /** The range of the virtual IPs; it contains no host's own address. */
  static final String FLOATING_ALL = "198.51.100.96/28";

  private static final int START_RETRIES_MAX = 3;
  public static final String RESOURCES =
      "primary " + FLOATING + "/24/eth0 Svc::p\nsecondary Svc::s\n";

  public final Lab lab;
  public final LabHost primary;
  public final LabHost secondary;

  private Cluster(Lab lab) {
    this.lab = lab;
    this.primary = lab.host("primary");
    this.secondary = lab.host("secondary");
  }

  /** Builds the hosts and writes their files; nothing runs yet. */
  public static Cluster build(String failback, int links, String... moreLines) {
    return build(Pair.underTest(), failback, links, moreLines);
  }

  public static Cluster build(Pair pair, String failback, int links, String... moreLines) {
    return on(Lab.up(pair, links, "primary", "secondary"), failback, links, moreLines);
  }

  /** Builds hosts that run systemd; the caller starts the units that it needs. */
  public static Cluster withSystemd(String failback, String... moreLines) {
    Lab lab = Lab.withSystemd(Pair.BOTH_HEARTBEAT4J, "primary", "secondary");
    return on(lab, failback, 1, moreLines);
  }

  /**
   * Builds hosts that have Debian's heartbeat package and may replace it; nothing runs yet. The
   * commands have the same paths with either package.
   */
  public static Cluster withPackage(String failback, String... moreLines) {
    Lab lab = Lab.withOwnSystem(Pair.BOTH_HEARTBEAT3, "primary", "secondary");
    Cluster cluster = on(lab, failback, 1, moreLines);
    lab.hosts().forEach(LabHost::useDefaultPriority);
    return cluster;
  }

  /** Writes the files of both hosts. */
  private static Cluster on(Lab lab, String failback, int links, String... moreLines) {
    Cluster cluster = new Cluster(lab);
    String media = links == 1 ? "bcast eth0" : "bcast eth0 eth1";
    String config = config(failback, media) + String.join("\n", moreLines) + "\n";
    for (LabHost host : cluster.lab.hosts()) {
      // Tests move groups more often than flap damping allows.
      boolean moves = failback.equals("on") && host.program() == Program.HEARTBEAT4J;
      boolean own = config.contains("flap_damping");
      String damping = moves && !own ? "flap_damping off\n" : "";
      host.writeHaCf(config + damping);
      host.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 not-a-secret\n");
      host.write("ha.d/haresources", "rw-r--r--", RESOURCES);
      host.write("ha.d/resource.d/Svc", "rwxr-xr-x", serviceScript());
    }
    return cluster;
  }

  /** Builds the hosts, starts both daemons and waits until each holds its own group. */
  public static Cluster running(String failback, String... moreLines) {
    return build(failback, 1, moreLines).startAndAwaitGroups();
  }

  public static Cluster running(Pair pair, String failback, String... moreLines) {
    return build(pair, failback, 1, moreLines).startAndAwaitGroups();
  }

  public Cluster startAndAwaitGroups() {
    try {
      startDaemons();
      for (int retry = 0; retry < START_RETRIES_MAX && !awaitInitialPlacement(); retry++) {
        // Start again with rebooted hosts, empty logs and the same configuration.
        for (LabHost host : lab.hosts()) {
          host.powerCut();
          host.deleteLogs();
          host.powerOn();
        }
        startDaemons();
      }
      awaitRscStatus("local", "local");
      awaitOwner("p", primary);
      awaitOwner("s", secondary);
      return this;
    } catch (Throwable e) {
      // The caller never gets a cluster that it could close.
      close();
      throw e;
    }
  }

  private void startDaemons() {
    primary.startDaemon();
    secondary.startDaemon();
  }

  /** False if a C node corrupted a message of its own scripts before all groups were up. */
  private boolean awaitInitialPlacement() {
    lab.await(
        "each holds its own group",
        () ->
            doesEachHoldItsOwnGroup()
                || Heartbeat3Log.corruptedMessages(primary) > 0
                || Heartbeat3Log.corruptedMessages(secondary) > 0);
    return doesEachHoldItsOwnGroup();
  }

  private boolean doesEachHoldItsOwnGroup() {
    return primary.rscStatus().equals("local")
        && secondary.rscStatus().equals("local")
        && owners("p").equals(List.of("primary"))
        && owners("s").equals(List.of("secondary"));
  }

  /** An ha.cf for two nodes; {@code lines} holds the links and any further directives. */
  public static String config(String failback, String lines) {
    return """
    logfile /var/log/ha-log
    debugfile /var/log/ha-debug
    keepalive 200ms
    warntime 1
    deadtime 3
    initdead 30
    auto_failback %s
    %s
    node primary secondary
    """
        .formatted(failback, lines);
  }

  public static String serviceScript() {
    try {
      return Files.readString(Lab.DIRECTORY.resolve("Svc"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean java() {
    return lab.pair() == Pair.BOTH_HEARTBEAT4J;
  }

  /** Waits until both nodes have settled on these answers of cl_status rscstatus. */
  public void awaitRscStatus(String ofPrimary, String ofSecondary) {
    lab.await(
        "primary holds " + ofPrimary + ", secondary holds " + ofSecondary,
        () -> primary.rscStatus().equals(ofPrimary) && secondary.rscStatus().equals(ofSecondary));
  }

  /** Waits until that node, the only live one, has settled on holding everything. */
  public void awaitAll(LabHost host) {
    lab.await(
        host.name() + " holds all",
        () -> host.rscStatus().equals("all") || Heartbeat3Log.corruptedMessages(host) > 0);
    if (!host.rscStatus().equals("all")) {
      throw new ScenarioRetry.LostScriptMessage(host.name() + " holds all", lab.diagnostics());
    }
  }

  /** Waits until the service runs on that host and on no other host that is powered on. */
  public void awaitOwner(String service, LabHost owner) {
    lab.await(
        service + " runs on " + owner.name() + " alone",
        () -> owners(service).equals(List.of(owner.name())));
  }

  public List<String> owners(String service) {
    return lab.hosts().stream()
        .filter(h -> h.power().equals("on") && h.serves(service))
        .map(LabHost::name)
        .toList();
  }

  /** Asserts that this host, and no other, has the virtual IP. */
  public void assertAddressOn(LabHost owner) {
    List<String> holders =
        lab.hosts().stream()
            .filter(h -> h.power().equals("on") && h.holds(FLOATING))
            .map(LabHost::name)
            .toList();
    // The hosts are queried one by one: an address that has just moved is no violation.
    boolean twice = holders.size() > 1 && lab.host(holders.getFirst()).holds(FLOATING);
    Safety.check(() -> assertFalse(twice, () -> "on " + holders + "\n" + lab.diagnostics()));
    assertEquals(List.of(owner.name()), holders, lab::diagnostics);
  }

  @Override
  public void close() {
    lab.close();
  }
}
