package heartbeat4j.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/** Sends lines to the system log, by syslog(3). */
public final class NativeSyslog implements AutoCloseable {
  /** The syslog severity levels in use. */
  public enum Severity {
    CRITICAL(2),
    ERROR(3),
    WARNING(4),
    NOTICE(5),
    INFO(6),
    DEBUG(7);

    private final int number;

    Severity(int number) {
      this.number = number;
    }
  }

  private static final int OPTION_PROCESS_ID = 1;

  private static final MethodHandle OPENLOG =
      NativeCalls.bind("openlog", FunctionDescriptor.ofVoid(ADDRESS, JAVA_INT, JAVA_INT));
  private static final MethodHandle SYSLOG =
      NativeCalls.bind(
          "syslog",
          FunctionDescriptor.ofVoid(JAVA_INT, ADDRESS, ADDRESS),
          Linker.Option.firstVariadicArg(2));
  private static final MethodHandle CLOSELOG =
      NativeCalls.bind("closelog", FunctionDescriptor.ofVoid());
  private static final MemorySegment TEXT_FORMAT = Arena.global().allocateFrom("%s");

  private final int facility;

  private NativeSyslog(int facility) {
    this.facility = facility;
  }

  /** Opens the log for the whole process; a second call changes its name and facility. */
  public static NativeSyslog open(String programName, int facility) {
    try {
      // openlog keeps the pointer, so the name must outlive every call.
      MemorySegment name = Arena.global().allocateFrom(programName);
      OPENLOG.invokeExact(name, OPTION_PROCESS_ID, facility << 3);
      return new NativeSyslog(facility);
    } catch (Throwable e) {
      throw NativeCalls.unexpectedFailure(e);
    }
  }

  /** Never fails: without a system log the line is lost, and the log file still has it. */
  public void log(Severity severity, String line) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment text = arena.allocateFrom(line.replace('\0', ' '));
      SYSLOG.invokeExact(facility << 3 | severity.number, TEXT_FORMAT, text);
    } catch (Throwable e) {
      throw NativeCalls.unexpectedFailure(e);
    }
  }

  @Override
  public void close() {
    try {
      CLOSELOG.invokeExact();
    } catch (Throwable e) {
      throw NativeCalls.unexpectedFailure(e);
    }
  }
}
