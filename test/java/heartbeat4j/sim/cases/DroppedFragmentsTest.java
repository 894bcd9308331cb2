package heartbeat4j.sim.cases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.ProductText;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.sim.scenarios.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters with many groups on a network that drops every datagram over 1,200 bytes. */
@Tag("slow")
class DroppedFragmentsTest {
  private static final int GROUPS = 60;

  @ParameterizedTest
  @ValueSource(strings = {"alice bob", "alice bob carol"})
  void rebootedStandbyReceivesTheOwnersHeartbeats(String nodes) {
    List<String> transcript = play(nodes, "kill bob", "run 10s", "start bob", "run 20s");

    assertJoined(transcript);
    assertEquals(
        List.of(), matching(transcript, ".*" + ProductText.NODE_DEAD.with("(alice|carol)") + ".*"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"alice bob", "alice bob carol"})
  void nodesRejoinAfterASplit(String nodes) {
    assertJoined(play(nodes, "isolate bob", "run 15s", "heal", "run 20s"));
  }

  private static void assertJoined(List<String> transcript) {
    List<String> status = matching(transcript, ".*; runs \\[.*");
    assertEquals(List.of(), matching(status, ".*(" + Peer.DEAD + "|" + Scenario.UNSETTLED + ").*"));
    assertEquals(
        1, matching(status, ".*alice: .*runs \\[(\\S+ ){" + (GROUPS - 1) + "}\\S+").size());
    assertEquals(status.size() - 1, matching(status, ".*runs \\[]").size());
  }

  private static List<String> play(String nodes, String... commands) {
    List<String> lines = new ArrayList<>(List.of("nodes " + nodes, "groups_move alone"));
    for (byte i = 0; i < GROUPS; i++) {
      // Names that do not compress into one segment.
      lines.add("group alice " + UUID.nameUUIDFromBytes(new byte[] {i}));
    }
    lines.add("> mtu 1200");
    List.of(nodes.split(" ")).forEach(node -> lines.add("> start " + node));
    lines.add("> run 5s");
    List.of(commands).forEach(command -> lines.add("> " + command));
    lines.add("> status");
    return Scenario.play(lines);
  }

  private static List<String> matching(List<String> lines, String pattern) {
    return lines.stream().filter(line -> line.matches(pattern)).toList();
  }
}
