package heartbeat4j.daemon.runtime;

import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.control.clientapi.InProcessCommands;

/**
 * The options with which the daemon was started.
 *
 * @param mainClass identifies a running daemon by its command line
 * @param debug added to ha.cf's debug level
 * @param verbose show the configuration at the start
 * @param manageResources false: only heartbeats, no resources
 * @param realtime false: without realtime priority, whatever ha.cf says
 * @param commands the commands that the daemon runs in-process, so that callers need no JVM
 */
public record DaemonOptions(
    String mainClass,
    int debug,
    boolean verbose,
    boolean manageResources,
    boolean realtime,
    RuntimePaths paths,
    InProcessCommands commands) {}
