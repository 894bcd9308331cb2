package heartbeat4j.linux;

import java.io.IOException;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.nio.channels.Channel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Facts about file descriptors for which the JDK has no public API. */
public final class Descriptors {
  private Descriptors() {}

  /** Whether this process can open a directory and a file in it; false in a shortage. */
  public static boolean areAvailable() {
    try (var _ = Files.newDirectoryStream(Path.of("/dev"));
        var _ = Files.newInputStream(Path.of("/dev/null"))) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /** Extracts the descriptor of a java.nio socket. */
  public static int of(Channel socket) throws IOException {
    try {
      Method method = Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal");
      method.setAccessible(true);
      return (int) method.invoke(socket);
    } catch (ReflectiveOperationException | InaccessibleObjectException e) {
      throw new IOException(
          "the JVM denies access to socket descriptors; start it with"
              + " --add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
          e);
    }
  }
}
