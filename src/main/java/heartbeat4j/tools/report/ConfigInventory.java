package heartbeat4j.tools.report;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.balancer.config.DirectorDirective;
import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.secrets.ConfigFormat;
import heartbeat4j.config.secrets.Masker;
import heartbeat4j.config.secrets.PublicWords;
import heartbeat4j.config.secrets.Span;
import heartbeat4j.config.syntax.PlainText;
import heartbeat4j.daemon.config.DirectorFiles;
import heartbeat4j.daemon.control.IoErrorText;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Resource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds and reads this node's configuration files, whether or not they are valid. */
final class ConfigInventory {
  /** A larger file is not configuration; it is skipped with a note. */
  private static final int FILE_BYTES_MAX = 4_000_000;

  /** Further files of the directory are skipped with a note. */
  private static final int FILES_MAX = 5_000;

  private static final int DEPTH_MAX = 6;
  private static final Pattern SECRET_FILE_SETTING =
      Pattern.compile(
          "(?i)(?:(?:pass|secret|token|(?<!res)key)[a-z]*[_-]?(?:file|script|path)"
              + "|credentials) *= *[\"']?(/[^\\s\"',]+)");
  private static final Pattern SECRET_FILE_NAME =
      Pattern.compile("(?i)(?:.*[._-])?(?:pass|passwd|password|pw|secret|token|key)(?:\\..*)?");
  private static final Pattern PRINTED = Pattern.compile("(?m)^\\s*(?:echo|printf) ([^$\\n]+)$");

  /** A file that belongs into the report. */
  record ConfigFile(Path path, ConfigFormat format, String text) {}

  private final Path directory;
  private final Map<Path, ConfigFile> files = new LinkedHashMap<>();
  private final List<String> notes = new ArrayList<>();
  private final String haCf;

  /** Reads only ha.cf. */
  ConfigInventory(Path directory) throws AccessDeniedException {
    this.directory = directory.toAbsolutePath().normalize();
    this.haCf = include(ConfigFiles.HA_CF, ConfigFormat.HA_CF);
  }

  /** The nodes and witnesses that ha.cf names. */
  List<String> members() {
    return Stream.of(Directive.NODE, Directive.WITNESS)
        .flatMap(this::arguments)
        .flatMap(List::stream)
        .map(ConfigText::lowerCase)
        .filter(NodeName::isValid)
        .distinct()
        .toList();
  }

  List<Path> logFiles() {
    return Stream.of(Directive.LOGFILE, Directive.DEBUGFILE)
        .flatMap(this::arguments)
        .flatMap(List::stream)
        .flatMap(name -> resolve(name).stream())
        .toList();
  }

  private Stream<List<String>> arguments(Directive directive) {
    return codeLines(haCf)
        .map(ConfigText::splitValues)
        .filter(words -> words.size() > 1 && words.getFirst().equals(directive.keyword()))
        .map(words -> words.subList(1, words.size()));
  }

  private static Stream<String> codeLines(String text) {
    return text.lines().map(line -> ConfigText.beforeAnyOf("#\0", line));
  }

  /**
   * Reads the remaining files, and returns a masker that knows their secrets.
   *
   * @throws AccessDeniedException if a file is unreadable, because its secrets would be missed
   */
  Masker readAll(Path daemonDefaults) throws AccessDeniedException {
    include(ConfigFiles.AUTHKEYS, ConfigFormat.AUTHKEYS);
    List<Resource> resources =
        codeLines(include(ConfigFiles.HARESOURCES, ConfigFormat.HARESOURCES))
            .flatMap(line -> ConfigText.splitWords(line).stream())
            .filter(word -> !word.startsWith(":"))
            .map(Resource::parse)
            .toList();
    includeNamedFiles(resources);
    if (Files.exists(daemonDefaults)) {
      include(daemonDefaults.toString(), ConfigFormat.ASSIGNMENTS);
    }
    List<Path> all = listDirectory();
    for (Path file : all) {
      if (isOcfParameters(file)
          || file.equals(directory.resolve("floatip.conf"))
          || file.equals(directory.resolve("ldirectord.cf"))) {
        include(file.toString(), formatOf(file));
      }
    }
    List<String> scripts = resources.stream().map(it -> ConfigText.lowerCase(it.script())).toList();
    Masker masker = new Masker(new PublicWords(members(), scripts, DirectorDirective.ALL.keySet()));
    for (ConfigFile file : files.values()) {
      masker.learn(file.format(), file.text());
      String code = codeLines(file.text()).collect(Collectors.joining("\n"));
      for (Span name : Span.of(code).findAll(SECRET_FILE_SETTING)) {
        learn(masker, name.text(), ConfigFormat.SECRET);
      }
    }
    for (Path file : all) {
      if (!files.containsKey(file)) {
        learn(masker, file.toString(), formatOf(file));
      }
    }
    return masker;
  }

  private void includeNamedFiles(List<Resource> resources) throws AccessDeniedException {
    for (List<String> arguments : arguments(Directive.STONITH).toList()) {
      if (arguments.size() > 1) {
        include(arguments.get(1), ConfigFormat.STONITH);
      }
    }
    for (Resource resource : resources) {
      if (DirectorFiles.isLoadBalancer(resource) && resolve(resource.text()).isPresent()) {
        Path file = DirectorFiles.locate(directory, resource);
        include(file.toString(), ConfigFormat.LOAD_BALANCER);
      } else if (resource.script().equals("floatip") && !resource.arguments().isEmpty()) {
        include(resource.arguments().getFirst(), ConfigFormat.ASSIGNMENTS);
      }
    }
  }

  private List<Path> listDirectory() throws AccessDeniedException {
    List<Path> found = new ArrayList<>();
    addFiles(directory, 0, found);
    if (found.size() >= FILES_MAX) {
      notes.add("only %d files of %s were read".formatted(FILES_MAX, directory));
    }
    return found;
  }

  /** Unlike Files.walk, this continues after an unreadable directory or a loop of links. */
  private void addFiles(Path parent, int depth, List<Path> found) throws AccessDeniedException {
    try (Stream<Path> entries = Files.list(parent)) {
      for (Path entry : entries.sorted().toList()) {
        if (Files.isRegularFile(entry) && found.size() < FILES_MAX) {
          found.add(entry);
        } else if (Files.isDirectory(entry) && depth < DEPTH_MAX && !entry.endsWith(".git")) {
          addFiles(entry, depth + 1, found);
        }
      }
    } catch (AccessDeniedException e) {
      throw e;
    } catch (IOException | UncheckedIOException e) {
      notes.add("cannot list %s: %s".formatted(parent, IoErrorText.of(e)));
    }
  }

  private static boolean isOcfParameters(Path file) {
    return ("/" + file).contains("/conf/OCF/");
  }

  /** Also recognises copies such as authkeys.old, whose secrets may still be in the logs. */
  static ConfigFormat formatOf(Path file) {
    String name = file.getFileName().toString();
    if (isOcfParameters(file) || name.contains("floatip.conf")) {
      return ConfigFormat.ASSIGNMENTS;
    } else if (name.contains(ConfigFiles.AUTHKEYS)) {
      return ConfigFormat.AUTHKEYS;
    } else if (name.contains(ConfigFiles.HA_CF)) {
      return ConfigFormat.HA_CF;
    } else if (name.contains(ConfigFiles.HARESOURCES)) {
      return ConfigFormat.HARESOURCES;
    } else if (name.contains("ldirectord.cf")) {
      return ConfigFormat.LOAD_BALANCER;
    }
    return SECRET_FILE_NAME.matcher(name).matches() ? ConfigFormat.SECRET : ConfigFormat.OTHER;
  }

  private void learn(Masker masker, String name, ConfigFormat format) throws AccessDeniedException {
    String text = read(name).filter(it -> it.indexOf('\0') < 0).orElse("");
    boolean script = text.startsWith("#!");
    masker.learn(script ? ConfigFormat.OTHER : format, text);
    if (script && format == ConfigFormat.SECRET) {
      Span.of(text).findAll(PRINTED).forEach(it -> masker.learn(format, it.text()));
    }
  }

  private String include(String name, ConfigFormat format) throws AccessDeniedException {
    Optional<String> text = read(name);
    if (text.isPresent()) {
      Path path = resolve(name).orElseThrow();
      files.putIfAbsent(path, new ConfigFile(path, format, text.get()));
    }
    return text.orElse("");
  }

  private Optional<String> read(String name) throws AccessDeniedException {
    try {
      Path file = directory.resolve(name);
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      if (attributes.isRegularFile() && attributes.size() <= FILE_BYTES_MAX) {
        // The masker would not recognise a password that has zero bytes between its letters.
        return Optional.of(
            PlainText.normalize(Files.readString(file, ISO_8859_1)).replace("\0", ""));
      }
      notes.add(file + " was skipped: it is too large, or not a regular file");
    } catch (AccessDeniedException e) {
      throw e;
    } catch (NoSuchFileException e) {
      notes.add(IoErrorText.of(e));
    } catch (IOException | InvalidPathException e) {
      notes.add("cannot read %s: %s".formatted(name, IoErrorText.of(e)));
    }
    return Optional.empty();
  }

  private Optional<Path> resolve(String name) {
    try {
      return Optional.of(directory.resolve(name).normalize());
    } catch (InvalidPathException e) {
      notes.add("cannot read %s: %s".formatted(name, e.getReason()));
      return Optional.empty();
    }
  }

  List<ConfigFile> files() {
    return List.copyOf(files.values());
  }

  /** The file's name below the configuration directory, or else its whole path. */
  String archiveName(ConfigFile file) {
    Path path = file.path();
    return "config/" + (path.startsWith(directory) ? directory : path.getRoot()).relativize(path);
  }

  /** What could not be read. */
  List<String> notes() {
    return notes.stream().distinct().toList();
  }
}
