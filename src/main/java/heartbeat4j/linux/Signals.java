package heartbeat4j.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Installs handlers for TERM, HUP, INT, USR1 and USR2. A handler runs on a JVM thread and should
 * only enqueue an event for the event loop.
 *
 * <p>HotSpot does not use USR1. It uses USR2 to suspend threads (flight recorder), so the launcher
 * selects another signal with {@code _JAVA_SR_SIGNUM=60}. The JVM must not run with {@code -Xrs},
 * which leaves TERM, HUP and INT at their default actions.
 */
public final class Signals {
  /** The signals that Heartbeat's daemon handles. */
  public enum Name {
    TERM,
    HUP,
    INT,
    USR1,
    USR2
  }

  /** TSTP, TTIN and TTOU stay ignored, so that job control cannot stop the daemon. */
  private static final List<Integer> JOB_CONTROL = List.of(20, 21, 22);

  private static final int NUMBER_MAX = 64;

  private Signals() {}

  /**
   * Resets signals that were ignored when this process started, as under nohup or a shell's
   * "&amp;". The JVM installs no handler for an ignored signal, and scripts and their services
   * would inherit the disposition and could not be stopped by it. Call this before {@link
   * #installHandler}; a reset signal without a handler still has no effect on this process.
   */
  public static Outcome resetIgnored() {
    try {
      long ignored = readIgnoredMask();
      for (int number = 1; number <= NUMBER_MAX; number++) {
        if ((ignored >>> (number - 1) & 1) != 0 && !JOB_CONTROL.contains(number)) {
          installNoOpHandler(number);
        }
      }
      return new Outcome.Done();
    } catch (IOException e) {
      return new Outcome.Failed("cannot read the signal mask: " + e.getMessage());
    }
  }

  private static void installNoOpHandler(int number) {
    // A handler, unlike SIG_IGN, does not survive exec. abs() serves as a no-op.
    MemorySegment noOpHandler = NativeCalls.functionAddress("abs");
    MethodHandle signal =
        NativeCalls.bind("signal", FunctionDescriptor.of(ADDRESS, JAVA_INT, ADDRESS));
    try {
      var _ = (MemorySegment) signal.invokeExact(number, noOpHandler);
    } catch (Throwable e) {
      throw NativeCalls.unexpectedFailure(e);
    }
  }

  /** Returns the mask of ignored signals; bit 0 is signal 1. */
  private static long readIgnoredMask() throws IOException {
    String name = "SigIgn:";
    return Files.readAllLines(Path.of("/proc/self/status")).stream()
        .filter(line -> line.startsWith(name))
        .mapToLong(line -> Long.parseUnsignedLong(line.substring(name.length()).strip(), 16))
        .findFirst()
        .orElse(0);
  }

  /** Replaces the signal's previous handler. */
  @SuppressWarnings("ReferenceEquality") // The same object is meant.
  public static Outcome installHandler(Name name, Runnable callback) {
    try {
      // Reflection avoids javac's warning about sun.misc.Signal, which cannot be suppressed.
      // Java has no other signal API.
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      InvocationHandler call =
          (proxy, method, arguments) ->
              switch (method.getName()) {
                case "handle" -> {
                  callback.run();
                  yield null;
                }
                case "hashCode" -> System.identityHashCode(proxy);
                case "equals" -> proxy == arguments[0];
                default -> "handler of SIG" + name;
              };
      Object proxy =
          Proxy.newProxyInstance(Signals.class.getClassLoader(), new Class<?>[] {handler}, call);
      Object number = signal.getConstructor(String.class).newInstance(name.name());
      signal.getMethod("handle", signal, handler).invoke(null, number, proxy);
      return new Outcome.Done();
    } catch (InvocationTargetException e) {
      return new Outcome.Failed(
          "cannot handle SIG"
              + name
              + ": "
              + e.getCause().getMessage()
              + "; start the JVM without -Xrs");
    } catch (ReflectiveOperationException e) {
      return new Outcome.Failed(
          "cannot handle SIG" + name + ": the JVM lacks the module jdk.unsupported");
    }
  }
}
