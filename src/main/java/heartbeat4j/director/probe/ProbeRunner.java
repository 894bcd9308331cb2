package heartbeat4j.director.probe;

import heartbeat4j.core.Durations;
import heartbeat4j.director.model.CheckResult;
import heartbeat4j.director.model.Endpoint;
import heartbeat4j.director.model.ServerCheck;
import heartbeat4j.director.model.ServerCheck.Alternating;
import heartbeat4j.director.model.ServerCheck.Fixed;
import heartbeat4j.director.runtime.ProgramRunner;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;
import java.net.Socket;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** Runs health checks, each on its own thread and limited by its timeout. */
public final class ProbeRunner implements AutoCloseable {
    /** Concurrent checks, within a limit of 1024 open files. Further checks wait. */
    static final int THREADS_MAX = 800;

    private static final int RETRY_MILLIS = 50;

    private static final int IDLE_SECONDS = 20;

    /** The depth to which an exception's cause chain is searched. */
    private static final int CAUSES_MAX = 20;

    private final ExecutorService threads;

    private final ScheduledThreadPoolExecutor clock =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().daemon().name("check-timeouts").factory());

    private final ProgramRunner programs;
    private final Consumer<LinkageError> broken;

    public ProbeRunner(ProgramRunner programs) {
        this(programs, THREADS_MAX);
    }

    ProbeRunner(ProgramRunner programs, int threadsMax) {
        this(programs, threadsMax, _ -> {});
    }

    /**
     * Creates its threads on demand.
     *
     * @param broken is called before a check fails because a class cannot be loaded
     */
    ProbeRunner(ProgramRunner programs, int threadsMax, Consumer<LinkageError> broken) {
        this.broken = broken;
        this.programs = programs;
        this.clock.setRemoveOnCancelPolicy(true);
        this.threads =
                new ThreadPoolExecutor(
                        0,
                        threadsMax,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new SynchronousQueue<>(),
                        Thread.ofPlatform().daemon().name("check-", 0).factory());
    }

    /** The result of a check, with the server's text unmodified. */
    record ProbeOutcome(boolean good, String text) {
        static ProbeOutcome good(String text) {
            return new ProbeOutcome(true, text);
        }

        static ProbeOutcome bad(String text) {
            return new ProbeOutcome(false, text);
        }
    }

    /** One kind of health check; closing its sockets aborts it. */
    @FunctionalInterface
    interface ProbeTask {
        ProbeOutcome now(ProbeSockets sockets) throws Exception;
    }

    /**
     * Returns at once.
     *
     * @param then receives exactly one result, on another thread
     */
    public void run(ServerCheck check, Consumer<CheckResult> then) {
        run(check, then, check.limit());
    }

    private void run(ServerCheck check, Consumer<CheckResult> then, Duration slotWaitMax) {
        try {
            Run run = new Run(check, then, slotWaitMax);
            if (!run.start()) {
                // All threads are busy, which is not this server's fault: retry later.
                ScheduledFuture<?> _ =
                        clock.schedule(
                                () -> run(check, then, slotWaitMax),
                                RETRY_MILLIS,
                                TimeUnit.MILLISECONDS);
            }
        } catch (RejectedExecutionException _) {
            // The runner has been closed.
        }
    }

    /** Repeats a short task on the thread that enforces the timeouts. */
    void repeat(Duration interval, Runnable task) {
        long millis = interval.toMillis();
        ScheduledFuture<?> _ =
                clock.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** One check, answered when its task ends in any way or at its deadline. */
    private final class Run {
        private final ServerCheck check;
        private final Consumer<CheckResult> then;

        /**
         * After waiting so long for slots the check starts again without a result: it does not read
         * while it waits, so it would miss the death of its server. The time doubles with each
         * attempt, so that every check reaches the head of the queue.
         */
        private final Duration slotWaitMax;

        private final long start = System.nanoTime();
        private final ProbeSockets sockets = new ProbeSockets();
        private final AtomicBoolean answered = new AtomicBoolean();
        private final FutureTask<ProbeOutcome> task;

        /** Cancelled with the answer: it would keep in memory all that the check has used. */
        private Optional<Future<?>> deadline = Optional.empty();

        Run(ServerCheck check, Consumer<CheckResult> then, Duration slotWaitMax) {
            this.slotWaitMax = slotWaitMax;
            this.check = check;
            this.then = then;
            this.task = new FutureTask<>(() -> run(check).now(sockets));
        }

        /** Returns false if no thread is free. */
        boolean start() {
            try {
                threads.execute(this::work);
                return true;
            } catch (RejectedExecutionException _) {
                return false;
            }
        }

        private void work() {
            try {
                enforceDeadline();
                task.run();
                if (!task.isCancelled()) {
                    answer(
                            task.state() == Future.State.SUCCESS
                                    ? task.resultNow()
                                    : failure(task.exceptionNow()));
                }
            } catch (RejectedExecutionException _) {
                // The runner has been closed.
            }
        }

        private synchronized void enforceDeadline() {
            Duration waited = Duration.ofNanos(sockets.budget().waitedNanos());
            Duration left = check.limit().plus(waited).minusNanos(System.nanoTime() - start);
            Duration waitLeft = slotWaitMax.minus(waited);
            if (!left.isPositive()) {
                String reason = sockets.timeoutReason();
                if (task.cancel(true)) {
                    answer(ProbeOutcome.bad(reason));
                }
            } else if (!waitLeft.isPositive() && sockets.budget().waiting()) {
                if (task.cancel(true)) {
                    sockets.close();
                    run(check, then, Durations.times(slotWaitMax, 2));
                }
            } else if (!answered.get()) {
                long millis =
                        Math.max(RETRY_MILLIS, Math.min(left.toMillis(), waitLeft.toMillis()) + 1);
                deadline =
                        Optional.of(
                                clock.schedule(
                                        this::enforceDeadline, millis, TimeUnit.MILLISECONDS));
            }
        }

        private synchronized void answer(ProbeOutcome found) {
            if (answered.compareAndSet(false, true)) {
                deadline.ifPresent(it -> it.cancel(false));
                Duration took = Duration.ofNanos(System.nanoTime() - start);
                then.accept(new CheckResult(found.good(), hidden(check, found.text()), took));
                sockets.close();
            }
        }
    }

    private ProbeOutcome failure(Throwable e) {
        if (e instanceof LinkageError error) {
            broken.accept(error);
            return ProbeOutcome.bad("a class cannot be loaded: " + e);
        }
        return ProbeOutcome.bad(
                e instanceof InterruptedException ? "no answer" : describe(cause(e)));
    }

    /** Masks credentials: some servers echo a rejected request, including its password. */
    private static String hidden(ServerCheck check, String text) {
        return check instanceof ServerCheck.Exchange talk ? talk.account().hidden(text) : text;
    }

    /** Finds the I/O exception that a library has wrapped. */
    private static Throwable cause(Throwable e) {
        return Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .filter(IOException.class::isInstance)
                .findFirst()
                .orElse(e);
    }

    /** Describes an exception for operators. */
    public static String describe(Throwable e) {
        String message = Optional.ofNullable(e.getMessage()).orElse(e.getClass().getSimpleName());
        return switch (e) {
            case NoRouteToHostException _ -> "no route to the server";
            case SSLException _ when message.contains("unrecognized SSL message") ->
                    "TLS handshake failed: the server does not speak TLS on this port";
            case SSLHandshakeException _ -> "TLS handshake failed: " + message;
            case SSLException _ -> "TLS error: " + message;
            case PortUnreachableException _ -> "connection refused";
            case NoSuchFileException _ -> "file not found: " + message;
            case ConnectException _ ->
                    message.isEmpty()
                                    || message.equals("ConnectException")
                                    || message.contains("refused")
                            ? "connection refused"
                            : message;
            default -> message;
        };
    }

    private ProbeTask run(ServerCheck check) {
        return switch (check) {
            case Fixed(boolean good) -> _ -> new ProbeOutcome(good, "health check disabled");
            case ServerCheck.Ping ping -> _ -> ping(ping);
            case ServerCheck.Connect(Endpoint server, _) ->
                    sockets -> {
                        try (Socket _ = sockets.open(server)) {
                            return ProbeOutcome.good("port " + server.port() + " is open");
                        }
                    };
            case ServerCheck.Program program -> _ -> program(program);
            case ServerCheck.Http page -> sockets -> HttpProbe.run(page, sockets);
            case ServerCheck.Exchange talk -> sockets -> ProtocolProbe.run(talk, sockets);
            case ServerCheck.Agent agent ->
                    sockets -> {
                        try (Socket socket = sockets.open(agent.server())) {
                            return ProbeOutcome.good(
                                    ProtocolProbe.line(ProtocolProbe.reader(socket)));
                        }
                    };
            case Alternating a -> run(a.seldom());
        };
    }

    private static ProbeOutcome ping(ServerCheck.Ping ping) throws IOException {
        int millis = Math.clamp(ping.timeout().toMillis(), 1, Integer.MAX_VALUE);
        for (int i = 0; i < ping.attempts() && !Thread.currentThread().isInterrupted(); i++) {
            if (ping.host().isReachable(millis)) {
                return ProbeOutcome.good("ping reply received");
            }
        }
        return ProbeOutcome.bad("no ping reply");
    }

    private ProbeOutcome program(ServerCheck.Program check) throws InterruptedException {
        String line =
                check.perl() ? ServerCheck.Program.PERL + " " + check.command() : check.command();
        ProgramRunner.ProgramResult ended = programs.run(line, check.arguments(), check.timeout());
        String describe = ended.description().isEmpty() ? "exit code 0" : ended.description();
        return new ProbeOutcome(ended.succeeded(), describe);
    }

    @Override
    public void close() {
        clock.shutdownNow();
        threads.shutdownNow();
    }
}
