package heartbeat4j.cli.common;

import heartbeat4j.control.RuntimePaths;

import java.nio.file.Files;
import java.nio.file.Path;

/** Finds whom to ask: the daemon, or the observer where only that one runs. */
public final class DaemonSocket {
    private DaemonSocket() {}

    public static Path of(RuntimePaths paths, boolean observer) {
        boolean onlyObserver =
                !Files.exists(paths.controlSocket()) && Files.exists(paths.observerSocket());
        return observer || onlyObserver ? paths.observerSocket() : paths.controlSocket();
    }
}
