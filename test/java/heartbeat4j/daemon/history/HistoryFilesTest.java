package heartbeat4j.daemon.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class HistoryFilesTest {
  @TempDir Path directory;

  private static StoredEvent event(int number) {
    return new StoredEvent(
        "alice",
        new ClockReading(7, 1000 + number, 1_700_000_000_000L + number),
        new MessageId(26, number),
        Map.of("bob", new MessageId(3, 255)),
        HistoryEvent.of(EventKind.RESOURCE_START)
            .withGroup("10.0.0.1")
            .withResource("Svc::é")
            .withOutcome("exit 1")
            .withMillis(number)
            .withDetail("no disk"));
  }

  private static List<StoredEvent> events(int from, int to) {
    return IntStream.range(from, to).mapToObj(HistoryFilesTest::event).toList();
  }

  private Path file() {
    return directory.resolve("history");
  }

  private void append(List<StoredEvent> events) throws IOException {
    HistoryFiles files = new HistoryFiles(directory);
    files.read();
    files.append(events.stream().map(RecordFormat::encode).toList());
  }

  private List<StoredEvent> read() throws IOException {
    return HistoryPage.decodeEvents(new HistoryFiles(directory).read());
  }

  @Test
  void fileHasTheVersionOneFormatAndOwnerOnlyPermissions() throws IOException {
    append(events(1, 2));

    assertEquals(
        List.of(
            "heartbeat4j-history|1",
            "1700000000001|7|1001|alice|1a.1|bob=3.ff|resource_start||10.0.0.1|Svc::é"
                + "||exit 1|||1|no disk"),
        Files.readAllLines(file()).stream()
            .map(line -> line.substring(9).replace('\t', '|'))
            .toList());
    // The check value of CRC-32C.
    assertEquals("e3069283\t123456789\n", new String(RecordFormat.encodeLine("123456789"), UTF_8));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file())));
  }

  @Test
  void truncatedFileKeepsItsCompleteRecordsAndAcceptsAppends() throws IOException {
    append(events(0, 3));
    byte[] whole = Files.readAllBytes(file());

    for (int length = 0; length <= whole.length; length++) {
      Files.write(file(), Arrays.copyOf(whole, length));
      append(events(9, 10));

      // A record that lacks only its newline is whole.
      int lines = newlines(whole, Math.min(whole.length, length + 1));
      List<StoredEvent> expected = new ArrayList<>(events(0, Math.max(0, lines - 1)));
      expected.add(event(9));
      assertEquals(expected, read(), "cut at " + length);
    }
  }

  private static int newlines(byte[] bytes, int end) {
    return (int) IntStream.range(0, end).filter(i -> bytes[i] == '\n').count();
  }

  @Test
  void aFlippedBitCostsOnlyTheRecordsThatItTouches() throws IOException {
    append(events(0, 3));
    byte[] whole = Files.readAllBytes(file());

    for (int bit = 0; bit < whole.length * 8; bit++) {
      byte[] damaged = whole.clone();
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));
      Files.write(file(), damaged);

      int record = newlines(whole, bit / 8) - 1;
      List<StoredEvent> expected = new ArrayList<>(events(0, 3));
      expected.remove(event(record));
      if (whole[bit / 8] == '\n') {
        expected.remove(event(record + 1));
      }
      assertEquals(expected, read(), "bit " + bit);
    }
  }

  @Test
  void anyTextSurvivesEncodingWithoutControlCharacters() {
    for (long seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      StringBuilder text = new StringBuilder();
      random.ints(random.nextInt(1200), 0, 0x200).forEach(text::appendCodePoint);
      HistoryEvent event = event(0).event().withDetail(text.toString()).sanitized();
      StoredEvent stored = event(0).withEvent(event);

      assertEquals(stored, RecordFormat.decode(RecordFormat.encode(stored)).orElseThrow());
      assertTrue(event.describe().chars().noneMatch(Character::isISOControl), "seed " + seed);
    }
  }

  @Test
  void appendToANewerFormatVersionFailsAndLeavesTheFileUnchanged() throws IOException {
    byte[] later = RecordFormat.encodeLine("heartbeat4j-history", "2", "more");
    Files.write(file(), later);

    IOException refusal = assertThrows(IOException.class, () -> append(events(0, 1)));

    assertTrue(refusal.getMessage().contains("format version 2"), refusal.getMessage());
    assertArrayEquals(later, Files.readAllBytes(file()));
  }

  @Test
  void unknownKindsAreSkippedAndAddedFieldsIgnored() {
    List<String> fields = new ArrayList<>(RecordFormat.parseFields(RecordFormat.encode(event(0))));
    fields.add("more");
    byte[] longer = RecordFormat.encodeLine(fields.toArray(String[]::new));
    fields.set(6, "new_kind");
    byte[] unknown = RecordFormat.encodeLine(fields.toArray(String[]::new));

    assertEquals(events(0, 1), HistoryPage.decodeEvents(List.of(unknown, longer)));
  }

  @Test
  void rotationKeepsTheNewestEventsWithinTwoFiles() throws IOException {
    HistoryFiles files = new HistoryFiles(directory);
    files.read();
    for (int i = 0; i < 30_000; i += 500) {
      files.append(events(i, i + 500).stream().map(RecordFormat::encode).toList());
    }

    List<StoredEvent> kept = read();
    assertEquals(events(30_000 - kept.size(), 30_000), kept);
    assertTrue(kept.size() > 8000 && kept.size() < 30_000, "kept " + kept.size());
    assertTrue(Files.size(file()) <= HistoryFiles.FILE_BYTES_MAX);
    assertTrue(Files.size(directory.resolve("history.1")) <= HistoryFiles.FILE_BYTES_MAX);
  }

  @Test
  void deletedFileIsRecreatedOnAppend() throws IOException {
    HistoryFiles files = new HistoryFiles(directory);
    files.read();
    files.append(List.of(RecordFormat.encode(event(0))));
    Files.delete(file());

    files.append(List.of(RecordFormat.encode(event(1))));

    assertEquals(events(1, 2), read());
    assertEquals(2, Files.readAllLines(file()).size());
  }
}
