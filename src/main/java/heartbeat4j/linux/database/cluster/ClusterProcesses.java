package heartbeat4j.linux.database.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.linux.Libc;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds and ends the processes of one cluster. They are recognised by their name and working
 * directory, which also holds after their parent has died.
 */
public final class ClusterProcesses {
  public static final int SIGHUP = 1;
  public static final int SIGINT = 2;
  public static final int SIGQUIT = 3;
  public static final int SIGUSR1 = 10;
  public static final int SIGCONT = 18;

  static final Set<String> SERVER_NAMES = Set.of("postgres", "postmaster");
  public static final Set<String> TRANSFER_NAMES = Set.of("pg_rewind", "pg_basebackup");

  // The titles of a server's processes. That of a session has its client's address and its state.
  public static final Pattern STARTUP =
      Pattern.compile(": startup( (recovering|waiting|performing).*)?$");
  public static final Pattern CHECKPOINTER = Pattern.compile(": checkpointer( performing.*)?$");
  public static final Pattern SENDER = Pattern.compile(": walsender ");
  public static final Pattern ACTIVE_SESSION =
      Pattern.compile("^(?!.*: walsender ).*(\\[local]|\\([0-9]+\\))(?! idle$)");

  private static final Duration AFTER_KILL_MAX = Duration.ofSeconds(10);
  private static final Duration ABORT_STEP_MAX = Duration.ofSeconds(1);
  private static final Duration POLL_MIN = Duration.ofMillis(2);
  private static final Duration POLL_MAX = Duration.ofMillis(250);

  /** A pause between two polls is this fraction of the wait so far. */
  private static final int POLL_DIVISOR = 50;

  private ClusterProcesses() {}

  /**
   * A live process; its start time tells it from a later one with the same pid.
   *
   * @param suspended a signal or a debugger has stopped it
   * @param killed it runs no further instruction, but may be stuck in a system call
   */
  public record Entry(long pid, String name, long startTicks, boolean suspended, boolean killed) {
    // The positions in /proc/PID/stat, after the name.
    private static final int PARENT = 1;
    private static final int FLAGS = 6;
    private static final int USER_TICKS = 11;
    private static final int SYSTEM_TICKS = 12;
    private static final int PENDING_SIGNALS = 28;

    private static final long PF_EXITING = 4;

    static Optional<Entry> of(long pid) throws IOException {
      String stat = read(pid, "stat");
      if (stat.isEmpty()) {
        return Optional.empty();
      }

      int nameEnd = stat.lastIndexOf(')');
      String[] fields = stat.substring(nameEnd + 2).split(" ", PENDING_SIGNALS + 2);
      if (fields[0].equals("Z") || fields[0].equals("X")) {
        return Optional.empty();
      }
      String name = stat.substring(stat.indexOf('(') + 1, nameEnd);
      boolean suspended = fields[0].equalsIgnoreCase("T");
      boolean killed =
          (Long.parseLong(fields[PENDING_SIGNALS]) & (1L << (Libc.SIGKILL - 1))) != 0
              || (Long.parseLong(fields[FLAGS]) & PF_EXITING) != 0;
      return Optional.of(new Entry(pid, name, Long.parseLong(fields[19]), suspended, killed));
    }

    /** Empty if the process has ended. */
    public static String read(long pid, String file) throws IOException {
      Path directory = Path.of("/proc/" + pid);
      try {
        return Files.readString(directory.resolve(file), ISO_8859_1);
      } catch (IOException e) {
        if (PathStamp.exists(directory)) {
          throw e;
        }
        return "";
      }
    }

    /** Of a process with one thread. It is much cheaper than a search of all processes. */
    public List<Entry> children() throws IOException {
      List<Entry> children = new ArrayList<>();
      for (String child : read(pid, "task/" + pid + "/children").split(" ", -1)) {
        if (!child.isEmpty()) {
          of(Long.parseLong(child)).ifPresent(children::add);
        }
      }
      return children;
    }

    /** 0 if the process has ended. */
    private long statField(int index) throws IOException {
      String stat = read(pid, "stat");
      return stat.isEmpty()
          ? 0
          : Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ", index + 2)[index]);
    }

    /** False if that is unknown, as without the capability CAP_SYS_PTRACE. */
    public boolean runsDeletedProgram() {
      try {
        return Files.readSymbolicLink(Path.of("/proc/" + pid + "/exe"))
            .toString()
            .endsWith(" (deleted)");
      } catch (IOException _) {
        return false;
      }
    }

    public boolean isAlive() throws IOException {
      return of(pid).filter(it -> it.startTicks == startTicks).isPresent();
    }

    public boolean canRun() throws IOException {
      return of(pid).filter(it -> it.startTicks == startTicks && !it.killed).isPresent();
    }

    /** The answer is unknown without the capability CAP_SYS_PTRACE, as in some containers. */
    boolean worksIn(Path directory, boolean ifUnknown) throws IOException {
      try {
        return Files.isSameFile(Path.of("/proc/" + pid + "/cwd"), directory);
      } catch (NoSuchFileException _) {
        return false;
      } catch (AccessDeniedException _) {
        return ifUnknown;
      } catch (IOException e) {
        if (isAlive()) {
          throw e;
        }
        return false;
      }
    }

    public void signal(int signal) throws IOException {
      requireNotAbandoned();
      if (isAlive()) {
        Libc.signal(pid, signal);
      }
    }
  }

  public static List<Entry> ofServer(PostgresqlCluster cluster) throws IOException {
    return find(SERVER_NAMES, cluster.dataDirectory());
  }

  /** Unlike the working directory, the parent is known without the capability CAP_SYS_PTRACE. */
  public static List<Entry> childrenOf(Postmaster postmaster, Pattern title) throws IOException {
    List<Entry> found = new ArrayList<>();
    for (Entry process : named(SERVER_NAMES)) {
      if (process.statField(Entry.PARENT) == postmaster.process().pid
          && title.matcher(Entry.read(process.pid, "cmdline").trim()).find()) {
        found.add(process);
      }
    }
    return found;
  }

  public static long cpuTicksOf(List<Entry> processes) throws IOException {
    long ticks = 0;
    for (Entry process : processes) {
      ticks += process.statField(Entry.USER_TICKS) + process.statField(Entry.SYSTEM_TICKS);
    }
    return ticks;
  }

  /** Kills every rewind and copy of the cluster, also that of a previous daemon. */
  public static void killTransfers(PostgresqlCluster cluster) throws IOException {
    kill(find(TRANSFER_NAMES, cluster.instance().configDirectory()));
  }

  public static List<Entry> find(Set<String> names, Path directory) throws IOException {
    List<Entry> found = new ArrayList<>();
    for (Entry process : named(names)) {
      if (process.worksIn(directory, false)) {
        found.add(process);
      }
    }
    return found;
  }

  private static List<Entry> named(Set<String> names) throws IOException {
    List<Entry> found = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
      for (Path path : all) {
        Entry.of(Long.parseLong(String.valueOf(path.getFileName())))
            .filter(it -> names.contains(it.name))
            .ifPresent(found::add);
      }
    }
    return found;
  }

  public static void kill(List<Entry> processes) throws IOException {
    if (!signalAndWait(processes, Libc.SIGKILL, AFTER_KILL_MAX)) {
      throw new IOException(
          "a %s process survives SIGKILL; check its disk".formatted(processes.getFirst().name));
    }
  }

  /** Shuts a server down immediately, and kills what is left of it. It reads only /proc. */
  public static void abort(Entry postmaster) throws IOException {
    postmaster.signal(SIGQUIT);
    if (!signalAndWait(List.of(postmaster), SIGCONT, ABORT_STEP_MAX)) {
      List<Entry> processes = new ArrayList<>(List.of(postmaster));
      for (Entry process : named(SERVER_NAMES)) {
        if (process.statField(Entry.PARENT) == postmaster.pid) {
          processes.add(process);
        }
      }
      signalAndWait(processes, Libc.SIGKILL, ABORT_STEP_MAX);
    }
  }

  /** Precedes each effect, because a call that has hung may return long after its limit. */
  public static void requireNotAbandoned() throws InterruptedIOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("the operation has been abandoned");
    }
  }

  /** Returns whether all have ended within the limit. */
  public static boolean signalAndWait(List<Entry> processes, int signal, Duration limit)
      throws IOException {
    for (Entry process : processes) {
      process.signal(signal);
    }
    long start = System.nanoTime();
    for (Entry process : processes) {
      while (process.isAlive()) {
        if (!pause(start, limit)) {
          return false;
        }
      }
    }
    return true;
  }

  /**
   * Waits between two polls; returns false once the limit has passed since the start. The pauses
   * grow, because this thread has a higher priority than the programs for which it waits.
   */
  public static boolean pause(long startNanos, Duration limit) throws InterruptedIOException {
    long nanos = (System.nanoTime() - startNanos) / POLL_DIVISOR;
    try {
      Thread.sleep(Duration.ofNanos(Math.clamp(nanos, POLL_MIN.toNanos(), POLL_MAX.toNanos())));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for PostgreSQL");
    }
    return System.nanoTime() - startNanos < limit.toNanos();
  }
}
