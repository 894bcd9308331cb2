package heartbeat4j.host.process;

import heartbeat4j.core.Notice;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/**
 * Keeps the program of a respawn or failfast directive running, as its user and in its own process
 * group, until {@link #stopAndAwaitExit} is called.
 *
 * <pre>
 * running --exit--> pause --> running ...        --code 100--> done
 *    |                                           --too fast--> given up
 *    +--end()--------> TERM, grace, KILL         --failfast--> the host reboots
 * </pre>
 */
final class RespawnedProgram {
    private static final Duration START_MAX = Duration.ofSeconds(5);

    // $1 is the record, $2 the user, $3 the command, $4 the daemon's runtime directory.
    private static final String PROLOGUE =
            "umask 022; r=$1 u=$2 c=$3 d=$4; set -- \"$c\"; "
                    + RunRecord.SHELL
                    + "exec </dev/null >/dev/null 2>&1; set --; ";

    private static final Pattern DOPD = Pattern.compile("/dopd(\\s|$)");

    // dopd cannot create the directory of its socket, and systemd resets the owner of one that
    // tmpfiles.d has made. "-h": the parent may belong to hacluster, so no link is followed.
    private static final String DOPD_PROLOGUE =
            "export HA_RUN_DIR=\"$d\"; mkdir -m 750 \"$d/dopd\"; chown -h \"$u:\" \"$d/dopd\"; ";

    private sealed interface SupervisorEvent {
        record Exited(int code) implements SupervisorEvent {}

        record NotStarted(String reason) implements SupervisorEvent {}

        record StopRequested() implements SupervisorEvent {}
    }

    private final RespawnedPrograms.Line line;
    private final RespawnedPrograms.Context context;
    private final Path record;
    private final Map<String, String> environment;
    private final RespawnRule rule;
    private final AtomicBoolean stopRequested = new AtomicBoolean();
    // Holds all possible events: one exit and one stop request.
    private final BlockingQueue<SupervisorEvent> events = new ArrayBlockingQueue<>(2);
    private final CountDownLatch finished = new CountDownLatch(1);
    private final AtomicReference<RespawnedPrograms.State> state =
            new AtomicReference<>(new RespawnedPrograms.State.Waiting(""));
    private CompletableFuture<Process> process = new CompletableFuture<>();
    private long startedAt;
    private int restarts;

    RespawnedProgram(
            RespawnedPrograms.Line line,
            RespawnedPrograms.Context context,
            Path record,
            Map<String, String> environment) {
        this.line = line;
        this.context = context;
        this.record = record;
        this.environment = environment;
        this.rule = new RespawnRule(line.failfast());
    }

    RespawnedPrograms.Line line() {
        return line;
    }

    RespawnedPrograms.State state() {
        return state.get();
    }

    /** Returns whether the program is running or will be restarted. */
    boolean isSupervised() {
        return finished.getCount() > 0;
    }

    /** Returns when the program is running or has failed to start. */
    void start() throws InterruptedException {
        CountDownLatch firstAttempt = new CountDownLatch(1);
        Thread.ofPlatform()
                .daemon()
                .name("respawn " + line.markedCommand())
                .start(() -> supervise(firstAttempt));
        boolean unused = firstAttempt.await(START_MAX.toSeconds(), TimeUnit.SECONDS);
    }

    private void supervise(CountDownLatch firstAttempt) {
        try {
            boolean restart = true;
            while (restart) {
                launch();
                firstAttempt.countDown();
                restart = handleEvent(events.take());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            firstAttempt.countDown();
            RunRecord.delete(record);
            finished.countDown();
        }
    }

    private void launch() throws InterruptedException {
        CompletableFuture<Process> started = new CompletableFuture<>();
        process = started;
        startedAt = System.nanoTime();
        Thread.ofPlatform().daemon().start(() -> runUntilExit(started));
        try {
            long pid = started.get(START_MAX.toSeconds(), TimeUnit.SECONDS).pid();
            state.set(new RespawnedPrograms.State.Running(pid, restarts));
            context.log(
                    Notice.Level.INFO,
                    "Starting \"%s\" as user %s (pid %d)"
                            .formatted(line.markedCommand(), line.user(), pid));
        } catch (ExecutionException | TimeoutException e) {
            state.set(new RespawnedPrograms.State.Waiting("it failed to start"));
        }
    }

    private void runUntilExit(CompletableFuture<Process> started) {
        String prologue = DOPD.matcher(line.command()).find() ? PROLOGUE + DOPD_PROLOGUE : PROLOGUE;
        String runDirectory = record.getParent().getParent().toString();
        try {
            int code =
                    ProcessLauncher.runShell(
                            context.setsid(),
                            prologue + UserCommand.shellCode(line.user()),
                            List.of(record.toString(), line.user(), line.command(), runDirectory),
                            context.workingDirectory(),
                            environment,
                            started);
            events.add(new SupervisorEvent.Exited(code));
        } catch (IOException e) {
            started.completeExceptionally(e);
            events.add(new SupervisorEvent.NotStarted(e.getMessage()));
        }
    }

    /** Returns true when the program is to be started again now. */
    private boolean handleEvent(SupervisorEvent event) throws InterruptedException {
        return switch (event) {
            case SupervisorEvent.StopRequested _ -> terminateProcessGroup();
            case SupervisorEvent.Exited(int code) -> onExit(code, describeExit(code));
            case SupervisorEvent.NotStarted(String reason) ->
                    onExit(1, "could not be started: " + reason);
        };
    }

    private static String describeExit(int code) {
        return code > 128 ? "was killed by signal " + (code - 128) : "exited with code " + code;
    }

    private boolean onExit(int code, String exitDescription) throws InterruptedException {
        String description =
                "Program \"%s\" (%s) %s"
                        .formatted(line.markedCommand(), line.user(), exitDescription);
        if (stopRequested.get() || context.isShuttingDown()) {
            context.log(Notice.Level.INFO, description);
            return markFinished("it " + exitDescription + " while being stopped");
        }
        Duration uptime = Duration.ofNanos(System.nanoTime() - startedAt);
        return switch (rule.onExit(code, uptime)) {
            case RespawnRule.Verdict.Restart(Duration pause) -> {
                context.log(Notice.Level.WARN, description);
                context.log(
                        Notice.Level.INFO, "Respawning client \"" + line.markedCommand() + "\":");
                yield awaitRestartDelay(pause, "it " + exitDescription);
            }
            case RespawnRule.Verdict.Done _ -> {
                context.log(
                        Notice.Level.INFO,
                        description + ": not restarting it, as requested by that code");
                yield markFinished("it requested no restart (exit code 100)");
            }
            case RespawnRule.Verdict.GiveUp(String reason) -> {
                context.log(Notice.Level.ERROR, description + "; not restarting it, " + reason);
                state.set(new RespawnedPrograms.State.GivenUp(reason + "; it " + exitDescription));
                yield false;
            }
            case RespawnRule.Verdict.Reboot _ -> {
                context.log(
                        Notice.Level.CRIT,
                        description + "; rebooting because it is configured as failfast");
                state.set(
                        new RespawnedPrograms.State.GivenUp(
                                "it " + exitDescription + ": rebooting"));
                context.reboot(description);
                yield false;
            }
        };
    }

    private boolean markFinished(String reason) {
        state.set(new RespawnedPrograms.State.Over(reason));
        return false;
    }

    /** Waits before a restart; returns false if a stop is requested meanwhile. */
    private boolean awaitRestartDelay(Duration pause, String reason) throws InterruptedException {
        restarts++;
        if (pause.isZero()) {
            return true;
        }
        state.set(new RespawnedPrograms.State.Waiting(reason));
        SupervisorEvent event = events.poll(pause.toNanos(), TimeUnit.NANOSECONDS);
        return event == null || markFinished("heartbeat stopped it");
    }

    private boolean terminateProcessGroup() throws InterruptedException {
        context.log(Notice.Level.INFO, "killing %s process group".formatted(line.markedCommand()));
        try {
            Process leader = process.get(START_MAX.toSeconds(), TimeUnit.SECONDS);
            if (!ProcessGroup.terminate(leader, context.stopGrace())) {
                context.log(
                        Notice.Level.ERROR,
                        "\"%s\" (pid %d) survived SIGKILL (check ps for state D, I/O wait)"
                                .formatted(line.markedCommand(), leader.pid()));
            }
        } catch (ExecutionException | TimeoutException e) {
            // It never ran.
            return markFinished("it could not be started");
        }
        return markFinished("heartbeat stopped it");
    }

    /** Stops the program if it is running, and waits until it has exited. */
    void stopAndAwaitExit() throws InterruptedException {
        if (isSupervised() && stopRequested.compareAndSet(false, true)) {
            events.add(new SupervisorEvent.StopRequested());
        }
        finished.await();
    }
}
