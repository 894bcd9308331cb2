package heartbeat4j.threads;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Creates all threads and executors of the product. No method fails when the host refuses a thread:
 * {@link #tryStart} reports it, and all others postpone the work until a thread can be created. All
 * threads are daemon threads.
 */
public final class Threads {
    /** The interval at which postponed starts are retried. */
    private static final Duration RETRY = Duration.ofMillis(100);

    /** The pause before a loop that has failed runs again. */
    private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

    /** The postponed starts, oldest first. A retry is scheduled whenever it is not empty. */
    private static final Queue<BooleanSupplier> POSTPONED = new ArrayDeque<>();

    private static volatile Predicate<String> refusedNames = _ -> false;

    private Threads() {}

    /**
     * Runs the work on a new thread, now or as soon as the host allows it. Nothing bounds the
     * postponed starts, so work that clients or timers can request without limit needs {@link
     * #tryStart}.
     */
    public static Thread start(String name, Runnable work) {
        Thread thread = unstarted(name, work);
        start(thread);
        return thread;
    }

    /** Starts a thread from {@link #unstarted}, now or as soon as the host allows it. */
    public static void start(Thread thread) {
        startOrPostpone(() -> tryStart(thread));
    }

    /** Runs the work on a new thread; if the result is empty, the work never runs. */
    public static Optional<Thread> tryStart(String name, Runnable work) {
        Thread thread = unstarted(name, work);
        return tryStart(thread) ? Optional.of(thread) : Optional.empty();
    }

    /** Starts a thread from {@link #unstarted}; returns false if the host refuses it. */
    public static boolean tryStart(Thread thread) {
        try {
            if (isRefused(thread)) {
                return false;
            }
            thread.start();
            return true;
        } catch (OutOfMemoryError _) {
            // The JVM reports every failure of pthread_create in this way.
            return false;
        }
    }

    public static Thread unstarted(String name, Runnable work) {
        return Thread.ofPlatform().daemon().name(name).unstarted(work);
    }

    /** A thread with a larger stack than the default. */
    public static Thread unstarted(String name, long stackBytes, Runnable work) {
        return Thread.ofPlatform().daemon().name(name).stackSize(stackBytes).unstarted(work);
    }

    /** Waits up to the limit; returns whether the thread has run and ended. */
    public static boolean join(Thread thread, Duration limit) throws InterruptedException {
        return thread.getState() != Thread.State.NEW && thread.join(limit);
    }

    /**
     * Wraps the loop of a permanent thread. If it throws, the exception is reported and the loop
     * runs again, until it returns or the thread is interrupted.
     */
    public static Runnable restarting(Runnable loop) {
        return () -> {
            try {
                while (!runAndReport(loop)) {
                    Thread.sleep(RESTART_DELAY);
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        };
    }

    /** Runs each task with {@link #start(String, Runnable)}. */
    public static Executor threadPerTask(String name) {
        return work -> start(name, work);
    }

    /** Runs tasks in order on one thread, which starts with the first task and stays. */
    public static WorkerPool serial(String name) {
        return new WorkerPool(factory(name), 1);
    }

    /** Runs tasks on up to this many threads, which start with the tasks and stay. */
    public static WorkerPool pool(ThreadFactory threads, int threadsMax) {
        return new WorkerPool(threads, threadsMax);
    }

    /**
     * Runs delayed and periodic tasks on one thread, which starts now. An exception is reported and
     * does not cancel a periodic task. Tasks are dropped after shutdown.
     */
    public static ScheduledExecutorService scheduler(ThreadFactory threads) {
        return Scheduler.start(threads);
    }

    /** For {@link #pool} and {@link #scheduler}. */
    public static ThreadFactory factory(String name) {
        return work -> unstarted(name, work);
    }

    /**
     * Starts the JDK's timer thread, which stays. It serves {@link #runAfter}, the retries of this
     * class and the timeouts of {@link CompletableFuture}, so a daemon calls this first.
     */
    public static void startTimer() {
        runAfter(Duration.ZERO, () -> {});
    }

    /** Runs work that does not block on the timer thread, after the delay. */
    public static void runAfter(Duration delay, Runnable work) {
        CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
                .execute(() -> runAndReport(work));
    }

    /** Whether any work is waiting for a thread. */
    public static boolean hasPostponedStarts() {
        synchronized (POSTPONED) {
            return !POSTPONED.isEmpty();
        }
    }

    /** For tests: threads with these names cannot be started. */
    static void refuse(Predicate<String> names) {
        refusedNames = names;
    }

    static boolean isRefused(Thread thread) {
        return refusedNames.test(thread.getName());
    }

    /** Repeats the attempt until it returns true. */
    static void startOrPostpone(BooleanSupplier attempt) {
        if (attempt.getAsBoolean()) {
            return;
        }
        synchronized (POSTPONED) {
            if (POSTPONED.isEmpty()) {
                runAfter(RETRY, Threads::retryPostponed);
            }
            POSTPONED.add(attempt);
        }
    }

    private static void retryPostponed() {
        synchronized (POSTPONED) {
            POSTPONED.removeIf(BooleanSupplier::getAsBoolean);
            if (!POSTPONED.isEmpty()) {
                runAfter(RETRY, Threads::retryPostponed);
            }
        }
    }

    /** Passes an exception to the uncaught exception handler, and then returns false. */
    static boolean runAndReport(Runnable work) {
        try {
            work.run();
            return true;
        } catch (RuntimeException | Error e) {
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
            return false;
        }
    }
}
