package heartbeat4j.daemon.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadinessTest {
  @TempDir private Path directory;

  /** A fake daemon that reports readiness and then runs until its standard input is closed. */
  static final class Daemon {
    private Daemon() {}

    public static void main(String[] arguments) throws Exception {
      System.out.println("starting");
      Readiness.notifyLauncherAndDetach();
      System.out.println("nobody reads this");
      while (System.in.read() >= 0) {
        // Wait for the end of the input.
      }
    }
  }

  @Test
  void reportingReadinessClosesTheDaemonsOutput() throws Exception {
    Path ready = directory.resolve("ready");
    Process daemon =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-Dheartbeat.ready=" + ready,
                "-cp",
                System.getProperty("java.class.path"),
                Daemon.class.getName())
            .redirectErrorStream(true)
            .start();
    try {
      byte[] output =
          assertTimeoutPreemptively(
              Duration.ofSeconds(30), () -> daemon.getInputStream().readAllBytes());

      assertEquals("starting\n", new String(output, StandardCharsets.UTF_8));
      assertEquals("up\n", Files.readString(ready));
      assertTrue(daemon.isAlive());
    } finally {
      daemon.destroyForcibly().waitFor();
    }
  }
}
