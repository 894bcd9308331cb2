package heartbeat4j.balancer.nft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartbeat4j.balancer.health.ServerHealthTracker;
import heartbeat4j.balancer.health.ServerHealthTrackerTest;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.protocol.model.Moment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests in a network namespace that the kernel accepts the tables for every kind of service. */
class NftTableIT {
  private static final CheckResult GOOD = new CheckResult(true, "good", Duration.ZERO);

  private static final String ALL_KINDS =
      """
      virtual = 198.51.100.100:80
          real = 192.0.2.11:80 masq 5
          real = 192.0.2.12:80 masq 3
          fallback = 127.0.0.1:8080
          scheduler = %1$s
          schedflags = sh-port
      virtual = 7
          real = 192.0.2.11 masq
          real = 192.0.2.12 gate
          checktype = connect
          checkport = 80
          scheduler = %1$s
          persistent = 30
          netmask = 255.255.255.0
      virtual6 = [2001:db8::100]:443
          real6 = [2001:db8:1::11]:443 gate
          real6 = [2001:db8:1::12]:443 masq
          scheduler = %1$s
          persistent = 30
          netmask = 64
      virtual = 198.51.100.100:53
          real = 192.0.2.11:53 masq
          real = 192.0.2.12:53 gate
          fallback = 192.0.2.99
          protocol = udp
          checktype = ping
          scheduler = %1$s
      virtual = 198.51.100.101:80
          real = 192.0.2.11:80 masq
          scheduler = %1$s
      virtual6 = [2001:db8::101]:443
          real6 = [2001:db8:1::12]:443 masq
          scheduler = %1$s
      """;

  @BeforeEach
  void needsRoot() {
    boolean able =
        System.getProperty("user.name").equals("root")
            && Files.isExecutable(Path.of("/usr/sbin/nft"));
    assumeTrue(able, "needs root and nftables");
  }

  private static NftProcess nft() {
    return new NftProcess(List.of("unshare", "-n", "nft", "-i"));
  }

  private static NftTable table(DirectorFile file) {
    return new NftTable(file, LocalServers.NONE, false, ServerMarks.NONE);
  }

  private static NftTable next(NftTable former, DirectorFile file) {
    return new NftTable(file, LocalServers.NONE, false, former.marks());
  }

  private static List<TrafficDistribution> allGood(DirectorFile file) {
    ServerHealthTracker tracker = new ServerHealthTracker(file);
    for (VirtualService service : file.services()) {
      for (RealServer server : service.servers()) {
        tracker.onCheckResult(new Moment(0), server.healthCheck(), GOOD);
      }
    }
    return tracker.distributions();
  }

  @ParameterizedTest
  @ValueSource(strings = {"wrr", "wlc", "sh", "dh", "fo"})
  void tablesAreMadeChangedAndRemoved(String scheduler) {
    DirectorFile file = ServerHealthTrackerTest.file(ALL_KINDS.formatted(scheduler));
    NftTable table = table(file);
    List<TrafficDistribution> none = new ServerHealthTracker(file).distributions();
    List<TrafficDistribution> all = allGood(file);
    try (NftProcess nft = nft()) {
      assertEquals(Optional.empty(), nft.runTransaction(table.fullRewriteCommands(none)));
      assertEquals(
          Optional.empty(), nft.runTransaction(table.vipOwnershipCommands(_ -> false, "30s")));
      assertEquals(
          Optional.empty(), nft.runTransaction(table.incrementalUpdateCommands(table, none, all)));
      assertEquals(
          Optional.empty(), nft.runTransaction(table.vipOwnershipCommands(_ -> true, "30s")));
      assertEquals(
          Optional.empty(), nft.runTransaction(table.incrementalUpdateCommands(table, all, none)));
      assertEquals(Optional.empty(), nft.runTransaction(table.fullRewriteCommands(all)));
      assertEquals(Optional.empty(), nft.runTransaction(NftTable.removalCommands()));
    }
  }

  @Test
  void rewriteKeepsPersistentClientsAndRemovesForeignRules() throws Exception {
    DirectorFile file = ServerHealthTrackerTest.file(ALL_KINDS.formatted("wrr"));
    NftTable afterIpvs = new NftTable(file, LocalServers.NONE, true, ServerMarks.NONE);

    String rules =
        String.join(
            "\n",
            ruleset(
                table(file).fullRewriteCommands(allGood(file)),
                """
                add element inet heartbeat4j s2_stay { 203.0.113.0 : 1 }
                add rule inet heartbeat4j input tcp dport 4711 drop
                """,
                afterIpvs.fullRewriteCommands(allGood(file))));

    assertTrue(rules.contains("203.0.113.0"), rules);
    assertFalse(rules.contains("dport 4711"), rules);
  }

  @Test
  void rejectedTransactionIsReportedAndChangesNothing() {
    try (NftProcess nft = nft()) {
      assertEquals(Optional.empty(), nft.runTransaction("add table inet own"));

      String refused =
          nft.runTransaction("add chain inet own here\nadd rule inet other c accept").orElseThrow();

      assertTrue(refused.contains("No such file or directory"), refused);
      assertTrue(nft.runTransaction("list chain inet own here").isPresent());
    }
  }

  @Test
  void exitOfNftIsReported() {
    try (NftProcess nft = new NftProcess(List.of("false"))) {
      assertTrue(nft.runTransaction("add table inet own").isPresent());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"wrr", "wlc", "sh"})
  void tablesAreUpdatedIncrementallyAcrossReloads(String scheduler) {
    String text = ALL_KINDS.formatted(scheduler);
    List<String> files =
        List.of(
            text.replace("masq 5", "masq 6"),
            text.replace("persistent = 30", "persistent = 60"),
            text.replace("real = 192.0.2.12:80", "real = 192.0.2.13:80"),
            text.replace("virtual = 7", "virtual = 8"),
            text.replace("    persistent = 30\n", ""),
            text.replace("192.0.2.11:53", "192.0.2.11:80"),
            text.replace("real = 192.0.2.11:80", "real = 192.0.2.14:80"),
            text.replace("198.51.100.101:80", "198.51.100.102:80"),
            text);
    DirectorFile file = ServerHealthTrackerTest.file(text);
    NftTable table = table(file);
    List<TrafficDistribution> shares = allGood(file);
    try (NftProcess nft = nft()) {
      assertEquals(Optional.empty(), nft.runTransaction(table.fullRewriteCommands(shares)));
      for (String next : files) {
        DirectorFile changed = ServerHealthTrackerTest.file(next);
        NftTable after = next(table, changed);
        List<TrafficDistribution> wanted = allGood(changed);
        assertTrue(after.canUpdateIncrementallyFrom(table), next);

        assertEquals(
            Optional.empty(),
            nft.runTransaction(after.incrementalUpdateCommands(table, shares, wanted)));

        assertEquals("", after.incrementalUpdateCommands(after, wanted, wanted), next);
        table = after;
        shares = wanted;
      }
    }
  }

  /**
   * Applies the transactions in a new network namespace, and returns the sorted lines of the
   * ruleset without empty chains.
   */
  private static List<String> ruleset(String... transactions) throws Exception {
    Path file = Files.createTempFile("tables", ".nft");
    StringBuilder script = new StringBuilder();
    try {
      for (int i = 0; i < transactions.length; i++) {
        Files.writeString(file.resolveSibling(file.getFileName() + "." + i), transactions[i]);
        script.append("nft -f " + file + "." + i + " && ");
      }
      Process nft =
          new ProcessBuilder("unshare", "-n", "sh", "-c", script + "nft list ruleset")
              .redirectErrorStream(true)
              .start();
      String all = new String(nft.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(0, nft.waitFor(), all);
      return all.replaceAll("\\tchain \\w+ \\{\\n\\t}\\n\\n?", "").lines().sorted().toList();
    } finally {
      for (int i = 0; i < transactions.length; i++) {
        Files.deleteIfExists(file.resolveSibling(file.getFileName() + "." + i));
      }
      Files.delete(file);
    }
  }

  @Test
  void incrementalUpdateEqualsAFullRewrite() throws Exception {
    String text = ALL_KINDS.formatted("wlc");
    DirectorFile first = ServerHealthTrackerTest.file(text);
    DirectorFile second =
        ServerHealthTrackerTest.file(
            text.replace("virtual = 7", "virtual = 8")
                .replace("192.0.2.12:80", "192.0.2.13:81")
                .replace("192.0.2.11:53", "192.0.2.11:80")
                .replace("netmask = 64\n    persistent = 30\n", "netmask = 64\n"));
    NftTable former = table(first);
    NftTable table = next(former, second);

    List<String> changed =
        ruleset(
            former.fullRewriteCommands(allGood(first)),
            table.incrementalUpdateCommands(former, allGood(first), allGood(second)));

    assertEquals(ruleset(table.fullRewriteCommands(allGood(second))), changed);
  }

  @Test
  void addingAServerLeavesOtherRulesUntouched() {
    String text = ALL_KINDS.formatted("wrr");
    DirectorFile file = ServerHealthTrackerTest.file(text);
    NftTable table = table(file);
    DirectorFile more =
        ServerHealthTrackerTest.file(
            text.replaceFirst("(?m)^(.*192.0.2.11:80.*)$", "$1\n    real = 192.0.2.13:80 masq"));

    String change =
        next(table, more).incrementalUpdateCommands(table, allGood(file), allGood(more));

    assertTrue(change.contains("192.0.2.13 . 80"), change);
    assertFalse(change.contains("192.0.2.11 . 80"), change);
    assertFalse(change.contains("chain inet heartbeat4j s2"), change);
  }
}
