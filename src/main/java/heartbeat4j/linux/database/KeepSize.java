package heartbeat4j.linux.database;

import heartbeat4j.linux.database.PostgresqlConfig.Assignment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Computes and stores wal_keep_size, in mebibytes. The operator's own value is the minimum. */
record KeepSize(PostgresqlCluster cluster) {
  /** No more is kept all the time, because pg_rewind copies all the log of its source. */
  static final long USUAL = 1 << 10;

  static final long RAISED = 32 << 10;

  private static final String NAME = "wal_keep_size";
  private static final String FILE = "zz-heartbeat-log.conf";

  /** The sign marks the driver's value, because ALTER SYSTEM would not keep a comment. */
  private static final Pattern OWN_VALUE = Pattern.compile("\\+[0-9]+MB");

  private static final Pattern SIZE =
      Pattern.compile("\\s*\\+?([0-9]+(?:\\.[0-9]*)?)\\s*(\\w*)\\s*");

  /** The value that the files set, whoever has written it. */
  long configured() {
    return mebibytes(cluster.config().value(NAME).orElse("0"));
  }

  /** As much of the wanted size as the disk permits. */
  long fit(long wanted) throws IOException {
    if (boundFor(free()) >= wanted) {
      return wanted;
    }
    // Steps, and a reluctance to rise by only one, keep a busy disk from causing constant reloads.
    long bound = boundFor(free() + used());
    long size = Math.min(wanted, bound - bound % Math.max(1, Long.highestOneBit(bound) / 8));
    long present = configured();
    boolean slightRise = present < size && size <= present + present / 8 && size < wanted;
    return slightRise ? present : size;
  }

  /**
   * Half of the room, and less if that would leave too little for the log between two checkpoints.
   * On such a disk, PostgreSQL's own max_wal_size permits more than a quarter anyway.
   */
  private long boundFor(long room) {
    long betweenCheckpoints = mebibytes(cluster.config().value("max_wal_size").orElse("1GB"));
    return Math.clamp(room - betweenCheckpoints, room / 4, room / 2);
  }

  /** Whether the log takes more than half of its room. */
  boolean isCrowded() throws IOException {
    return used() > free();
  }

  private long free() {
    return cluster.walDirectory().toFile().getUsableSpace() >> 20;
  }

  private long used() throws IOException {
    return new DiskLayout(cluster).sizeOf(cluster.walDirectory()) >> 20;
  }

  /** Gives a node its first value, and leaves any later one to the daemon. */
  void initialize() throws IOException {
    if (!PathStamp.exists(managedFile(FILE))) {
      store(USUAL);
    }
  }

  /** Returns whether a file has changed. */
  boolean store(long size) throws IOException {
    List<Assignment> all = assignmentsIn(cluster.config());
    long operators =
        all.reversed().stream()
            .filter(it -> !isOwn(it))
            .findFirst()
            .map(it -> mebibytes(it.value()))
            .orElse(0L);
    Optional<String> value = Optional.of("+" + size + "MB").filter(_ -> size > operators);
    if (configured() == Math.max(size, operators)
        && all.stream().filter(this::isOwn).allMatch(it -> value.equals(Optional.of(it.value())))) {
      return false;
    }
    String line = value.map(it -> PostgresqlConfig.formatLine(NAME, it)).orElse("");
    cluster.write(managedFile(FILE), ManagedSettings.HEADER + line, PostgresqlCluster.PUBLIC_MODE);
    ManagedSettings settings = new ManagedSettings(cluster);
    settings.replaceLines(managedFile(ManagedSettings.GENERAL), this::isOwn, "");
    // Only the last line of that file outranks ALTER SYSTEM, and the files that follow ours.
    boolean overridden =
        assignmentsIn(cluster.readConfig()).stream()
            .dropWhile(it -> !it.file().equals(managedFile(FILE)))
            .anyMatch(it -> !isOwn(it));
    settings.replaceLines(
        cluster.dataDirectory().resolve(PostgresqlConfig.AUTO_FILE),
        this::isOwn,
        overridden ? line : "");
    return true;
  }

  /** Unlike {@link #store}, this needs no free space. */
  void remove() throws IOException {
    cluster.files().delete(managedFile(FILE));
  }

  /** Release 4.4.0 has written a constant into the file with the general settings. */
  private boolean isOwn(Assignment assignment) {
    return assignment.name().equals(NAME)
        && (OWN_VALUE.matcher(assignment.value()).matches()
            || assignment.file().equals(managedFile(ManagedSettings.GENERAL)));
  }

  private Path managedFile(String name) {
    return new ManagedSettings(cluster).directory().resolve(name);
  }

  private static List<Assignment> assignmentsIn(PostgresqlConfig config) {
    return config.assignments().stream().filter(it -> it.name().equals(NAME)).toList();
  }

  private static long mebibytes(String size) {
    Matcher matcher = SIZE.matcher(size);
    if (!matcher.matches()) {
      return 0;
    }
    int exponent =
        switch (matcher.group(2)) {
          case "B" -> -20;
          case "kB" -> -10;
          case "GB" -> 10;
          case "TB" -> 20;
          default -> 0;
        };
    return Math.round(Math.scalb(Double.parseDouble(matcher.group(1)), exponent));
  }
}
