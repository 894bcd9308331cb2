package heartbeat4j.daemon.config;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.linux.ByteText;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the operator's own scripts and parameter files that a configuration names. */
public final class NamedFiles {
  /** A file that cannot be read. */
  public static final class UnreadableFile extends UncheckedIOException {
    private static final long serialVersionUID = 1L;

    private UnreadableFile(Path path, IOException cause) {
      super(ByteText.of(path), cause);
    }

    public Path path() {
      return ByteText.toPath(getMessage());
    }
  }

  /** A larger file is not copied. */
  static final int BYTES_MAX = 4_000_000;

  private static final Pattern COMMAND_LINE =
      Pattern.compile(
          "(?m)^\\h*(?:track_script|notify\\w*|respawn|failfast"
              + "|fence_command|fence_agent)"
              + "\\h([^#\n]*)");
  private static final Pattern MONITOR_COMMAND =
      Pattern.compile("(?m)^\\h*monitor\\h[^#\n]*?\\bcommand=([^#\n]*)");
  private static final Pattern SETTING = Pattern.compile("(?m)^\\h*\\w+\\h*=([^#\n]*)");
  private static final Pattern TOKEN_FILE = Pattern.compile("(?m)^\\h*token_file\\h*=([^#\n]*)");
  private static final Pattern QUOTED_PATH = Pattern.compile("(?<=[\"'])/[^\"']+(?=[\"'])");

  /** A script elsewhere may be on storage that only the group's owner has mounted. */
  private static final List<String> SCRIPT_DIRECTORIES = List.of("/etc", "/opt", "/root", "/usr");

  private final Path directory;
  private final Predicate<Path> isPackaged;
  private final List<Path> mountPoints = new ArrayList<>();
  private final Set<String> names = new TreeSet<>();

  private NamedFiles(Path directory, Predicate<Path> isPackaged) {
    this.directory = directory;
    this.isPackaged = isPackaged;
  }

  /**
   * The names, which are relative for the files below the directory of ha.cf.
   *
   * @param isPackaged whether a script outside that directory belongs to a package
   */
  public static List<String> find(Path directory, List<Group> groups, Predicate<Path> isPackaged) {
    NamedFiles files = new NamedFiles(directory, isPackaged);
    List<Resource> resources = groups.stream().flatMap(it -> it.resources().stream()).toList();
    resources.stream()
        .filter(it -> it.script().equals("Filesystem") && it.arguments().size() > 1)
        .forEach(it -> files.mountPoints.add(ByteText.toPath(it.arguments().get(1))));
    resources.stream().map(Resource::script).distinct().forEach(files::addResourceScript);
    resources.forEach(files::addArguments);
    Stream.of(COMMAND_LINE, MONITOR_COMMAND)
        .flatMap(lines -> files.pathsIn(directory.resolve(ConfigFiles.HA_CF), lines))
        .forEach(files::addScript);
    return List.copyOf(files.names);
  }

  private void addResourceScript(String script) {
    Path path = resourceScript(directory, script);
    if (Files.isSymbolicLink(path)) {
      names.add(nameOf(directory, path));
      addScript(linkTarget(directory, path));
    } else if (Files.exists(path)) {
      names.add(nameOf(directory, path));
      if (readText(path).contains("address-functions.sh")) {
        add(directory.resolve("resource.d/address-functions.sh"));
      }
    } else {
      addScript(initScript(script));
    }
  }

  /**
   * The names of the scripts and the load balancer file that decide what the resource does, as far
   * as they exist. Its {@link #parameterFile} is not among them.
   */
  static List<String> definingFiles(Path directory, Resource resource) {
    Path script = resourceScript(directory, resource.script());
    List<Path> paths = new ArrayList<>(List.of(script, initScript(resource.script())));
    if (Files.isSymbolicLink(script)) {
      paths.add(linkTarget(directory, script));
    }
    if (DirectorFiles.isLoadBalancer(resource)) {
      paths.add(DirectorFiles.locate(directory, resource));
    } else {
      paths.addAll(scriptsInArguments(resource));
    }
    return paths.stream().map(it -> nameOf(directory, it.normalize())).toList();
  }

  private static Path resourceScript(Path directory, String script) {
    return ByteText.resolve(directory, "resource.d/" + script);
  }

  private static Path initScript(String script) {
    return ByteText.toPath("/etc/init.d/" + script);
  }

  /**
   * The kernel resolves ".." in the real directory of the link. A target within the configuration
   * directory keeps that directory's usual name, because the real one may differ between nodes.
   */
  public static Path linkTarget(Path directory, Path link) {
    try {
      Path target = Files.readSymbolicLink(link);
      if (!target.normalize().startsWith("..")) {
        return link.resolveSibling(target).normalize();
      }
      Path real = link.getParent().toRealPath().resolve(target).normalize();
      Path realDirectory = directory.toRealPath();
      return real.startsWith(realDirectory)
          ? directory.resolve(realDirectory.relativize(real))
          : real;
    } catch (IOException e) {
      throw new UnreadableFile(link, e);
    }
  }

  /** The file that the resource reads for each action, including its stop. */
  public static Optional<Path> parameterFile(Path directory, Resource resource) {
    List<String> arguments = resource.arguments();
    Optional<String> name = Optional.empty();
    if (resource.script().equals("OCF") && arguments.size() >= 2) {
      String type = arguments.get(arguments.size() - 2);
      name = Optional.of("conf/OCF/" + type + "/" + arguments.getLast());
    } else if (resource.script().equals("floatip")) {
      name = Optional.of(arguments.isEmpty() ? "floatip.conf" : arguments.getFirst());
    }
    return name.map(it -> ByteText.resolve(directory, it).normalize());
  }

  private void addArguments(Resource resource) {
    Optional<Path> parameters = parameterFile(directory, resource);
    parameters.ifPresent(this::add);
    if (DirectorFiles.isLoadBalancer(resource)) {
      Path file = DirectorFiles.locate(directory, resource);
      add(file);
      pathsIn(file, SETTING).forEach(this::addScript);
    } else if (resource.script().equals("floatip")) {
      pathsIn(parameters.orElseThrow(), TOKEN_FILE).forEach(this::add);
    } else {
      scriptsInArguments(resource).forEach(this::addScript);
    }
  }

  private static List<Path> scriptsInArguments(Resource resource) {
    List<String> arguments = resource.arguments();
    if (resource.script().equals("OCF") && arguments.size() >= 2) {
      String type = arguments.get(arguments.size() - 2);
      String provider = arguments.size() > 2 ? arguments.getFirst() : "heartbeat";
      return List.of(ByteText.toPath("/usr/lib/ocf/resource.d/" + provider + "/" + type));
    }
    return arguments.stream().filter(it -> it.startsWith("/")).map(ByteText::toPath).toList();
  }

  /** Quoted text may be one path with spaces, or a whole command, so both readings are listed. */
  private Stream<Path> pathsIn(Path file, Pattern lines) {
    return lines
        .matcher(readText(file))
        .results()
        .map(it -> it.group(1))
        .flatMap(line ->
            Stream.concat(
                Stream.of(line.split("[\\s\"'=;|&]+")),
                QUOTED_PATH.matcher(line).results().map(MatchResult::group)))
        .filter(it -> it.startsWith("/") && it.indexOf('\0') < 0)
        .map(ByteText::toPath);
  }

  /** The daemon must not touch a path on a group's storage, which may hang. */
  private void addScript(Path named) {
    Path path = named.normalize();
    boolean inDirectory = path.startsWith(directory);
    if (!(inDirectory || SCRIPT_DIRECTORIES.stream().anyMatch(path::startsWith))
        || mountPoints.stream().anyMatch(path::startsWith)
        || !Files.isRegularFile(path)) {
      return;
    }
    boolean own =
        inDirectory
            ? Files.isExecutable(path) || isScript(path)
            : isScript(path) && !isPackaged.test(realPath(path));
    if (own) {
      add(path);
    }
  }

  /** Empty if the file is missing. */
  private static String readText(Path path) {
    if (!Files.isRegularFile(path)) {
      return "";
    }
    try (InputStream in = Files.newInputStream(path)) {
      return new String(in.readNBytes(BYTES_MAX), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UnreadableFile(path, e);
    }
  }

  private static boolean isScript(Path path) {
    try (InputStream in = Files.newInputStream(path)) {
      return in.read() == '#' && in.read() == '!';
    } catch (IOException e) {
      throw new UnreadableFile(path, e);
    }
  }

  private void add(Path named) {
    Path path = named.normalize();
    if (Files.isRegularFile(path) && mountPoints.stream().noneMatch(realPath(path)::startsWith)) {
      names.add(nameOf(directory, path));
    }
  }

  static String nameOf(Path directory, Path path) {
    return ByteText.of(path.startsWith(directory) ? directory.relativize(path) : path);
  }

  private static Path realPath(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      throw new UnreadableFile(path, e);
    }
  }
}
