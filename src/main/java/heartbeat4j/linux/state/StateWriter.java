package heartbeat4j.linux.state;

import heartbeat4j.protocol.model.Moment;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Runs the writes of one state file, and repeats a failed one so that the next daemon does not read
 * stale records.
 */
final class StateWriter {
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  /** Writes the current state. */
  interface Write {
    void run() throws IOException;
  }

  private final Executor executor;
  private final Write write;
  private final Consumer<IOException> errors;

  /** Set by a write that fails, and cleared by one that succeeds. */
  private volatile boolean failed;

  /** Set until a queued write begins. It writes the newest state, so one is enough. */
  private final AtomicBoolean queued = new AtomicBoolean();

  private Moment retryAt = Moment.LONG_AGO;

  /** Only the first of a series of failures is passed to {@code errors}. */
  StateWriter(Executor executor, Write write, Consumer<IOException> errors) {
    this.executor = executor;
    this.write = write;
    this.errors = errors;
  }

  void writeAsync() {
    if (!queued.getAndSet(true)) {
      executor.execute(() -> {
        queued.set(false);
        writeNow();
      });
    }
  }

  synchronized void writeNow() {
    try {
      write.run();
      failed = false;
    } catch (IOException e) {
      if (!failed) {
        errors.accept(e);
      }
      failed = true;
    }
  }

  void retryIfFailed(Moment now) {
    if (failed && now.hasReached(retryAt)) {
      retryAt = now.plus(RETRY_INTERVAL);
      writeAsync();
    }
  }
}
