package heartbeat4j.daemon.config;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.linux.DurableFile;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.stream.Stream;

/** Tests whether the daemon's state and run directories can be written. */
public final class WriteProbe {
  /** More than a start writes, because the history may take some of the space first. */
  private static final int PROBE_BYTES = 32 * 1024;

  private WriteProbe() {}

  /**
   * Why the daemon could not write its files, with the remedy. Directories that do not exist yet,
   * or that only the calling user may not write, cannot be tested and are skipped.
   */
  public static Optional<String> unwritableReason(RuntimePaths paths, Configuration configuration) {
    boolean storesGeneration = configuration.daemon().generationFrom() != Configuration.Source.TIME;
    Optional<String> state =
        storesGeneration
            ? probeDirectory(paths.state()).or(() -> unusableFileReason(paths))
            : Optional.empty();
    return state
        .or(() -> probeDirectory(paths.controlSocket().toAbsolutePath().getParent()))
        .or(() -> probeDirectory(paths.pidFile().toAbsolutePath().getParent()));
  }

  /**
   * Why the running daemon cannot write its state. This test is repeated, so it never syncs.
   *
   * @param alwaysWrite whether to write even if permissions and free space look sufficient; only
   *     that finds an exhausted quota or inode table
   */
  public static Optional<String> stateUnwritableReason(RuntimePaths paths, boolean alwaysWrite) {
    Path state = paths.state();
    File disk = state.toFile();
    if (!Files.isDirectory(state)) {
      return Optional.of("there is no directory " + state + "; restore it");
    }
    if (alwaysWrite || !Files.isWritable(state) || disk.getUsableSpace() < PROBE_BYTES) {
      Path file = state.resolve("heartbeat-write-test");
      try (OutputStream out =
          Files.newOutputStream(
              file, StandardOpenOption.CREATE, StandardOpenOption.DELETE_ON_CLOSE)) {
        out.write(0);
      } catch (IOException e) {
        return Optional.of("cannot write to %s: %s".formatted(state, DurableFile.describeCause(e)));
      }
    }
    // Some file systems report no size at all.
    return disk.getTotalSpace() > 0 && disk.getFreeSpace() < PROBE_BYTES
        ? Optional.of("less than %d KiB is free in %s".formatted(PROBE_BYTES / 1024, state))
        : unusableFileReason(paths);
  }

  private static synchronized Optional<String> probeDirectory(Path directory) {
    if (!Files.isDirectory(directory)) {
      return Files.exists(directory)
          ? Optional.of(directory + " is not a directory; remove it")
          : Optional.empty();
    }
    Path file = directory.resolve("heartbeat-write-test." + ProcessHandle.current().pid());
    try {
      DurableFile.replace(file, new byte[PROBE_BYTES]);
      Files.delete(file);
      return Optional.empty();
    } catch (AccessDeniedException _) {
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(DurableFile.describeFailure(file, e));
    }
  }

  private static Optional<String> unusableFileReason(RuntimePaths paths) {
    Path generation = paths.state().resolve("hb_generation");
    // If the directory is writable, only the immutable attribute or a mount protects the file.
    if (Files.isWritable(paths.state())
        && Files.exists(generation)
        && !Files.isWritable(generation)) {
      return Optional.of("cannot replace " + generation + "; check it with lsattr");
    }
    return Stream.of(generation, paths.state().resolve("hb_uuid"), paths.fifo())
        .filter(file -> Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS))
        .findFirst()
        .map(file -> file + " is a directory; remove it");
  }
}
