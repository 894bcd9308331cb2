package heartbeat4j.linux.netlink;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Determines whether anything is connected to a local bridge. */
public final class Bridge {
  private static final Path INTERFACES = Path.of("/sys/class/net");

  private Bridge() {}

  /** Returns whether the interface is a bridge without ports, which also has no carrier. */
  public static boolean isBridgeWithoutPorts(String name) {
    try (DirectoryStream<Path> ports =
        Files.newDirectoryStream(INTERFACES.resolve(name).resolve("brif"))) {
      return !ports.iterator().hasNext();
    } catch (IOException _) {
      // The interface is not a bridge, or has just been removed.
      return false;
    }
  }
}
