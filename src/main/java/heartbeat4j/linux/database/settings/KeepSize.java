package heartbeat4j.linux.database.settings;

import heartbeat4j.linux.database.cluster.DiskLayout;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Computes and stores wal_keep_size, in mebibytes. The operator's own value is the minimum. */
public record KeepSize(PostgresqlCluster cluster) {
  /** No more is kept all the time, because pg_rewind copies all the log of its source. */
  public static final long USUAL = 1 << 10;

  public static final long RAISED = 32 << 10;

  private static final String NAME = "wal_keep_size";
  public static final String FILE = "zz-heartbeat-log.conf";

  private static final Pattern SIZE =
      Pattern.compile("\\s*\\+?([0-9]+(?:\\.[0-9]*)?)\\s*(\\w*)\\s*");

  /** The value that the files set, whoever has written it. */
  public long configured() {
    return mebibytes(cluster.config().value(NAME).orElse("0"));
  }

  /** As much of the wanted size as the disk permits. */
  public long fit(long wanted) throws IOException {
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
   * Half of the room that the log between two checkpoints leaves. Some is kept in any case, or the
   * checkpoint after a promotion would remove the log that the former primary needs.
   */
  private long boundFor(long room) {
    long betweenCheckpoints = mebibytes(cluster.config().value("max_wal_size").orElse("1GB"));
    return Math.max(Math.min(USUAL, room / 16), (room - betweenCheckpoints) / 2);
  }

  /** Whether the log takes more than half of its room. */
  public boolean isCrowded() throws IOException {
    return used() > free();
  }

  private long free() {
    return cluster.walDirectory().toFile().getUsableSpace() >> 20;
  }

  private long used() throws IOException {
    return new DiskLayout(cluster).sizeOf(cluster.walDirectory()) >> 20;
  }

  /** Adapts the file to the operator's value. Only the daemon knows whether to raise the size. */
  boolean refresh() throws IOException {
    Optional<String> own = cluster.config().filter(it -> it.file().endsWith(FILE)).value(NAME);
    return store(own.isPresent() ? mebibytes(own.get()) : fit(USUAL));
  }

  /** Returns whether the file has changed. The sign marks the value as the driver's. */
  public boolean store(long size) throws IOException {
    long operators = mebibytes(cluster.config().operators().value(NAME).orElse("0"));
    ManagedSettings settings = new ManagedSettings(cluster);
    boolean changed =
        settings.update(FILE, size > operators ? Map.of(NAME, "+" + size + "MB") : Map.of(), "");
    if (changed) {
      settings.outrankOperator();
    }
    return changed;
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
