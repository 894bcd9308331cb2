package heartbeat4j.tools.config;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.syntax.PlainText;
import heartbeat4j.tools.migrate.syntax.IncludeResolver;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Finds the files that a keepalived.conf includes, as glob(3) does. */
public final class IncludedFiles implements IncludeResolver {
  private static final Pattern WILDCARD = Pattern.compile("[*?\\[\\\\]");
  private static final Pattern INNERMOST_BRACES = Pattern.compile("\\{([^{}]*)\\}");

  /** A pattern with more alternatives in braces is reported, and not read. */
  private static final int ALTERNATIVES_MAX = 100;

  /** Once this much has been read, each further file is reported, and not read. */
  private static final long TOTAL_BYTES_MAX = 16L * ConfigFiles.BYTES_MAX;

  /** Once patterns have led through this many paths, each further one is reported, not read. */
  private static final int PATHS_MAX = 100_000;

  private long totalBytes;
  private int pathCount;

  @Override
  public List<Source> findMatching(String pattern, String from) {
    List<String> alternatives = expandBraces(pattern);
    if (alternatives.size() > ALTERNATIVES_MAX) {
      return List.of(unread(pattern, "has more than " + ALTERNATIVES_MAX + " alternatives"));
    }
    Path directory = Path.of(from).resolveSibling("");
    List<Path> paths = alternatives.stream().flatMap(it -> glob(directory, it).stream()).toList();
    if (pathCount > PATHS_MAX) {
      return List.of(unread(pattern, "is beyond the limit of " + PATHS_MAX + " searched paths"));
    }
    return paths.stream()
        .filter(file -> Files.exists(file) && !Files.isDirectory(file))
        .map(this::readSource)
        .toList();
  }

  @Override
  public Optional<String> readScript(String path) {
    try {
      Path file = Path.of(path);
      // A file in /proc has the size 0, and reading it can block.
      long size = Files.isRegularFile(file) ? Files.size(file) : 0;
      return size > 0 && size <= ConfigFiles.BYTES_MAX
          ? Optional.of(ConfigFiles.decode(Files.readAllBytes(file)))
              .filter(it -> !it.contains("\0"))
          : Optional.empty();
    } catch (IOException | InvalidPathException _) {
      return Optional.empty(); // The script may exist only on another host.
    }
  }

  @Override
  public String identify(String file) {
    try {
      return Path.of(file).toRealPath().toString();
    } catch (IOException | InvalidPathException _) {
      return file; // It cannot be read under another name either.
    }
  }

  /** Returns the alternatives in their order; stops when there are too many. */
  private static List<String> expandBraces(String pattern) {
    List<String> done = new ArrayList<>();
    Deque<String> pending = new ArrayDeque<>(List.of(pattern));
    while (!pending.isEmpty() && done.size() <= ALTERNATIVES_MAX) {
      String text = pending.pop();
      Matcher braces = INNERMOST_BRACES.matcher(text);
      if (!braces.find()) {
        done.add(text);
        continue;
      }
      for (String choice : List.of(braces.group(1).split(",", -1)).reversed()) {
        pending.push(text.substring(0, braces.start()) + choice + text.substring(braces.end()));
      }
    }
    return done.size() > ALTERNATIVES_MAX ? done : done.stream().distinct().toList();
  }

  private List<Path> glob(Path directory, String pattern) {
    List<Path> paths = List.of(pattern.startsWith("/") ? Path.of("/") : directory);
    try {
      for (String name : pattern.split("/")) {
        paths =
            paths.stream()
                .flatMap(path -> matches(path, name).stream())
                .limit(PATHS_MAX + 1L - pathCount)
                .toList();
        pathCount += paths.size();
      }
    } catch (InvalidPathException | PatternSyntaxException _) {
      return List.of(); // The caller reports a pattern without matches.
    }
    return paths.stream().sorted().toList();
  }

  /** A wildcard does not match the dot at the start of a name. */
  private static List<Path> matches(Path directory, String name) {
    if (!WILDCARD.matcher(name).find()) {
      return List.of(directory.resolve(name));
    }
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, name)) {
      for (Path entry : entries) {
        if (name.startsWith(".") || !String.valueOf(entry.getFileName()).startsWith(".")) {
          found.add(entry);
        }
      }
    } catch (IOException | DirectoryIteratorException _) {
      return List.of(); // As in glob(3), nothing matches below a file that cannot be listed.
    }
    return List.copyOf(found);
  }

  private Source readSource(Path file) {
    String name = file.normalize().toString();
    try {
      if (!Files.isRegularFile(file) || Files.size(file) > ConfigFiles.BYTES_MAX) {
        return unread(name, "is not a regular file of at most " + ConfigFiles.BYTES_MAX + " bytes");
      }
      if (PosixFilePermissions.toString(Files.getPosixFilePermissions(file)).contains("x")) {
        return unread(name, "is executable, and keepalived skips such a file");
      }
      totalBytes += Files.size(file);
      if (totalBytes > TOTAL_BYTES_MAX) {
        return unread(name, "is beyond the limit of " + TOTAL_BYTES_MAX + " included bytes");
      }
      String text = ConfigFiles.decode(Files.readAllBytes(file));
      return PlainText.findRefusal(PlainText.normalize(text))
          .map(it -> unread(name, "cannot be read (" + it + ")"))
          .orElse(new Source(name, text));
    } catch (IOException e) {
      return unread(name, "cannot be read (" + e.getMessage() + ")");
    }
  }

  private static Source unread(String file, String problem) {
    return new Source(file, "", Optional.of(problem));
  }
}
