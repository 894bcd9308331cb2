package heartbeat4j.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;

/** A terminal device in raw mode: 8 data bits, no parity, one stop bit and no flow control. */
public final class SerialPort implements AutoCloseable {
  private static final int O_RDWR_NOCTTY_NONBLOCK_CLOEXEC = 0x2 | 0x100 | 0x800 | 0x80000;
  private static final int LOCK_EX_NB = 2 | 4;
  private static final int EINTR = 4;
  private static final int EAGAIN = 11;
  private static final short POLLIN = 1;
  private static final int TCSANOW = 0;
  private static final int TCOFLUSH = 1;
  private static final int TCIOFLUSH = 2;

  /** More than struct termios has. */
  private static final int TERMIOS_INTS = 32;

  private static final int C_IFLAG = 0;
  private static final int C_CFLAG = 2;

  /** Heartbeat 3 sends a break when it opens its port. */
  private static final int IGNBRK = 1;

  /** Without CRTSCTS, which would hold heartbeats back while the cable is unplugged. */
  private static final int CS8_CREAD_CLOCAL = 0x30 | 0x80 | 0x800;

  private static final int READ_BYTES_MAX = 4096;

  private static final MethodHandle FLOCK = bindIntFunction("flock", JAVA_INT, JAVA_INT);
  private static final MethodHandle TCGETATTR = bindIntFunction("tcgetattr", JAVA_INT, ADDRESS);
  private static final MethodHandle CFMAKERAW =
      NativeCalls.bind("cfmakeraw", FunctionDescriptor.ofVoid(ADDRESS));
  private static final MethodHandle CFSETSPEED = bindIntFunction("cfsetspeed", ADDRESS, JAVA_INT);
  private static final MethodHandle CFGETOSPEED =
      NativeCalls.bind("cfgetospeed", FunctionDescriptor.of(JAVA_INT, ADDRESS));
  private static final MethodHandle TCSETATTR =
      bindIntFunction("tcsetattr", JAVA_INT, JAVA_INT, ADDRESS);
  private static final MethodHandle TCFLUSH = bindIntFunction("tcflush", JAVA_INT, JAVA_INT);
  private static final MethodHandle POLL = bindIntFunction("poll", ADDRESS, JAVA_LONG, JAVA_INT);
  private static final MethodHandle READ =
      NativeCalls.bindWithErrno(
          "read", NativeCalls.descriptorReturningLong(JAVA_INT, ADDRESS, JAVA_LONG));
  private static final MethodHandle WRITE =
      NativeCalls.bindWithErrno(
          "write", NativeCalls.descriptorReturningLong(JAVA_INT, ADDRESS, JAVA_LONG));

  private final int descriptor;
  private boolean closed;

  /** Set while the port is opened. */
  private boolean rateAccepted;

  private SerialPort(int descriptor) {
    this.descriptor = descriptor;
  }

  private static MethodHandle bindIntFunction(String name, MemoryLayout... arguments) {
    return NativeCalls.bindWithErrno(name, FunctionDescriptor.of(JAVA_INT, arguments));
  }

  /** Opens and locks the device, and discards the bytes that it has buffered. */
  public static SerialPort open(String device, int baud) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      byte[] path = device.getBytes(StandardCharsets.UTF_8);
      SerialPort port = new SerialPort(Libc.open(path, O_RDWR_NOCTTY_NONBLOCK_CLOEXEC));
      try {
        port.lockAndSetRawMode(arena.allocate(JAVA_INT, TERMIOS_INTS), baud);
        return port;
      } catch (NativeCallException e) {
        port.close();
        throw e.errno() == EAGAIN ? new IOException("another program has locked it", e) : e;
      }
    }
  }

  private void lockAndSetRawMode(MemorySegment termios, int baud) throws NativeCallException {
    NativeCalls.callChecked(errno -> (int) FLOCK.invokeExact(errno, descriptor, LOCK_EX_NB));
    NativeCalls.callChecked(errno -> (int) TCGETATTR.invokeExact(errno, descriptor, termios));
    NativeCalls.callChecked(errno -> {
      CFMAKERAW.invokeExact(termios);
      termios.setAtIndex(JAVA_INT, C_IFLAG, IGNBRK);
      termios.setAtIndex(JAVA_INT, C_CFLAG, CS8_CREAD_CLOCAL);
      // glibc accepts the rate itself in place of a constant such as B19200.
      return (int) CFSETSPEED.invokeExact(errno, termios, baud);
    });
    long requested = speedOf(termios);
    NativeCalls.callChecked(
        errno -> (int) TCSETATTR.invokeExact(errno, descriptor, TCSANOW, termios));
    // tcsetattr succeeds if any setting takes effect.
    NativeCalls.callChecked(errno -> (int) TCGETATTR.invokeExact(errno, descriptor, termios));
    rateAccepted = speedOf(termios) == requested;
    discardBufferedBytes(TCIOFLUSH);
  }

  private static long speedOf(MemorySegment termios) throws NativeCallException {
    return NativeCalls.callChecked(_ -> (int) CFGETOSPEED.invokeExact(termios));
  }

  /** False if the device runs at another rate, because it does not support the requested one. */
  public boolean isRateAccepted() {
    return rateAccepted;
  }

  private void discardBufferedBytes(int queues) throws NativeCallException {
    NativeCalls.callChecked(errno -> (int) TCFLUSH.invokeExact(errno, descriptor, queues));
  }

  /** Returns no bytes after the timeout. Only the thread that closes the port may call this. */
  public byte[] read(int timeoutMillis) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment request = arena.allocateFrom(JAVA_INT, descriptor, 0);
      request.set(JAVA_SHORT, Integer.BYTES, POLLIN);
      NativeCalls.callChecked(errno -> (int) POLL.invokeExact(errno, request, 1L, timeoutMillis));
      MemorySegment buffer = arena.allocate(READ_BYTES_MAX);
      long count =
          NativeCalls.callChecked(
              errno -> (long) READ.invokeExact(errno, descriptor, buffer, buffer.byteSize()));
      if (count == 0) {
        throw new IOException("the device was disconnected");
      }
      return buffer.asSlice(0, count).toArray(JAVA_BYTE);
    } catch (NativeCallException e) {
      if (e.errno() == EAGAIN || e.errno() == EINTR) {
        return new byte[0];
      }
      throw e;
    }
  }

  /** Never blocks. If the bytes do not fit, discards all unsent output and returns false. */
  public synchronized boolean write(byte[] bytes) throws IOException {
    if (closed) {
      return false;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocateFrom(JAVA_BYTE, bytes);
      long count =
          NativeCalls.callChecked(
              errno -> (long) WRITE.invokeExact(errno, descriptor, buffer, buffer.byteSize()));
      if (count == bytes.length) {
        return true;
      }
    } catch (NativeCallException e) {
      if (e.errno() != EAGAIN) {
        throw e;
      }
    }
    discardBufferedBytes(TCOFLUSH);
    return false;
  }

  @Override
  public synchronized void close() throws IOException {
    if (!closed) {
      closed = true;
      Libc.close(descriptor);
    }
  }
}
