package heartbeat4j.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeNetwork;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The text that each node gets. In the tables, a semicolon separates lines. */
class ConfigTextEditsTest {
  private static final NodeNetwork A = network("a", "e0", "10.0.0.1", "e1", "10.1.0.1");
  private static final NodeNetwork B = network("b", "e0", "10.0.0.2", "x1", "10.1.0.2");
  private static final NodeNetwork C = network("c", "w0", "10.9.0.3");

  private static NodeNetwork network(String name, String... pairs) {
    return new NodeNetwork(
        name,
        IntStream.range(0, pairs.length / 2)
            .mapToObj(i -> new NodeNetwork.Address(pairs[2 * i], pairs[2 * i + 1], 24))
            .toList());
  }

  private static String lines(String row) {
    return row.replace(';', '\n');
  }

  /** The columns are this node's file, the peer's, and the result: a text, "own" or "copy". */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ucast e0 10.0.0.2 | ucast e0 10.0.0.1 | own
          ucast e0 10.0.0.2 | bcast e0 | ucast e0 10.0.0.1
          ucast e0 192.0.2.2 | ucast e0 192.0.2.1 | own
          ucast e0 10.0.0.1;ucast e0 10.0.0.2 | ucast e0 10.0.0.9 | copy
          ucast e1 10.1.0.1;ucast e1 10.1.0.2 | ucast x1 10.1.0.1 | own
          udpport 7;ucast e0 10.0.0.2 | ucast e0 a | udpport 7;ucast e0 a
          bcast e1 # cable | debug 1 | bcast x1 # cable
          metrics 10.0.0.1:80 | debug 1 | metrics 10.0.0.2:80
          metrics 0.0.0.0:80 | metrics 10.0.0.2:80 | copy
          serial /dev/ttyS0 | serial /dev/ttyS1 | own
          stonith_host * ipmi b | stonith_host * ipmi a | own
          stonith_host a ipmi b | stonith_host b ipmi a | own
          stonith_host * pdu new | stonith_host * pdu old | copy
          fence_agent b f | fence_agent a f | fence_agent b f;fence_agent a f
          """)
  void peerGetsNoLineThatIsWrongThere(String source, String own, String result) {
    String expected = Map.of("own", own, "copy", source).getOrDefault(result, result);

    assertEquals(
        lines(expected),
        new PeerHaCf(HaCfText.of(lines(source)), A, HaCfText.of(lines(own)), B).result().text());
  }

  @Test
  void witnessInAnotherSubnetJoinsOnlyTheRoutedLink() {
    NodeNetwork self = new NodeNetwork("10.0.0.1", A.addresses());
    String pair = lines("node a b;ucast e0 10.0.0.2;ucast e1 10.1.0.2");

    String added = MemberEdits.add(pair, self, C, true);

    assertEquals(
        lines("node a b;witness c;ucast w0 10.0.0.1;ucast w0 10.0.0.2"),
        new PeerHaCf(HaCfText.of(added), A, HaCfText.of(""), C).result().text());
    assertEquals(
        pair,
        MemberEdits.remove(added + "\nfence_agent timeout=5 c f", A, network("c"), List.of(A, B)));
  }

  @Test
  void linesOfARemovedNodeGoToTheirOwners() {
    String text = lines("# c;C web \\;  c x;c,a,b db;a,c,b mail;");

    assertEquals(
        lines("# c;b web \\;  c x;b,a db;a,b mail;"),
        MemberEdits.reassign(text, "c", _ -> Optional.of("b"), "a", true));
    assertEquals(
        lines("# c;a web \\;  c x;a db;a mail;"),
        MemberEdits.reassign(text, "c", _ -> Optional.empty(), "a", false));
  }

  @Test
  void removedNodeLeavesTheChecksThatNameIt() {
    String text = lines("node a b c;notify nodes=c /x;track_file /f nodes=c,b # both");

    assertEquals(
        lines("node a b;track_file /f nodes=b # both"),
        MemberEdits.remove(text, A, C, List.of(A, B)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          s | mysql -pplanted db | mysql -p*** db
          s | curl -su me:planted http://web/health | curl -su *** http://web/health
          s | ipmitool -H bmc -P 'plan ted' power | ipmitool -H bmc -P *** power
          s | curl https://chat/hooks/T0a1/x9Planted | curl https://chat/hooks/***/***
          s | x --pass planted api_key=p community=p | x --pass *** api_key=*** community=***
          s | mkdir -p /run/web # for nginx | same
          s | pg_isready -p 6432 && sshpass -p 1234 x | pg_isready -p 6432 && sshpass -p *** x
          ha.cf | monitor pool command="pg_isready -q -h 127.0.0.1 -p 6432" user=postgres | same
          ha.cf | notify /bin/x planted1 | notify /bin/x ***
          ha.cf | stonith_host * apc 192.0.2.1 planted | stonith_host * apc 192.0.2.1 ***
          ha.cf | deadtime 15 # for a busy host | same
          ha.cf | witness carol | same
          ha.cf | ucast eth0 198.51.100.7 | same
          haresources | alice 198.51.100.100/24/eth0 my-app::blue | same
          """)
  void diffMasksOnlySecrets(String file, String line, String shown) {
    assertEquals(
        file + " changes\n  + " + (shown.equals("same") ? line : shown),
        FileDiff.describe(file, NodeFile.of("", "rw-r--r--"), NodeFile.of(line, "rw-r--r--")));
  }

  @Test
  void initOmitsAnInterfaceWhoseNameDiffers() {
    var files =
        new InitialFiles(
                List.of("a", "b"),
                List.of(),
                InitialFiles.Vip.parse("10.1.0.9").orElseThrow(),
                List.of("web"))
            .of(B, List.of(A, B), "");

    assertTrue(files.get("haresources").text().endsWith("\na 10.1.0.9/24 web\n"));
    assertTrue(files.get("ha.cf").text().contains("\nucast x1 10.1.0.1\n"));
  }

  @ParameterizedTest
  @CsvSource({"a;b;c, a;x;c, - b;+ x", "a;b, b;a, + b;- b", "a;b, a, - b", "a, x;a;y, + x;+ y"})
  void diffListsRemovedAndAddedLines(String before, String after, String expected) {
    assertEquals(
        ("f changes;" + expected).replace(";", "\n  "),
        FileDiff.describe(
            "f", NodeFile.of(lines(before), "rw-r--r--"), NodeFile.of(lines(after), "rw-r--r--")));
  }
}
