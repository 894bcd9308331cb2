package heartbeat4j.tools.common;

/** The exit codes of all commands; scripts and init systems act on them. */
public enum ExitCode {
  /** Success. */
  OK(0),
  /** Not running, dead, refused or not set; the reason is on standard error. */
  FAILURE(1),
  /** Invalid arguments. */
  USAGE(2),
  /** heartbeat -s: not running, and there is no pid file. */
  NEVER_STARTED(3),
  /** heartbeat: permission to read the configuration was denied. */
  NOT_PERMITTED(4),
  /** heartbeat: invalid configuration, or -R without a running daemon. */
  NOT_CONFIGURED(6),
  /** ha status: running, but a node, link or group needs attention. */
  DEGRADED(6),
  /** ha status --nagios: warning. */
  PLUGIN_WARNING(1),
  /** ha status --nagios: critical, or the daemon is down or does not respond. */
  PLUGIN_CRITICAL(2),
  /** ha status --nagios: invalid arguments, or the status cannot be read. */
  PLUGIN_UNKNOWN(3),
  /** cl_status: unknown subcommand, option or node, or missing parameter. */
  BAD_ARGUMENT(11),
  /** The daemon did not respond within 5 s. */
  HUNG(12),
  /** cl_status: unknown link, or invalid response. */
  OTHER(13),
  /** heartbeat under systemd: a daemon started outside systemd is already running. */
  ELSEWHERE(69),
  /** From heartbeat -r to its launcher: no daemon is running, so start one. */
  START_WANTED(100);

  private final int number;

  ExitCode(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }
}
