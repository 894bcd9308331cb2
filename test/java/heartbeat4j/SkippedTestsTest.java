package heartbeat4j;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Every way to skip a test is listed, so that none passes unnoticed. */
class SkippedTestsTest {
  @TempDir Path directory;

  @Test
  void disabledAndAbortedMethodsAreListedUnlessTheyRunOnRequest() throws IOException {
    assertEquals(
        List.of(
            SkippedMethods.class.getName() + ".aborted: needs root",
            SkippedMethods.class.getName() + ".disabled: unfinished"),
        skippedIn(SkippedMethods.class));
  }

  @Test
  void aClassWhoseSetupAbortsIsListed() throws IOException {
    assertEquals(
        List.of(AbortedSetup.class.getName() + ": needs nginx"), skippedIn(AbortedSetup.class));
  }

  private List<String> skippedIn(Class<?> tests) throws IOException {
    Path file = directory.resolve("skipped");
    LauncherConfig config =
        LauncherConfig.builder()
            .enableTestExecutionListenerAutoRegistration(false)
            .enableLauncherSessionListenerAutoRegistration(false)
            .addTestExecutionListeners(new SkippedTests(file))
            .build();
    LauncherFactory.create(config)
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .enableImplicitConfigurationParameters(false)
                .selectors(selectClass(tests))
                .filters(EngineFilter.includeEngines("junit-jupiter"))
                .build());
    return Files.readAllLines(file).stream().sorted().toList();
  }

  /** Maven does not run static nested classes by itself. */
  static class SkippedMethods {
    @Test
    void aborted() {
      abort("needs root");
    }

    @Test
    @Disabled("unfinished")
    void disabled() {}

    @Test
    @Tag(SkippedTests.ON_REQUEST)
    @Disabled("not requested")
    void onRequest() {}
  }

  static class AbortedSetup {
    @BeforeAll
    static void requireNginx() {
      abort("needs nginx");
    }

    @Test
    void neverStarted() {}
  }
}
