package heartbeat4j.daemon.config;

import heartbeat4j.config.ConfigFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * A copy of the three files that the daemon has loaded last. An operator edits the originals in
 * place, so only this copy shows {@code ha apply} what the edit has changed.
 */
public final class LoadedFiles {
  public static final List<String> NAMES =
      List.of(ConfigFiles.HA_CF, ConfigFiles.HARESOURCES, ConfigFiles.AUTHKEYS);

  private final Path configuration;
  private final Path directory;
  private final Path reloadMarker;

  /** Takes the directory of ha.cf and the state directory. */
  public LoadedFiles(Path configuration, Path state) {
    this.configuration = configuration;
    directory = state.toAbsolutePath().resolve("config/loaded");
    reloadMarker = directory.resolve("reloaded");
  }

  public Path directory() {
    return directory;
  }

  /** Whether the daemon has reloaded since its start. */
  public boolean wasReloaded() {
    return Files.exists(reloadMarker);
  }

  public void saveAtStart() {
    save(false);
  }

  public void saveAfterReload() {
    save(true);
  }

  private void save(boolean reloaded) {
    try {
      Files.createDirectories(directory);
      Files.setPosixFilePermissions(
          directory.getParent(), PosixFilePermissions.fromString("rwx------"));
      Files.deleteIfExists(reloadMarker);
      if (reloaded) {
        Files.createFile(reloadMarker);
      }
      for (String name : NAMES) {
        Path temporary = directory.resolve(name + ".new");
        Files.copy(
            configuration.resolve(name),
            temporary,
            StandardCopyOption.COPY_ATTRIBUTES,
            StandardCopyOption.REPLACE_EXISTING);
        Files.move(temporary, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
      }
    } catch (IOException _) {
      // The daemon needs no copy, and the status reports an unwritable state directory.
      NAMES.forEach(it -> directory.resolve(it).toFile().delete());
    }
  }
}
