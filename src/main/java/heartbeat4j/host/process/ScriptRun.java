package heartbeat4j.host.process;

import heartbeat4j.core.ScriptText;
import heartbeat4j.core.resource.JobId;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.resource.Verb;
import heartbeat4j.host.DurableFile;
import heartbeat4j.host.Libc;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * One script run, from its start to its result. The script leads its own session, so that it and
 * its children can be signalled as one group.
 *
 * <pre>
 *   waiting --turn--> running --exit--------------------------> result
 *      |                 |                                        ^
 *      |                 +--limit or kill--> TERM --grace--> KILL-+
 *      +--kill----------------------------------------------------+
 * </pre>
 */
final class ScriptRun {
    /** A process that takes longer to create is treated as never started. */
    private static final Duration START_MAX = Duration.ofSeconds(5);

    /** Between TERM and KILL of an aborted call; short, because a peer is about to take over. */
    private static final Duration ABORT_GRACE = Duration.ofMillis(200);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final int KILLED_EXIT_CODE = 128 + Libc.SIGKILL;

    // $1 is the record, $2 and $3 are the output files, the rest is the command. The redirections
    // are part of the exec, so that the shell's own error ("not found") is captured too.
    private static final String PROLOGUE =
            "umask 022; r=$1 o=$2 e=$3; shift 3; "
                    + RunRecord.SHELL
                    + "exec \"$@\" </dev/null >>\"$o\" 2>>\"$e\"";

    // The same for a command that is preceded by its user.
    private static final String PROLOGUE_OF_USER =
            "umask 022; r=$1 o=$2 e=$3; shift 3; "
                    + RunRecord.SHELL
                    + "exec </dev/null >>\"$o\" 2>>\"$e\"; u=$1 c=$2; shift 2; ";

    // The user must own the files, because a script may reopen its output (>/dev/stderr).
    private static final String HAND_OVER_OUTPUT = "chown \"$u\" \"$o\" \"$e\" || exit 1; ";

    private sealed interface ScriptRunEvent {
        record Exited(int code) implements ScriptRunEvent {}

        record NotStarted(String reason) implements ScriptRunEvent {}

        record KillRequested() implements ScriptRunEvent {}
    }

    /**
     * A script or command to run.
     *
     * @param environment evaluated when the job starts
     * @param user the user for a command line, which may contain arguments; empty for a script that
     *     runs as the daemon's user
     */
    record Job(
            JobId id,
            Optional<String> user,
            String command,
            List<String> arguments,
            Supplier<Map<String, String>> environment,
            Duration timeout) {
        /** The command for messages, which withhold its arguments from users other than root. */
        String markedCommand() {
            return user.isPresent() ? ScriptText.markArguments(command) : command;
        }
    }

    /** The settings that all runs of a runner share. */
    record Settings(
            Path setsid,
            Path workingDirectory,
            Duration killGrace,
            UnkillableCommands unkillable) {}

    private final Job job;
    private final Settings settings;
    private final Path record;
    private final OutputFile output;
    private final OutputFile errors;
    private final CompletableFuture<Process> process = new CompletableFuture<>();
    private final AtomicBoolean killRequested = new AtomicBoolean();
    private final AtomicBoolean aborted = new AtomicBoolean();
    // Holds all possible events: one exit and one kill request.
    private final BlockingQueue<ScriptRunEvent> events = new ArrayBlockingQueue<>(2);

    ScriptRun(Job job, Settings settings, Path record, OutputFile output, OutputFile errors) {
        this.job = job;
        this.settings = settings;
        this.record = record;
        this.output = output;
        this.errors = errors;
    }

    void requestKill() {
        if (killRequested.compareAndSet(false, true)) {
            events.add(new ScriptRunEvent.KillRequested());
        }
    }

    void requestAbort() {
        aborted.set(true);
        requestKill();
    }

    /** Lets a queued run be cancelled before it starts. */
    boolean isKillRequested() {
        return killRequested.get();
    }

    boolean isStopAction() {
        return hasVerb(Verb.STOP);
    }

    /** Identifies the command or, for a resource script, the resource regardless of the action. */
    private String commandWithoutVerb() {
        List<String> arguments = job.arguments();
        return job.user().isPresent() || arguments.isEmpty()
                ? job.command()
                : RunRecord.withoutVerb(job.command() + " " + String.join(" ", arguments));
    }

    private boolean hasVerb(Verb verb) {
        return !job.arguments().isEmpty()
                && job.arguments().getLast().equals(verb.word())
                && job.user().isEmpty();
    }

    static ScriptResult notStartedResult(String reason) {
        return new ScriptResult(ScriptResult.NOT_EXECUTED, false, "", reason);
    }

    /**
     * Blocks until the run has finished.
     *
     * @param stillRunning called periodically while the script is still running
     */
    ScriptResult runToCompletion(Runnable stillRunning) throws InterruptedException {
        Optional<String> refusal = settings.unkillable().runRefusalReason(commandWithoutVerb());
        if (refusal.isPresent()) {
            return notStartedResult(refusal.get());
        }
        try {
            output.create();
            errors.create();
        } catch (IOException e) {
            return notStartedResult(
                    "not run, cannot capture its output: "
                            + DurableFile.describeFailure(output.file(), e));
        }
        Thread.ofPlatform()
                .daemon()
                .name("script " + job.id().number())
                .start(this::launchAndReportExit);
        try {
            return awaitResult(stillRunning);
        } finally {
            RunRecord.delete(record);
        }
    }

    private void launchAndReportExit() {
        try {
            int code =
                    ProcessLauncher.runShell(
                            settings.setsid(),
                            job.user().map(ScriptRun::shellPrologueForUser).orElse(PROLOGUE),
                            shellArguments(),
                            settings.workingDirectory(),
                            job.environment().get(),
                            process);
            events.add(new ScriptRunEvent.Exited(code));
        } catch (IOException e) {
            events.add(
                    new ScriptRunEvent.NotStarted(
                            "cannot run " + job.markedCommand() + ": " + e.getMessage()));
        }
    }

    private static String shellPrologueForUser(String user) {
        return PROLOGUE_OF_USER
                + (UserCommand.isDaemonUser(user) ? "" : HAND_OVER_OUTPUT)
                + UserCommand.shellCode(user);
    }

    private List<String> shellArguments() {
        List<String> arguments = new ArrayList<>();
        arguments.add(record.toString());
        arguments.add(output.file().toString());
        arguments.add(errors.file().toString());
        job.user().ifPresent(arguments::add);
        arguments.add(job.command());
        arguments.addAll(job.arguments());
        return arguments;
    }

    private ScriptResult awaitResult(Runnable stillRunning) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            long left = job.timeout().toNanos() - (System.nanoTime() - start);
            ScriptRunEvent event =
                    left <= 0
                            ? events.poll()
                            : events.poll(
                                    Math.min(left, POLL_INTERVAL.toNanos()), TimeUnit.NANOSECONDS);
            output.copyNewOutput();
            errors.copyNewOutput();
            if (event == null && left > 0) {
                stillRunning.run();
                continue;
            }
            return switch (event) {
                case null ->
                        killAndBuildResult(
                                true,
                                "killed: timed out after " + formatSecondsOrMillis(job.timeout()));
                case ScriptRunEvent.KillRequested _ ->
                        killAndBuildResult(false, "killed on request");
                case ScriptRunEvent.Exited exited -> exitResult(exited.code());
                case ScriptRunEvent.NotStarted notStarted -> notStartedResult(notStarted.reason());
            };
        }
    }

    private static String formatSecondsOrMillis(Duration duration) {
        return duration.toMillis() % 1000 == 0
                ? duration.toSeconds() + " s"
                : duration.toMillis() + " ms";
    }

    private ScriptResult exitResult(int code) {
        String errorLine = errors.lastLine();
        if (errorLine.isEmpty() && code != 0) {
            errorLine = output.lastLine();
        }
        return new ScriptResult(
                code,
                false,
                output.tail(),
                errorLine,
                output.lastLine(),
                code == 0 ? List.of() : errorOutput());
    }

    /** Many init scripts print errors to standard output; for status, that is the result. */
    private List<String> errorOutput() {
        List<String> lines = errors.excerpt();
        return lines.isEmpty() && !hasVerb(Verb.STATUS) ? output.excerpt() : lines;
    }

    private ScriptResult killAndBuildResult(boolean timedOut, String reason)
            throws InterruptedException {
        boolean dead = killProcessGroup();
        output.copyNewOutput();
        errors.copyNewOutput();
        String last = errors.lastLine();
        String errorLine =
                reason
                        + (dead ? "" : ", but it survived SIGKILL (check ps for state D, I/O wait)")
                        + (last.isEmpty() ? "" : "; last error output: " + last);
        return new ScriptResult(
                KILLED_EXIT_CODE,
                timedOut,
                output.tail(),
                errorLine,
                output.lastLine(),
                timedOut ? errorOutput() : List.of());
    }

    private boolean killProcessGroup() throws InterruptedException {
        Optional<Process> leader = awaitGroupLeader();
        if (leader.isEmpty()) {
            return true;
        }
        Duration grace = aborted.get() ? ABORT_GRACE : settings.killGrace();
        if (job.user().isEmpty() && !hasVerb(Verb.START)) {
            return ProcessGroup.terminate(leader.get(), grace);
        }
        // A start that survives KILL, such as a mount in disk wait, may still take effect. Until
        // it is gone, no stop or status may report the resource as stopped.
        List<Long> survivors = ProcessGroup.terminateWithDescendants(leader.get(), grace);
        settings.unkillable().recordSurvivors(commandWithoutVerb(), survivors);
        return survivors.isEmpty();
    }

    private Optional<Process> awaitGroupLeader() throws InterruptedException {
        try {
            return Optional.of(process.get(START_MAX.toNanos(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }
}
