package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script in the style of Heartbeat's wrappers runs an agent through hto-mapfuncs. */
class WrapperLibraryTest {
  private static final String WRAPPER =
      """
      . "$LIBRARY"
      usage() { echo "usage: wrapper $LEGAL_ACTIONS"; }
      export OCF_TYPE=$1 OCF_RESOURCE_INSTANCE=test OCF_RESKEY_state=$STATE
      ra_execocf "$2"
      """;

  @TempDir Path directory;

  @Test
  void wrapperStartsStopsAndReportsItsAgent() throws IOException, InterruptedException {
    assumeTrue(Files.exists(Path.of("/usr/lib/ocf/resource.d/heartbeat/Dummy")), "resource-agents");

    assertCall("Dummy", "status", 7, "Resource is stopped");
    assertCall("Dummy", "start", 0, "Success");
    assertCall("Dummy", "status", 0, "Running OK");
    assertCall("Dummy", "stop", 0, "Success");
    assertCall("Dummy", "monitor", 7, "Resource is stopped");
    assertCall("Dummy", "dance", 1, "usage: wrapper (start|stop|status");
    assertCall("Missing", "status", 127, "ERROR: status of the agent Missing failed");
  }

  private void assertCall(String agent, String action, int exitCode, String text)
      throws IOException, InterruptedException {
    Map<String, String> environment =
        Map.of(
            "LIBRARY", ScriptCall.RESOURCES.resolve("hto-mapfuncs").toString(),
            "STATE", directory.resolve("state").toString(),
            "HA_LOGFILE", directory.resolve("log").toString());

    ScriptCall call =
        ScriptCall.run(
            directory, environment, List.of("sh", "-c", WRAPPER, "wrapper", agent, action));

    assertEquals(exitCode, call.exitCode(), call.output());
    assertTrue(call.output().contains(text), call.output());
  }
}
