package heartbeat4j.host.process;

import heartbeat4j.core.resource.JobId;
import heartbeat4j.core.resource.ScriptResult;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the check and notify commands of ha.cf, each as its user and in its own process group, with
 * a timeout and the tail of its output kept.
 */
public final class OperatorCommands implements AutoCloseable {
    /** Of what a command said last; the rest is only in the debug log, if anywhere. */
    private static final int WORDS_MAX = 200;

    private static final Duration POLL = Duration.ofMillis(20);

    /** How long killed commands may take to be gone; only the kernel can hold them longer. */
    private static final Duration CLOSE_MAX = ScriptRunner.KILL_GRACE.plusSeconds(5);

    private final ScriptRunner runner;
    private final AtomicLong lastJob = new AtomicLong();
    private boolean closed;

    /**
     * Commands that a killed daemon left running in this folder are ended first.
     *
     * @param workingDirectory of the commands
     * @param folder of its own, for their output
     */
    public OperatorCommands(Path workingDirectory, Path folder) {
        this.runner = new ScriptRunner(workingDirectory, folder);
    }

    /**
     * What is run.
     *
     * @param line path and arguments, for {@code sh -c "exec ..."}
     * @param user as whom
     */
    public record Command(String line, String user) {}

    /**
     * Returns when it has ended, or was killed at its limit. An interrupt of the waiting thread
     * kills it too.
     *
     * @param further arguments, passed on as they are
     * @param environment all of it; output is also appended to its HA_DEBUGLOG
     * @throws InterruptedException also when no more is run, as the daemon ends
     */
    public ScriptResult run(
            Command command, List<String> further, Map<String, String> environment, Duration limit)
            throws InterruptedException {
        JobId job = new JobId(lastJob.incrementAndGet());
        CompletableFuture<ScriptResult> result = new CompletableFuture<>();
        // One step for close(), which would otherwise miss a job that is about to exist.
        synchronized (this) {
            if (closed) {
                throw new InterruptedException("heartbeat ends");
            }
            runner.runAs(
                    job,
                    command.user(),
                    command.line(),
                    further,
                    environment,
                    limit,
                    result::complete);
        }
        try {
            return result.get();
        } catch (InterruptedException e) {
            runner.kill(job);
            throw e;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a result is never exceptional", e);
        }
    }

    /** What a former daemon had left running. */
    public List<ScriptRunner.Ended> endedAtStart() {
        return runner.endedAtStart();
    }

    /** Kills all that runs; their results come as usual. */
    public void killAll() {
        runner.killAll();
    }

    /** Kills all that runs, and returns when it is gone; nothing more is run. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        runner.killAll();
        long start = System.nanoTime();
        try {
            while (runner.jobs() > 0 && System.nanoTime() - start < CLOSE_MAX.toNanos()) {
                Thread.sleep(POLL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * How a run ended, for people: "exit code 1: connection refused".
     *
     * @return empty for a success that had nothing to say
     */
    public static String words(ScriptResult result) {
        if (result.timedOut()) {
            return readable(result.complaint());
        }
        String said = result.complaint().isEmpty() ? lastLine(result.output()) : result.complaint();
        String how = result.succeeded() ? "" : "exit code " + result.exitCode();
        return readable(how + (how.isEmpty() || said.isEmpty() ? "" : ": ") + said);
    }

    /** What a server on the other side has said may stand in it: nothing for a terminal to obey. */
    private static String readable(String words) {
        String shown = words.replaceAll("\\p{Cntrl}", " ");
        return shown.length() <= WORDS_MAX ? shown : shown.substring(0, WORDS_MAX) + "...";
    }

    private static String lastLine(String output) {
        return output.lines().reduce("", (before, line) -> line.isBlank() ? before : line).strip();
    }
}
