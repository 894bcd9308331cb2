package heartbeat4j;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the release build's warning about an outdated JDK. */
@Tag("slow")
class RuntimeAgeTest {
  @TempDir Path directory;

  @Test
  void jdkIsOutdatedOnceTheNextQuarterlyUpdateHasAppeared() throws IOException {
    Path release = directory.resolve("release");
    Files.writeString(release, "JAVA_VERSION=\"25.0.3\"\nJAVA_VERSION_DATE=\"2026-04-21\"\n");

    assertEquals("", check(release, "2026-07-20"));
    String warning = check(release, "2026-08-01");
    assertTrue(warning.contains("Java 25.0.3 is from 2026-04-21"), warning);
  }

  private static String check(Path release, String date) {
    String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
    String source = "src/build/RuntimeAge.java";
    List<String> command =
        List.of(java, "-XX:TieredStopAtLevel=1", source, release.toString(), date);
    return Shell.run(Map.of(), command, Duration.ofMinutes(2)).mustSucceed().text();
  }
}
