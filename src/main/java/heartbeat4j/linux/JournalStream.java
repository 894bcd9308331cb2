package heartbeat4j.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Detects that standard error and syslog both lead to the systemd journal. */
public final class JournalStream {
  private JournalStream() {}

  /** If true, a line written to both would appear twice in the journal. */
  public static boolean duplicatesSyslog() {
    return duplicatesSyslog(
        System.getenv().getOrDefault("JOURNAL_STREAM", ""),
        Path.of("/proc/self/fd/2"),
        Path.of("/dev/log"));
  }

  /** The variable is inherited, so it counts only if it has the device and inode of stderr. */
  static boolean duplicatesSyslog(String journalStream, Path stderr, Path syslog) {
    try {
      Map<String, Object> stream = Files.readAttributes(stderr, "unix:dev,ino");
      return journalStream.equals(stream.get("dev") + ":" + stream.get("ino"))
          && syslog.toRealPath().endsWith("systemd/journal/dev-log");
    } catch (IOException _) {
      return false;
    }
  }
}
