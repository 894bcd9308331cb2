package heartbeat4j.core.resource;

import static heartbeat4j.core.Invariants.check;

/**
 * How a script run ended.
 *
 * @param exitCode 0 to 255; meaningless when it timed out
 * @param timedOut it was killed, with its process group, at its time limit
 * @param output the last part of its standard output, for status; bounded by the runner
 * @param errorLine the last line of its standard error or why it could not be run; may be empty
 */
public record ScriptResult(int exitCode, boolean timedOut, String output, String errorLine) {
    /** The shell's exit code for a command that could not be executed. */
    public static final int NOT_EXECUTED = 126;

    /** The shell's exit code for a command that does not exist. */
    public static final int NOT_FOUND = 127;

    public ScriptResult {
        check(exitCode >= 0 && exitCode <= 255, "exit code %d", exitCode);
    }

    public boolean succeeded() {
        return !timedOut && exitCode == 0;
    }

    /** In LSB and OCF: invalid arguments, not installed, not configured; or no script at all. */
    public boolean setupError() {
        return switch (exitCode) {
            case 2, 5, 6, NOT_EXECUTED, NOT_FOUND -> !timedOut;
            default -> false;
        };
    }

    /** Describes the failure for operators. */
    public String explained(Verb verb) {
        String how =
                timedOut ? verb.word() + " timed out and was killed" : "Return code " + exitCode;
        return errorLine.isEmpty() ? how : how + " (" + errorLine + ")";
    }
}
