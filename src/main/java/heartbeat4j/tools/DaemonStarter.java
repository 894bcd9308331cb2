package heartbeat4j.tools;

/** Starts the daemon or an observer once the command line has been parsed. */
interface DaemonStarter {
  /**
   * Runs until the daemon ends.
   *
   * @return the exit code of the process: 0 after a stop, 6 or 4 for a bad configuration
   */
  int run(DaemonArguments arguments);
}
