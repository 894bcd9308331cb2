package heartbeat4j.sim.cases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.sim.scenarios.Scenario;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order in which the lines of one node start their services and disks. */
class LineOrderTest {
  private static final String PAIR = "> start alice; > start bob";
  private static final String THREE = "nodes alice bob carol; > start carol; " + PAIR;
  private static final String LINKED = "groups_move linked; ";

  private static final List<String> IN_ORDER = List.of("an address", "an address", "disk", "mail");

  @ParameterizedTest
  @ValueSource(strings = {PAIR, LINKED + PAIR, THREE, LINKED + THREE})
  void serviceFollowsTheEarlierLineAtAColdStart(String cluster) {
    String commands = "> slow disk on alice start 4; > run 10s";

    assertEquals(IN_ORDER, startsOn("alice", cluster, commands));
  }

  @ParameterizedTest
  @ValueSource(strings = {PAIR, LINKED + PAIR, THREE})
  void serviceFollowsTheEarlierLineInATakeover(String cluster) {
    String commands = "> run 10s; > slow disk on bob start 4; > kill alice; > run 25s";

    assertEquals(IN_ORDER, startsOn("bob", cluster, commands));
  }

  @Test
  void serviceWaitsForAnEarlierLineThatIsStillStoppingOnAnotherNode() {
    String commands =
        "> run 10s; > slow disk on alice stop 8; > ha alice standby alice on; > run 20s";

    assertEquals(IN_ORDER, startsOn("bob", THREE, commands));
  }

  @Test
  void serviceWaitsWithUnfencedStorageButItsAddressDoesNot() {
    String commands = "> run 10s; > kill alice; > run 25s";

    assertEquals(
        List.of("an address"), startsOn("bob", "exclusive disk yes; " + LINKED + PAIR, commands));
  }

  @Test
  void groupsThatMoveAloneStartInParallel() {
    String commands = "> slow disk on alice start 4; > run 10s";

    assertEquals(
        List.of("an address", "an address", "mail", "disk"),
        startsOn("alice", "groups_move alone; " + PAIR, commands));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "> ha alice disabled 192.0.2.10 on; > run 3s; > kill alice; > run 15s",
        "> move 192.0.2.11 bob on alice; > run 5s"
      })
  void lineThatIsNotToRunHereHoldsNothingBack(String commands) {
    assertEquals(
        List.of("an address", "mail"), startsOn("bob", LINKED + PAIR, "> run 10s; " + commands));
  }

  private static List<String> startsOn(String node, String cluster, String commands) {
    String script =
        "auth crc; group alice 192.0.2.10 disk; group alice 192.0.2.11 mail; %s; %s"
            .formatted(cluster, commands);
    return Scenario.play(List.of(script.split("; "))).stream()
        .filter(it -> it.contains(" " + node + ": start "))
        .map(it -> it.strip().split(" ")[3])
        .map(it -> it.startsWith("192.") ? "an address" : it)
        .toList();
  }
}
