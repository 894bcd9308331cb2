package heartbeat4j.tools.common;

import heartbeat4j.daemon.control.RuntimePaths;
import java.nio.file.Files;
import java.nio.file.Path;

/** Selects the control socket: the daemon's, or the observer's if only that runs. */
public final class DaemonSocket {
  private DaemonSocket() {}

  public static Path of(RuntimePaths paths, boolean observer) {
    boolean onlyObserver =
        !Files.exists(paths.controlSocket()) && Files.exists(paths.observerSocket());
    return observer || onlyObserver ? paths.observerSocket() : paths.controlSocket();
  }
}
