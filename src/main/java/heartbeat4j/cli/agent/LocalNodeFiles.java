package heartbeat4j.cli.agent;

import heartbeat4j.cli.remote.NodeException;
import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.control.ControlClient;
import heartbeat4j.control.RuntimePaths;
import heartbeat4j.daemon.config.ConfigReader;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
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
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** This host's configuration files, with their lock and their backups. */
public final class LocalNodeFiles implements NodeFiles, Closeable {
    /** Older backups are deleted. */
    private static final int BACKUPS_MAX = 20;

    private final Path directory;
    private final Path workspace;
    private final FileStore store;
    private final FileValidator validator;
    private Optional<FileChannel> lock = Optional.empty();

    public LocalNodeFiles(RuntimePaths paths) {
        directory = paths.configuration().toAbsolutePath().normalize();
        workspace = paths.state().toAbsolutePath().resolve("config");
        store = new FileStore(directory);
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
                                FileChannel.open(
                                        file, StandardOpenOption.CREATE, StandardOpenOption.WRITE));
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
    public List<String> namedFiles() {
        return ConfigReader.read(directory, Optional.empty())
                        instanceof ConfigResult.Accepted accepted
                ? NamedFiles.find(directory, accepted.configuration().groups())
                : List.of();
    }

    @Override
    public List<String> configuredFiles() {
        Path shipped = HostProgram.home().resolve("etc/ha.d");
        FileStore samples = new FileStore(shipped);
        return Stream.of(ConfigFiles.HA_CF, ConfigFiles.HARESOURCES, ConfigFiles.AUTHKEYS)
                .filter(name -> store.read(name).exists())
                .filter(
                        name ->
                                HostProgram.isSameFile(
                                                shipped.resolve(name), directory.resolve(name))
                                        || !store.read(name)
                                                .text()
                                                .equals(samples.read(name).text()))
                .toList();
    }

    @Override
    public Validation validate(Map<String, NodeFile> files) {
        Path stage = workspace.resolve("staged");
        Map<Path, NodeFile> changed = new LinkedHashMap<>();
        changedOf(files).forEach((name, file) -> changed.put(directory.resolve(name), file));
        UnaryOperator<Path> staged =
                path ->
                        isReplacedOrCreated(path.normalize(), changed.keySet())
                                ? Path.of(stage.toString(), path.normalize().toString())
                                : path;
        deleteTree(stage);
        try {
            changed.forEach((path, file) -> stage(path, file, staged));
            return validator.validate(staged);
        } finally {
            deleteTree(stage);
        }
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
                            ? file.withText(staged.apply(Path.of(file.text())).toString())
                            : file);
        } catch (IOException e) {
            throw FileStore.failure("write", staged.apply(path), e);
        }
    }

    private Map<String, NodeFile> changedOf(Map<String, NodeFile> files) {
        Map<String, NodeFile> changed = new TreeMap<>(files);
        changed.entrySet().removeIf(it -> store.read(it.getKey()).equals(it.getValue()));
        return changed;
    }

    @Override
    public void install(Map<String, NodeFile> expected, Map<String, NodeFile> files) {
        Map<String, NodeFile> changed = changedOf(files);
        Map<String, NodeFile> present = read(List.copyOf(changed.keySet()));
        present.forEach(
                (name, file) -> {
                    if (!file.text().equals(expected.getOrDefault(name, NodeFile.MISSING).text())) {
                        throw new NodeException(
                                name + " was edited while this command ran; run the command again");
                    }
                });
        present.values().removeIf(it -> !it.exists());
        if (!present.isEmpty()) {
            backUp(present);
        }
        store.replace(changed);
    }

    private void backUp(Map<String, NodeFile> files) {
        Path backups = workspace.resolve("backup");
        try {
            FileStore.createDirectories(backups);
            try (Stream<Path> all = Files.list(backups)) {
                all.sorted(Comparator.reverseOrder())
                        .skip(BACKUPS_MAX - 1)
                        .forEach(LocalNodeFiles::deleteTree);
            }
            String time = Instant.now().toString();
            for (var file : files.entrySet()) {
                FileStore.write(Path.of(backups.toString(), time, file.getKey()), file.getValue());
            }
        } catch (IOException e) {
            throw FileStore.failure("write", backups, e);
        }
    }

    private static void deleteTree(Path root) {
        if (!Files.exists(root)) {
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
        if (lock.isPresent()) {
            lock.get().close();
        }
    }
}
