package heartbeat4j.config.host;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.HostFacts;
import java.util.List;

/** Warns about files through which another user could run commands as root. */
public final class SafeFiles {
  private SafeFiles() {}

  /**
   * Checks a file and every directory in its path.
   *
   * @param executed whether the file is executed rather than only read
   */
  public static void warnIfUnsafe(HostFacts host, Place place, String path, boolean executed) {
    findFaults(host, path, executed).forEach(it -> place.warn("%s", it));
  }

  /** Empty also if the file cannot be examined. */
  public static List<String> findFaults(HostFacts host, String path, boolean executed) {
    return host.isPathInaccessible(path) || host.user(host.daemonUser()).isEmpty()
        ? List.of()
        : SafeProgram.check(host, host.daemonUser(), path, executed).errors();
  }
}
