package heartbeat4j.tools.agent;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.daemon.config.ConfigReader;
import heartbeat4j.daemon.config.LoadedFiles;
import heartbeat4j.daemon.config.NamedFiles;
import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.linux.ByteText;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.tools.remote.NodeException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** This host's configuration files, with their lock and their backups. */
public final class LocalNodeFiles implements NodeFiles, Closeable {
  /** Older backups are deleted. */
  private static final int BACKUPS_MAX = 20;

  /** An empty file whose modification time is that of the last installation. */
  private static final String INSTALLED = "installed";

  private final Path directory;
  private final Path workspace;
  private final FileStore store;
  private final FileValidator validator;
  private final AppliedFilesStore applied;
  private final LoadedFiles loaded;
  private Optional<FileChannel> lock = Optional.empty();

  /** Set by {@link #preview}, so that only its own session deletes the directory. */
  private boolean hasPreview;

  public LocalNodeFiles(RuntimePaths paths) {
    directory = paths.configuration().toAbsolutePath().normalize();
    workspace = paths.state().toAbsolutePath().resolve("config");
    store = new FileStore(directory);
    applied = new AppliedFilesStore(workspace.resolve("applied"));
    loaded = new LoadedFiles(directory, paths.state());
    validator = new FileValidator(directory, ControlClient.endpointAt(paths.controlSocket()));
  }

  @Override
  public boolean tryLock() {
    Path file = workspace.resolve("lock");
    try {
      FileStore.createDirectories(workspace);
      Files.setPosixFilePermissions(workspace, PosixFilePermissions.fromString("rwx------"));
      if (lock.isEmpty()) {
        lock =
            Optional.of(
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE));
      }
      return lock.get().tryLock() != null;
    } catch (OverlappingFileLockException _) {
      return false;
    } catch (IOException e) {
      throw FileStore.failure("write", file, e);
    }
  }

  @Override
  public String directory() {
    return directory.toString();
  }

  @Override
  public Map<String, NodeFile> read(List<String> names) {
    Map<String, NodeFile> files = new TreeMap<>();
    names.forEach(name -> files.put(name, store.read(name)));
    return files;
  }

  @Override
  public String backupDirectory() {
    return workspace.resolve("backup").toString();
  }

  @Override
  public List<String> namedFiles() {
    try {
      return groupsOnDisk()
          .map(it -> NamedFiles.find(directory, it, LocalNodeFiles::isPackaged))
          .orElse(List.of());
    } catch (NamedFiles.UnreadableFile e) {
      throw FileStore.failure("read", e.path(), e.getCause());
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

  private Optional<List<Group>> groupsOnDisk() {
    return ConfigReader.read(directory, Optional.empty()) instanceof ConfigResult.Accepted accepted
        ? Optional.of(accepted.configuration().groups())
        : Optional.empty();
  }

  @Override
  public List<String> groupsConfiguredBy(String name) {
    List<Group> groups =
        validator
            .queryDaemon()
            .map(it -> it.snapshot().policy().groups())
            .or(this::groupsOnDisk)
            .orElse(List.of());
    return groups.stream()
        .filter(it -> isConfiguredBy(it, name))
        .map(it -> it.name().text())
        .toList();
  }

  private boolean isConfiguredBy(Group group, String name) {
    return group.resources().stream()
        .flatMap(it -> NamedFiles.parameterFile(directory, it).stream())
        .anyMatch(ByteText.resolve(directory, name)::equals);
  }

  @Override
  public boolean wasEditedByHand(String name) {
    long installed = workspace.resolve(INSTALLED).toFile().lastModified();
    try {
      Path file = ByteText.resolve(directory, name);
      return installed > 0 && Files.getLastModifiedTime(file).toMillis() > installed;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public List<String> configuredFiles() {
    return Stream.of(ConfigFiles.HA_CF, ConfigFiles.HARESOURCES, ConfigFiles.AUTHKEYS)
        .filter(name -> store.read(name).exists() && !isSample(ByteText.resolve(directory, name)))
        .toList();
  }

  /** Whether the file is an unchanged copy of the shipped sample with its name. */
  public static boolean isSample(Path file) {
    return isCopyOf(HostProgram.home().resolve("etc/ha.d").resolve(file.getFileName()), file);
  }

  static boolean isCopyOf(Path original, Path file) {
    try {
      return !Files.isSameFile(original, file) && Files.mismatch(original, file) < 0;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public Validation validate(Map<String, NodeFile> files) {
    return withStaged(files, validator::validate);
  }

  /** Gives the reader a function from each path to the file that would replace it, or to itself. */
  <T> T withStaged(Map<String, NodeFile> files, Function<UnaryOperator<Path>, T> reader) {
    Path stage = workspace.resolve("staged");
    Map<Path, NodeFile> changed = changedPaths(files);
    UnaryOperator<Path> staged =
        path ->
            isReplacedOrCreated(path.normalize(), changed.keySet())
                ? below(stage, ByteText.of(path.normalize()))
                : path;
    deleteTree(stage);
    try {
      changed.forEach((path, file) -> stage(path, file, staged));
      return reader.apply(staged);
    } finally {
      deleteTree(stage);
    }
  }

  /** Also for an absolute name. */
  private static Path below(Path directory, String name) {
    return ByteText.toPath(ByteText.of(directory) + "/" + name);
  }

  private static boolean isReplacedOrCreated(Path path, Set<Path> changed) {
    return changed.contains(path)
        || (changed.stream().anyMatch(it -> it.startsWith(path)) && !Files.exists(path));
  }

  private static void stage(Path path, NodeFile file, UnaryOperator<Path> staged) {
    try {
      FileStore.write(
          staged.apply(path),
          file.kind() == NodeFile.Kind.LINK
              ? file.withText(ByteText.of(staged.apply(ByteText.toPath(file.text()))))
              : file);
    } catch (IOException e) {
      throw FileStore.failure("write", staged.apply(path), e);
    }
  }

  private Map<Path, NodeFile> changedPaths(Map<String, NodeFile> files) {
    Map<Path, NodeFile> changed = new LinkedHashMap<>();
    changedOf(files).forEach((name, file) -> changed.put(ByteText.resolve(directory, name), file));
    return changed;
  }

  Map<String, NodeFile> changedOf(Map<String, NodeFile> files) {
    Map<String, NodeFile> changed = new TreeMap<>(files);
    changed.entrySet().removeIf(it -> store.read(it.getKey()).equals(it.getValue()));
    return changed;
  }

  @Override
  public void install(Map<String, NodeFile> expected, Map<String, NodeFile> files) {
    Map<String, NodeFile> changed = changedOf(files);
    Map<String, NodeFile> present = read(List.copyOf(changed.keySet()));
    present.forEach((name, file) -> {
      if (!file.text().equals(expected.getOrDefault(name, NodeFile.MISSING).text())) {
        throw new NodeException(name + " was edited while this command ran; run the command again");
      }
    });
    present.values().removeIf(it -> !it.exists());
    if (!present.isEmpty()) {
      backUp(present);
    }
    store.replace(changed);
    if (!store.read(ConfigFiles.HA_CF).exists()) {
      applied.delete();
      deleteTree(loaded.directory());
    }
    try {
      Files.writeString(workspace.resolve(INSTALLED), "");
    } catch (IOException e) {
      throw FileStore.failure("write", workspace.resolve(INSTALLED), e);
    }
  }

  private void backUp(Map<String, NodeFile> files) {
    Path backups = Path.of(backupDirectory());
    try {
      FileStore.createDirectories(backups);
      try (Stream<Path> all = Files.list(backups)) {
        all.sorted(Comparator.reverseOrder())
            .skip(BACKUPS_MAX - 1)
            .forEach(LocalNodeFiles::deleteTree);
      }
      String time = Instant.now().toString();
      for (var file : files.entrySet()) {
        FileStore.write(below(backups.resolve(time), file.getKey()), file.getValue());
      }
    } catch (IOException e) {
      throw FileStore.failure("write", backups, e);
    }
  }

  @Override
  public FileHistory history() {
    Map<String, NodeFile> copies = readExisting(loaded.directory(), LoadedFiles.NAMES);
    return new FileHistory(
        applied.read(),
        copies.size() == LoadedFiles.NAMES.size() ? copies : Map.of(),
        loaded.wasReloaded());
  }

  private static Map<String, NodeFile> readExisting(Path root, List<String> names) {
    FileStore copies = new FileStore(root);
    Map<String, NodeFile> files = new TreeMap<>();
    names.forEach(it -> files.put(it, copies.read(it.replaceFirst("^/", ""))));
    files.values().removeIf(it -> !it.exists());
    return files;
  }

  @Override
  public void remember(Optional<AppliedFiles> record) {
    if (record.isEmpty()) {
      applied.delete();
      return;
    }
    Map<String, NodeFile> files = read(namedFiles());
    files.putAll(record.get().files());
    AppliedFiles given = record.get();
    applied.write(new AppliedFiles(given.change(), files, given.previous(), given.replaced()));
  }

  @Override
  public Optional<Backup> lastBackup() {
    List<String> names = Stream.concat(LoadedFiles.NAMES.stream(), namedFiles().stream()).toList();
    Path backups = Path.of(backupDirectory());
    return Stream.ofNullable(backups.toFile().list())
        .flatMap(Stream::of)
        .max(Comparator.naturalOrder())
        .map(time -> new Backup(time, readExisting(backups.resolve(time), names)));
  }

  @Override
  public String preview(Map<String, NodeFile> files) {
    Path preview = workspace.resolve("preview");
    deleteTree(preview);
    hasPreview = true;
    try {
      mirror(directory, preview, changedPaths(files));
    } catch (IOException e) {
      throw FileStore.failure("write", preview, e);
    }
    return preview.toString();
  }

  /** Links to everything that stays as it is. */
  static void mirror(Path original, Path copy, Map<Path, NodeFile> replaced) throws IOException {
    if (replaced.containsKey(original)) {
      FileStore.write(copy, replaced.get(original));
      return;
    }
    List<Path> below = replaced.keySet().stream().filter(it -> it.startsWith(original)).toList();
    if (below.isEmpty()) {
      Files.createSymbolicLink(copy, original);
      return;
    }
    Set<Path> entries = new TreeSet<>();
    if (Files.isDirectory(original)) {
      try (Stream<Path> files = Files.list(original)) {
        files.map(Path::getFileName).forEach(entries::add);
      }
    }
    below.forEach(it -> entries.add(original.relativize(it).getName(0)));
    Files.createDirectory(copy);
    for (Path entry : entries) {
      mirror(original.resolve(entry), copy.resolve(entry), replaced);
    }
  }

  @Override
  public List<NodeDirectory> directoriesAbove(String name, List<NodeDirectory> templates) {
    return store.directoriesAbove(name, templates);
  }

  @Override
  public void createDirectories(String name, List<NodeDirectory> templates) {
    store.createDirectoriesAbove(name, templates);
  }

  static void deleteTree(Path root) {
    if (!Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try (Stream<Path> all = Files.walk(root)) {
      for (Path path : all.toList().reversed()) {
        Files.delete(path);
      }
    } catch (IOException e) {
      throw FileStore.failure("delete", root, e);
    }
  }

  @Override
  public void close() throws IOException {
    if (hasPreview) {
      deleteTree(workspace.resolve("preview"));
    }
    if (lock.isPresent()) {
      lock.get().close();
    }
  }
}
