package heartbeat4j.tools.report;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.daemon.control.IoErrorText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Collects the newest lines of one log, going back to a given time or to a size limit. */
final class LogExcerpt {
  /** Older lines are omitted, with a note. */
  static final int BYTES_MAX = 4 << 20;

  /** Bounds the memory for very short lines, which count as this long. */
  private static final int LINE_BYTES_MIN = 40;

  /** No more of a file is searched; a note says so. */
  private static final int SEARCHED_BYTES_MAX = 256 << 20;

  private static final Map<String, String> DECOMPRESSORS =
      Map.of("gz", "gzip", "bz2", "bzip2", "xz", "xz", "zst", "zstd");
  private static final String ROTATION_SUFFIX = "(?:[.-]\\d[\\d_-]*)?(?:\\.(?:gz|bz2|xz|zst))?";
  private static final List<String> PROGRAMS =
      List.of(
          "heartbeat",
          "heartbeat-observe",
          "ResourceManager",
          "dopd",
          "cl_respawn",
          "ipfail",
          "ldirectord",
          "stonith");

  private final Instant since;
  private final ZoneId zone;
  private final int bytesMax;
  private final Consumer<String> notes;
  private final Deque<String> lines = new ArrayDeque<>();
  private int bytes;

  /** Set when a line had to be omitted; nothing older is read after that. */
  private boolean full;

  LogExcerpt(Instant since, ZoneId zone, int bytesMax, Consumer<String> notes) {
    this.zone = zone;
    this.since = since;
    this.bytesMax = bytesMax;
    this.notes = notes;
  }

  /** Reads a log of the daemon and its rotated copies. */
  String readLog(Path log) throws IOException {
    return readFiles(log, _ -> true, 2L * bytesMax);
  }

  /** Omits other programs and other hosts, whose secrets this node does not know. */
  String readSyslog(Path log, String host) throws IOException {
    Pattern own =
        Pattern.compile(
            ("(?:\\w{3} +\\d+ |<\\d+>1 )?\\S+ (?i:%s|localhost)(?:\\.\\S+)? "
                    + "(?:(?:%s)[\\[(: ]|systemd\\[1]: .*heartbeat)")
                .formatted(
                    Pattern.quote(ConfigText.beforeAnyOf(".", host)), String.join("|", PROGRAMS)));
    return readFiles(log, line -> own.matcher(line).lookingAt(), SEARCHED_BYTES_MAX);
  }

  private String readFiles(Path log, Predicate<String> wanted, long tailBytes) throws IOException {
    for (Path file : recentCopies(log)) {
      if (full) {
        break;
      }
      Deque<String> older = new ArrayDeque<>();
      try {
        readFile(file, wanted, tailBytes, older);
      } catch (IOException e) {
        notes.accept("cannot read all of %s: %s".formatted(file, IoErrorText.of(e)));
      }
      older.reversed().forEach(lines::addFirst);
    }
    return finish(log.toString());
  }

  /** The log and those rotated copies that were written in the period, newest first. */
  private List<Path> recentCopies(Path log) throws IOException {
    if (log.getParent() == null || !Files.isDirectory(log.getParent())) {
      return List.of();
    }
    Pattern name = Pattern.compile(Pattern.quote(log.toString()) + ROTATION_SUFFIX);
    try (Stream<Path> siblings = Files.list(log.getParent())) {
      return siblings
          .filter(file -> name.matcher(file.toString()).matches())
          .filter(file -> Files.isRegularFile(file) && !modified(file).isBefore(since))
          .sorted(
              Comparator.comparing((Path file) -> !file.equals(log))
                  .thenComparing(LogExcerpt::modified, Comparator.reverseOrder())
                  .thenComparing(Comparator.naturalOrder()))
          .toList();
    }
  }

  private static Instant modified(Path file) {
    return Instant.ofEpochMilli(file.toFile().lastModified());
  }

  private void readFile(Path file, Predicate<String> wanted, long tailBytes, Deque<String> kept)
      throws IOException {
    String name = file.toString();
    String decompressor = DECOMPRESSORS.get(name.substring(name.lastIndexOf('.') + 1));
    if (decompressor != null) {
      try (HostTool tool = new HostTool(List.of(decompressor, "-dc", name))) {
        LineReader reader = new LineReader(tool.output(), SEARCHED_BYTES_MAX);
        keepRecent(reader, file, wanted, kept);
        if (reader.isOverLimit()) {
          throw new IOException("it exceeds %d MiB".formatted(SEARCHED_BYTES_MAX >> 20));
        }
        tool.requireSuccess();
      }
      return;
    }
    try (InputStream input = Files.newInputStream(file)) {
      long skipped = Math.max(0, Files.size(file) - tailBytes);
      input.skipNBytes(skipped);
      LineReader reader = new LineReader(input, 2 * tailBytes);
      if (skipped > 0) {
        // A partial line could begin inside a secret, which would not be recognised.
        reader.next();
      }
      boolean reachedStart = keepRecent(reader, file, wanted, kept);
      full |= skipped > 0 && !reachedStart;
    }
  }

  /** Returns whether there was a line from before the period. */
  private boolean keepRecent(
      LineReader reader, Path file, Predicate<String> wanted, Deque<String> kept)
      throws IOException {
    ZonedDateTime modified = modified(file).atZone(zone);
    boolean reachedStart = false;
    boolean recent = true;
    for (var next = reader.next(); next.isPresent(); next = reader.next()) {
      String line = next.get();
      if (!wanted.test(line)) {
        continue;
      }
      // A line without a time continues the previous one.
      recent = LogTimes.parse(line, modified).map(it -> !it.isBefore(since)).orElse(recent);
      reachedStart |= !recent;
      if (recent) {
        kept.add(line);
        bytes += sizeOf(line);
      }
      while (bytes > bytesMax) {
        bytes -= sizeOf(kept.removeFirst());
        full = true;
      }
    }
    return reachedStart;
  }

  /** Reads what the daemon, its scripts and systemd have logged, including earlier boots. */
  String readJournal(Path journalctl) {
    List<String> command = new ArrayList<>(List.of(journalctl.toString(), "--quiet", "--all"));
    command.addAll(List.of("--no-pager", "--reverse", "--output=short-iso-precise"));
    command.add("--since=@" + Math.max(0, since.getEpochSecond()));
    PROGRAMS.forEach(program -> command.add("SYSLOG_IDENTIFIER=" + program));
    command.addAll(List.of("+", "_SYSTEMD_UNIT=heartbeat.service", "+", "UNIT=heartbeat.service"));
    try (HostTool tool = new HostTool(command)) {
      keepReversed(new LineReader(tool.output(), SEARCHED_BYTES_MAX));
      if (!full) {
        tool.requireSuccess();
      }
    } catch (IOException e) {
      notes.accept("cannot read all of the journal: " + IoErrorText.of(e));
    }
    return finish("the journal");
  }

  private void keepReversed(LineReader reader) throws IOException {
    for (var next = reader.next(); next.isPresent(); next = reader.next()) {
      String line = next.get();
      bytes += sizeOf(line);
      if (bytes > bytesMax) {
        full = true;
        return;
      }
      // The further lines of an entry are indented, and not reversed.
      boolean continued = line.startsWith(" ") && !lines.isEmpty();
      lines.addFirst(continued ? lines.removeFirst() + "\n" + line : line);
    }
  }

  private static int sizeOf(String line) {
    return Math.max(LINE_BYTES_MIN, line.length() + 1);
  }

  private String finish(String source) {
    if (full) {
      String note = source + " is too large; only its newest lines are included";
      notes.accept(note);
      lines.addFirst("[ha report: " + note + "]");
    }
    lines.add("");
    return String.join("\n", lines);
  }
}
