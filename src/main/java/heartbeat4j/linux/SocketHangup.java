package heartbeat4j.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.channels.SocketChannel;

/**
 * Detects that the peer of a Unix domain socket has closed it. The JDK cannot distinguish that from
 * a peer that has only finished writing, and still waits for a response.
 */
public final class SocketHangup {
  private static final short POLLHUP = 0x10;

  /** The offset of revents in struct pollfd. */
  private static final int RETURNED_EVENTS_AT = Integer.BYTES + Short.BYTES;

  private static final MethodHandle POLL =
      NativeCalls.bindWithErrno(
          "poll", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));

  private SocketHangup() {}

  /** Whether either end is known to be closed. Neither blocks nor consumes input. */
  public static boolean isClosed(SocketChannel socket) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment request = arena.allocateFrom(JAVA_INT, Descriptors.of(socket), 0);
      NativeCalls.callChecked(errno -> (int) POLL.invokeExact(errno, request, 1L, 0));
      return (request.get(JAVA_SHORT, RETURNED_EVENTS_AT) & POLLHUP) != 0 || !socket.isOpen();
    } catch (IOException _) {
      return !socket.isOpen();
    }
  }
}
