package heartbeat4j.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * A socket of an address family that java.nio does not support. One thread may send while another
 * receives; call {@link #close} after both have finished. Child processes do not inherit it.
 */
public final class NativeSocket implements AutoCloseable {
  public static final int DATAGRAM = 2;
  public static final int RAW = 3;
  public static final int SOL_SOCKET = 1;

  /** MSG_DONTWAIT: sending fails if the buffer is full. */
  public static final int DO_NOT_WAIT = 0x40;

  private static final int CLOEXEC = 0x80000;
  private static final int SO_RCVTIMEO = 20;
  private static final short POLLIN = 1;
  private static final int EINTR = 4;
  private static final int EAGAIN = 11;

  private static final MethodHandle SOCKET =
      NativeCalls.bindWithErrno(
          "socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
  private static final MethodHandle BIND =
      NativeCalls.bindWithErrno(
          "bind", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle SETSOCKOPT =
      NativeCalls.bindWithErrno(
          "setsockopt",
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle SENDTO =
      NativeCalls.bindWithErrno(
          "sendto",
          NativeCalls.descriptorReturningLong(
              JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle RECVFROM =
      NativeCalls.bindWithErrno(
          "recvfrom",
          NativeCalls.descriptorReturningLong(
              JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, ADDRESS));

  private static final MethodHandle PPOLL =
      NativeCalls.bindWithErrno(
          "ppoll", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, ADDRESS, ADDRESS));

  /** Not {@link Libc#close}: a command that only needs a socket would link all of Libc. */
  private static final MethodHandle CLOSE =
      NativeCalls.bindWithErrno("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  /** Invalid after {@link #close}, so that no call reaches a file that has reused the number. */
  private volatile int descriptor;

  private NativeSocket(int descriptor) {
    this.descriptor = descriptor;
  }

  /** Opens a socket with the arguments of socket(2). */
  public static NativeSocket open(int family, int type, int protocol) throws NativeCallException {
    long descriptor =
        NativeCalls.callChecked(
            errno -> (int) SOCKET.invokeExact(errno, family, type | CLOEXEC, protocol));
    return new NativeSocket((int) descriptor);
  }

  public void bind(MemorySegment address) throws NativeCallException {
    int bytes = (int) address.byteSize();
    NativeCalls.callChecked(errno -> (int) BIND.invokeExact(errno, descriptor, address, bytes));
  }

  public void setOption(int level, int option, MemorySegment value) throws NativeCallException {
    setOption(descriptor, level, option, value);
  }

  /** Sets an option on a socket that was opened elsewhere. */
  public static void setOption(int descriptor, int level, int option, MemorySegment value)
      throws NativeCallException {
    int bytes = (int) value.byteSize();
    NativeCalls.callChecked(
        errno -> (int) SETSOCKOPT.invokeExact(errno, descriptor, level, option, value, bytes));
  }

  /** Sets the timeout of {@link #receive}. */
  public void setReceiveTimeout(Duration timeout) throws NativeCallException {
    try (Arena arena = Arena.ofConfined()) {
      long micros = timeout.toNanosPart() / 1000;
      setOption(
          SOL_SOCKET, SO_RCVTIMEO, arena.allocateFrom(JAVA_LONG, timeout.toSeconds(), micros));
    }
  }

  /**
   * Waits until the socket is readable; returns false on timeout. Unlike the receive timeout, which
   * is rounded to kernel ticks (5 ms become 12 ms), this timeout is precise.
   */
  public boolean awaitReadable(Duration timeout) throws NativeCallException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment pollFd = arena.allocateFrom(JAVA_INT, descriptor, 0);
      pollFd.set(JAVA_SHORT, Integer.BYTES, POLLIN);
      MemorySegment time =
          arena.allocateFrom(JAVA_LONG, timeout.toSeconds(), timeout.toNanosPart());
      return NativeCalls.callChecked(
              errno -> (int) PPOLL.invokeExact(errno, pollFd, 1L, time, MemorySegment.NULL))
          > 0;
    } catch (NativeCallException e) {
      if (e.errno() == EINTR) {
        return false;
      }
      throw e;
    }
  }

  /**
   * Sends one message.
   *
   * @param to the destination, as the family's sockaddr structure
   */
  public void send(byte[] message, int flags, MemorySegment to) throws NativeCallException {
    int addressBytes = (int) to.byteSize();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocateFrom(JAVA_BYTE, message);
      NativeCalls.callChecked(errno ->
          (long)
              SENDTO.invokeExact(
                  errno, descriptor, bytes, (long) message.length, flags, to, addressBytes));
    }
  }

  /** Receives a message, truncated to the buffer; returns empty on timeout. */
  public OptionalInt receive(MemorySegment message) throws NativeCallException {
    return receive(message, MemorySegment.NULL, MemorySegment.NULL);
  }

  /**
   * Receives a message, truncated to the buffer; returns empty on timeout.
   *
   * @param from receives the sender's sockaddr structure
   */
  public OptionalInt receive(MemorySegment message, MemorySegment from) throws NativeCallException {
    try (Arena arena = Arena.ofConfined()) {
      return receive(message, from, arena.allocateFrom(JAVA_INT, (int) from.byteSize()));
    }
  }

  private OptionalInt receive(MemorySegment message, MemorySegment from, MemorySegment addressBytes)
      throws NativeCallException {
    try {
      long length =
          NativeCalls.callChecked(errno ->
              (long)
                  RECVFROM.invokeExact(
                      errno, descriptor, message, message.byteSize(), 0, from, addressBytes));
      return OptionalInt.of((int) length);
    } catch (NativeCallException e) {
      if (e.errno() == EAGAIN || e.errno() == EINTR) {
        return OptionalInt.empty();
      }
      throw e;
    }
  }

  @Override
  public void close() {
    try {
      NativeCalls.callChecked(errno -> (int) CLOSE.invokeExact(errno, descriptor));
    } catch (NativeCallException _) {
      // The descriptor is released even on failure, and no data was pending.
    }
    descriptor = -1;
  }
}
