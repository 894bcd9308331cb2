package heartbeat4j.director.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Runs tasks in order on its own thread. What comes after its end is dropped. */
public final class SerialWorker {
    private final ThreadPoolExecutor thread;

    /** It begins when it is needed first, in the network of the thread that needs it. */
    public SerialWorker(String name) {
        thread =
                new ThreadPoolExecutor(
                        1,
                        1,
                        0,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().daemon().name(name).factory(),
                        new ThreadPoolExecutor.DiscardPolicy());
    }

    /** A mistake in it goes to the thread's handler, and the next thing is done all the same. */
    public void order(Runnable work) {
        thread.execute(work);
    }

    /** Queues a task at a fixed interval until the end, but never twice at a time. */
    public void repeat(Duration interval, Runnable task) {
        AtomicBoolean queued = new AtomicBoolean();
        Runnable once =
                () -> {
                    queued.set(false);
                    task.run();
                };
        Runnable timer =
                () -> {
                    while (!thread.isShutdown()) {
                        LockSupport.parkNanos(interval.toNanos());
                        if (!queued.getAndSet(true)) {
                            order(once);
                        }
                    }
                };
        Thread.ofPlatform().daemon().name("director-timer").start(timer);
    }

    /** What it comes to. A mistake is the answer, and goes to the thread's handler too. */
    public <T> CompletableFuture<T> ask(Supplier<T> work) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        order(
                () -> {
                    try {
                        answer.complete(work.get());
                    } catch (RuntimeException | Error e) {
                        answer.completeExceptionally(e);
                        throw e;
                    }
                });
        return answer;
    }

    /** Does what it was told before, and waits for that, but not for long. */
    public void end(Duration limit) {
        thread.shutdown();
        try {
            var _ = thread.awaitTermination(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
