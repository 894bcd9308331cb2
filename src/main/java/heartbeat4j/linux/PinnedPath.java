package heartbeat4j.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.net.URLDecoder;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A file or directory that has been looked up, but not opened. The lookup never waits, not even for
 * a FIFO, and nobody can exchange the file between a test of {@link #path} and its use.
 */
public record PinnedPath(int descriptor) implements Closeable {
  private static final int O_PATH_CLOEXEC = 0x200000 | 0x80000;
  private static final int EACCES = 13;
  private static final MethodHandle OPEN =
      NativeCalls.bindWithErrno(
          "open",
          FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
          Linker.Option.firstVariadicArg(2));

  /** Follows symbolic links. */
  public static PinnedPath of(Path path) throws IOException {
    // Unlike its text, the URI of a path keeps the bytes that the locale cannot decode.
    String bytes = URLDecoder.decode(path.toUri().getRawPath().replace("+", "%2B"), ISO_8859_1);
    try (Arena arena = Arena.ofConfined()) {
      return new PinnedPath(
          (int)
              NativeCalls.callChecked(errno ->
                  (int)
                      OPEN.invokeExact(
                          errno, arena.allocateFrom(bytes, ISO_8859_1), O_PATH_CLOEXEC)));
    } catch (NativeCallException e) {
      throw switch (e.errno()) {
        case NativeCallException.ENOENT -> new NoSuchFileException(path.toString());
        case EACCES -> new AccessDeniedException(path.toString(), null, e.getMessage());
        default -> new FileSystemException(path.toString(), null, e.getMessage());
      };
    }
  }

  /** A symbolic link to the file, valid until this is closed. */
  public Path path() {
    return Path.of("/proc/self/fd/" + descriptor);
  }

  @Override
  public void close() throws IOException {
    Libc.close(descriptor);
  }
}
