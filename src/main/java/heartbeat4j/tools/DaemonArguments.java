package heartbeat4j.tools;

import heartbeat4j.daemon.control.RuntimePaths;

/**
 * The command-line options of {@code heartbeat} that apply to the daemon.
 *
 * @param debug how often -d was given
 * @param verbose -v: log the configuration at startup
 * @param manageResources false with -M: only heartbeats, no resources
 * @param realtime false with -l: without realtime priority
 */
record DaemonArguments(
    int debug, boolean verbose, boolean manageResources, boolean realtime, RuntimePaths paths) {}
