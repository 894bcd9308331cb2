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
 * group, until {@link #end} is called.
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

    private sealed interface Wake {
        record Exited(int code) implements Wake {}

        record NotStarted(String reason) implements Wake {}

        record EndWanted() implements Wake {}
    }

    private final RespawnedPrograms.Line line;
    private final RespawnedPrograms.Context context;
    private final Path record;
    private final Map<String, String> environment;
    private final RespawnRule rule;
    private final AtomicBoolean endWanted = new AtomicBoolean();
    // Holds all possible events: one exit and one stop request.
    private final BlockingQueue<Wake> wakes = new ArrayBlockingQueue<>(2);
    private final CountDownLatch over = new CountDownLatch(1);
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
    boolean kept() {
        return over.getCount() > 0;
    }

    /** Returns when the program is running or has failed to start. */
    void start() throws InterruptedException {
        CountDownLatch first = new CountDownLatch(1);
        Thread.ofPlatform().daemon().name("respawn " + line.command()).start(() -> keep(first));
        boolean unused = first.await(START_MAX.toSeconds(), TimeUnit.SECONDS);
    }

    private void keep(CountDownLatch first) {
        try {
            boolean again = true;
            while (again) {
                begin();
                first.countDown();
                again = restartsAfter(wakes.take());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            first.countDown();
            RunRecord.delete(record);
            over.countDown();
        }
    }

    private void begin() throws InterruptedException {
        CompletableFuture<Process> begun = new CompletableFuture<>();
        process = begun;
        startedAt = System.nanoTime();
        Thread.ofPlatform().daemon().start(() -> execute(begun));
        try {
            long pid = begun.get(START_MAX.toSeconds(), TimeUnit.SECONDS).pid();
            state.set(new RespawnedPrograms.State.Running(pid, restarts));
            context.say(
                    Notice.Level.INFO,
                    "Starting \"%s\" as user %s (pid %d)"
                            .formatted(line.command(), line.user(), pid));
        } catch (ExecutionException | TimeoutException e) {
            state.set(new RespawnedPrograms.State.Waiting("it failed to start"));
        }
    }

    private void execute(CompletableFuture<Process> begun) {
        String prologue = DOPD.matcher(line.command()).find() ? PROLOGUE + DOPD_PROLOGUE : PROLOGUE;
        String run = record.getParent().getParent().toString();
        try {
            int code =
                    ProcessLauncher.shell(
                            context.setsid(),
                            prologue + UserCommand.shell(line.user()),
                            List.of(record.toString(), line.user(), line.command(), run),
                            context.workingDirectory(),
                            environment,
                            begun);
            wakes.add(new Wake.Exited(code));
        } catch (IOException e) {
            begun.completeExceptionally(e);
            wakes.add(new Wake.NotStarted(e.getMessage()));
        }
    }

    /** Returns true when the program is to be started again now. */
    private boolean restartsAfter(Wake wake) throws InterruptedException {
        return switch (wake) {
            case Wake.EndWanted _ -> ended();
            case Wake.Exited(int code) -> exited(code, how(code));
            case Wake.NotStarted(String reason) -> exited(1, "could not be started: " + reason);
        };
    }

    private static String how(int code) {
        return code > 128 ? "was killed by signal " + (code - 128) : "exited with code " + code;
    }

    private boolean exited(int code, String how) throws InterruptedException {
        String what = "Program \"%s\" (%s) %s".formatted(line.command(), line.user(), how);
        if (endWanted.get() || context.shuttingDown()) {
            context.say(Notice.Level.INFO, what);
            return over("it " + how + " while being stopped");
        }
        Duration lived = Duration.ofNanos(System.nanoTime() - startedAt);
        return switch (rule.ended(code, lived)) {
            case RespawnRule.Verdict.Restart(Duration pause) -> {
                context.say(Notice.Level.WARN, what);
                context.say(Notice.Level.INFO, "Respawning client \"" + line.command() + "\":");
                yield pauses(pause, "it " + how);
            }
            case RespawnRule.Verdict.Done _ -> {
                context.say(
                        Notice.Level.INFO, what + ": not restarting it, as requested by that code");
                yield over("it requested no restart (exit code 100)");
            }
            case RespawnRule.Verdict.GiveUp(String reason) -> {
                context.say(Notice.Level.ERROR, what + "; not restarting it, " + reason);
                state.set(new RespawnedPrograms.State.GivenUp(reason + "; it " + how));
                yield false;
            }
            case RespawnRule.Verdict.Reboot _ -> {
                context.say(
                        Notice.Level.CRIT,
                        what + "; rebooting because it is configured as failfast");
                state.set(new RespawnedPrograms.State.GivenUp("it " + how + ": rebooting"));
                context.reboot(what);
                yield false;
            }
        };
    }

    private boolean over(String reason) {
        state.set(new RespawnedPrograms.State.Over(reason));
        return false;
    }

    /** Waits before a restart; returns false if a stop is requested meanwhile. */
    private boolean pauses(Duration pause, String reason) throws InterruptedException {
        restarts++;
        if (pause.isZero()) {
            return true;
        }
        state.set(new RespawnedPrograms.State.Waiting(reason));
        Wake wake = wakes.poll(pause.toNanos(), TimeUnit.NANOSECONDS);
        return wake == null || over("heartbeat stopped it");
    }

    private boolean ended() throws InterruptedException {
        context.say(Notice.Level.INFO, "killing %s process group".formatted(line.command()));
        try {
            Process leader = process.get(START_MAX.toSeconds(), TimeUnit.SECONDS);
            if (!ProcessGroup.end(leader, context.endGrace())) {
                context.say(
                        Notice.Level.ERROR,
                        "\"%s\" (pid %d) survived SIGKILL (check ps for state D, I/O wait)"
                                .formatted(line.command(), leader.pid()));
            }
        } catch (ExecutionException | TimeoutException e) {
            // It never ran.
            return over("it could not be started");
        }
        return over("heartbeat stopped it");
    }

    /** Stops the program if it is running, and waits until it has exited. */
    void end() throws InterruptedException {
        if (kept() && endWanted.compareAndSet(false, true)) {
            wakes.add(new Wake.EndWanted());
        }
        over.await();
    }
}
