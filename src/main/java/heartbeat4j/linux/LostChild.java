package heartbeat4j.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Cleans up after the JDK has created a process but not the thread that waits for it. The JDK then
 * throws, and loses both the process and its ends of the pipes.
 */
final class LostChild {
  private static final Path OWN_DESCRIPTORS = Path.of("/proc/self/fd");

  private LostChild() {}

  /**
   * Kills the calling thread's newest child. It is left as a zombie on purpose: the JDK still has
   * an entry for its pid, and would never notice the exit of another child with that pid.
   */
  static void killNewest() {
    try {
      String children = Files.readString(Path.of("/proc/thread-self/children")).strip();
      if (children.isEmpty()) {
        return;
      }
      String child = children.substring(children.lastIndexOf(' ') + 1);
      Set<String> pipes = pipesOf(child);
      Libc.signal(Long.parseLong(child), Libc.SIGKILL);
      closeOwnEnds(pipes);
    } catch (IOException _) {
      // The shell of a script then keeps waiting for its commands, and so runs nothing.
    }
  }

  /** Without those that it has inherited from this process. */
  private static Set<String> pipesOf(String child) {
    Set<String> pipes = new HashSet<>();
    List<String> streams = List.of("0", "1", "2");
    streams.forEach(it -> pipes.add(targetOf(Path.of("/proc", child, "fd", it))));
    streams.forEach(it -> pipes.remove(targetOf(OWN_DESCRIPTORS.resolve(it))));
    pipes.removeIf(it -> !it.startsWith("pipe:"));
    return pipes;
  }

  private static void closeOwnEnds(Set<String> pipes) throws IOException {
    try (Stream<Path> descriptors = Files.list(OWN_DESCRIPTORS)) {
      for (Path own : descriptors.filter(it -> pipes.contains(targetOf(it))).toList()) {
        Libc.close(Integer.parseInt(own.getFileName().toString()));
      }
    }
  }

  private static String targetOf(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException _) {
      return "";
    }
  }
}
