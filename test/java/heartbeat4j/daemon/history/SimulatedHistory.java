package heartbeat4j.daemon.history;

import heartbeat4j.live.lab.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Assertions;

/** The real history of one node, on a simulated clock. */
public final class SimulatedHistory {
  private final String node;
  private final Supplier<ClockReading> clock;
  private final History history;

  public SimulatedHistory(String node, Supplier<ClockReading> clock) throws IOException {
    this.node = node;
    this.clock = clock;
    // Not a @TempDir, whose removal would race with the thread that writes the files.
    var files = new HistoryFiles(Files.createTempDirectory(Path.of("target"), "history"));
    this.history = new History(node, files, clock, Duration.ofSeconds(1), Assertions::fail);
  }

  public StepRecorder newRecorder() {
    return new StepRecorder(history);
  }

  /** Ends the recording, and returns a collector that has all its events. */
  public HistoryCollector finish() {
    try (history) {
      history.record(HistoryEvent.of(EventKind.DAEMON_STOPPED));
      history.start();
      Await.until("all events are stored", Duration.ofMinutes(2), () -> "", this::isComplete);
      return collect();
    }
  }

  private boolean isComplete() {
    HistoryReport report = collect().buildReport();
    return report.sources().getFirst().problem().isEmpty()
        && report.events().stream().anyMatch(it -> it.is(EventKind.DAEMON_STOPPED));
  }

  private HistoryCollector collect() {
    HistoryCollector collector = new HistoryCollector(clock, List.of(), 1);
    collector.fetch(node, Duration.ofDays(1).toSeconds(), history::encodePage);
    return collector;
  }
}
