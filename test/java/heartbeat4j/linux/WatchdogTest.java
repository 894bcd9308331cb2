package heartbeat4j.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses a regular file as the device, so that the written bytes can be checked. */
class WatchdogTest {
  @TempDir private Path directory;

  private Path device() throws IOException {
    return Files.createFile(directory.resolve("watchdog"));
  }

  private static Watchdog openArmed(Path device) {
    return assertInstanceOf(Watchdog.Opened.Armed.class, Watchdog.open(device.toString()))
        .watchdog();
  }

  @Test
  void feedWritesANulAndDisarmWritesTheMagicCharacter() throws IOException {
    Path device = device();
    Watchdog watchdog = openArmed(device);

    assertEquals(new Outcome.Done(), watchdog.feed());
    assertEquals(new Outcome.Done(), watchdog.feed());
    assertEquals(new Outcome.Done(), watchdog.disarmOnClose());
    assertEquals(new Outcome.Done(), watchdog.close());

    assertEquals("\0\0V", Files.readString(device));
  }

  @Test
  void closeWithoutDisarmingWritesNothing() throws IOException {
    Path device = device();

    assertEquals(new Outcome.Done(), openArmed(device).close());

    assertEquals("", Files.readString(device));
  }

  @Test
  void settingTheTimeoutOfARegularFileFailsWithAReason() throws IOException {
    Watchdog watchdog = openArmed(device());

    var limit = assertInstanceOf(Watchdog.Limit.Unchanged.class, watchdog.setTimeout(10));

    assertTrue(limit.reason().contains("is not a watchdog device"), limit.reason());
    watchdog.close();
  }

  @ParameterizedTest
  @CsvSource({"1000, 30000, 28", "200, 3000, 2", "1000, 3000, 2", "100, 500, 1", "900, 2000, 3"})
  void theTimeoutIsBelowDeadtimeWhereWholeSecondsAllowIt(int keepalive, int deadtime, int seconds) {
    assertEquals(
        seconds,
        Watchdog.timeoutSecondsFor(Duration.ofMillis(keepalive), Duration.ofMillis(deadtime)));
  }

  @Test
  void missingDeviceErrorSuggestsLoadingSoftdog() {
    var failed =
        assertInstanceOf(
            Watchdog.Opened.Failed.class, Watchdog.open(directory + "/no-such-device"));

    assertTrue(failed.reason().contains("modprobe softdog"), failed.reason());
  }
}
