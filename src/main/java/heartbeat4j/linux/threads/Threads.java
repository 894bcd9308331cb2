package heartbeat4j.linux.threads;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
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

  /** The postponed starts. A retry is scheduled whenever it is not empty. */
  private static final Queue<BooleanSupplier> POSTPONED = new ArrayDeque<>();

  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

  private static final AtomicLong NEXT_WARNING_NANOS = new AtomicLong(System.nanoTime());

  private static volatile Consumer<String> warnings = _ -> {};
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
    if (!tryStart(thread)) {
      postpone(() -> attemptStart(thread));
    }
  }

  /** Runs the work on a new thread; if the result is empty, the work never runs. */
  public static Optional<Thread> tryStart(String name, Runnable work) {
    Thread thread = unstarted(name, work);
    return tryStart(thread) ? Optional.of(thread) : Optional.empty();
  }

  /** Starts a thread from {@link #unstarted}; returns false if the host refuses it. */
  public static boolean tryStart(Thread thread) {
    boolean started = attemptStart(thread);
    if (!started) {
      reportShortage(thread.getName());
    }
    return started;
  }

  private static boolean attemptStart(Thread thread) {
    try {
      requireAllowed(thread).start();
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

  /** Replaces {@link Thread#isAlive}, which is false for a postponed thread. */
  public static boolean hasEnded(Thread thread) {
    return thread.getState() == Thread.State.TERMINATED;
  }

  /** Waits up to the limit, also for a postponed thread; returns whether it has ended. */
  public static boolean join(Thread thread, Duration limit) throws InterruptedException {
    long start = System.nanoTime();
    Duration left = limit;
    while (thread.getState() == Thread.State.NEW) {
      if (!left.isPositive()) {
        return false;
      }
      Thread.sleep(left.compareTo(RETRY) < 0 ? left : RETRY);
      left = limit.minusNanos(System.nanoTime() - start);
    }
    return thread.join(left);
  }

  /**
   * Runs the tasks in parallel and returns when they have ended, or on an interrupt. The calling
   * thread takes part, so they also run if no other can be started.
   */
  public static void runAll(String name, int threadsMax, List<Runnable> tasks) {
    Queue<Runnable> waiting = new ConcurrentLinkedQueue<>(tasks);
    Runnable worker =
        () -> {
          for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
            runAndReport(task);
          }
        };
    List<Thread> others = new ArrayList<>();
    for (int i = 1; i < Math.min(threadsMax, tasks.size()); i++) {
      tryStart(name, worker).ifPresent(others::add);
    }
    worker.run();
    try {
      for (Thread other : others) {
        other.join();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Tests whether this many more threads can run at the same time. */
  // Synchronized, because the threads of one call could make another call see a shortage.
  public static synchronized boolean areAvailable(int count) {
    Semaphore end = new Semaphore(0);
    int started = 0;
    while (started < count && tryStart("reserve", end::acquireUninterruptibly).isPresent()) {
      started++;
    }
    end.release(started);
    return started == count;
  }

  /**
   * Wraps the loop of a permanent thread. If it throws, the exception is reported and the loop runs
   * again, until it returns or the thread is interrupted.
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

  /** Runs tasks on up to this many threads, which end when they have been idle for that long. */
  public static CachedPool cachedPool(String name, int threadsMax, Duration idleTimeout) {
    return new CachedPool(name, threadsMax, idleTimeout);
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

  /** Sets the receiver of a log line about a shortage, once a minute; it must not block. */
  public static void setWarningListener(Consumer<String> listener) {
    warnings = listener;
  }

  static void reportShortage(String name) {
    long now = System.nanoTime();
    long next = NEXT_WARNING_NANOS.get();
    if (now - next >= 0
        && NEXT_WARNING_NANOS.compareAndSet(next, now + WARNING_INTERVAL.toNanos())) {
      warnings.accept(
          ("cannot start the thread \"%s\": the host is short of tasks or memory;"
                  + " check TasksMax, ulimit -u and kernel.pid_max")
              .formatted(name));
    }
  }

  /** For tests: threads with these names cannot be started. */
  static void refuse(Predicate<String> names) {
    refusedNames = names;
  }

  /** Fails as {@link Thread#start} would, if a test refuses the thread. */
  static Thread requireAllowed(Thread thread) {
    if (refusedNames.test(thread.getName())) {
      throw new OutOfMemoryError("unable to create native thread");
    }
    return thread;
  }

  /** Repeats the attempt on the timer thread until it returns true. */
  static void postpone(BooleanSupplier attempt) {
    synchronized (POSTPONED) {
      if (POSTPONED.isEmpty()) {
        runAfter(RETRY, Threads::retryPostponed);
      }
      POSTPONED.add(attempt);
    }
  }

  private static void retryPostponed() {
    synchronized (POSTPONED) {
      while (!POSTPONED.isEmpty() && POSTPONED.element().getAsBoolean()) {
        POSTPONED.remove();
      }
      if (!POSTPONED.isEmpty()) {
        // A pool that needs many threads must not hold up the others.
        POSTPONED.add(POSTPONED.remove());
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
