package heartbeat4j.tools.report;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogExcerptTest {
  private static final Instant SINCE = Instant.parse("2020-06-01T10:00:00Z");

  @TempDir private Path directory;
  private final List<String> notes = new ArrayList<>();
  private final LogExcerpt excerpt = new LogExcerpt(SINCE, ZoneOffset.UTC, 1000, notes::add);

  private static String line(int second, String text) {
    return SINCE.plusSeconds(second) + " " + text + "\n";
  }

  private Path write(String name, int second, String text) throws IOException {
    Path file = directory.resolve(name);
    try (OutputStream plain = Files.newOutputStream(file);
        OutputStream out = name.endsWith(".gz") ? new GZIPOutputStream(plain) : plain) {
      out.write(text.getBytes(ISO_8859_1));
    }
    return Files.setLastModifiedTime(file, FileTime.from(SINCE.plusSeconds(second)));
  }

  @Test
  void rotatedCopiesAreJoinedAndCutAtTheStartOfThePeriod() throws IOException {
    write("log.3", -9, "ancient\n");
    write("log-20200601.gz", 1, line(-1, "old") + " more\n" + line(1, "a") + " kept\n");
    write("log.1", 2, line(2, "b"));
    write("log-other", 2, line(2, "other"));
    Path log = write("log", 3, "\0\0" + line(3, "c"));

    assertEquals(line(1, "a") + " kept\n" + line(2, "b") + line(3, "c"), excerpt.readLog(log));
    assertEquals(List.of(), notes);
  }

  @ParameterizedTest
  @CsvSource({
    "Asia/Tokyo, +0000, 10",
    "Asia/Tokyo, +0000, 19",
    "America/New_York, +0000, 10",
    "America/New_York, +0000, 06",
    "Asia/Tokyo, unknown, 19"
  })
  void recentLineIsKeptInTheZoneOfTheHostAndInThatOfTheCommand(
      ZoneId commandZone, String hostOffset, String hour) throws IOException {
    String recent = "Jun 01 " + hour + ":00:01 recent\n";
    Path log = write("log", 2, "May 31 12:00:00 old\n" + recent);
    ZoneId zone = LogTimes.westernmost(commandZone, hostOffset + "\n", SINCE);

    assertEquals(recent, new LogExcerpt(SINCE, zone, 1000, notes::add).readLog(log));
  }

  @Test
  void hugeLogKeepsItsNewestLinesAndSaysSo() throws IOException {
    Path log = write("log", 2, line(1, "flood").repeat(5000) + line(2, "last"));

    String text = excerpt.readLog(log);

    assertEquals(List.of(log + " is too large; only its newest lines are included"), notes);
    assertEquals(
        "[ha report: " + notes.getFirst() + "]\n" + line(1, "flood").repeat(24) + line(2, "last"),
        text);
  }

  @Test
  void hugeLogWithFewRecentLinesIsComplete() throws IOException {
    Path log = write("log", 2, line(-1, "flood").repeat(5000) + line(2, "last"));

    assertEquals(line(2, "last"), excerpt.readLog(log));
  }

  @Test
  void damagedCopyIsNamedAndTheRestIsKept() throws IOException {
    Path damaged = Files.writeString(directory.resolve("log.1.gz"), "not compressed");

    assertTrue(excerpt.readLog(write("log", 1, line(1, "a"))).endsWith(line(1, "a")));
    assertTrue(notes.getFirst().startsWith("cannot read all of " + damaged), notes::toString);
  }

  @Test
  void syslogSuppliesOnlyTheClusterLinesOfThisHost() throws IOException {
    String own =
        line(1, "alice heartbeat: [7]: info: a")
            + line(1, "alice systemd[1]: heartbeat.service: Failed")
            + "Jun  2 12:00:00 alice.example.org heartbeat[7]: b\n";
    String others = line(1, "bob heartbeat: c") + line(1, "alice sudo: vi heartbeat");

    assertEquals(own, excerpt.readSyslog(write("syslog", 200_000, others + own), "alice"));
  }

  @Test
  void journalIsPutInOrderAndBounded() throws IOException {
    Path tool = write("journalctl", 0, "#!/bin/sh\nprintf 'c\\nb\\n  more\\n'; exec yes a\n");
    assertTrue(tool.toFile().setExecutable(true));

    assertTrue(excerpt.readJournal(tool).endsWith("]\n" + "a\n".repeat(22) + "b\n  more\nc\n"));
    assertEquals(List.of("the journal is too large; only its newest lines are included"), notes);
  }

  @ParameterizedTest
  @CsvSource({
    "Dec 31 23:00:00 alice heartbeat:, 2020-12-31T22:00:00Z",
    "Jan  1 01:00:00 alice heartbeat:, 2021-01-01T00:00:00Z",
    "2021-01-01T05:00:00.123+05:00 alice, 2021-01-01T00:00:00Z",
    "IPaddr[12]: 2021/01/01_01:00:00 INFO:, 2021-01-01T00:00:00Z",
    "Feb 31 01:00:00 alice,",
    "no time,"
  })
  void timesAreReadInEveryFormat(String line, Instant expected) {
    assertEquals(
        Optional.ofNullable(expected),
        LogTimes.parse(line, ZonedDateTime.parse("2021-01-01T02:00:00+01:00")));
  }
}
