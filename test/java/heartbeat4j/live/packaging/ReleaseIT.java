package heartbeat4j.live.packaging;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.ProductText;
import heartbeat4j.live.faults.DiskCluster;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.JsonKeys;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabSsh;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.PowerSwitch;
import heartbeat4j.live.lab.PreviousRelease;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.lab.SvcLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The configuration files, peers and stored state of the previous release keep working. */
@LabTest
@Order(1)
class ReleaseIT {
  private static final Path CURRENT_BUILD = Program.HOME.toAbsolutePath();

  /** A busy machine may take long to start a daemon. */
  private static final String LONG_TIMEOUTS = "initdead 120\ndeadtime 10";

  private static final String METRICS_ADDRESS = "127.0.0.1:9694";

  private static final String GROUPS =
      """
      primary 198.51.100.100/24/eth0 Svc::p
      primary 198.51.100.101/24/eth0 Svc::q
      secondary 198.51.100.102/24/eth0 Svc::s
      """;

  private final Path release = PreviousRelease.home();
  private final Map<String, Path> installed = new TreeMap<>();

  @Test
  void aPairIsUpgradedAndDowngradedAndFailsOverWhileMixed() {
    try (Cluster cluster = startRelease()) {
      // This build then encrypts its heartbeats, which the release cannot read.
      cluster
          .lab
          .hosts()
          .forEach(it -> it.run("chmod", "600", "/etc/ha.d/haresources").mustSucceed());
      rollingUpgradeAndDowngradeMoveNothing(cluster);

      switchVersion(cluster.secondary, CURRENT_BUILD);
      cluster.awaitRscStatus("local", "local");
      String peer = command(cluster.secondary, "ha", "explain", "primary");
      assertTrue(peer.contains(PreviousRelease.VERSION), peer);
      settingsReachThePeerInBothDirections(cluster);
      aManualMoveSurvivesUpgradeAndDowngrade(cluster);
      theUpgradedNodeHandsOverAndTakesOver(cluster);
    }
  }

  private void rollingUpgradeAndDowngradeMoveNothing(Cluster cluster) {
    LabHost primary = cluster.primary;
    byte[] uuid = primary.bytes("lib/hb_uuid");
    long generation = generation(primary);
    Set<String> keys = publishedNames(primary);
    List<String> started = SvcLog.of(cluster.lab).completedCalls();

    for (Path program : List.of(CURRENT_BUILD, release)) {
      for (LabHost host : cluster.lab.hosts()) {
        switchVersion(host, program);
        cluster.awaitRscStatus("local", "local");
      }
      JsonKeys.awaitAll(keys, () -> publishedNames(primary));
    }

    assertEquals(started, SvcLog.of(cluster.lab).completedCalls(), cluster.lab::diagnostics);
    assertArrayEquals(uuid, primary.bytes("lib/hb_uuid"));
    assertEquals(generation + 2, generation(primary));
    cluster.assertAddressOn(primary);
    assertNotLogged(cluster, cluster.secondary, ProductText.NODE_DEAD, ": is dead");
  }

  private void settingsReachThePeerInBothDirections(Cluster cluster) {
    for (LabHost host : cluster.lab.hosts()) {
      LabHost peer = host == cluster.primary ? cluster.secondary : cluster.primary;
      command(host, "ha", "maintenance", "Svc::q", "--wait");
      assertEquals(1, settings(peer).size());
      command(peer, "ha", "maintenance", "--off", "Svc::q", "--wait");
      assertEquals(Set.of(), settings(host));
    }
  }

  private void aManualMoveSurvivesUpgradeAndDowngrade(Cluster cluster) {
    command(cluster.primary, "hb_standby", "all");
    cluster.awaitRscStatus("none", "all");

    for (Path program : List.of(CURRENT_BUILD, release)) {
      switchVersion(cluster.primary, program);
      cluster.awaitRscStatus("none", "all");
    }

    assertEquals(0, SvcLog.of(cluster.lab).count("secondary", "p", "stop"));
  }

  private void theUpgradedNodeHandsOverAndTakesOver(Cluster cluster) {
    command(cluster.secondary, "hb_standby", "all");
    cluster.awaitRscStatus("all", "none");
    SvcLog.of(cluster.lab).assertNeverOnTwoHosts();

    cluster.primary.powerCut();

    cluster.awaitOwner("p", cluster.secondary);
    cluster.assertAddressOn(cluster.secondary);
  }

  @Test
  @Tag("long")
  void threeFencedNodesAreUpgradedAndDowngradedAndFenceEachOtherWhileMixed() {
    String directives = LONG_TIMEOUTS + "\n" + PowerSwitch.LINE;
    try (DiskCluster cluster = new DiskCluster(3, directives, "alice Writer::disk\n")) {
      List<LabHost> hosts = cluster.lab.hosts();
      hosts.forEach(host -> install(host, release));
      hosts.forEach(LabHost::startDaemon);
      awaitHealthy(cluster);
      LabHost oldOwner = cluster.writer();
      List<LabHost> peers = cluster.others(oldOwner);

      // Each failover needs the votes of one old and one upgraded node.
      switchVersionWhileWriting(cluster, peers.getFirst(), CURRENT_BUILD);
      theOwnerIsFencedAndReturns(cluster);
      switchVersionWhileWriting(cluster, peers.getLast(), CURRENT_BUILD);
      LabHost upgradedOwner = cluster.writer();
      theOwnerIsFencedAndReturns(cluster);
      switchVersionWhileWriting(cluster, oldOwner, CURRENT_BUILD);
      hosts.forEach(host -> switchVersionWhileWriting(cluster, host, release));

      assertEquals(
          List.of(oldOwner.name(), upgradedOwner.name()),
          cluster.power.fencedHosts(),
          cluster.lab::diagnostics);
    }
  }

  private void switchVersionWhileWriting(DiskCluster cluster, LabHost host, Path program) {
    int handovers = cluster.log().handovers();

    switchVersion(host, program);
    awaitHealthy(cluster);

    assertEquals(handovers, cluster.log().handovers(), cluster.lab::diagnostics);
  }

  /** The writing process outlives its daemon, so only fencing prevents a second writer. */
  private void theOwnerIsFencedAndReturns(DiskCluster cluster) {
    LabHost owner = cluster.writer();

    owner.kill();
    cluster.awaitTakeoverFrom(owner);

    assertEquals("off", owner.power());
    cluster.power.exclusively(owner::powerOn);
    owner.startDaemon();
    awaitHealthy(cluster);
  }

  private void awaitHealthy(DiskCluster cluster) {
    for (LabHost host : cluster.lab.hosts()) {
      cluster.await(
          "ha status is OK on " + host.name(), () -> run(host, "ha", "status").exit() == 0);
    }
    cluster.awaitRecords(1);
  }

  @Test
  @Tag("long")
  void commandsReachANodeOfTheOtherVersionAndAChangeOfTheReleaseIsUndone() throws IOException {
    LabSsh.need();
    try (Cluster cluster = startRelease()) {
      LabHost upgraded = cluster.primary;
      LabHost released = cluster.secondary;
      LabSsh.install(cluster.lab);
      LabSsh.setCommand(released, release + "/bin/ha");
      theReleasesRecordOfAChangeSurvivesTheUpgrade(cluster);

      applyLine(upgraded, "script_timeout 10m");
      command(upgraded, "ha", "key", "rotate", "--yes");
      assertEquals(upgraded.read("ha.d/authkeys"), released.read("ha.d/authkeys"));
      String before = released.read("ha.d/ha.cf");
      assertTrue(before.contains("script_timeout 10m"), before);
      applyLine(released, "debug 1");
      assertTrue(upgraded.read("ha.d/ha.cf").contains("debug 1"));

      switchVersion(released, CURRENT_BUILD);
      LabSsh.setCommand(released, CURRENT_BUILD + "/bin/ha");
      cluster.awaitRscStatus("local", "local");
      command(released, "ha", "apply", "--undo", "--yes");

      cluster.lab.hosts().forEach(host -> assertEquals(before, host.read("ha.d/ha.cf")));
    }
  }

  /** Upgrades the primary. Both records of the change are written by the release. */
  private void theReleasesRecordOfAChangeSurvivesTheUpgrade(Cluster cluster) {
    LabHost host = cluster.primary;
    String before = host.read("ha.d/ha.cf");
    applyLine(host, "script_timeout 9m");

    switchVersion(host, CURRENT_BUILD);
    cluster.awaitRscStatus("local", "local");
    for (LabHost each : cluster.lab.hosts()) {
      cluster.lab.await(
          "ha status is OK on " + each.name(), () -> run(each, "ha", "status").exit() == 0);
    }
    command(host, "ha", "apply", "--undo", "--yes");

    cluster.lab.hosts().forEach(each -> assertEquals(before, each.read("ha.d/ha.cf")));
  }

  private void applyLine(LabHost host, String directive) {
    host.write("ha.d/ha.cf", "rw-r--r--", host.read("ha.d/ha.cf") + directive + "\n");
    command(host, "ha", "apply", "--yes");
  }

  @Test
  @Tag("long")
  void theStoredProtectionOfAPeerSurvivesUpgradeAndDowngrade() {
    try (DiskCluster cluster = new DiskCluster(2, LONG_TIMEOUTS, "bob Writer::disk\n")) {
      LabHost host = cluster.lab.host("alice");
      LabHost peer = cluster.lab.host("bob");
      peer.write("ha.d/ha.cf", "rw-r--r--", peer.read("ha.d/ha.cf") + PowerSwitch.LINE + "\n");
      cluster.lab.hosts().forEach(each -> install(each, release));
      cluster.lab.hosts().forEach(LabHost::startDaemon);
      cluster.await(
          "the peer's fence device is stored",
          () ->
              host.has("lib/peer_profiles")
                  && host.read("lib/peer_profiles").contains("bob fence_device"));
      cluster.lab.hosts().forEach(LabHost::powerCut);
      host.write("ha.d/ha.cf", "rw-r--r--", host.read("ha.d/ha.cf") + "deadtime 2\ninitdead 4\n");

      for (Path program : List.of(CURRENT_BUILD, release)) {
        host.powerOn();
        install(host, program);
        host.startDaemon();
        cluster.await("the takeover waits", () -> status(host).contains("protection_missing"));
        assertFalse(host.log("ha-log").contains("Acquiring resource"), cluster.lab::diagnostics);
        host.powerCut();
      }
    }
  }

  @Test
  void restartStateAndMemberListsSurviveTheUpgrade() {
    // A daemon that inherits nothing waits for its dead peer for longer than this test does.
    String directives = "initdead 3600\ndeadtime 10\n" + PowerSwitch.LINE;
    try (DiskCluster cluster = new DiskCluster(2, directives, "alice Writer::disk\n")) {
      cluster.lab.hosts().forEach(host -> install(host, release));
      cluster.lab.hosts().forEach(LabHost::startDaemon);
      awaitHealthy(cluster);
      LabHost dead = cluster.writer();
      LabHost survivor = cluster.others(dead).getFirst();
      dead.kill();
      cluster.awaitTakeoverFrom(dead);

      for (Path program : List.of(CURRENT_BUILD, release)) {
        switchVersion(survivor, program);
        cluster.await(
            "the next daemon knows that its peer is dead, and owns the disk",
            () -> survivor.statusOf(dead).equals("dead") && survivor.rscStatus().equals("all"));
      }
      assertEquals(List.of(dead.name()), cluster.power.fencedHosts());

      theStoredMemberListIsReadAfterAReboot(cluster, survivor);
    }
  }

  /** The dead peer never loads the new ha.cf, so the earlier member list still counts. */
  private void theStoredMemberListIsReadAfterAReboot(DiskCluster cluster, LabHost host) {
    host.powerCut();
    host.powerOn();
    host.write("ha.d/ha.cf", "rw-r--r--", host.read("ha.d/ha.cf") + "witness carol\n");

    install(host, CURRENT_BUILD);
    host.startDaemon();

    cluster.await(
        "the daemon waits for the members of the stored list",
        () -> host.log("ha-log").contains("the change from \"node alice bob\" to"));
  }

  @Test
  void settingsAndHistorySurviveUpgradeAndDowngrade() {
    try (Cluster cluster = startRelease()) {
      LabHost host = cluster.primary;
      command(host, "ha", "disable", "Svc::q", "--wait");
      command(host, "ha", "standby", "secondary", "--wait");
      command(host, "ha", "maintenance", "Svc::p", "--for", "2h", "--wait");
      awaitStored(cluster, "ha maintenance", "maintenance");
      assertEquals(3, settings(host).size());

      aRebootIntoTheOtherVersionKeepsTheState(cluster, CURRENT_BUILD);

      // These changes make the new version write both files.
      cluster.secondary.startDaemon();
      cluster.awaitOwner("s", host);
      cluster.lab.await(
          "the peer is online", () -> run(host, "ha", "online", "secondary", "--wait").exit() == 0);
      command(host, "ha", "disable", "Svc::s", "--wait");
      awaitStored(cluster, "ha online", "198.51.100.102");
      assertEquals(3, settings(host).size());

      aRebootIntoTheOtherVersionKeepsTheState(cluster, release);
    }
  }

  /** Both files are written in the background. */
  private static void awaitStored(Cluster cluster, String event, String setting) {
    LabHost host = cluster.primary;
    cluster.lab.await(
        "the history has " + event + ", and the settings have " + setting,
        () ->
            host.has("lib/admin_state")
                && host.read("lib/admin_state").contains(setting)
                && host.read("lib/history").contains(event));
  }

  /** The peer stays down, so everything comes from /var/lib/heartbeat. */
  private void aRebootIntoTheOtherVersionKeepsTheState(Cluster cluster, Path program) {
    LabHost host = cluster.primary;
    Set<String> settings = settings(host);
    cluster.lab.hosts().forEach(LabHost::powerCut);
    cluster.lab.hosts().forEach(LabHost::powerOn);
    List<JsonElement> events = events(host);
    assertTrue(events.toString().contains("ha standby"), events::toString);

    install(host, program);
    host.startDaemon();

    cluster.lab.await("the daemon answers", () -> status(host).startsWith("{"));
    cluster.lab.await("the daemon has read its history", () -> events(host).size() > events.size());
    assertEquals(events, events(host).subList(0, events.size()));
    assertEquals(settings, settings(host));
    assertNotLogged(cluster, host, ProductText.STATE_FILE_DAMAGED, "damaged");
  }

  /** Describes each setting without its remaining time, which changes. */
  private Set<String> settings(LabHost host) {
    JsonObject status = JsonParser.parseString(status(host)).getAsJsonObject();
    Set<String> settings = new TreeSet<>();
    for (JsonElement element : status.getAsJsonObject("admin").getAsJsonArray("settings")) {
      JsonObject setting = element.getAsJsonObject();
      List<JsonElement> values =
          Stream.of("kind", "target", "user", "node", "setAt").map(setting::get).toList();
      settings.add(values + (setting.has("leftMillis") ? " for a limited time" : ""));
    }
    return settings;
  }

  private String status(LabHost host) {
    return run(host, "ha", "status", "--json").text();
  }

  /** Without a daemon, the command reads the history file. */
  private List<JsonElement> events(LabHost host) {
    String history = command(host, "ha", "history", "--json");
    JsonArray events = JsonParser.parseString(history).getAsJsonObject().getAsJsonArray("events");
    // Each reading calculates the times again from the monotonic clock.
    events.forEach(event -> event.getAsJsonObject().remove("time"));
    return events.asList();
  }

  /** After a reboot and without a peer, the overrides can only come from /var/lib/heartbeat. */
  @Test
  @Tag("long")
  void theLoadBalancersStoredOverridesSurviveTheUpgrade() {
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1, "initdead 6")) {
      LabHost host = cluster.primary;
      host.write(
          "ha.d/haresources",
          "rw-r--r--",
          "primary 198.51.100.100/24/eth0 director::ldirectord.cf\n");
      host.write(
          "ha.d/ldirectord.cf",
          "rw-r--r--",
          """
          virtual = 198.51.100.100:80
              real = 198.51.100.21:80 masq
              real = 198.51.100.22:80 masq
              real = 198.51.100.23:80 masq 3
              checktype = on
              scheduler = wrr
          """);
      startDirector(cluster, release);
      command(host, "ha", "director", "drain", "198.51.100.23");
      command(host, "ha", "director", "ready", "198.51.100.23");
      command(host, "ha", "director", "drain", "198.51.100.21", "--for", "1h");
      command(host, "ha", "director", "weight", "198.51.100.22", "7");
      String file = "lib/director.orders";
      cluster.lab.await(
          "the overrides are stored", () -> host.has(file) && host.read(file).lines().count() == 3);
      Set<String> keys = JsonKeys.of(command(host, "ha", "director", "--json"));

      host.powerCut();
      host.powerOn();
      startDirector(cluster, CURRENT_BUILD);

      String view = command(host, "ha", "director");
      for (String server : List.of("21:80 .*drained", "22:80 .*weight 7", "23:80 .*weight 3")) {
        assertTrue(view.lines().anyMatch(line -> line.matches(".*" + server + ".*")), view);
      }
      JsonKeys.awaitAll(keys, () -> JsonKeys.of(command(host, "ha", "director", "--json")));
    }
  }

  private void startDirector(Cluster cluster, Path program) {
    install(cluster.primary, program);
    cluster.primary.startDaemon();
    cluster.awaitAll(cluster.primary);
  }

  private Cluster startRelease() {
    String directives = LONG_TIMEOUTS + "\nmetrics " + METRICS_ADDRESS;
    Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "on", 1, directives);
    for (LabHost host : cluster.lab.hosts()) {
      host.write("ha.d/haresources", "rw-r--r--", GROUPS);
      install(host, release);
    }
    return cluster.startAndAwaitGroups();
  }

  private void install(LabHost host, Path program) {
    installed.put(host.name(), program);
    host.run("cp", "-R", program + "/etc/ha.d/resource.d", "/etc/ha.d").mustSucceed();
    host.setDaemon(List.of(program + "/bin/heartbeat", "-f"));
  }

  private void switchVersion(LabHost host, Path program) {
    command(host, "ha", "restart", "--stop", "--within", "90");
    install(host, program);
    host.startDaemon();
  }

  private String command(LabHost host, String... arguments) {
    return run(host, arguments).mustSucceed().text();
  }

  private Shell.Output run(LabHost host, String... arguments) {
    arguments[0] = installed.get(host.name()) + "/bin/" + arguments[0];
    return host.run(arguments);
  }

  private static long generation(LabHost host) {
    return Long.parseLong(host.read("lib/hb_generation").strip());
  }

  /** The JSON keys of the commands that query a daemon, and the metrics. */
  private Set<String> publishedNames(LabHost host) {
    Set<String> names = JsonKeys.of(command(host, "ha", "status", "--json"));
    // Counters are named once they have counted.
    names.removeIf(key -> key.startsWith(".ignored.") || key.startsWith(".dropped."));
    JsonKeys.of(command(host, "ha", "history", "--json")).forEach(it -> names.add("history" + it));
    JsonKeys.of(command(host, "ha", "plan", "--kill", host.name(), "--json"))
        .forEach(it -> names.add("plan" + it));
    names.addAll(metricNames(host));
    return names;
  }

  /** The type of each metric, and its name with the names of its labels. */
  private static List<String> metricNames(LabHost host) {
    return host.run("curl", "-sf", "http://" + METRICS_ADDRESS + "/metrics")
        .mustSucceed()
        .text()
        .lines()
        .filter(line -> !line.startsWith("# HELP"))
        .map(line -> line.startsWith("#") ? line : line.replaceAll("=\"[^\"]*\"| \\S+$", ""))
        .toList();
  }

  /** The host may have run the release, whose wording does not follow the constant. */
  private static void assertNotLogged(
      Cluster cluster, LabHost host, ProductText current, String released) {
    String log = host.log("ha-log");
    assertFalse(log.contains(current.text()) || log.contains(released), cluster.lab::diagnostics);
  }
}
