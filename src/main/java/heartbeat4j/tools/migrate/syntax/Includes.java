package heartbeat4j.tools.migrate.syntax;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.tools.migrate.syntax.IncludeResolver.Source;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the files that each host includes. The directory of a host's main file is taken for a copy
 * of its configuration directory. A file that may be another host's is reported.
 */
public final class Includes {
  private static final String DEFAULT_DIRECTORY = "/etc/keepalived/";

  private final IncludeResolver resolver;
  private final List<String> mainFiles;
  private final ImportCoverage coverage;
  private final Remarks remarks;

  /** For the identity of each included file, the main file of the first host that included it. */
  private final Map<String, String> firstReaders = new HashMap<>();

  public Includes(
      IncludeResolver resolver, List<String> mainFiles, ImportCoverage coverage, Remarks remarks) {
    this.resolver = resolver;
    this.mainFiles = List.copyOf(mainFiles);
    this.coverage = coverage;
    this.remarks = remarks;
  }

  /** Returns the files that an include line names for the host with that main file. */
  List<Source> find(String mainFile, SourceLine line, String pattern) {
    List<Source> found =
        findCopies(mainFile, line, pattern).orElseGet(() -> findAsWritten(mainFile, line, pattern));
    if (found.isEmpty()) {
      reportMissing(line, pattern);
    }
    for (Source source : found) {
      String name = ConfigText.printable(source.file());
      if (source.problem().isPresent()) {
        remarks.reportOmitted(
            line.place(),
            "include: %s %s, so its settings are not imported",
            name,
            source.problem().get());
      } else if (isForeign(mainFile, source.file(), pattern)) {
        remarks.reportDifferent(
            line.place(),
            "include: %s was read for %s, but may be another host's file; copy each"
                + " host's %s to a directory of its own, and import again",
            name,
            mainFile,
            DEFAULT_DIRECTORY);
      }
    }
    return found;
  }

  /** Looks for the files of an absolute pattern in the copy of the host's directory. */
  private Optional<List<Source>> findCopies(String mainFile, SourceLine line, String pattern) {
    if (!pattern.startsWith("/") || isBelowDirectoryOf(mainFile, pattern)) {
      return Optional.empty();
    }
    Optional<List<Source>> copies =
        Stream.concat(Stream.of(DEFAULT_DIRECTORY), mainFiles.stream().map(Includes::directoryOf))
            .filter(directory -> !directory.isEmpty() && pattern.startsWith(directory))
            .max(Comparator.comparingInt(String::length))
            .map(directory -> pattern.substring(directory.length()))
            .map(rest -> ownFiles(mainFile, resolver.findMatching(rest, mainFile)))
            .filter(sources -> !sources.isEmpty());
    if (copies.isPresent()) {
      remarks.note(
          line.place(),
          "include %s: read from the directory of %s",
          ConfigText.printable(pattern),
          mainFile);
    }
    return copies;
  }

  private List<Source> findAsWritten(String mainFile, SourceLine line, String pattern) {
    return ownFiles(mainFile, resolver.findMatching(pattern, line.file()));
  }

  /** A wildcard must not match the main files of other hosts, which may be in one directory. */
  private List<Source> ownFiles(String mainFile, List<Source> sources) {
    String own = resolver.identify(mainFile);
    Set<String> others =
        mainFiles.stream()
            .map(resolver::identify)
            .filter(it -> !it.equals(own))
            .collect(Collectors.toSet());
    return sources.stream().filter(it -> !others.contains(resolver.identify(it.file()))).toList();
  }

  private void reportMissing(SourceLine line, String pattern) {
    if (pattern.startsWith("\"") || pattern.startsWith("'")) {
      remarks.reportTolerated(
          line.place(),
          "include %s: ignored, as in keepalived, which takes the quotation marks for"
              + " part of the name",
          ConfigText.printable(pattern));
      return;
    }
    coverage.recordMissingInclude(line);
    remarks.reportOmitted(
        line.place(),
        "include %s: file not found, so its settings are not imported; copy it to"
            + " this host and import again",
        ConfigText.printable(pattern));
  }

  /** Whether another host reads the same file, or a copy refers to a file of this machine. */
  private boolean isForeign(String mainFile, String file, String pattern) {
    boolean shared =
        !firstReaders.computeIfAbsent(resolver.identify(file), _ -> mainFile).equals(mainFile);
    boolean outside = pattern.startsWith("/") && !isBelowDirectoryOf(mainFile, file);
    return shared || (outside && !isInPlace(mainFile));
  }

  /** The directory in which keepalived found a file, without a slash at its end. */
  static String originalDirectory(String mainFile, String file) {
    String directory = directoryOf(file);
    if (!isInPlace(mainFile) && isBelowDirectoryOf(mainFile, file)) {
      directory = DEFAULT_DIRECTORY + directory.substring(directoryOf(mainFile).length());
    }
    return ConfigText.withoutTrailing("/", directory);
  }

  /** Whether the main file is the one that keepalived reads, and not a copy. */
  static boolean isInPlace(String mainFile) {
    return mainFile.startsWith("/etc/") || mainFile.startsWith("/usr/local/etc/");
  }

  private static boolean isBelowDirectoryOf(String mainFile, String path) {
    return path.startsWith("/") == mainFile.startsWith("/")
        && path.startsWith(directoryOf(mainFile));
  }

  private static String directoryOf(String file) {
    return file.substring(0, file.lastIndexOf('/') + 1);
  }
}
