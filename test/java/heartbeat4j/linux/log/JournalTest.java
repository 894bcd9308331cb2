package heartbeat4j.linux.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.Notice.Level;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("slow")
class JournalTest {
  private static final LogIdentity ALICE = new LogIdentity("alice", "heartbeat", 4711);
  private static final Instant START =
      LocalDateTime.of(2026, 11, 3, 4, 5, 6).atZone(ZoneId.systemDefault()).toInstant();
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String STAMP = "Nov 03 04:05:06 alice heartbeat: [4711]: ";

  @TempDir private Path directory;

  private volatile Instant now = START;
  private final List<String> syslog = new CopyOnWriteArrayList<>();
  private final ByteArrayOutputStream stderr = new ByteArrayOutputStream();

  private Path logfile() {
    return directory.resolve("ha-log");
  }

  private Path debugfile() {
    return directory.resolve("ha-debug");
  }

  private Journal journal(Path logfile, Path debugfile, int debugLevel) {
    return new Journal(
        new JournalSettings(
            ALICE,
            Optional.of(logfile),
            Optional.of(debugfile),
            Optional.of((severity, text) -> syslog.add(severity + " " + text)),
            true,
            debugLevel),
        () -> now,
        new PrintStream(stderr, true, StandardCharsets.UTF_8));
  }

  private static Notice notice(Level level, String line) {
    return new Notice(level, line, "");
  }

  private String printed() {
    return stderr.toString(StandardCharsets.UTF_8);
  }

  @Test
  void linesHaveHeartbeatsFormEverywhere() throws IOException {
    try (Journal journal = journal(logfile(), debugfile(), 0)) {
      journal.write(notice(Level.INFO, "Link bob:eth0 up."));
      journal.write(notice(Level.WARN, "node bob: is dead"));
      journal.write(notice(Level.ERROR, "No local heartbeat."));
      journal.write(notice(Level.CRIT, "Cluster node bob returning after partition."));
    }

    List<String> expected =
        List.of(
            STAMP + "info: Link bob:eth0 up.",
            STAMP + "WARN: node bob: is dead",
            STAMP + "ERROR: No local heartbeat.",
            STAMP + "CRIT: Cluster node bob returning after partition.");
    assertEquals(expected, Files.readAllLines(logfile()));
    assertEquals(expected, Files.readAllLines(debugfile()));
    assertEquals(expected, printed().lines().toList());
    assertEquals("6 [4711]: info: Link bob:eth0 up.", syslog.get(0));
    assertEquals("4 [4711]: WARN: node bob: is dead", syslog.get(1));
    assertEquals("3 [4711]: ERROR: No local heartbeat.", syslog.get(2));
    assertTrue(syslog.get(3).startsWith("2 [4711]: CRIT: "), syslog.get(3));
  }

  @Test
  void reasonFollowsOnItsOwnLineAsInformation() throws IOException {
    try (Journal journal = journal(logfile(), debugfile(), 0)) {
      journal.write(new Notice(Level.WARN, "node bob: is dead", "silent for 10 s"));
    }

    assertEquals(
        List.of(STAMP + "WARN: node bob: is dead", STAMP + "info: why: silent for 10 s"),
        Files.readAllLines(logfile()));
  }

  @Test
  void debugLinesGoOnlyToTheDebugFileAndOnlyWhenAsked() throws Exception {
    try (Journal journal = journal(logfile(), debugfile(), 0)) {
      journal.write(notice(Level.DEBUG, "unseen"));
      assertEquals(1, journal.setDebugLevel(journal.debugLevel() + 1));
      journal.write(notice(Level.DEBUG, "seen"));
      journal.setDebugLevel(journal.debugLevel() - 1);
      journal.write(notice(Level.DEBUG, "unseen too"));
      journal.write(notice(Level.INFO, "both"));
    }

    assertEquals(List.of(STAMP + "info: both"), Files.readAllLines(logfile()));
    assertEquals(
        List.of(STAMP + "debug: seen", STAMP + "info: both"), Files.readAllLines(debugfile()));
  }

  @Test
  void debugLevelStaysBetweenZeroAndTwoHundredFiftyFive() {
    try (Journal journal = journal(logfile(), debugfile(), 255)) {
      assertEquals(255, journal.setDebugLevel(256));
      assertEquals(0, journal.setDebugLevel(-1));
    }
  }

  @Test
  void oneFileForLogAndDebugGetsEachLineOnce() throws IOException {
    try (Journal journal = journal(logfile(), logfile(), 1)) {
      journal.write(notice(Level.INFO, "once"));
      journal.write(notice(Level.DEBUG, "also"));
    }

    assertEquals(
        List.of(STAMP + "info: once", STAMP + "debug: also"), Files.readAllLines(logfile()));
  }

  @Test
  void rotatedLogFileIsRecreatedAfterASecond() throws Exception {
    try (Journal journal = journal(logfile(), debugfile(), 0)) {
      journal.write(notice(Level.INFO, "before"));
      assertTrue(journal.flush(TIMEOUT));
      Files.move(logfile(), directory.resolve("ha-log.1"));

      journal.write(notice(Level.INFO, "in the same second"));
      assertTrue(journal.flush(TIMEOUT));
      now = START.plusSeconds(1);
      journal.write(notice(Level.INFO, "after"));
    }

    List<String> rotated = Files.readAllLines(directory.resolve("ha-log.1"));
    assertEquals(List.of(STAMP + "info: before", STAMP + "info: in the same second"), rotated);
    assertEquals(1, Files.readAllLines(logfile()).size());
    assertTrue(Files.readString(logfile()).contains("after"));
  }

  @Test
  void logFileThatIsCopiedAndEmptiedIsWrittenFromItsBeginning() throws Exception {
    try (Journal journal = journal(logfile(), debugfile(), 0)) {
      journal.write(notice(Level.INFO, "before"));
      assertTrue(journal.flush(TIMEOUT));
      Files.write(logfile(), new byte[0]);

      journal.write(notice(Level.INFO, "after"));
    }

    assertEquals(STAMP + "info: after\n", Files.readString(logfile()));
  }

  @Test
  void lostLinesAreReportedWhenTheFileCanBeWrittenAgain() throws Exception {
    Path late = directory.resolve("late");
    try (Journal journal = journal(late.resolve("ha-log"), debugfile(), 0)) {
      journal.write(notice(Level.INFO, "one"));
      assertTrue(journal.flush(TIMEOUT));
      journal.write(notice(Level.INFO, "two"));
      assertTrue(journal.flush(TIMEOUT));
      assertEquals(2, journal.lostLines());
      Files.createDirectory(late);
      now = START.plusSeconds(1);
      journal.write(notice(Level.INFO, "three"));
    }

    List<String> lines = Files.readAllLines(late.resolve("ha-log"));
    assertEquals(2, lines.size(), "" + lines);
    assertTrue(
        lines.getFirst().endsWith("WARN: 2 log lines before this one could not be written"),
        lines.getFirst());
    assertTrue(lines.getLast().endsWith("info: three"), lines.getLast());
    String expectedWarning =
        "ERROR: Cannot write the log file " + late.resolve("ha-log") + ": No such";
    assertEquals(
        1, syslog.stream().filter(line -> line.contains(expectedWarning)).count(), "" + syslog);
    assertTrue(Files.readString(debugfile()).contains("two"));
  }

  @Test
  void fullDiskDoesNotStopOtherDestinations() throws Exception {
    // Every write to this device fails with "No space left on device".
    try (Journal journal = journal(Path.of("/dev/full"), debugfile(), 0)) {
      journal.write(notice(Level.INFO, "one"));
      assertTrue(journal.flush(TIMEOUT));

      assertEquals(1, journal.lostLines());
    }
    assertEquals(List.of(STAMP + "info: one"), Files.readAllLines(debugfile()));
    assertTrue(printed().contains("/dev/full: No space left on device"), printed());
  }

  @Test
  void configurationTextInUtf8IsNotEncodedTwice() throws IOException {
    try (Journal journal = journal(logfile(), debugfile(), 0)) {
      journal.write(notice(Level.ERROR, "/srv/b\u00c3\u00bcro"));
    }

    assertEquals(List.of(STAMP + "ERROR: /srv/b\u00fcro"), Files.readAllLines(logfile()));
  }

  @Test
  void peersCannotForgeLines() throws IOException {
    try (Journal journal = journal(logfile(), debugfile(), 0)) {
      journal.write(notice(Level.ERROR, "bad name x\nNov 03 heartbeat: \u001b[2J"));
      journal.write(notice(Level.ERROR, "y".repeat(LogLine.TEXT_CHARS_MAX + 1)));
    }

    List<String> lines = Files.readAllLines(logfile());
    assertEquals(STAMP + "ERROR: bad name x\\nNov 03 heartbeat: ?[2J", lines.get(0));
    assertTrue(lines.get(1).endsWith("yy [cut off]"));
    assertEquals(2, lines.size());
  }

  @Test
  void slowSinkDropsLinesInsteadOfBlocking() throws Exception {
    CountDownLatch disk = new CountDownLatch(1);
    Syslog slow =
        (_, text) -> {
          try {
            disk.await();
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
          syslog.add(text);
        };
    JournalSettings settings =
        new JournalSettings(ALICE, Optional.empty(), Optional.empty(), Optional.of(slow), false, 0);
    try (Journal journal = new Journal(settings, () -> now)) {
      for (int i = 0; i < AsyncSink.LINES_MAX * 2; i++) {
        journal.write(notice(Level.INFO, "line " + i));
      }
      long lost = journal.lostLines();
      assertTrue(lost > 0, "nothing was dropped");
      disk.countDown();
      assertTrue(journal.flush(TIMEOUT));
      journal.write(notice(Level.INFO, "end"));
      assertTrue(journal.flush(TIMEOUT));

      // The count is split over two warnings if the writer took its first line after some
      // drops.
      Pattern expectedWarning =
          Pattern.compile("\\[4711]: WARN: (\\d+) log lines were dropped: writing was too slow");
      long sum =
          syslog.stream()
              .map(expectedWarning::matcher)
              .filter(Matcher::matches)
              .mapToLong(line -> Long.parseLong(line.group(1)))
              .sum();
      assertEquals(lost, sum, () -> "" + syslog.getLast());
    }
  }

  /** Blocks forever, as syslog(3) does when the reader of /dev/log has stopped. */
  private static final Syslog BLOCKING_SYSLOG =
      (_, _) -> {
        try {
          new CountDownLatch(1).await();
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
      };

  @Test
  void blockedSyslogIsReportedAndDoesNotDelayTheLogFile() throws Exception {
    CountDownLatch blocked = new CountDownLatch(1);
    Syslog blocking =
        (severity, text) -> {
          blocked.countDown();
          BLOCKING_SYSLOG.log(severity, text);
        };
    JournalSettings settings =
        new JournalSettings(
            ALICE, Optional.of(logfile()), Optional.empty(), Optional.of(blocking), false, 0);
    try (Journal journal = new Journal(settings, () -> now)) {
      for (int i = 0; i <= AsyncSink.LINES_MAX * 2; i++) {
        journal.write(notice(Level.INFO, "line " + i));
        if (i % 1_000 == 0) {
          // A writer that takes its first line after some drops causes a second warning.
          assertTrue(blocked.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
          awaitInFile("info: line " + i);
        }
      }
    }

    List<String> lines = Files.readAllLines(logfile());
    String expectedWarning = "WARN: The system log is blocked; dropping and counting its lines";
    assertEquals(1, lines.stream().filter(line -> line.endsWith(expectedWarning)).count());
    assertEquals(AsyncSink.LINES_MAX * 2 + 2, lines.size());
  }

  private void awaitInFile(String text) throws Exception {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!Files.exists(logfile()) || !Files.readString(logfile()).contains(text)) {
      assertTrue(System.nanoTime() < end, "not written: " + text);
      Thread.sleep(10);
    }
  }

  @Test
  void longLinesThatWaitAreBoundedToo() {
    JournalSettings settings =
        new JournalSettings(
            ALICE, Optional.empty(), Optional.empty(), Optional.of(BLOCKING_SYSLOG), false, 0);
    try (Journal journal = new Journal(settings, () -> now)) {
      for (int i = 0; i < AsyncSink.LINES_MAX / 2; i++) {
        journal.write(notice(Level.INFO, i + "x".repeat(LogLine.TEXT_CHARS_MAX - 8)));
      }

      assertTrue(journal.lostLines() > AsyncSink.LINES_MAX / 2 - 1_000);
    }
  }

  @Test
  void syslogThatFailsDoesNotSilenceTheFile() throws IOException {
    Syslog broken =
        (_, _) -> {
          throw new IllegalStateException("no syslog");
        };
    JournalSettings settings =
        new JournalSettings(
            ALICE, Optional.of(logfile()), Optional.empty(), Optional.of(broken), false, 0);
    Journal journal = new Journal(settings, () -> now);
    journal.write(notice(Level.INFO, "kept"));
    journal.close();

    assertEquals(List.of(STAMP + "info: kept"), Files.readAllLines(logfile()));
    assertEquals(1, journal.lostLines());
  }

  @Test
  void linesOfLibrariesGoThroughTheJournalWithTheirCause() throws Exception {
    Exception thrown = new IOException("disk gone");
    try (Journal journal = journal(logfile(), debugfile(), 1)) {
      JournalProvider.install(journal);
      LoggerFactory.getLogger("library").warn("cannot read {}", "x", thrown);
      LoggerFactory.getLogger("library").trace("never");
    }

    assertEquals(
        List.of(STAMP + "WARN: cannot read x: java.io.IOException: disk gone"),
        Files.readAllLines(logfile()));
    String debug = Files.readString(debugfile());
    assertTrue(debug.contains("debug: stack of java.io.IOException: disk gone"), debug);
    assertTrue(debug.contains("JournalTest.linesOfLibrariesGoThrough"), debug);
    assertFalse(debug.contains("never"), debug);
  }

  @Test
  void noticesKeepLevelReasonAndBracesThroughSlf4j() throws IOException {
    try (Journal journal = journal(logfile(), debugfile(), 0)) {
      JournalProvider.install(journal);
      Log.write(new Notice(Level.CRIT, "a {} \\{}", "b {}"));
      Log.write(notice(Level.ERROR, "c"));
      Log.write(notice(Level.WARN, "d"));
      Log.write(notice(Level.INFO, "e"));
      Log.write(notice(Level.DEBUG, "unseen"));
      journal.setDebugLevel(1);
      Log.write(notice(Level.DEBUG, "f"));
    }

    assertEquals(
        List.of("CRIT: a {} \\{}", "info: why: b {}", "ERROR: c", "WARN: d", "info: e", "debug: f"),
        Files.readAllLines(debugfile()).stream().map(it -> it.replace(STAMP, "")).toList());
  }

  @Test
  void noticesOfOneKindAreSuppressedThroughSlf4j() throws IOException {
    try (Journal journal = journal(logfile(), debugfile(), 0)) {
      JournalProvider.install(journal);
      for (int i = 0; i < RepeatSuppressor.REPEATS_MAX + 3; i++) {
        Log.write(notice(Level.WARN, "packet " + i), "bad packets");
      }
    }

    List<String> lines = Files.readAllLines(logfile());
    assertEquals(RepeatSuppressor.REPEATS_MAX + 1, lines.size());
    assertEquals(STAMP + "WARN: repeated 3 more times, not logged: bad packets", lines.getLast());
  }

  @Test
  void existingLoggerFollowsANewlyInstalledJournal() throws IOException {
    var logger = LoggerFactory.getLogger("library");
    for (String name : List.of("first", "second")) {
      try (Journal journal = journal(directory.resolve(name), debugfile(), 0)) {
        JournalProvider.install(journal);
        logger.info("to {}", name);
      }

      assertEquals(
          List.of(STAMP + "info: to " + name), Files.readAllLines(directory.resolve(name)));
    }
  }
}
