package heartbeat4j.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Runs code on a thread that has entered the network namespace of another process. */
public final class NetworkNamespace {
  private static final int CLONE_NEWNET = 0x4000_0000;
  private static final int READ_CLOEXEC = 0x80000;

  private static final MethodHandle SETNS =
      NativeCalls.bindWithErrno("setns", NativeCalls.intBinaryFunctionDescriptor());
  private static final MethodHandle OPEN =
      NativeCalls.bindWithErrno(
          "open",
          FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
          Linker.Option.firstVariadicArg(2));

  private NetworkNamespace() {}

  /** Sockets and threads that the code creates stay in that namespace. */
  public static <T> T callIn(long process, Callable<T> code) throws Exception {
    FutureTask<T> task =
        new FutureTask<>(() -> {
          enter(process);
          return code.call();
        });
    // Use a new thread, not a pooled one, because it never leaves the namespace.
    Thread.ofPlatform().name("in the network of " + process).daemon().start(task);
    try {
      return task.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw (Exception) e.getCause();
    }
  }

  private static void enter(long process) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment file = arena.allocateFrom("/proc/" + process + "/ns/net");
      int descriptor =
          (int) NativeCalls.callChecked(errno -> (int) OPEN.invokeExact(errno, file, READ_CLOEXEC));
      NativeCalls.callChecked(errno -> (int) SETNS.invokeExact(errno, descriptor, CLONE_NEWNET));
      Libc.close(descriptor);
    }
  }
}
