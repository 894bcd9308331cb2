package heartbeat4j.linux.process;

import heartbeat4j.linux.process.RunRecord.ProcessStat;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts the processes of one program. It caches their pids, and scans all processes only when too
 * few of them remain.
 */
public final class ProgramCount {
  private static final Path PROC = Path.of("/proc");

  private final String name;
  private final String shortName;
  private List<Long> cachedPids = List.of();

  /**
   * Creates a counter for one program.
   *
   * @param name the exact, full name as {@code ps -e} shows it, or that of the executable
   */
  public ProgramCount(String name) {
    this.name = name;
    this.shortName = name.substring(0, Math.min(name.length(), ProcessStat.NAME_MAX));
  }

  /** Counts the live processes; the result may be too low once it reaches {@code enough}. */
  public int countLiveProcesses(int enough) throws IOException {
    cachedPids = cachedPids.stream().filter(this::isLiveInstance).toList();
    if (cachedPids.size() < enough) {
      cachedPids = scanProcesses();
    }
    return cachedPids.size();
  }

  private List<Long> scanProcesses() throws IOException {
    List<Long> matching = new ArrayList<>();
    try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
      for (Path process : processes) {
        long id = Long.parseLong(process.getFileName().toString());
        if (isLiveInstance(id)) {
          matching.add(id);
        }
      }
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    return List.copyOf(matching);
  }

  private boolean isLiveInstance(long process) {
    return ProcessStat.of(process)
        .filter(stat -> !stat.dead())
        .filter(stat -> stat.name().equals(shortName) && matchesFullName(process))
        .isPresent();
  }

  /** The kernel truncates long names, so these are compared with the executable and arguments. */
  private boolean matchesFullName(long process) {
    if (name.length() <= ProcessStat.NAME_MAX) {
      return true;
    }
    Path directory = PROC.resolve(Long.toString(process));
    try {
      if (Files.readSymbolicLink(directory.resolve("exe")).endsWith(name)) {
        return true;
      }
      // A script's name is among the arguments of its interpreter.
      for (String argument : Files.readString(directory.resolve("cmdline")).split("\0")) {
        if (argument.equals(name) || argument.endsWith("/" + name)) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      // The process has exited.
      return false;
    }
  }
}
