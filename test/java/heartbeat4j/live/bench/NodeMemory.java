package heartbeat4j.live.bench;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The memory of a set of processes on one lab host.
 *
 * @param pssKilobytes the kernel's PSS, which divides a shared page among all its users on the
 *     machine, including the other lab host and unrelated JVMs
 * @param residentKilobytes each physical page that the processes map, counted once: the PSS that
 *     they would have if no other process shared a page with them
 */
record NodeMemory(int processes, long pssKilobytes, long residentKilobytes, long lockedKilobytes) {
  private static final long PAGE_BYTES =
      Long.parseLong(Shell.run(List.of("getconf", "PAGESIZE")).mustSucceed().line());

  /** Fields of an entry in /proc/PID/pagemap. */
  private static final long PRESENT = 1L << 63;

  private static final long FRAME_NUMBER = (1L << 55) - 1;

  /** Measures the processes whose executable matches the regular expression. */
  static NodeMemory of(LabHost host, String executablePattern) throws IOException {
    Set<Long> frames = new HashSet<>();
    int processes = 0;
    long pss = 0;
    long locked = 0;
    for (Path process : processes(host, executablePattern)) {
      try {
        List<String> totals = Files.readAllLines(process.resolve("smaps_rollup"));
        frames.addAll(frames(process));
        pss += kilobytes(totals, "Pss:");
        locked += kilobytes(totals, "Locked:");
        processes++;
      } catch (IOException e) {
        boolean hasExited = link(process, "exe").isEmpty();
        if (!hasExited) {
          throw e;
        }
      }
    }
    return new NodeMemory(processes, pss, frames.size() * PAGE_BYTES / 1024, locked);
  }

  private static List<Path> processes(LabHost host, String pattern) throws IOException {
    String namespace = host.run("readlink", "/proc/self/ns/pid").mustSucceed().line();
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
      for (Path process : all) {
        if (link(process, "ns/pid").equals(namespace) && link(process, "exe").matches(pattern)) {
          found.add(process);
        }
      }
    }
    return found;
  }

  /** Empty for a kernel thread and for a process that has exited. */
  private static String link(Path process, String name) {
    try {
      return Files.readSymbolicLink(process.resolve(name)).toString();
    } catch (IOException e) {
      return "";
    }
  }

  private static long kilobytes(List<String> totals, String field) {
    return totals.stream()
        .filter(line -> line.startsWith(field))
        .mapToLong(line -> Long.parseLong(line.split(" +", -1)[1]))
        .sum();
  }

  private static Set<Long> frames(Path process) throws IOException {
    Set<Long> frames = new HashSet<>();
    try (RandomAccessFile pagemap = new RandomAccessFile(process + "/pagemap", "r")) {
      for (String mapping : Files.readAllLines(process.resolve("maps"))) {
        // Skips reserved address space, and the vsyscall page, which pagemap lacks.
        String[] fields = mapping.split("[- ]", 3);
        if (!fields[2].startsWith("--")) {
          long first = Long.parseLong(fields[0], 16) / PAGE_BYTES;
          long end = Long.parseLong(fields[1], 16) / PAGE_BYTES;
          addFrames(pagemap, first, end, frames);
        }
      }
    }
    return frames;
  }

  private static void addFrames(RandomAccessFile pagemap, long first, long end, Set<Long> frames)
      throws IOException {
    byte[] bytes = new byte[Math.toIntExact((end - first) * Long.BYTES)];
    pagemap.seek(first * Long.BYTES);
    pagemap.readFully(bytes);
    LongBuffer entries = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).asLongBuffer();
    while (entries.hasRemaining()) {
      long entry = entries.get();
      if ((entry & PRESENT) != 0) {
        frames.add(entry & FRAME_NUMBER);
      }
    }
  }
}
