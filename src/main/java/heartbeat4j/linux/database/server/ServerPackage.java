package heartbeat4j.linux.database.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Finds out whether dpkg is replacing the server's package. */
public final class ServerPackage {
  private static final Path LOCK = Path.of("/var/lib/dpkg/lock");
  private static final Path FRONTEND_LOCK = Path.of("/var/lib/dpkg/lock-frontend");
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The states from the beginning of the package's prerm to the end of its postinst. */
  private static final Set<String> CHANGING =
      Set.of("half-configured", "half-installed", "unpacked");

  private ServerPackage() {}

  /**
   * A server that starts meanwhile would run the old program with the new libraries. Work on other
   * packages does not count, nor does an installation that has broken off.
   */
  public static boolean isChanging(PostgresqlInstance instance) {
    return (instance.layout().isEmpty()
            || instance.programDirectory().startsWith("/usr/lib/postgresql"))
        && isDpkgWorking()
        && HelperProcess.of("dpkg-query", "-W", "-f=${db:Status-Status}", name(instance))
            .query(TIMEOUT)
            .filter(CHANGING::contains)
            .isPresent();
  }

  public static String describeChange(PostgresqlInstance instance) {
    return "dpkg is replacing " + name(instance);
  }

  private static String name(PostgresqlInstance instance) {
    return "postgresql-" + instance.version();
  }

  /** Testing the lock itself could make dpkg fail. apt holds the second one between its calls. */
  private static boolean isDpkgWorking() {
    try {
      String locks = Files.readString(Path.of("/proc/locks"), ISO_8859_1);
      for (Path lock : List.of(LOCK, FRONTEND_LOCK)) {
        if (locks.contains(":" + Files.getAttribute(lock, "unix:ino") + " ")) {
          return true;
        }
      }
      return false;
    } catch (IOException _) {
      // This host has no dpkg.
      return false;
    }
  }
}
