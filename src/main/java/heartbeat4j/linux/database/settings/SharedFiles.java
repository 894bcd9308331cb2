package heartbeat4j.linux.database.settings;

import static java.util.stream.Collectors.joining;

import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import heartbeat4j.linux.database.cluster.PostgresqlConfig.Assignment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The operator's configuration that all data nodes have in common. A file's name is relative to the
 * configuration directory; the access rules and the file of ALTER SYSTEM have their usual names,
 * wherever they are.
 */
public record SharedFiles(PostgresqlCluster cluster) {
  public static final String RULES = "pg_hba.conf";
  public static final String USER_MAPS = "pg_ident.conf";
  public static final String ALTER_SYSTEM = PostgresqlConfig.AUTO_FILE;
  public static final String BACKUP_SUFFIX = ".previous";

  /** Each host keeps its own value of these. */
  public static final Set<String> LOCATIONS =
      Set.of("data_directory", "hba_file", "ident_file", "external_pid_file");

  /**
   * Lists the operator's files at the last {@code ha replica apply}. The server does not show where
   * it has read an access rule or a custom setting, so only this list reveals such a removed file.
   */
  private static final String LOADED_FILES = "heartbeat.loaded";

  /** Reading more fails. */
  private static final int BYTES_MAX = 4 << 20;

  /** The driver's files, and those with the word "local" in their names. */
  private static final Pattern HOST_FILE = Pattern.compile("zz-heartbeat.*|(.*[-_.])?local[-_.].*");

  /** The settings that say which role the server has, or where its recovery ends. */
  private static final Pattern ROLE_SETTING =
      Pattern.compile("primary_(conninfo|slot_name)|synchronous_standby_names|recovery_target.*");

  /** The text has one character for each byte, and the mode is such as {@code rw-r--r--}. */
  public record ConfigFile(String text, String mode) {}

  public Map<String, ConfigFile> read() throws IOException {
    Map<String, ConfigFile> found = new TreeMap<>();
    long bytes = 0;
    for (Path path :
        findPaths().stream().filter(it -> isShared(it) && !Files.isDirectory(it)).toList()) {
      Optional<String> text = cluster.read(path);
      if (text.isPresent()) {
        String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
        found.put(nameOf(path), new ConfigFile(selectLines(path, text.get(), true), mode));
        bytes += text.get().length();
      }
      if (bytes > BYTES_MAX) {
        throw new IOException(
            "with %s, the configuration exceeds %d MiB".formatted(path, BYTES_MAX >> 20));
      }
    }
    return found;
  }

  /** All files and directories of the configuration, including those that are not shared. */
  public List<Path> findPaths() throws IOException {
    List<Path> paths = new ArrayList<>();
    cluster.config().stamps().forEach(it -> paths.add(it.path()));
    for (Path rules : List.of(pathOf(RULES), pathOf(USER_MAPS))) {
      new AccessFile(cluster.files(), rules).findFiles().forEach(it -> paths.add(it.path()));
    }
    return paths.stream().distinct().toList();
  }

  public void recordFiles() throws IOException {
    Path list = pathOf(LOADED_FILES);
    String text = String.join("\n", listOperatorFiles()) + "\n";
    cluster.update(list, cluster.read(list).orElse(""), text, PostgresqlCluster.PUBLIC_MODE);
  }

  public boolean isRecordedFileMissing() throws IOException {
    List<String> recorded = cluster.read(pathOf(LOADED_FILES)).orElse("").lines().toList();
    return !listOperatorFiles().containsAll(recorded);
  }

  /** As URIs, which are ASCII and fit on one line. */
  private List<String> listOperatorFiles() throws IOException {
    return findPaths().stream()
        .filter(it -> Files.exists(it) && !nameOf(it).startsWith("conf.d/zz-heartbeat"))
        .map(it -> it.toUri().toString())
        .toList();
  }

  private boolean isShared(Path path) {
    return !nameOf(path).startsWith("..")
        && !HOST_FILE.matcher(String.valueOf(path.getFileName())).matches();
  }

  private String nameOf(Path path) {
    return Stream.of(RULES, USER_MAPS, ALTER_SYSTEM)
        .filter(it -> pathOf(it).equals(path))
        .findFirst()
        .orElseGet(() -> cluster.instance().configDirectory().relativize(path).toString());
  }

  public Path pathOf(String name) {
    Optional<String> path =
        switch (name) {
          case RULES -> cluster.config().value("hba_file");
          case USER_MAPS -> cluster.config().value("ident_file");
          case ALTER_SYSTEM -> cluster.config().value("data_directory").map(it -> it + "/" + name);
          default -> Optional.empty();
        };
    return cluster.instance().configDirectory().resolve(path.orElse(name));
  }

  /** Only the file of ALTER SYSTEM has lines that are not shared. */
  private String selectLines(Path path, String text, boolean shared) {
    if (!path.endsWith(ALTER_SYSTEM)) {
      return shared ? text : "";
    }
    return text.lines()
        .filter(it ->
            PostgresqlConfig.parseLine(it, path).filter(SharedFiles::isManaged).isEmpty() == shared)
        .map(it -> it + "\n")
        .collect(joining());
  }

  private static boolean isManaged(Assignment line) {
    return ROLE_SETTING.matcher(line.name()).matches() || line.isMarked();
  }

  /** The value that these files give to each setting, except for those that describe the host. */
  public SortedMap<String, String> values() {
    SortedMap<String, String> values = new TreeMap<>();
    cluster.config().assignments().stream()
        .filter(it -> isShared(it.file()) && !isManaged(it))
        .filter(it -> !LOCATIONS.contains(it.name()))
        .forEach(it -> values.put(it.name(), it.value()));
    // It can have the node's own address, and has a comparison of its own.
    values.remove("listen_addresses");
    return values;
  }

  /**
   * Replaces a file, also through a symbolic link, or removes it. The former contents stay in the
   * configuration directory, and are returned in the form that this method takes.
   */
  public Optional<ConfigFile> write(String name, Optional<ConfigFile> file) throws IOException {
    Path path = pathOf(name);
    Optional<String> text = cluster.read(path);
    Optional<ConfigFile> former = Optional.empty();
    if (text.isPresent()) {
      String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
      former = Optional.of(new ConfigFile(selectLines(path, text.get(), true), mode));
      cluster.write(pathOf(name + BACKUP_SUFFIX), text.get(), mode);
    }
    if (file.isEmpty()) {
      cluster.files().delete(path);
      return former;
    }
    createDirectories(path.resolveSibling(".").normalize());
    String managed = selectLines(path, text.orElse(""), false);
    cluster.write(
        text.isPresent() ? path.toRealPath() : path,
        file.get().text() + managed,
        file.get().mode());
    return former;
  }

  private void createDirectories(Path directory) throws IOException {
    if (!PathStamp.exists(directory)) {
      createDirectories(directory.resolve("..").normalize());
      cluster.files().createDirectory(directory, "rwxr-xr-x");
    }
  }
}
