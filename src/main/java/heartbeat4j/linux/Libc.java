package heartbeat4j.linux;

import static heartbeat4j.protocol.model.Invariants.check;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Wraps the system calls for which Java has no API, on a checked {@link Architecture}. */
public final class Libc {
  public static final int SIGNAL_NONE = 0;
  public static final int SIGTERM = 15;
  public static final int SIGKILL = 9;

  private static final int ENOMEM = 12;
  private static final int SO_BINDTODEVICE = 25;
  private static final int INTERFACE_NAME_BYTES_MAX = 15;
  // MCL_ONFAULT: a JVM reserves far more address space than it uses; only what is used is locked.
  private static final int MCL_CURRENT_FUTURE_ONFAULT = 1 | 2 | 4;
  // Scripts and further threads must not inherit the priority.
  private static final int RESET_ON_FORK = 0x40000000;
  private static final int SCHED_ROUND_ROBIN = 2 | RESET_ON_FORK;
  private static final int SCHED_OTHER = 0;
  private static final int PRIO_PROCESS = 0;
  private static final int NICE_MIN = -20;
  private static final int CALLING_THREAD = 0;
  private static final int CLOCK_THREAD_CPUTIME_ID = 3;
  private static final int CLOCK_BOOTTIME = 7;
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private static final MethodHandle KILL =
      NativeCalls.bindWithErrno("kill", NativeCalls.intBinaryFunctionDescriptor());
  private static final MethodHandle MLOCKALL =
      NativeCalls.bindWithErrno("mlockall", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
  private static final MethodHandle SCHED_SETSCHEDULER =
      NativeCalls.bindWithErrno(
          "sched_setscheduler", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS));
  private static final MethodHandle SCHED_GETSCHEDULER =
      NativeCalls.bindWithErrno("sched_getscheduler", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
  private static final MethodHandle SETPRIORITY =
      NativeCalls.bindWithErrno(
          "setpriority", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
  private static final MethodHandle CLOCK_GETTIME =
      NativeCalls.bind("clock_gettime", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS));
  private static final MethodHandle CLOSE =
      NativeCalls.bindWithErrno("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  /** Reused, because the event loop reads a clock several times in each iteration. */
  private static final ThreadLocal<MemorySegment> TIMESPEC =
      ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(JAVA_LONG, 2));

  private Libc() {}

  /** Returns the effective user ID; 0 is root. */
  public static int effectiveUserId() {
    MethodHandle geteuid = NativeCalls.bind("geteuid", FunctionDescriptor.of(JAVA_INT));
    try {
      return (int) geteuid.invokeExact();
    } catch (Throwable e) {
      throw NativeCalls.unexpectedFailure(e);
    }
  }

  /**
   * Restricts a socket to one interface.
   *
   * @throws IOException with cause and remedy
   */
  public static void bindToDevice(DatagramChannel socket, String device) throws IOException {
    int bytes = device.getBytes(StandardCharsets.UTF_8).length;
    if (bytes == 0 || bytes > INTERFACE_NAME_BYTES_MAX) {
      throw new IOException(
          "\""
              + device
              + "\" is not a valid interface name (1 to "
              + INTERFACE_NAME_BYTES_MAX
              + " characters); correct it in ha.cf");
    }
    int descriptor = Descriptors.of(socket);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment text = arena.allocateFrom(device);
      NativeSocket.setOption(descriptor, NativeSocket.SOL_SOCKET, SO_BINDTODEVICE, text);
    } catch (NativeCallException e) {
      throw new IOException(
          "cannot bind a socket to interface "
              + device
              + ": "
              + e.getMessage()
              + bindFailureRemedy(e),
          e);
    }
  }

  private static String bindFailureRemedy(NativeCallException cause) {
    return switch (cause.errno()) {
      case NativeCallException.ENODEV ->
          "; check \"ip link\" and correct the interface name in ha.cf";
      case NativeCallException.EPERM -> "; start heartbeat as root";
      default -> "";
    };
  }

  /** Keeps the process in memory, so that paging does not delay a heartbeat. */
  public static Outcome lockMemory() {
    try {
      NativeCalls.callChecked(
          errno -> (int) MLOCKALL.invokeExact(errno, MCL_CURRENT_FUTURE_ONFAULT));
      return new Outcome.Done();
    } catch (NativeCallException e) {
      return failureWithRemedy("lock memory", "LimitMEMLOCK=infinity", e);
    }
  }

  /**
   * Gives the calling thread a realtime round-robin priority, 1 to 99. If the kernel refuses that,
   * the thread gets the lowest nice value instead, and the result is still a failure.
   */
  public static Outcome setRealtimePriority(int priority) {
    return setRealtimePriority(CALLING_THREAD, priority);
  }

  /**
   * Raises the priority of all existing threads that still have the default scheduling policy.
   * Garbage collection pauses the process until every thread has reached a safepoint, so on a busy
   * host one thread that waits for a CPU would prolong the pause.
   *
   * <p>Only the collector thread gets a realtime priority. The JDK's concurrent maps spin while
   * they wait, so realtime threads could starve a lower-priority one forever; the kernel reserves
   * CPU time only for threads without a realtime priority.
   *
   * @param priority the realtime priority of the collector thread
   * @return the last failure; the other threads get their priority regardless
   */
  public static Outcome prioritizeOtherThreads(int priority) {
    Outcome result = new Outcome.Done();
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
      for (Path thread : threads) {
        int id = Integer.parseInt("" + thread.getFileName());
        if (hasDefaultSchedulingPolicy(id)) {
          Outcome outcome =
              isGarbageCollectorThread(thread)
                  ? setRealtimePriority(id, priority)
                  : setMinimumNiceValue(id);
          if (outcome instanceof Outcome.Failed && Files.exists(thread)) {
            result = outcome;
          }
        }
      }
      return result;
    } catch (IOException | DirectoryIteratorException e) {
      return new Outcome.Failed("cannot list the threads of this process: " + e);
    }
  }

  /** Gives the calling thread the priority that {@link #prioritizeOtherThreads} would. */
  public static Outcome prioritizeCurrentThread() {
    return setMinimumNiceValue(CALLING_THREAD);
  }

  private static boolean hasDefaultSchedulingPolicy(int thread) {
    try {
      return NativeCalls.callChecked(errno -> (int) SCHED_GETSCHEDULER.invokeExact(errno, thread))
          == SCHED_OTHER;
    } catch (NativeCallException _) {
      // The thread has just exited.
      return false;
    }
  }

  private static boolean isGarbageCollectorThread(Path thread) {
    try {
      return Files.readString(thread.resolve("comm")).strip().equals("VM Thread");
    } catch (IOException _) {
      // The thread has just exited.
      return false;
    }
  }

  private static Outcome setRealtimePriority(int thread, int priority) {
    try {
      setScheduler(thread, SCHED_ROUND_ROBIN, priority);
      return new Outcome.Done();
    } catch (NativeCallException e) {
      String operation = "set realtime priority " + priority;
      if (setMinimumNiceValue(thread) instanceof Outcome.Failed) {
        return failureWithRemedy(operation, "LimitRTPRIO=99", e);
      }
      // The process may raise priorities, so the refusal comes from CONFIG_RT_GROUP_SCHED.
      String fix =
          e.errno() == NativeCallException.EPERM
              ? "; give the cgroup %s a realtime budget (cpu.rt_runtime_us),"
                      .formatted(CpuCgroup.ofThisProcess())
                  + " or start heartbeat in the root cgroup"
              : "";
      return new Outcome.Failed(
          "cannot %s: %s; using nice %d instead%s"
              .formatted(operation, e.getMessage(), NICE_MIN, fix));
    }
  }

  private static Outcome setMinimumNiceValue(int thread) {
    try {
      setScheduler(thread, SCHED_OTHER | RESET_ON_FORK, 0);
      NativeCalls.callChecked(
          errno -> (int) SETPRIORITY.invokeExact(errno, PRIO_PROCESS, thread, NICE_MIN));
      return new Outcome.Done();
    } catch (NativeCallException e) {
      return failureWithRemedy("raise thread priority", "LimitNICE=-20", e);
    }
  }

  private static void setScheduler(int thread, int policy, int priority)
      throws NativeCallException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment parameters = arena.allocateFrom(JAVA_INT, priority);
      NativeCalls.callChecked(
          errno -> (int) SCHED_SETSCHEDULER.invokeExact(errno, thread, policy, parameters));
    }
  }

  private static Outcome failureWithRemedy(
      String operation, String unitLine, NativeCallException cause) {
    String fix =
        cause.errno() == NativeCallException.EPERM || cause.errno() == ENOMEM
            ? "; start as root, or set " + unitLine + " in the systemd unit"
            : "";
    return new Outcome.Failed("cannot " + operation + ": " + cause.getMessage() + fix);
  }

  /** Sends a signal to one process, which may have exited already. */
  public static void signal(long process, int signal) {
    check(process > 1, "signal %d to process %d", signal, process);
    try {
      kill(process, signal);
    } catch (NativeCallException _) {
      // The process has exited, or its pid now belongs to another user.
    }
  }

  private static void kill(long process, int signal) throws NativeCallException {
    int number = Math.toIntExact(process);
    NativeCalls.callChecked(errno -> (int) KILL.invokeExact(errno, number, signal));
  }

  /** Opens a file, which must exist, and returns its descriptor. */
  public static int open(byte[] path, int flags) throws NativeCallException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment name = arena.allocateFrom(JAVA_BYTE, Arrays.copyOf(path, path.length + 1));
      return (int)
          NativeCalls.callChecked(errno -> (int) Open.FUNCTION.invokeExact(errno, name, flags));
    }
  }

  /** A class of its own, so that the function is bound only in a process that opens a device. */
  private static final class Open {
    static final MethodHandle FUNCTION =
        NativeCalls.bindWithErrno(
            "open",
            FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
            Linker.Option.firstVariadicArg(2));
  }

  public static void close(int descriptor) throws NativeCallException {
    NativeCalls.callChecked(errno -> (int) CLOSE.invokeExact(errno, descriptor));
  }

  /** Reads CLOCK_BOOTTIME, which is monotonic and includes time spent in suspend. */
  public static long bootTimeNanos() {
    return readClock(CLOCK_BOOTTIME);
  }

  /** The CPU time that the calling thread has used. */
  public static long threadCpuNanos() {
    return readClock(CLOCK_THREAD_CPUTIME_ID);
  }

  private static long readClock(int clock) {
    try {
      MemorySegment time = TIMESPEC.get();
      int result = (int) CLOCK_GETTIME.invokeExact(clock, time);
      if (result != 0) {
        throw new IllegalStateException("this kernel has no clock " + clock);
      }
      return time.getAtIndex(JAVA_LONG, 0) * NANOS_PER_SECOND + time.getAtIndex(JAVA_LONG, 1);
    } catch (IllegalStateException e) {
      throw e;
    } catch (Throwable e) {
      throw NativeCalls.unexpectedFailure(e);
    }
  }

  /** Sends a signal to a process group; returns false if the group is empty. */
  public static boolean signalProcessGroup(long group, int signal) {
    // 0 and 1 would address the caller's own group and all processes.
    if (group <= 1) {
      throw new IllegalArgumentException("process group " + group);
    }
    try {
      kill(-group, signal);
      return true;
    } catch (NativeCallException e) {
      // EPERM means that a process exists but has changed its user.
      return e.errno() == NativeCallException.EPERM;
    }
  }
}
