package heartbeat4j.config.host;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.HostFacts;

/** Warns about files through which another user could run commands as root. */
public final class SafeFiles {
  private SafeFiles() {}

  /**
   * Checks a file and every directory in its path.
   *
   * @param executed whether the file is executed rather than only read
   */
  public static void warnIfUnsafe(HostFacts host, Place place, String path, boolean executed) {
    if (!host.isPathInaccessible(path) && host.user(host.daemonUser()).isPresent()) {
      SafeProgram.check(host, host.daemonUser(), path, executed)
          .errors()
          .forEach(error -> place.warn("%s", error));
    }
  }
}
