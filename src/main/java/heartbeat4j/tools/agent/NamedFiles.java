package heartbeat4j.tools.agent;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.daemon.config.DirectorFiles;
import heartbeat4j.linux.ByteText;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the operator's own scripts and parameter files that a configuration names. */
final class NamedFiles {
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
  private final FileStore store;
  private final List<Path> mountPoints = new ArrayList<>();
  private final Set<String> names = new TreeSet<>();

  private NamedFiles(Path directory) {
    this.directory = directory;
    store = new FileStore(directory);
  }

  static List<String> find(Path directory, List<Group> groups) {
    NamedFiles files = new NamedFiles(directory);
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
    String name = "resource.d/" + script;
    NodeFile file = store.read(name);
    switch (file.kind()) {
      case MISSING -> addScript(ByteText.toPath("/etc/init.d/" + script));
      case LINK -> {
        names.add(name);
        addScript(ByteText.toPath(file.text()));
      }
      case REGULAR -> {
        names.add(name);
        if (file.text().contains("address-functions.sh")) {
          add(directory.resolve("resource.d/address-functions.sh"));
        }
      }
    }
  }

  /** The file that the resource reads for each action, including its stop. */
  static Optional<Path> parameterFile(Path directory, Resource resource) {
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
    List<String> arguments = resource.arguments();
    Optional<Path> parameters = parameterFile(directory, resource);
    parameters.ifPresent(this::add);
    if (DirectorFiles.isLoadBalancer(resource)) {
      Path file = DirectorFiles.locate(directory, resource);
      add(file);
      pathsIn(file, SETTING).forEach(this::addScript);
    } else if (resource.script().equals("OCF") && arguments.size() >= 2) {
      String type = arguments.get(arguments.size() - 2);
      String provider = arguments.size() > 2 ? arguments.getFirst() : "heartbeat";
      addScript(ByteText.toPath("/usr/lib/ocf/resource.d/" + provider + "/" + type));
    } else if (resource.script().equals("floatip")) {
      pathsIn(parameters.orElseThrow(), TOKEN_FILE).forEach(this::add);
    } else {
      arguments.stream()
          .filter(it -> it.startsWith("/"))
          .map(ByteText::toPath)
          .forEach(this::addScript);
    }
  }

  /** Quoted text may be one path with spaces, or a whole command, so both readings are listed. */
  private Stream<Path> pathsIn(Path file, Pattern lines) {
    String text = store.read(ByteText.of(file)).text();
    return lines
        .matcher(text)
        .results()
        .map(it -> it.group(1))
        .flatMap(
            line ->
                Stream.concat(
                    Stream.of(line.split("[\\s\"'=;|&]+")),
                    QUOTED_PATH.matcher(line).results().map(MatchResult::group)))
        .filter(it -> it.startsWith("/") && it.indexOf('\0') < 0)
        .map(ByteText::toPath)
        .filter(Files::isRegularFile);
  }

  private void addScript(Path named) {
    Path path = named.normalize();
    if (!Files.isRegularFile(path)) {
      return;
    }
    boolean own =
        path.startsWith(directory)
            ? Files.isExecutable(path) || isScript(path)
            : SCRIPT_DIRECTORIES.stream().anyMatch(path::startsWith)
                && isScript(path)
                && !isPackaged(realPath(path));
    if (own) {
      add(path);
    }
  }

  private static boolean isScript(Path path) {
    try (InputStream in = Files.newInputStream(path)) {
      return in.read() == '#' && in.read() == '!';
    } catch (IOException e) {
      throw FileStore.failure("read", path, e);
    }
  }

  /** Where /bin is a link to /usr/bin, dpkg may know a file by either path. */
  private static boolean isPackaged(Path path) {
    String name = path.toString();
    return path.startsWith(HostProgram.home())
        || (!path.startsWith("/usr/local")
            && (HostProgram.succeeds("dpkg-query", "-S", name)
                || HostProgram.succeeds("dpkg-query", "-S", name.replaceFirst("^/usr", ""))
                || HostProgram.succeeds("rpm", "-qf", name)));
  }

  private void add(Path named) {
    Path path = named.normalize();
    if (Files.isRegularFile(path) && mountPoints.stream().noneMatch(realPath(path)::startsWith)) {
      names.add(ByteText.of(path.startsWith(directory) ? directory.relativize(path) : path));
    }
  }

  private static Path realPath(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      throw FileStore.failure("read", path, e);
    }
  }
}
