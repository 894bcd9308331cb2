package heartbeat4j.daemon.replication;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.linux.state.ReplicationFile;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.linux.threads.WorkerPool;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.replication.model.ReplicationEvent;
import heartbeat4j.protocol.replication.model.StoredCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Reads and writes one database's stored copy on a thread of its own, and delivers the results on
 * the event loop.
 *
 * <p>A file that cannot be read is never replaced. The rules then get a blank copy whose writes all
 * fail, so that this member does not vote but can still query and stop its server.
 */
final class CopyStore {
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  /**
   * The initial state of the rules.
   *
   * @param proposer a random number; it is drawn here because the first one may block
   * @param retired an earlier copy has been retired
   */
  record Loaded(StoredCopy copy, long proposer, boolean retired) {}

  private final ReplicationHost host;
  private final ReplicationFile file;
  private final WorkerPool thread = Threads.serial("replication record").prestarted();

  /** Set if the file could not be loaded; never cleared. Used on the store's thread. */
  private boolean unreadable;

  /** Set by a write that fails, and cleared by one that succeeds. Used on the store's thread. */
  private boolean failing;

  private volatile boolean readableAgain;

  CopyStore(ReplicationHost host, String database) {
    this.host = host;
    this.file = new ReplicationFile(host.stateDirectory(), database);
  }

  /** Waits for the retirement of the previous runner's copy, which would rename this one. */
  void load(CompletableFuture<Void> retirement, Consumer<Loaded> whenDone) {
    thread.execute(() -> {
      retirement.join();
      SecureRandom random = new SecureRandom();
      StoredCopy copy = readOrReport().orElse(StoredCopy.blank(random.nextLong()));
      Loaded loaded = new Loaded(copy, random.nextLong(), Files.exists(file.retiredPath()));
      host.post(() -> whenDone.accept(loaded));
    });
  }

  private Optional<StoredCopy> readOrReport() {
    try {
      return file.read(this::logError);
    } catch (IOException | RuntimeException e) {
      unreadable = true;
      host.post(this::scheduleRetry);
      logError(
          "cannot read %s: %s; this member does not vote on the database's primary until it can"
              .formatted(file.path(), describe(e)));
      return Optional.empty();
    }
  }

  void store(StoredCopy copy, Consumer<ReplicationEvent> whenDone) {
    thread.execute(() -> {
      boolean durable = !unreadable && write(copy);
      host.post(() -> whenDone.accept(new ReplicationEvent.StoreFinished(durable)));
    });
  }

  private boolean write(StoredCopy copy) {
    try {
      file.write(copy);
      failing = false;
    } catch (IOException | RuntimeException e) {
      if (!failing) {
        logError(
            DurableFile.describeFailure(
                file.path(), e instanceof IOException it ? it : new IOException(e)));
      }
      failing = true;
    }
    return !failing;
  }

  private void scheduleRetry() {
    host.schedule(RETRY_INTERVAL, () -> thread.execute(this::retryRead));
  }

  private void retryRead() {
    try {
      var _ = file.read(this::logError);
      readableAgain = true;
    } catch (IOException | RuntimeException _) {
      host.post(this::scheduleRetry);
    }
  }

  /** Whether the rules should begin again, because the file that they lack can now be loaded. */
  boolean isReadableAgain() {
    return readableAgain;
  }

  private void logError(String text) {
    host.log(new Notice(Notice.Level.ERROR, text, ""));
  }

  /** No write may follow. */
  CompletableFuture<Void> retire() {
    return CompletableFuture.runAsync(() -> retire(host, file), thread);
  }

  /** It blocks. A failure is repeated at the next start of the daemon. */
  static void retire(ReplicationHost host, ReplicationFile file) {
    try {
      if (file.retire()) {
        host.log(
            new Notice(
                Notice.Level.WARN,
                "retired the replication record to " + file.retiredPath(),
                "haresources no longer has its database, so nothing starts that server; see \"End"
                    + " replication\" in the manual"));
      }
    } catch (IOException | RuntimeException e) {
      String text = "cannot retire %s: %s; delete it before its database returns to haresources";
      host.log(new Notice(Notice.Level.ERROR, text.formatted(file.path(), describe(e)), ""));
    }
  }

  private static String describe(Exception failure) {
    return failure instanceof IOException it ? DurableFile.describeCause(it) : failure.toString();
  }

  void close() {
    thread.shutdown();
  }
}
