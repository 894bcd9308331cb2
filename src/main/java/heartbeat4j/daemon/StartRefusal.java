package heartbeat4j.daemon;

import heartbeat4j.protocol.model.Notice;

/** Why the daemon does not start, with the matching exit code. */
public final class StartRefusal extends Exception {
  private static final long serialVersionUID = 1;

  private final int exitCode;
  private final transient Notice notice;

  public StartRefusal(int exitCode, Notice.Level level, String line) {
    super(line);
    this.exitCode = exitCode;
    this.notice = new Notice(level, line, "");
  }

  /** The reason is in the log already. */
  static StartRefusal alreadyLogged() {
    return new StartRefusal(Daemon.EXIT_FAILED, Notice.Level.ERROR, "heartbeat not started.");
  }

  int exitCode() {
    return exitCode;
  }

  Notice notice() {
    return notice;
  }
}
