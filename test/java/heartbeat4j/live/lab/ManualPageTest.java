package heartbeat4j.live.lab;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class ManualPageTest {
  @Test
  void onlyTimesMayDiffer() {
    var step = new ManualPage.Step("alice", "ha status", List.of("bob  active  0  0.4 s ago"));

    assertTrue(step.matchesOutput("bob active 0 12 s ago\n"));
    assertFalse(step.matchesOutput("bob active 1 0.4 s ago\n"));
    assertFalse(step.matchesOutput("bob active 0 0.4 s ago\nanother line\n"));
  }

  @Test
  void waitingCommandMaySeeOtherStatesOnItsWayToTheSameResult() {
    List<String> shown = List.of("  0.3 s  web: stopping on alice", "  1.1 s  web: running on bob");
    var step = new ManualPage.Step("alice", "ha move --wait web bob", shown);

    assertTrue(step.matchesOutput(" 10.2 s  web: running on bob\n"));
    assertTrue(step.matchesOutput("  0.5 s  web: stopped\n  0.9 s  web: running on bob\n"));
    assertFalse(step.matchesOutput("  0.5 s  web: stopped\n  0.9 s  web: running on alice\n"));
    assertFalse(step.matchesOutput("  0.9 s  web: running on bob\nha: timed out after 5 s\n"));
  }
}
