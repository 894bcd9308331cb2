package heartbeat4j.balancer.nft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.balancer.health.ServerHealthTrackerTest;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.nft.FirewallRules.Table;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirewallTest {
  private static DirectorFile file(String method) {
    return ServerHealthTrackerTest.file(
        "virtual = 192.0.2.1:80\n\treal = 192.0.2.2:80 " + method + "\n");
  }

  /** "blocks", "note" or "nothing". */
  private static String finding(String method, Table table) {
    Firewall.Report report = Firewall.inspect(file(method), List.of(table));
    return report.blocks().isEmpty() ? report.notes().isEmpty() ? "nothing" : "note" : "blocks";
  }

  /** Rules are separated by ";", and those after "/" are in the chain "other". */
  private static Table nft(String family, String hook, String policy, String rules) {
    List<String> lines = new ArrayList<>();
    lines.add("chain base {");
    lines.add("\ttype filter hook " + hook + " priority filter; policy " + policy + ";");
    lines.addAll(List.of(rules.replace(" / ", ";};chain other {;").split(";")));
    lines.add("}");
    return FirewallRules.parseNft(family, "fw", lines);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nothing | accept | counter
          nothing | accept | ct state invalid drop
          nothing | accept | iifname "lo" drop
          nothing | accept | log prefix "drop " comment "reject"
          nothing | drop   | counter accept
          nothing | drop   | jump other / accept
          nothing | accept | ct status dnat accept; reject with icmpx admin-prohibited
          blocks  | drop   | counter
          blocks  | accept | counter drop
          blocks  | accept | jump other / reject with icmp port-unreachable
          blocks  | drop   | ct state established,related accept
          blocks  | drop   | ct state { established, related } accept
          blocks  | drop   | ct state vmap { invalid : drop, established : accept }
          blocks  | drop   | meta l4proto icmp icmp type echo-request accept
          blocks  | drop   | jump other; iif "lo" accept / return
          note    | drop   | oifname "br-lan" jump other / tcp dport 80 accept
          blocks  | drop   | jump other / jump other
          note    | drop   | ct state established,related,new accept
          note    | drop   | ct state { established, new } accept
          note    | drop   | ct state vmap { established : accept, new : accept }
          note    | drop   | iifname != "lo" accept
          note    | drop   | ct state new queue flags bypass to 0
          note    | drop   | meta l4proto { icmp, tcp } accept
          note    | drop   | meta l4proto { tcp, icmp } accept
          note    | drop   | ip daddr vmap @servers
          note    | drop   | jump other / ip daddr 192.0.2.2 accept
          note    | accept | tcp dport 80 drop
          note    | accept | tcp dport 80 return; drop
          note    | accept | jump other / tcp dport 80 return; drop
          note    | accept | tcp dport 80 goto other; drop / counter
          """)
  void forwardChainBlocksOnlyIfNoRuleCanAcceptANewConnection(
      String expected, String policy, String rules) {
    assertEquals(expected, finding("masq", nft("inet", "forward", policy, rules)));
  }

  @ParameterizedTest
  @CsvSource({
    "nothing, gate, ip, forward",
    "nothing, masq, ip, output",
    "nothing, masq, ip6, forward",
    "blocks, gate, ip, output",
    "note, gate, inet, input",
    "note, masq, ip, input"
  })
  void onlyChainsThatServiceTrafficTraversesAreReported(
      String expected, String method, String family, String hook) {
    assertEquals(expected, finding(method, nft(family, hook, "drop", "counter")));
  }

  @Test
  void blockingLegacyIptablesChainIsReported() {
    List<String> closed =
        List.of(
            "-P FORWARD DROP",
            "-N USER",
            "-A FORWARD -j USER",
            "-A FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT",
            "-A FORWARD -p icmp -j ACCEPT");
    List<String> opened = new ArrayList<>(closed);
    opened.add("-A USER -m comment --comment \"for -i lo\" -d 192.0.2.2/32 -j ACCEPT");

    assertEquals(
        List.of(
            "firewall chain iptables-legacy FORWARD drops all load-balanced traffic;"
                + " make it accept traffic to and from the masq servers"),
        Firewall.inspect(file("masq"), List.of(FirewallRules.parseIptables("ip", closed)))
            .blocks());
    assertEquals("note", finding("masq", FirewallRules.parseIptables("ip", opened)));
  }
}
