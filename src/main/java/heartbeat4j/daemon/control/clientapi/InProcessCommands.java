package heartbeat4j.daemon.control.clientapi;

import heartbeat4j.daemon.control.CommandInvocation;
import heartbeat4j.daemon.control.DaemonEndpoint;
import java.util.List;
import java.util.Optional;

/** Runs commands inside the daemon, so that their callers need not start a JVM. */
public interface InProcessCommands {
  /** The daemon as a command sees it, with the permissions of the calling process. */
  interface Daemon extends DaemonEndpoint {
    /** Signs on as a client program. */
    ClientConnection.SignOn signOn();

    ClientCredentials caller();
  }

  /**
   * Runs on the thread of one client.
   *
   * @return the exit code, then each output line, prefixed with "1" for standard output or "2" for
   *     standard error. Empty if nothing was done and the caller must run the command itself
   */
  Optional<List<String>> run(CommandInvocation invocation, Daemon daemon);
}
