package heartbeat4j.daemon.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.fencing.WatchdogFeeder.Cause;
import heartbeat4j.daemon.fencing.WatchdogFeeder.Failed;
import heartbeat4j.daemon.fencing.WatchdogFeeder.Fed;
import heartbeat4j.daemon.fencing.WatchdogFeeder.Result;
import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.Watchdog;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.step.Action;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WatchdogFeederTest {
  @TempDir private Path directory;

  /** Advances by one each time it is read. */
  private long clock;

  /** How many of the next attempts to open the device fail. */
  private int failingOpens;

  private final WatchdogFeeder feeder = new WatchdogFeeder(() -> new Moment(clock++), this::open);

  @AfterEach
  void closeDevice() {
    feeder.close();
  }

  private Watchdog.Opened open(String device) {
    return failingOpens-- > 0 ? new Watchdog.Opened.Failed("busy") : Watchdog.open(device);
  }

  private Result feed(Path device, long deadline) {
    return feeder.feed(device.toString(), new Action.FeedWatchdog(8, new Moment(deadline)));
  }

  private static Cause causeOf(Result result) {
    return assertInstanceOf(Failed.class, result).cause();
  }

  private Path createPipe() throws Exception {
    Path device = directory.resolve("watchdog");
    assertEquals(0, new ProcessBuilder("mkfifo", device.toString()).start().waitFor());
    return device;
  }

  /** Reads what has been written so far; the dot keeps an empty pipe from blocking. */
  private static String drain(RandomAccessFile pipe) throws IOException {
    pipe.write('.');
    byte[] written = new byte[64];
    return new String(written, 0, pipe.read(written) - 1, StandardCharsets.US_ASCII);
  }

  @Test
  void deviceIsNotEvenOpenedAfterTheDeadline() {
    Path missing = directory.resolve("missing");

    assertEquals(Cause.DEADLINE, causeOf(feed(missing, 0)));
    assertEquals(Cause.OPEN, causeOf(feed(missing, 99)));
  }

  @Test
  void stallDuringACallClosesTheDeviceWithoutAnotherWrite() throws IOException {
    Path device = Files.createFile(directory.resolve("watchdog"));

    assertEquals(Cause.DEADLINE, causeOf(feed(device, 1)));

    assertEquals("", Files.readString(device));
    failingOpens = 2;
    assertEquals(Cause.OPEN, causeOf(feed(device, 99)));
  }

  @Test
  void regularFileDoesNotCountAsArmed() throws IOException {
    Path device = Files.createFile(directory.resolve("watchdog"));

    assertEquals(new Failed(Cause.TIMEOUT, device + " is not a watchdog device"), feed(device, 99));
  }

  @Test
  void refusedOpenIsRepeatedAtOnce() throws Exception {
    Path device = createPipe();
    try (RandomAccessFile pipe = new RandomAccessFile(device.toFile(), "rw")) {
      failingOpens = 1;

      assertInstanceOf(Fed.class, feed(device, 99));

      assertEquals("T8\n\0", drain(pipe));
    }
  }

  @Test
  void failedQueryOfTheDriverIsRepeated() throws Exception {
    Path device = createPipe();
    var answers = List.of(new Watchdog.Driver(0, ""), new Watchdog.Driver(0x8180, "")).iterator();
    var other =
        new WatchdogFeeder(
            () -> new Moment(0), path -> Watchdog.open(path, _ -> answers.next(), directory));
    try (var _ = new RandomAccessFile(device.toFile(), "rw")) {
      Result result = other.feed(device.toString(), new Action.FeedWatchdog(8, new Moment(1)));
      other.close();

      assertInstanceOf(Fed.class, result);
    }
  }

  @Test
  void deviceThatWasClosedAfterFailedWritesIsOpenedAgainToDisarmIt() throws Exception {
    Path device = createPipe();
    try (var _ = new RandomAccessFile(device.toFile(), "rw")) {
      assertInstanceOf(Fed.class, feed(device, 99));
    }
    // A pipe without a reader refuses every write.
    assertEquals(Cause.WRITE, causeOf(feed(device, 99)));

    try (RandomAccessFile pipe = new RandomAccessFile(device.toFile(), "rw")) {
      failingOpens = 1;

      assertEquals(new Outcome.Done(), feeder.disarm());

      assertEquals("V", drain(pipe));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0x8180, iTCO_wdt, 0, reset, Fed[",
    "0x8080, iTCO_wdt, 0, reset, lacks magic close",
    "0x8080, iTCO_wdt, 1, reset, Fed[",
    "0x8080, not the driver in sysfs, 1, reset, lacks magic close",
    "0x8580, iTCO_wdt, 1, reset, never resets the host",
    "0, IPMI, 0, power_cycle, Fed[",
    "0, IPMI, 0, none, action=reset"
  })
  void deviceIsAlwaysFedButArmedOnlyIfItResetsAfterACrash(
      int flags, String identity, String nowayout, String ipmiAction, String expected)
      throws Exception {
    String device = createPipe().toString();
    Path sysfsEntry = Files.createDirectories(directory.resolve("dev/char/0:0"));
    Files.writeString(sysfsEntry.resolve("nowayout"), nowayout + "\n");
    Files.writeString(sysfsEntry.resolve("identity"), "iTCO_wdt\n");
    Path ipmi = Files.createDirectories(directory.resolve("module/ipmi_watchdog/parameters"));
    Files.writeString(ipmi.resolve("action"), ipmiAction + "\n");
    Watchdog.Driver driver = new Watchdog.Driver(flags, identity);
    try (RandomAccessFile pipe = new RandomAccessFile(device, "rw")) {
      var other =
          new WatchdogFeeder(
              () -> new Moment(0), path -> Watchdog.open(path, _ -> driver, directory));

      String result = other.feed(device, new Action.FeedWatchdog(8, new Moment(1))).toString();
      other.close();

      assertTrue(result.contains(expected), result);
      assertEquals("T8\n\0", drain(pipe));
    }
  }
}
