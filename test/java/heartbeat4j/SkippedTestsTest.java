package heartbeat4j;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
    NestedLauncher.execute(tests, new SkippedTests(file), Map.of());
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
