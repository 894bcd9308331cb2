package heartbeat4j.linux.database.cluster;

import heartbeat4j.linux.HelperProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The contents of a control file, by the labels of pg_controldata. */
public record ControlData(Map<String, String> fields) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Empty if the file is damaged or belongs to another version. */
  public static Optional<ControlData> read(PostgresqlCluster cluster, Path directory)
      throws IOException {
    HelperProcess.Result result =
        cluster.program("pg_controldata", "-D", directory.toString()).run(TIMEOUT);
    if (result.exitCode() == 1 && result.errors().startsWith("pg_controldata:")) {
      return Optional.empty();
    }
    return parse(ProgramErrors.outputOf("pg_controldata", result) + result.errors());
  }

  public static ControlData require(PostgresqlCluster cluster) throws IOException {
    return read(cluster, cluster.dataDirectory())
        .orElseThrow(() -> new IOException(cluster.controlFile() + " is unreadable"));
  }

  /** A wrong checksum is only a warning for pg_controldata. */
  public static Optional<ControlData> parse(String output) {
    Map<String, String> fields = new HashMap<>();
    for (String line : output.lines().toList()) {
      String[] parts = line.split(":\\s+", 2);
      if (line.startsWith("WARNING:") || line.startsWith("pg_controldata:")) {
        return Optional.empty();
      } else if (parts.length == 2) {
        fields.put(parts[0], parts[1].strip());
      }
    }
    return Optional.of(new ControlData(fields)).filter(it -> !it.systemId().isEmpty());
  }

  public String systemId() {
    return fields.getOrDefault("Database system identifier", "");
  }

  public boolean wasShutDownCleanly() {
    return state().startsWith("shut down");
  }

  /** Whether the server last ran as a replica, and so has written no log of its own since. */
  public boolean wasReplica() {
    return state().equals("in archive recovery") || state().equals("shut down in recovery");
  }

  /** No replica can start with such a log; pg_resetwal leaves one. */
  public boolean hasMinimalLog() {
    return fields.getOrDefault("wal_level setting", "").equals("minimal");
  }

  private String state() {
    return fields.getOrDefault("Database cluster state", "");
  }

  /** How far a cleanly stopped replica has replayed, at least. */
  public long recoveryOffset() {
    return WalDirectory.parseOffset(fields.getOrDefault("Minimum recovery ending location", ""));
  }

  /** The name of the first segment that a start needs. */
  public String redoSegment() {
    return fields.getOrDefault("Latest checkpoint's REDO WAL file", "");
  }

  public long segmentBytes() {
    return Long.parseLong(fields.getOrDefault("Bytes per WAL segment", "16777216"));
  }

  public int pageBytes() {
    return Integer.parseInt(fields.getOrDefault("WAL block size", "8192"));
  }

  /** The primary's value of a setting, by its label such as {@code max_locks_per_xact}. */
  public long setting(String label) {
    return Long.parseLong(fields.getOrDefault(label + " setting", "0"));
  }
}
