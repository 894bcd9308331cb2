package heartbeat4j.linux.threads;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** The executor of {@link Threads#scheduler}. */
final class Scheduler extends ScheduledThreadPoolExecutor {
  private Scheduler(WorkerStarter starter) {
    super(1, starter, new DiscardPolicy());
    setRemoveOnCancelPolicy(true);
    setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  static Scheduler start(ThreadFactory threads) {
    WorkerStarter starter = new WorkerStarter(threads);
    Scheduler scheduler = new Scheduler(starter);
    starter.addWorker(scheduler);
    return scheduler;
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    return super.schedule(reporting(task), delay, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable task, long initialDelay, long period, TimeUnit unit) {
    return super.scheduleAtFixedRate(reporting(task), initialDelay, period, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, long initialDelay, long delay, TimeUnit unit) {
    return super.scheduleWithFixedDelay(reporting(task), initialDelay, delay, unit);
  }

  private static Runnable reporting(Runnable task) {
    return () -> Threads.runAndReport(task);
  }
}
