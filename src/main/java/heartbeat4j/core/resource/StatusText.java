package heartbeat4j.core.resource;

import java.util.List;
import java.util.regex.Pattern;

/** Interprets the output of a script's {@code status} call. */
public final class StatusText {
    private static final Pattern NOT_RUNNING =
            Pattern.compile("[Nn][Oo][Tt] .*[Rr]unning", Pattern.DOTALL);
    private static final Pattern RUNNING = Pattern.compile("[Rr]unning|OK");

    /**
     * By LSB: dead with a pid file, dead with a lock file, not running. By OCF: not running. Any
     * other code but 0 says that it is not known.
     */
    private static final List<Integer> STOPPED_CODES = List.of(1, 2, 3, 7);

    private static final Pattern STOPPED = Pattern.compile("\\b[Ss]topped\\b");

    /** Other ways to say so; they count only as the whole output. */
    private static final Pattern DOWN =
            Pattern.compile(
                    "(?i)(\\S+ is |\\S+: )?(stopped|down|dead|inactive|unmounted|not mounted)\\.?");

    private StatusText() {}

    /**
     * Whether the script says explicitly that it runs, so that no start is needed. An exit code
     * that says no is believed whatever the text is, for that may quote an old log; otherwise the
     * text decides, as in Heartbeat 3.
     */
    public static boolean running(ScriptResult result) {
        return (result.timedOut() || !STOPPED_CODES.contains(result.exitCode()))
                && running(result.output());
    }

    private static boolean running(String output) {
        return !NOT_RUNNING.matcher(output).find() && RUNNING.matcher(output).find();
    }

    /**
     * Whether a service still runs that was started. The exit code decides, as LSB has it, and
     * silence is no bad sign; but scripts that were written for Heartbeat may say that it is
     * stopped and exit with 0.
     */
    static boolean alive(ScriptResult result) {
        return result.succeeded() && !saysStopped(result.output());
    }

    static boolean saysStopped(String output) {
        return output.lines().noneMatch(StatusText::running)
                && (output.lines().anyMatch(StatusText::denies)
                        || DOWN.matcher(output.strip()).matches());
    }

    private static boolean denies(String line) {
        return NOT_RUNNING.matcher(line).find() || STOPPED.matcher(line).find();
    }
}
