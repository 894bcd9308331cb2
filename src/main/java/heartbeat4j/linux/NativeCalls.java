package heartbeat4j.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * Binds C library functions through the foreign function API. The JDK generates classes for each
 * distinct signature and set of options, so a handle that is never called still slows the startup.
 */
public final class NativeCalls {
  private static final Linker LINKER = Linker.nativeLinker();
  private static final VarHandle ERRNO =
      Linker.Option.captureStateLayout().varHandle(MemoryLayout.PathElement.groupElement("errno"));
  private static final MethodHandle STRERROR =
      LINKER.downcallHandle(
          LINKER.defaultLookup().findOrThrow("strerror"), FunctionDescriptor.of(ADDRESS, JAVA_INT));
  private static final long MESSAGE_BYTES_MAX = 1024;

  private NativeCalls() {}

  /** A native call that stores errno in the given segment. */
  @FunctionalInterface
  public interface Call {
    long invoke(MemorySegment errno) throws Throwable;
  }

  /** Makes a call that returns a negative value on failure. */
  public static long callChecked(Call call) throws NativeCallException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment capture = arena.allocate(Linker.Option.captureStateLayout());
      long result = call.invoke(capture);
      if (result < 0) {
        throw new NativeCallException((int) ERRNO.get(capture, 0L));
      }
      return result;
    } catch (NativeCallException e) {
      throw e;
    } catch (Throwable e) {
      throw unexpectedFailure(e);
    }
  }

  /** Binds a function for {@link #callChecked}; the handle's first argument receives errno. */
  public static MethodHandle bindWithErrno(
      String name, FunctionDescriptor signature, Linker.Option... options) {
    Linker.Option[] all = Arrays.copyOf(options, options.length + 1);
    all[options.length] = Linker.Option.captureCallState("errno");
    return LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(name), signature, all);
  }

  static MethodHandle bind(String name, FunctionDescriptor signature, Linker.Option... options) {
    return LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(name), signature, options);
  }

  /** Returns the address of a C function, for use as a callback. */
  static MemorySegment functionAddress(String name) {
    return LINKER.defaultLookup().findOrThrow(name);
  }

  public static String errorText(int errno) {
    try {
      MemorySegment text = (MemorySegment) STRERROR.invokeExact(errno);
      return text.reinterpret(MESSAGE_BYTES_MAX).getString(0);
    } catch (Throwable e) {
      throw unexpectedFailure(e);
    }
  }

  /** Method handles declare Throwable; a C function itself throws nothing. */
  static AssertionError unexpectedFailure(Throwable thrown) {
    return new AssertionError("a native call threw", thrown);
  }

  /** Describes the signature {@code int f(int, int)}. */
  static FunctionDescriptor intBinaryFunctionDescriptor() {
    return FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT);
  }

  /** Describes a function that returns a size. */
  public static FunctionDescriptor descriptorReturningLong(MemoryLayout... arguments) {
    return FunctionDescriptor.of(JAVA_LONG, arguments);
  }
}
