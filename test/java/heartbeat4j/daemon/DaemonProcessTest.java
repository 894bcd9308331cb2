package heartbeat4j.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.runtime.DaemonOptions;
import heartbeat4j.linux.log.Journal;
import heartbeat4j.linux.log.JournalSettings;
import heartbeat4j.linux.log.LogIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DaemonProcessTest {
  @TempDir private Path directory;

  @Test
  void errorOnTheMainThreadIsLoggedAndEndsTheDaemon() throws IOException {
    Path log = directory.resolve("ha-log");
    AtomicBoolean closed = new AtomicBoolean();
    DaemonOptions options =
        new DaemonOptions(
            "Main", 0, false, true, false, RuntimePaths.of(Map.of()), (_, _) -> Optional.empty());
    Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
    try {
      int exitCode =
          DaemonProcess.run(
              options,
              process -> {
                process.replaceJournal(journal(log));
                process.closeOnExit(() -> closed.set(true));
                throw new NoSuchMethodError("missing");
              });

      assertEquals(Daemon.EXIT_INTERNAL_ERROR, exitCode);
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(handler);
    }

    assertTrue(closed.get());
    String text = Files.readString(log);
    assertTrue(text.contains("CRIT: java.lang.NoSuchMethodError: missing"), text);
  }

  private static Journal journal(Path file) {
    LogIdentity identity = new LogIdentity("alice", "heartbeat", 1);
    return new Journal(
        new JournalSettings(
            identity, Optional.of(file), Optional.empty(), Optional.empty(), false, 0),
        InstantSource.system());
  }
}
