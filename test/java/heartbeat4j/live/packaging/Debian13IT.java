package heartbeat4j.live.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.manual.ManualIT;
import heartbeat4j.live.replication.DatabaseFailoverIT;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Runs live tests unchanged in a JVM whose root file system is Debian 13, so that their hosts have
 * its systemd, resource agents, PostgreSQL and Heartbeat 3.
 */
@LabTest
@Tag("release")
@Isolated("ManualIT needs the machine for itself")
class Debian13IT {
  private static final int RUN_MINUTES_MAX = 30;

  @ParameterizedTest
  @ValueSource(
      classes = {
        PackageReplacementIT.class,
        ManualIT.class,
        PackageIT.class,
        DatabaseFailoverIT.class
      })
  @Execution(ExecutionMode.SAME_THREAD)
  @Timeout(value = RUN_MINUTES_MAX + 1, unit = TimeUnit.MINUTES)
  void liveTestPasses(Class<?> test) throws IOException {
    List<String> classPath = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(":")) {
      classPath.add(seenFromDebian13(Path.of(entry)));
    }
    List<String> command =
        List.of(
            Lab.DIRECTORY.resolve("debian13.sh").toString(),
            "run",
            "java",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "-Dheartbeat.home=" + seenFromDebian13(Program.HOME),
            "-cp",
            String.join(":", classPath),
            Runner.class.getName(),
            test.getName());

    Shell.Output output = Shell.run(Map.of(), command, Duration.ofMinutes(RUN_MINUTES_MAX));

    assertEquals(0, output.exit(), output::text);
  }

  private static String seenFromDebian13(Path file) throws IOException {
    return "/machine" + file.toRealPath();
  }

  /** Runs one test class; fails unless all of its tests pass, also if one is skipped. */
  static final class Runner {
    private Runner() {}

    public static void main(String[] arguments) throws IOException {
      assertTrue(Files.readString(Path.of("/etc/debian_version")).startsWith("13."));
      SummaryGeneratingListener listener = new SummaryGeneratingListener();
      LauncherFactory.create()
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(selectClass(arguments[0]))
                  .build(),
              listener);

      TestExecutionSummary summary = listener.getSummary();
      PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
      summary.printFailuresTo(out);
      summary.printTo(out);
      boolean passed =
          summary.getTestsSucceededCount() > 0
              && summary.getTestsSucceededCount() == summary.getTestsFoundCount()
              && summary.getTotalFailureCount() == 0;
      System.exit(passed ? 0 : 1);
    }
  }
}
