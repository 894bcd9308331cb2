package heartbeat4j.runtime;

import heartbeat4j.control.RuntimePaths;
import heartbeat4j.control.clientapi.InProcessCommands;

/**
 * The options with which the daemon was started.
 *
 * @param mainClass by which a running daemon is known in its command line
 * @param debug added to ha.cf's debug level
 * @param verbose show the configuration at the start
 * @param manageResources false: only heartbeats, no resources
 * @param realtime false: without realtime priority, whatever ha.cf says
 * @param commands what it runs for callers that start no Java
 */
public record DaemonOptions(
        String mainClass,
        int debug,
        boolean verbose,
        boolean manageResources,
        boolean realtime,
        RuntimePaths paths,
        InProcessCommands commands) {}
