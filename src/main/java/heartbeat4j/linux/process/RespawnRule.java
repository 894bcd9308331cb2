package heartbeat4j.linux.process;

import java.time.Duration;

/** Decides what happens when the program of a respawn or failfast directive exits. */
final class RespawnRule {
  /** An exit within this time after the start counts as a quick exit. */
  static final Duration QUICK_EXIT_TIME = Duration.ofSeconds(30);

  /** After more consecutive quick exits than this, the program is not restarted. */
  static final int QUICK_EXITS_MAX = 10;

  /** The delay before a restart, from the second consecutive quick exit on. */
  static final Duration RESTART_DELAY = Duration.ofSeconds(1);

  /** The exit code by which a program asks not to be restarted. */
  static final int NO_RESTART_EXIT_CODE = 100;

  private final boolean failfast;
  private int quickExits;

  RespawnRule(boolean failfast) {
    this.failfast = failfast;
  }

  /** The reaction to an exit. */
  sealed interface Verdict {
    record Restart(Duration pause) implements Verdict {}

    /** The program asked not to be restarted. */
    record Done() implements Verdict {}

    record GiveUp(String reason) implements Verdict {}

    record Reboot() implements Verdict {}
  }

  /**
   * Handles an exit that the daemon did not cause.
   *
   * @param code 128 and above means killed by a signal
   */
  Verdict onExit(int code, Duration uptime) {
    if (failfast && code != 0) {
      return new Verdict.Reboot();
    }
    if (code == NO_RESTART_EXIT_CODE) {
      return new Verdict.Done();
    }
    quickExits = uptime.compareTo(QUICK_EXIT_TIME) < 0 ? quickExits + 1 : 0;
    if (quickExits > QUICK_EXITS_MAX) {
      return new Verdict.GiveUp(
          "respawning too fast: it exited %d times in a row within %d s of its start"
              .formatted(quickExits, QUICK_EXIT_TIME.toSeconds()));
    }
    return new Verdict.Restart(quickExits > 1 ? RESTART_DELAY : Duration.ZERO);
  }
}
