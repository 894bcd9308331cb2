package heartbeat4j.control.clientapi;

import heartbeat4j.control.CommandInvocation;
import heartbeat4j.control.DaemonEndpoint;

import java.util.List;
import java.util.Optional;

/** Runs commands inside the daemon, so that their callers need not start a JVM. */
public interface InProcessCommands {
    /** What the caller's own process would have asked; its rights are those of the caller. */
    interface Daemon extends DaemonEndpoint {
        /** Signs on as a client program. */
        ClientConnection.SignOn signOn();

        ClientCredentials caller();
    }

    /**
     * Runs on the thread of one client.
     *
     * @return the exit code, then each line that it printed, after "1" for standard output or "2"
     *     for standard error. Empty when the caller has to run it itself; then nothing was done
     */
    Optional<List<String>> run(CommandInvocation call, Daemon daemon);
}
