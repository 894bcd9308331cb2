package heartbeat4j.daemon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.StoredData;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The history that each release has written. */
class StoredHistoryTest {
  @ParameterizedTest
  @CsvSource({"3, 4.1.0", "4, 4.2.0", "5, 4.3.0", "6, 4.4.0", "7, 4.5.0"})
  void everyEventIsRead(int format, String version, @TempDir Path directory) throws IOException {
    List<StoredEvent> stored =
        new HistoryFiles(StoredData.copy(format, "settings", directory))
            .read().stream().map(it -> RecordFormat.decode(it).orElseThrow()).toList();

    List<HistoryEvent> events = stored.stream().map(StoredEvent::event).toList();
    assertEquals(22, events.size());
    assertEquals(List.of("primary"), stored.stream().map(StoredEvent::node).distinct().toList());
    assertEquals(EventKind.DAEMON_STARTED, events.getFirst().kind());
    assertEquals(version + " (heartbeat4j)", events.getFirst().subject());
    assertEquals(
        List.of("198.51.100.100/24/eth0", "Svc::q", "Svc::s"),
        events.stream()
            .filter(it -> it.kind() == EventKind.GROUP_ACQUIRED)
            .map(HistoryEvent::group)
            .toList());
    assertEquals(
        new HistoryEvent(
            EventKind.COMMAND,
            "",
            "198.51.100.100/24/eth0",
            "",
            "ha maintenance on",
            "",
            "",
            "root",
            HistoryEvent.NO_DURATION,
            "(for 7200 s)"),
        events.getLast());
  }
}
