package heartbeat4j.linux.database.setup;

import static heartbeat4j.linux.database.cluster.PostgresqlCluster.PRIVATE_MODE;
import static java.util.stream.Collectors.joining;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.settings.AccessFile;
import heartbeat4j.linux.database.settings.SharedFiles;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Moves the configuration from the data directory to the configuration directory.
 *
 * <p>A running server keeps the paths with which it has started, so those lead to the new files:
 * the access files become links, and postgresql.conf includes its successor through a link in /run.
 * That link is gone after a reboot, so no forgotten unit or script can start the data then.
 */
final class ConfigMove {
  private static final String MAIN = "postgresql.conf";
  private static final Map<String, String> ACCESS_FILES =
      Map.of("hba_file", SharedFiles.RULES, "ident_file", SharedFiles.USER_MAPS);

  private final PostgresqlCluster cluster;
  private final Path data;
  private final Path target;
  private final Path runLink;

  /** The cluster has the configuration of its data directory. */
  ConfigMove(PostgresqlCluster cluster) {
    this.cluster = cluster;
    data = Path.of(cluster.instance().layout().orElseThrow().data());
    target = cluster.instance().configDirectory();
    runLink = Path.of("/run/heartbeat-postgresql", cluster.instance().flatName());
  }

  boolean hasOriginal() throws IOException {
    return cluster.read(data.resolve(MAIN)).filter(it -> !it.equals(placeholder())).isPresent();
  }

  private String placeholder() {
    return """
    # The configuration is in %s. This file serves only a server that has
    # been running since before ha replica init; after a reboot, it prevents a start.
    include '%s'
    """
        .formatted(target, runLink.resolve(MAIN));
  }

  String describe() throws IOException {
    if (hasOriginal()) {
      return "move %s from %s to %s; a running server keeps running"
          .formatted(String.join(", ", readFiles().keySet()), data, target);
    }
    if (cluster.data() == Data.NONE || PathStamp.exists(data.resolve(MAIN))) {
      return "create a configuration in " + target;
    }
    throw new IOException(data + " has no postgresql.conf; move the server's configuration there");
  }

  /** The new text of each file, by its path relative to both directories. */
  private SortedMap<String, String> readFiles() throws IOException {
    cluster.config().requireComplete();
    List<PathStamp> found = new ArrayList<>(cluster.config().stamps());
    for (Map.Entry<String, String> access : ACCESS_FILES.entrySet()) {
      if (isInUsualPlace(access.getKey())) {
        found.addAll(new AccessFile(cluster.files(), data.resolve(access.getValue())).findFiles());
      }
    }
    SortedMap<String, String> files = new TreeMap<>();
    for (Path path : found.stream().filter(PathStamp::exists).map(PathStamp::path).toList()) {
      if (path.startsWith(data) && !path.endsWith(PostgresqlConfig.AUTO_FILE)) {
        String name = data.relativize(path).toString();
        if (Files.isDirectory(path)) {
          files.put(name + "/", "");
        } else {
          files.put(name, relocate(path, cluster.read(path).orElse("")));
        }
      }
    }
    return files;
  }

  /** An access file in any other place stays there. */
  private boolean isInUsualPlace(String setting) {
    Path usual = data.resolve(Objects.requireNonNull(ACCESS_FILES.get(setting)));
    return cluster.config().value(setting).map(data::resolve).orElse(usual).equals(usual);
  }

  private String relocate(Path file, String text) throws IOException {
    String upwards = "../".repeat(file.getNameCount() - data.getNameCount() - 1);
    List<String> lines = new ArrayList<>();
    for (String line : text.lines().toList()) {
      String name = PostgresqlConfig.parseLine(line, file).map(it -> it.name()).orElse("");
      boolean includes = name.startsWith("include") || line.matches("[^#=']*@.*");
      if (includes && line.matches("[^#]*\\.\\./.*")) {
        throw new IOException(file + " includes a path with \"..\"; write an absolute path there");
      }
      if (name.equals("data_directory")
          || (ACCESS_FILES.containsKey(name) && isInUsualPlace(name))) {
        lines.add("#" + line);
      } else {
        lines.add(includes ? line.replace(data + "/", upwards) : line);
      }
    }
    return lines.stream().map(it -> it + "\n").collect(joining());
  }

  /** The original files apply until their postgresql.conf is replaced. */
  void run() throws IOException {
    boolean original = hasOriginal();
    SortedMap<String, String> files = original ? readFiles() : new TreeMap<>();
    String main = Objects.requireNonNullElse(files.remove(MAIN), "");
    for (Map.Entry<String, String> file : files.entrySet()) {
      write(file.getKey(), file.getValue());
    }
    for (String name : ACCESS_FILES.values()) {
      if (!PathStamp.exists(target.resolve(name))) {
        write(name, "");
      }
    }
    String include = files.containsKey("conf.d/") ? "" : "include_dir = 'conf.d'\n";
    write(MAIN, main + "\ndata_directory = '" + data + "'\n" + include);
    if (original) {
      replaceOriginals(List.copyOf(files.keySet()));
    }
  }

  private void write(String name, String text) throws IOException {
    Path path = target.resolve(name);
    Path directory = name.endsWith("/") ? path : path.resolveSibling(".");
    LayoutChange.run(cluster.asOwner(List.of("mkdir", "-p", directory.toString())));
    if (!name.endsWith("/")) {
      cluster.write(path, text, PRIVATE_MODE);
    }
  }

  private void replaceOriginals(List<String> names) throws IOException {
    if (Postmaster.find(cluster).isPresent()) {
      LayoutChange.createParent(runLink);
      LayoutChange.run(HelperProcess.of("ln", "-sfT", target.toString(), runLink.toString()));
    }
    for (String name : names.stream().filter(ACCESS_FILES::containsValue).toList()) {
      LayoutChange.run(
          cluster.asOwner(
              List.of("ln", "-sfT", "" + target.resolve(name), "" + data.resolve(name))));
    }
    cluster.write(data.resolve(MAIN), placeholder(), PRIVATE_MODE);
    for (String name : names) {
      // A file that is reached through a link may have other readers.
      Path path = cluster.dataDirectory().resolve(name);
      if (Files.isRegularFile(path) && path.toRealPath().equals(path)) {
        cluster.files().delete(path);
      }
    }
  }
}
