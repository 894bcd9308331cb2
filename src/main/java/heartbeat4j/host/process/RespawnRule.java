package heartbeat4j.host.process;

import java.time.Duration;

/** Decides what happens when the program of a respawn or failfast directive exits. */
final class RespawnRule {
    /** An exit within this time after the start counts as a quick exit. */
    static final Duration QUICK = Duration.ofSeconds(30);

    /** After more consecutive quick exits than this, the program is not restarted. */
    static final int QUICK_MAX = 10;

    /** The delay before a restart, from the second consecutive quick exit on. */
    static final Duration PAUSE = Duration.ofSeconds(1);

    /** The exit code by which a program asks not to be restarted. */
    static final int NOT_NEEDED = 100;

    private final boolean failfast;
    private int quickEnds;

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
    Verdict ended(int code, Duration lived) {
        if (failfast && code != 0) {
            return new Verdict.Reboot();
        }
        if (code == NOT_NEEDED) {
            return new Verdict.Done();
        }
        quickEnds = lived.compareTo(QUICK) < 0 ? quickEnds + 1 : 0;
        if (quickEnds > QUICK_MAX) {
            return new Verdict.GiveUp(
                    "respawning too fast: it exited %d times in a row within %d s of its start"
                            .formatted(quickEnds, QUICK.toSeconds()));
        }
        return new Verdict.Restart(quickEnds > 1 ? PAUSE : Duration.ZERO);
    }
}
