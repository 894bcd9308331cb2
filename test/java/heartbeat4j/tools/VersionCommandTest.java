package heartbeat4j.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.daemon.control.BuildInfo;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.Version;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the output of {@code ha version} for daemons of the same and of other builds. */
class VersionCommandTest {
  private static final BuildInfo INSTALLED = new BuildInfo(true, "0a1b", false);
  private static final String BUILD_LINE = "build:     release, commit 0a1b";

  @Test
  void buildFollowsTheLinesThatScriptsParse() {
    List<String> lines = print(answer(INSTALLED.describe()));

    assertEquals("installed: " + Version.text(), lines.get(0));
    assertEquals("running:   4.3.0 (heartbeat4j)", lines.get(1));
    assertEquals(List.of(BUILD_LINE), lines.subList(3, lines.size()));
  }

  @Test
  void daemonOfAnotherBuildIsNamed() {
    List<String> lines = print(answer(new BuildInfo(false, "2c3d", false).describe()));

    assertEquals(
        List.of(BUILD_LINE, "daemon:    development build, commit 2c3d; run ha restart"),
        lines.subList(3, lines.size()));
  }

  @Test
  void daemonThatPredatesTheBuildRequestCausesNoError() {
    assertEquals(BUILD_LINE, print(new ControlResult.UnknownCommand("build")).getLast());
  }

  private static ControlResult answer(String line) {
    return new ControlResult.Answered(List.of(line));
  }

  private static List<String> print(ControlResult daemonBuild) {
    StringWriter output = new StringWriter();
    VersionCommand.print(
        new PrintWriter(output),
        INSTALLED,
        request ->
            request instanceof ControlRequest.Build ? daemonBuild : answer("4.3.0 (heartbeat4j)"));
    return output.toString().lines().toList();
  }
}
