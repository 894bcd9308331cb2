package heartbeat4j.balancer;

import heartbeat4j.balancer.health.WeightOverride;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.linux.DurableFile;
import heartbeat4j.protocol.model.Moment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The server weights that operators have set, on this node or a peer. The newest entry for a server
 * wins, including one that restores the configured weight. Entries survive a restart.
 *
 * <p>The text form of an entry is {@code SERVER WEIGHT END NUMBER}. Weight "-" means the configured
 * weight, and end 0 means no expiry. In the state file the end is in epoch seconds of this host's
 * clock; between nodes it is the remaining seconds.
 */
final class WeightOverrides {
  /** Received or loaded entries for further servers are ignored. */
  private static final int SERVERS_MAX = 10_000;

  /** An inactive entry is kept to this age; otherwise a peer's older entry would win again. */
  private static final Duration RETENTION = Duration.ofDays(30);

  private static final Pattern ENTRY =
      Pattern.compile("(\\S{1,60}) (-|\\d{1,5}) (\\d{1,12})(?: (\\d{1,18}))?");

  /**
   * The latest entry for one server.
   *
   * @param override empty if the configured weight applies
   * @param number orders the entries of all nodes: the wall-clock time in milliseconds, or the
   *     highest known number plus one if that is greater
   */
  private record OverrideEntry(Optional<WeightOverride> override, long number) {}

  private final Path file;
  private final LongSupplier wallMillis;
  private final Map<String, OverrideEntry> entries = new LinkedHashMap<>();

  /**
   * Creates an empty set that is saved in the given file.
   *
   * @param wallMillis the wall clock, which also advances while the host is off
   */
  WeightOverrides(Path file, LongSupplier wallMillis) {
    this.file = file;
    this.wallMillis = wallMillis;
  }

  /** Records an override set on this node. */
  void set(String server, Optional<WeightOverride> override) {
    long last = entries.values().stream().mapToLong(OverrideEntry::number).max().orElse(0);
    entries.put(server, new OverrideEntry(override, Math.max(wallMillis.getAsLong(), last + 1)));
  }

  /** The overrides in effect, by server. */
  Map<String, WeightOverride> activeAt(Moment now) {
    Map<String, WeightOverride> overrides = new LinkedHashMap<>();
    entries.forEach((server, entry) ->
        entry
            .override()
            .filter(override -> !now.hasReached(override.until()))
            .ifPresent(override -> overrides.put(server, override)));
    return overrides;
  }

  // --- text form -----------------------------------------------------------------------------

  /** The entries in the form sent to peers. */
  List<String> encode(Moment now) {
    return encode(now, 0);
  }

  private List<String> encode(Moment now, long baseSeconds) {
    List<String> lines = new ArrayList<>();
    entries.forEach((server, entry) -> {
      Optional<WeightOverride> override =
          entry.override().filter(it -> !now.hasReached(it.until()));
      String weight = override.map(it -> "" + it.weight()).orElse("-");
      long end =
          override
              .filter(it -> !it.until().equals(Moment.NEVER))
              .map(it -> baseSeconds + secondsLeft(it.until(), now))
              .orElse(0L);
      lines.add("%s %s %d %d".formatted(server, weight, end, entry.number()));
    });
    return lines;
  }

  /** The remaining seconds, rounded up so that they are not 0. */
  private static long secondsLeft(Moment until, Moment now) {
    return (until.since(now).toMillis() + 999) / 1000;
  }

  /**
   * Merges entries received from a peer; malformed lines are ignored.
   *
   * @return the servers whose entry changed
   */
  List<String> merge(Moment now, List<String> lines) {
    return lines.stream()
        .filter(line -> mergeEntry(now, line, 0))
        .map(line -> line.split(" ")[0])
        .toList();
  }

  /** Describes a server's current override for the log. */
  String describe(Moment now, String server) {
    WeightOverride override = activeAt(now).get(server);
    return override == null
        ? server + " was reset to its configured weight"
        : override.isDraining()
            ? server + " was drained"
            : server + " was set to weight " + override.weight();
  }

  private boolean mergeEntry(Moment now, String line, long baseSeconds) {
    Matcher entry = ENTRY.matcher(line);
    if (!entry.matches()) {
      return false;
    }
    String server = entry.group(1);
    int weight = entry.group(2).equals("-") ? 0 : Integer.parseInt(entry.group(2));
    long end = Long.parseLong(entry.group(3));
    long number = entry.group(4) == null ? 0 : Long.parseLong(entry.group(4));
    OverrideEntry before = entries.get(server);
    if (weight > RealServer.WEIGHT_MAX
        || (before == null ? entries.size() >= SERVERS_MAX : before.number() >= number)) {
      return false;
    }
    boolean inactive = entry.group(2).equals("-") || (end > 0 && end <= baseSeconds);
    Moment until = end == 0 ? Moment.NEVER : now.plus(Duration.ofSeconds(end - baseSeconds));
    entries.put(
        server,
        new OverrideEntry(
            inactive ? Optional.empty() : Optional.of(new WeightOverride(weight, until)), number));
    return true;
  }

  // --- on disk -------------------------------------------------------------------------------

  /** Drops old inactive entries and returns the lines of the state file. */
  List<String> pruneAndEncodeState(Moment now) {
    long cutoffMillis = wallMillis.getAsLong() - RETENTION.toMillis();
    Map<String, WeightOverride> active = activeAt(now);
    entries
        .entrySet()
        .removeIf(it -> !active.containsKey(it.getKey()) && it.getValue().number() < cutoffMillis);
    return encode(now, wallMillis.getAsLong() / 1000);
  }

  /** May be called on any thread. */
  void writeStateFile(List<String> stateLines) throws IOException {
    DurableFile.replaceLines(file, stateLines);
  }

  void loadStateFile(Moment now) throws IOException {
    if (Files.exists(file)) {
      long baseSeconds = wallMillis.getAsLong() / 1000;
      Files.readAllLines(file).forEach(line -> mergeEntry(now, line, baseSeconds));
    }
  }
}
