package heartbeat4j.linux.process;

import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Cleans up the output files of finished scripts: removes unused ones, and copies those of running
 * services to the debug log and keeps them small.
 */
final class OutputFileCleaner {
  /** Beyond this limit a file is deleted at once, and further output to it is lost. */
  static final int FILES_MAX = 4096;

  /** Fewer files than this may stay while nothing writes to them. */
  private static final int UNCHANGED_FILES_MAX = 32;

  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(20);

  private final Path directory;
  private final BlockingQueue<OutputFile> newFiles = new ArrayBlockingQueue<>(FILES_MAX);

  /** Set with the first file; most script runners never run a script, and need no thread. */
  private final AtomicBoolean started = new AtomicBoolean();

  /** The path must be absolute and match the one that /proc reports. */
  OutputFileCleaner(Path directory) {
    this.directory = directory;
  }

  void add(OutputFile file) {
    if (!newFiles.offer(file)) {
      Threads.tryStart("script output", () -> truncateOrDelete(file, false));
    }
    if (!started.getAndSet(true)) {
      Threads.start("script output", this::sweepPeriodically);
    }
  }

  /** Adopts the files of previous daemons. */
  void adoptExistingFiles() {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.{out,err}")) {
      for (Path file : files) {
        add(new OutputFile(file, Optional.empty()));
      }
    } catch (IOException e) {
      // The directory does not exist yet.
      return;
    }
  }

  private void sweepPeriodically() {
    List<OutputFile> kept = new ArrayList<>();
    try {
      while (true) {
        if (kept.isEmpty()) {
          kept.add(newFiles.take());
        }
        Thread.sleep(SWEEP_INTERVAL);
        newFiles.drainTo(kept, FILES_MAX - Math.min(FILES_MAX, kept.size()));
        if (isSweepDue(kept)) {
          kept = sweep(kept);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A sweep reads the descriptors of all processes, which costs more than a status call. */
  static boolean isSweepDue(List<OutputFile> files) {
    return files.size() >= UNCHANGED_FILES_MAX || files.stream().anyMatch(OutputFile::hasNewOutput);
  }

  /** Cleans up once; returns the files that are still open. */
  List<OutputFile> sweep(List<OutputFile> files) {
    Set<Path> open;
    try {
      open = findFilesStillOpen();
    } catch (IOException | DirectoryIteratorException _) {
      // The daemon has no free descriptor; the next sweep cleans up.
      return files;
    }
    List<OutputFile> kept = new ArrayList<>();
    for (OutputFile output : files) {
      if (truncateOrDelete(output, open.contains(output.file()))) {
        kept.add(output);
      }
    }
    return kept;
  }

  private static boolean truncateOrDelete(OutputFile output, boolean open) {
    try {
      if (open) {
        output.copyAndTruncate();
      } else {
        output.copyNewOutput();
        output.delete();
      }
      return open;
    } catch (UncheckedIOException e) {
      // The directory was removed, so the file needs no more cleanup.
      return false;
    }
  }

  private Set<Path> findFilesStillOpen() throws IOException {
    Set<Path> open = new HashSet<>();
    try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
      for (Path process : processes) {
        addFilesOpenedBy(process, directory, open);
      }
    }
    return open;
  }

  private static void addFilesOpenedBy(Path process, Path directory, Set<Path> open) {
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
      for (Path descriptor : descriptors) {
        Path target = Files.readSymbolicLink(descriptor);
        if (target.startsWith(directory)) {
          open.add(target);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      // The process exited during the scan and holds no files.
      return;
    }
  }
}
