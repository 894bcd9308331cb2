package heartbeat4j.daemon.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.Watchdog;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WatchdogFeederTest {
  @TempDir private Path directory;

  /** Advances by one each time it is read. */
  private long clock;

  private final WatchdogFeeder feeder =
      new WatchdogFeeder(() -> new Moment(clock++), Optional.empty());

  @AfterEach
  void closeDevice() {
    feeder.watchdog().ifPresent(Watchdog::close);
  }

  private Optional<Event.WatchdogReport> feed(Path device, long deadline) {
    return feeder.feed(device.toString(), new Action.FeedWatchdog(8, new Moment(deadline)));
  }

  @Test
  void deviceIsNotEvenOpenedAfterTheDeadline() {
    Path missing = directory.resolve("missing");

    assertEquals(Optional.empty(), feed(missing, 0));
    assertInstanceOf(Event.WatchdogFailed.class, feed(missing, 99).orElseThrow());
  }

  @Test
  void stallDuringACallClosesTheDeviceWithoutAnotherWrite() throws IOException {
    Path device = Files.createFile(directory.resolve("watchdog"));

    assertEquals(Optional.empty(), feed(device, 1));

    assertTrue(feeder.watchdog().isEmpty());
    assertEquals("", Files.readString(device));
  }

  @Test
  void regularFileDoesNotCountAsArmed() throws IOException {
    Path device = Files.createFile(directory.resolve("watchdog"));

    assertEquals(
        Optional.of(new Event.WatchdogFailed(device + " is not a watchdog device")),
        feed(device, 99));
  }

  @ParameterizedTest
  @CsvSource({
    "0x8180, iTCO_wdt, 0, reset, WatchdogFed",
    "0x8080, iTCO_wdt, 0, reset, lacks magic close",
    "0x8080, iTCO_wdt, 1, reset, WatchdogFed",
    "0x8080, not the driver in sysfs, 1, reset, lacks magic close",
    "0x8580, iTCO_wdt, 1, reset, never resets the host",
    "0, IPMI, 0, power_cycle, WatchdogFed",
    "0, IPMI, 0, none, action=reset"
  })
  void deviceIsAlwaysFedButArmedOnlyIfItResetsAfterACrash(
      int flags, String identity, String nowayout, String ipmiAction, String expected)
      throws Exception {
    String device = directory.resolve("watchdog").toString();
    assertEquals(0, new ProcessBuilder("mkfifo", device).start().waitFor());
    Path sysfsEntry = Files.createDirectories(directory.resolve("dev/char/0:0"));
    Files.writeString(sysfsEntry.resolve("nowayout"), nowayout + "\n");
    Files.writeString(sysfsEntry.resolve("identity"), "iTCO_wdt\n");
    Path ipmi = Files.createDirectories(directory.resolve("module/ipmi_watchdog/parameters"));
    Files.writeString(ipmi.resolve("action"), ipmiAction + "\n");
    Watchdog.Driver driver = new Watchdog.Driver(flags, identity);
    try (RandomAccessFile pipe = new RandomAccessFile(device, "rw")) {
      var opened = (Watchdog.Opened.Armed) Watchdog.open(device, _ -> driver, directory);

      String report =
          new WatchdogFeeder(() -> new Moment(0), Optional.of(opened.watchdog()))
              .feed(device, new Action.FeedWatchdog(8, new Moment(1)))
              .orElseThrow()
              .toString();
      opened.watchdog().close();

      assertTrue(report.contains(expected), report);
      pipe.write('.');
      byte[] written = new byte[16];
      assertEquals(
          "T8\n\0.", new String(written, 0, pipe.read(written), StandardCharsets.US_ASCII));
    }
  }
}
