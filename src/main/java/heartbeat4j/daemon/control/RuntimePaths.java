package heartbeat4j.daemon.control;

import java.nio.file.Path;
import java.util.Map;

/**
 * The locations of Heartbeat's files. HA_DIR, HA_RUN_DIR and HA_LIB_DIR override them, so that
 * several daemons can run on one machine.
 *
 * @param configuration ha.cf, authkeys and haresources
 */
public record RuntimePaths(
    Path configuration,
    Path controlSocket,
    Path clientSocket,
    Path pidFile,
    Path state,
    Path fifo) {
  public static RuntimePaths of(Map<String, String> environment) {
    String run = environment.getOrDefault("HA_RUN_DIR", "");
    Path state = directoryFromEnvironment(environment, "HA_LIB_DIR", "/var/lib/heartbeat");
    Path runDirectory = directoryFromEnvironment(environment, "HA_RUN_DIR", "/run/heartbeat");
    return new RuntimePaths(
        directoryFromEnvironment(environment, "HA_DIR", "/etc/ha.d"),
        runDirectory.resolve("control"),
        runDirectory.resolve("register"),
        // By default the pid file is outside the run directory, as in Heartbeat. If
        // HA_RUN_DIR is set, it is inside.
        run.isEmpty() ? Path.of("/run/heartbeat.pid") : Path.of(run, "heartbeat.pid"),
        state,
        state.resolve("fifo"));
  }

  /** The directory that records which groups this host may be running. */
  public Path groupMarkers() {
    return controlSocket.toAbsolutePath().resolveSibling("groups");
  }

  /** The observer's control socket, separate so that it can run alongside a daemon. */
  public Path observerSocket() {
    return controlSocket.resolveSibling("observe");
  }

  public Path observerPidFile() {
    return controlSocket.resolveSibling("observe.pid");
  }

  /** An empty variable counts as unset, as in shell scripts. */
  private static Path directoryFromEnvironment(
      Map<String, String> environment, String name, String defaultPath) {
    String value = environment.getOrDefault(name, "");
    return Path.of(value.isEmpty() ? defaultPath : value);
  }
}
