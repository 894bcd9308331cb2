package heartbeat4j.linux.database.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings in a cluster's configuration files, in the order in which the server reads them.
 *
 * @param stamps of every file and directory that was read
 * @param defects why includes were left out. They do not fail the reading, because a running server
 *     must still be inspected and stopped.
 */
public record PostgresqlConfig(
    List<Assignment> assignments, List<PathStamp> stamps, List<String> defects) {
  /** The file in the data directory that ALTER SYSTEM writes; it is read last. */
  public static final String AUTO_FILE = "postgresql.auto.conf";

  /** The file in the data directory through which a replica runs the operator's commands. */
  public static final String WRAPPER_SCRIPT = "heartbeat.commands";

  /**
   * A restore from a backup leaves these behind, and a primary ignores them. A replica would still
   * confirm the commits after such a target, and discard them when it is promoted.
   */
  public static final List<String> RECOVERY_TARGETS =
      List.of(
          "recovery_target",
          "recovery_target_lsn",
          "recovery_target_name",
          "recovery_target_time",
          "recovery_target_xid");

  /** The server refuses deeper includes; here they are ignored. */
  private static final int DEPTH_MAX = 10;

  /** What follows these totals of all files is a defect. */
  private static final int FILES_MAX = 1000;

  private static final int ASSIGNMENTS_MAX = 20_000;
  private static final int BYTES_MAX = 2 << 20;

  private static final Pattern LINE =
      Pattern.compile(
          "\\s*+([A-Za-z_][\\w.$]*+)\\s*+=?\\s*+(?:'((?:[^'\\\\]++|\\\\.|'')*+)'|([^\\s#']++))",
          Pattern.DOTALL);

  private static final Pattern ESCAPE = Pattern.compile("''|\\\\([0-3]?[0-7]{1,2}|.)");

  /**
   * ALTER SYSTEM drops comments, but keeps the spelling of each value. The driver therefore marks
   * its own lines there by capitals, a plus sign or a trailing space, which the server ignores.
   */
  private static final Pattern MARKED =
      Pattern.compile(
          "(wal_log_hints|hot_standby(_feedback)?)=oN|wal_level=rEPLICA|wal_keep_size=\\+\\d+MB"
              + "|(listen_addresses|wal_(sender|receiver)_timeout|max_\\w+)=[\\w*]+ "
              + ("|\\w+_command=.*/" + WRAPPER_SCRIPT + " "),
          Pattern.DOTALL);

  /** One line of a file; the name is in lower case, and the value has no quotation marks. */
  public record Assignment(String name, String value, Path file) {
    public boolean isInOwnFile() {
      return String.valueOf(file.getFileName()).startsWith("zz-heartbeat");
    }

    /** Whether the driver has added this line to the file of ALTER SYSTEM. */
    public boolean isMarked() {
      return file.endsWith(AUTO_FILE) && MARKED.matcher(name + "=" + value).matches();
    }

    public Assignment markedIn(Path auto) {
      String marked =
          value.matches("on|replica")
              ? value.charAt(0) + value.substring(1).toUpperCase(Locale.ROOT)
              : value + " ";
      return new Assignment(name, value.startsWith("+") ? value : marked, auto);
    }
  }

  public static PostgresqlConfig read(Path file, OwnerFiles files) throws IOException {
    Reader reader = new Reader(files);
    PostgresqlConfig config = reader.config;
    config.stamps.add(PathStamp.of(file));
    // An edit as root can take the file from the owner, and nothing else says where the data is.
    reader.parse(file, files.read(file, files.rootPlaces()).orElse(""), 0);
    Optional<String> dataDirectory = config.value("data_directory");
    if (dataDirectory.isPresent()) {
      reader.include(Path.of(dataDirectory.get(), AUTO_FILE), /* directory= */ false, 0);
    }
    return new PostgresqlConfig(
        List.copyOf(config.assignments), List.copyOf(config.stamps), List.copyOf(config.defects));
  }

  /** Describes a recovery target that is set, with the remedy. */
  public Optional<String> findRecoveryTarget() {
    return RECOVERY_TARGETS.stream()
        .flatMap(name -> find(name).stream())
        .filter(it -> !it.value().isEmpty())
        .map(it ->
            "%s in %s would discard commits; remove it there, and restart PostgreSQL"
                .formatted(it.name(), it.file()))
        .findFirst();
  }

  /** The files that include_dir reads, in postgresql.conf as in the access rules. */
  public static List<Path> listIncludedDirectory(OwnerFiles files, Path directory)
      throws IOException {
    return files.list(directory).stream()
        .filter(it -> String.valueOf(it.getFileName()).matches("[^.].*\\.conf"))
        .filter(it -> !Files.isDirectory(it))
        .toList();
  }

  /** Collects a configuration within the limits. */
  private static final class Reader {
    private final PostgresqlConfig config =
        new PostgresqlConfig(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    private final OwnerFiles files;
    private long bytes;

    Reader(OwnerFiles files) {
      this.files = files;
    }

    void parse(Path file, String text, int depth) {
      bytes += text.length();
      Iterator<String> lines = text.lines().iterator();
      while (lines.hasNext() && hasRoomFor(file)) {
        parseLine(lines.next(), file).ifPresent(it -> add(it, depth));
      }
    }

    private void add(Assignment line, int depth) {
      switch (line.name) {
        case "include", "include_if_exists", "include_dir" ->
            include(
                line.file.resolveSibling(line.value).normalize(),
                line.name.equals("include_dir"),
                depth + 1);
        default -> config.assignments.add(line);
      }
    }

    void include(Path path, boolean directory, int depth) {
      if (!hasRoomFor(path)) {
        return;
      }
      try {
        config.stamps.add(PathStamp.of(path));
        if (depth > DEPTH_MAX) {
          return;
        }
        if (!directory) {
          parse(path, files.read(path).orElse(""), depth);
          return;
        }
        for (Path file : listIncludedDirectory(files, path)) {
          include(file, /* directory= */ false, depth);
        }
      } catch (AccessDeniedException _) {
        // The server cannot read it either, and its own checks say whether that matters.
      } catch (IOException e) {
        config.defects.add(ProgramErrors.describe(e));
      }
    }

    private boolean hasRoomFor(Path file) {
      boolean room =
          bytes <= BYTES_MAX
              && config.stamps.size() + config.defects.size() <= FILES_MAX
              && config.assignments.size() <= ASSIGNMENTS_MAX;
      if (!room && config.defects.isEmpty()) {
        config.defects.add(
            "with %s, the configuration exceeds %d files, %d settings or %d MiB"
                .formatted(file, FILES_MAX, ASSIGNMENTS_MAX, BYTES_MAX >> 20));
      }
      return room;
    }
  }

  /** Before the server reads the files, which could make it hang. */
  public void requireComplete() throws IOException {
    if (!defects.isEmpty()) {
      throw new IOException(defects.getFirst());
    }
  }

  /** Each character of the line stands for one byte, as in {@link #formatLine}. */
  public static Optional<Assignment> parseLine(String line, Path file) {
    Matcher matcher = LINE.matcher(line);
    if (!matcher.lookingAt()) {
      return Optional.empty();
    }
    String quoted = matcher.group(2);
    String bytes =
        quoted == null
            ? matcher.group(3)
            : ESCAPE
                .matcher(quoted)
                .replaceAll(it -> Matcher.quoteReplacement(unescape(it.group())));
    String value = new String(bytes.getBytes(ISO_8859_1), UTF_8);
    return Optional.of(new Assignment(matcher.group(1).toLowerCase(Locale.ROOT), value, file));
  }

  private static String unescape(String escape) {
    return escape.matches("\\\\[bfnrt0-7]+") ? escape.translateEscapes() : escape.substring(1);
  }

  public static String formatLine(String name, String value) {
    String bytes = new String(value.getBytes(UTF_8), ISO_8859_1);
    return name + " = '" + bytes.replace("\\", "\\\\").replace("'", "''") + "'\n";
  }

  /** The assignment that takes effect. */
  public Optional<Assignment> find(String name) {
    return assignments.reversed().stream().filter(it -> it.name.equals(name)).findFirst();
  }

  public Optional<String> value(String name) {
    return find(name).map(Assignment::value);
  }

  public long number(String name, long defaultValue) throws IOException {
    try {
      return value(name).map(it -> Long.decode(it.strip())).orElse(defaultValue);
    } catch (NumberFormatException e) {
      throw new IOException(name + " is not a number in " + find(name).orElseThrow().file, e);
    }
  }

  public boolean isOff(String name) {
    return value(name).filter(it -> it.matches("(?i)off?|f(a(l(se?)?)?)?|no?|0")).isPresent();
  }

  /** Whether the operator has enabled the failover slots of PostgreSQL 17 and later. */
  public boolean synchronizesSlots() {
    return find("sync_replication_slots").isPresent() && !isOff("sync_replication_slots");
  }

  public PostgresqlConfig only(Path file) {
    return filter(it -> it.file.equals(file));
  }

  /** The settings that the driver has not written. */
  public PostgresqlConfig operators() {
    return filter(it -> !it.isInOwnFile() && !it.isMarked());
  }

  public PostgresqlConfig filter(Predicate<Assignment> kept) {
    return new PostgresqlConfig(assignments.stream().filter(kept).toList(), stamps, defects);
  }

  public boolean includes(Path path) {
    return stamps.stream().anyMatch(it -> it.path().equals(path));
  }
}
