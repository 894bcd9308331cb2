package heartbeat4j.live.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The short form of test/bench/soak.sh, which asserts what it measures. */
@LabTest
@Order(2)
@Tag("long")
class SoakIT {
  private static final String SCRIPT =
      Lab.DIRECTORY.resolveSibling("bench").resolve("soak.sh").toString();

  @Test
  void mixedPairDeclaresNoNodeDeadOnALossyNetwork() {
    Shell.Output soak =
        Shell.run(
            Map.of("HEARTBEAT_HOME", Program.HOME.toAbsolutePath().toString()),
            List.of("bash", SCRIPT, "0.4"));

    assertEquals(0, soak.exit(), soak.text());
    for (String node : List.of("primary: ", "secondary: ")) {
      String figures =
          soak.text().lines().filter(l -> l.startsWith(node)).findFirst().orElseThrow();
      assertTrue(figures.matches(".*asked again for [1-9].*repeated [1-9].*"), figures);
    }
  }
}
