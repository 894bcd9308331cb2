package heartbeat4j.linux.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings in a cluster's configuration files, in the order in which the server reads them.
 *
 * @param stamps of every file and directory that was read
 */
record PostgresqlConfig(List<Assignment> assignments, List<PathStamp> stamps) {
  /** The file in the data directory that ALTER SYSTEM writes; it is read last. */
  static final String AUTO_FILE = "postgresql.auto.conf";

  /** The server refuses deeper includes; here they are ignored. */
  private static final int DEPTH_MAX = 10;

  private static final Pattern LINE =
      Pattern.compile(
          "\\s*+([A-Za-z_][\\w.$]*+)\\s*+=?\\s*+(?:'((?:[^'\\\\]++|\\\\.|'')*+)'|([^\\s#']++))");

  /** One line of a file; the name is in lower case, and the value has no quotation marks. */
  record Assignment(String name, String value, Path file) {}

  static PostgresqlConfig read(Path file) throws IOException {
    PostgresqlConfig config = new PostgresqlConfig(new ArrayList<>(), new ArrayList<>());
    config.include(file, 0);
    Optional<String> dataDirectory = config.value("data_directory");
    if (dataDirectory.isPresent()) {
      config.include(Path.of(dataDirectory.get(), AUTO_FILE), 0);
    }
    return new PostgresqlConfig(List.copyOf(config.assignments), List.copyOf(config.stamps));
  }

  private void include(Path file, int depth) throws IOException {
    if (depth > DEPTH_MAX || !stamp(file)) {
      return;
    }
    for (String line : new String(Files.readAllBytes(file), UTF_8).lines().toList()) {
      Optional<Assignment> parsed = parseLine(line, file);
      if (parsed.isEmpty()) {
        continue;
      }
      Assignment assignment = parsed.get();
      switch (assignment.name) {
        case "include", "include_if_exists" ->
            include(file.resolveSibling(assignment.value).normalize(), depth + 1);
        case "include_dir" ->
            includeDirectory(file.resolveSibling(assignment.value).normalize(), depth + 1);
        default -> assignments.add(assignment);
      }
    }
  }

  private void includeDirectory(Path directory, int depth) throws IOException {
    if (!stamp(directory)) {
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.sorted().toList()) {
        String name = String.valueOf(file.getFileName());
        if (name.endsWith(".conf") && !name.startsWith(".") && !Files.isDirectory(file)) {
          include(file, depth);
        }
      }
    }
  }

  /** Returns whether the path exists. */
  private boolean stamp(Path path) throws IOException {
    PathStamp stamp = PathStamp.of(path);
    stamps.add(stamp);
    return stamp.exists();
  }

  static Optional<Assignment> parseLine(String line, Path file) {
    Matcher matcher = LINE.matcher(line);
    if (!matcher.lookingAt()) {
      return Optional.empty();
    }
    String quoted = matcher.group(2);
    String value = quoted == null ? matcher.group(3) : quoted.replaceAll("\\\\(.)|'(')", "$1$2");
    return Optional.of(new Assignment(matcher.group(1).toLowerCase(Locale.ROOT), value, file));
  }

  static String formatLine(String name, String value) {
    return name + " = '" + value.replace("\\", "\\\\").replace("'", "''") + "'\n";
  }

  /** The assignment that takes effect. */
  Optional<Assignment> find(String name) {
    return assignments.reversed().stream().filter(it -> it.name.equals(name)).findFirst();
  }

  Optional<String> value(String name) {
    return find(name).map(Assignment::value);
  }

  long number(String name, long defaultValue) throws IOException {
    try {
      return value(name).map(it -> Long.decode(it.strip())).orElse(defaultValue);
    } catch (NumberFormatException e) {
      throw new IOException(name + " is not a number in " + find(name).orElseThrow().file, e);
    }
  }

  boolean isOff(String name) {
    return value(name).filter(it -> it.matches("(?i)off?|f(a(l(se?)?)?)?|no?|0")).isPresent();
  }

  /** The settings that would apply if the file did not exist. */
  PostgresqlConfig without(Path file) {
    return new PostgresqlConfig(
        assignments.stream().filter(it -> !it.file.equals(file)).toList(), stamps);
  }

  boolean includes(Path path) {
    return stamps.stream().anyMatch(it -> it.path().equals(path));
  }
}
