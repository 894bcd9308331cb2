package heartbeat4j.director;

import heartbeat4j.director.ServerCheck.Alternating;
import heartbeat4j.director.ServerCheck.Fixed;

import org.apache.hc.core5.http.NoHttpResponseException;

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

/** Looks at servers, each on a thread of its own, and never for longer than their timeout. */
final class Probes implements AutoCloseable {
    /** At the same time: a process may have 1024 files open. A further one waits for its turn. */
    private static final int THREADS_MAX = 800;

    private static final int TURN_MILLIS = 50;

    private static final int IDLE_SECONDS = 20;

    /** Further ones of an exception are not looked at. */
    private static final int CAUSES_MAX = 20;

    private final ExecutorService threads;

    private final ScheduledThreadPoolExecutor clock =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().daemon().name("look-limits").factory());

    private final Programs programs;

    Probes(Programs programs) {
        this(programs, THREADS_MAX);
    }

    Probes(Programs programs, int threadsMax) {
        this.programs = programs;
        this.clock.setRemoveOnCancelPolicy(true);
        this.threads =
                new ThreadPoolExecutor(
                        0,
                        threadsMax,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new SynchronousQueue<>(),
                        Thread.ofPlatform().daemon().name("look-", 0).factory());
    }

    /** What a look has found, or why there is nothing: one line, whatever the server says. */
    record Found(boolean good, String text) {
        Found {
            text = line(text);
        }

        static Found good(String text) {
            return new Found(true, text);
        }

        static Found bad(String text) {
            return new Found(false, text);
        }
    }

    /** One kind of look; it ends at the latest when its sockets are closed under it. */
    @FunctionalInterface
    interface Look {
        Found now(Sockets sockets) throws Exception;
    }

    /**
     * Returns at once.
     *
     * @param then gets exactly one answer, on another thread
     */
    void look(ServerCheck check, Consumer<Answer> then) {
        long start = System.nanoTime();
        AtomicBoolean answered = new AtomicBoolean();
        Sockets sockets = new Sockets();
        Consumer<Found> answer =
                found -> {
                    if (answered.compareAndSet(false, true)) {
                        Duration took = Duration.ofNanos(System.nanoTime() - start);
                        then.accept(new Answer(found.good(), found.text(), took));
                    }
                };
        FutureTask<Void> work = new FutureTask<>(() -> answer.accept(found(check, sockets)), null);
        try {
            ScheduledFuture<?> end =
                    clock.schedule(
                            () -> {
                                answer.accept(Found.bad("no answer"));
                                work.cancel(true);
                                sockets.close();
                            },
                            limit(check).toMillis(),
                            TimeUnit.MILLISECONDS);
            if (!began(work, sockets, end)) {
                // That others are silent says nothing about this one.
                ScheduledFuture<?> _ =
                        clock.schedule(() -> look(check, then), TURN_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (RejectedExecutionException _) {
            // All looks have ended.
        }
    }

    /**
     * Has a thread do it, where there is one left.
     *
     * @param end is of no use afterwards, and would keep in memory all that the look has used
     */
    private boolean began(Runnable work, Sockets sockets, Future<?> end) {
        try {
            threads.execute(
                    () -> {
                        work.run();
                        end.cancel(false);
                        sockets.close();
                    });
            return true;
        } catch (RejectedExecutionException _) {
            end.cancel(false);
            return false;
        }
    }

    private Found found(ServerCheck check, Sockets sockets) {
        try {
            return hidden(check, look(check).now(sockets));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Found.bad("no answer");
        } catch (LinkageError e) {
            // An update has exchanged the libraries below this daemon.
            return Found.bad("ha restart is needed: " + e);
        } catch (Exception | StackOverflowError | AssertionError e) {
            // FutureTask would swallow it, and the server would never be checked again.
            return hidden(check, Found.bad(words(cause(e))));
        }
    }

    /** Some servers repeat what they did not like, passwords too. */
    private static Found hidden(ServerCheck check, Found found) {
        return check instanceof ServerCheck.Talk talk
                ? new Found(found.good(), talk.account().hidden(found.text()))
                : found;
    }

    /** Libraries wrap what happened to a connection. */
    private static Throwable cause(Throwable e) {
        return Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .filter(IOException.class::isInstance)
                .findFirst()
                .orElse(e);
    }

    /** What people call it. */
    static String words(Throwable e) {
        String message = Optional.ofNullable(e.getMessage()).orElse(e.getClass().getSimpleName());
        return switch (e) {
            case NoRouteToHostException _ -> "no route to the server";
            case NoHttpResponseException _ -> "the server closes the connection without an answer";
            case PortUnreachableException _ -> "connection refused";
            case NoSuchFileException _ -> "there is no file " + message;
            case ConnectException _ ->
                    message.isEmpty()
                                    || message.equals("ConnectException")
                                    || message.contains("refused")
                            ? "connection refused"
                            : message;
            default -> line(message);
        };
    }

    /** Control characters, C1 included, must reach neither a terminal nor a mail header. */
    private static String line(String text) {
        return text.replaceAll("\\p{Cc}", " ");
    }

    private static Duration limit(ServerCheck check) {
        return switch (check) {
            case Fixed _ -> Duration.ofSeconds(1);
            case ServerCheck.Ping p -> p.timeout();
            case ServerCheck.Connect c -> c.timeout();
            case ServerCheck.Program p -> p.timeout();
            case ServerCheck.Page p -> p.timeout();
            case ServerCheck.Talk t -> t.timeout();
            case ServerCheck.Agent a -> a.timeout();
            case Alternating a -> limit(a.seldom());
        };
    }

    private Look look(ServerCheck check) {
        return switch (check) {
            case Fixed(boolean good) -> _ -> new Found(good, "not looked at");
            case ServerCheck.Ping ping -> _ -> ping(ping);
            case ServerCheck.Connect(Endpoint server, _) ->
                    sockets -> {
                        try (Socket _ = sockets.open(server)) {
                            return Found.good("port " + server.port() + " answers");
                        }
                    };
            case ServerCheck.Program program -> _ -> program(program);
            case ServerCheck.Page page -> sockets -> PageProbe.look(page, sockets);
            case ServerCheck.Talk talk -> sockets -> TalkProbe.look(talk, sockets);
            case ServerCheck.Agent agent ->
                    sockets -> {
                        try (Socket socket = sockets.open(agent.server())) {
                            return Found.good(TalkProbe.line(TalkProbe.reader(socket)));
                        }
                    };
            case Alternating a -> look(a.seldom());
        };
    }

    private static Found ping(ServerCheck.Ping ping) throws IOException {
        int limit = (int) ping.timeout().toMillis();
        return ping.host().isReachable(limit)
                ? Found.good("answers ping")
                : Found.bad("no answer to ping");
    }

    private Found program(ServerCheck.Program check) throws InterruptedException {
        String line = check.perl() ? Ability.PERL + " " + check.command() : check.command();
        Programs.Ended ended = programs.run(line, check.arguments(), check.timeout());
        String words = ended.words().isEmpty() ? "exit code 0" : ended.words();
        return new Found(ended.succeeded(), words);
    }

    @Override
    public void close() {
        clock.shutdownNow();
        threads.shutdownNow();
    }
}
