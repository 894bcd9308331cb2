package heartbeat4j.linux;

import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/**
 * Tells whether this host was short of tasks, memory or descriptors while a program ran. The
 * program's output cannot prove that: it may be discarded, or be relayed from another host.
 */
public final class HostShortage {
  /** A program that has exited has freed what it held, so the test demands this much room. */
  private static final int RESERVE = 8;

  private final OptionalLong refusedTasksBefore = refusedTasks();

  private HostShortage() {}

  /** Call this before the program starts. */
  public static HostShortage watch() {
    return new HostShortage();
  }

  /** Whether the daemon's cgroup was refused a task since {@link #watch}, or a shortage lasts. */
  public boolean hasOccurred() {
    return refusedTasks().orElse(0) > refusedTasksBefore.orElse(Long.MAX_VALUE)
        || !Descriptors.areAvailable()
        || isFileTableFull()
        || !Threads.areAvailable(RESERVE);
  }

  /** Empty without the controller pids. Parent cgroups would also count other services. */
  private static OptionalLong refusedTasks() {
    try {
      for (String line : Files.readAllLines(Path.of("/proc/self/cgroup"))) {
        // ID:CONTROLLERS:PATH; version 2 names no controller.
        String[] fields = line.split(":", 3);
        Path events = Path.of("/sys/fs/cgroup", fields[1], fields[2], "pids.events");
        if (List.of("", "pids").contains(fields[1]) && Files.exists(events)) {
          return OptionalLong.of(Long.parseLong(firstLineWords(events)[1]));
        }
      }
      return OptionalLong.empty();
    } catch (IOException | IllegalArgumentException _) {
      return OptionalLong.empty();
    }
  }

  /** The limit fs.file-max applies to the commands of other users, but not to root. */
  private static boolean isFileTableFull() {
    try {
      String[] counts = firstLineWords(Path.of("/proc/sys/fs/file-nr"));
      return Long.parseLong(counts[0]) + RESERVE > Long.parseLong(counts[2]);
    } catch (IOException | NumberFormatException _) {
      return false;
    }
  }

  private static String[] firstLineWords(Path file) throws IOException {
    return Files.readAllLines(file).getFirst().split("\\s+", -1);
  }
}
