package heartbeat4j.linux.process;

import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Appends script output to the debugfile on its own thread, because that disk may stall. */
public final class DebugLogWriter {
  /** Beyond this many queued bytes, output is dropped and counted. */
  private static final int QUEUED_BYTES_MAX = 4 << 20;

  /** The memory that a queue entry needs besides its text. */
  private static final int ENTRY_BYTES = 200;

  private static final Duration FLUSH_MAX = Duration.ofSeconds(2);

  private static final Executor WRITER =
      Threads.serial("script output writer").withIdleTimeout(Duration.ofMinutes(1));
  private static final Semaphore ROOM = new Semaphore(QUEUED_BYTES_MAX);
  private static final AtomicLong DROPPED_BYTES = new AtomicLong();

  private DebugLogWriter() {}

  /** Never blocks. */
  static void append(Path log, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    if (!ROOM.tryAcquire(bytes.length + ENTRY_BYTES)) {
      DROPPED_BYTES.addAndGet(bytes.length);
      return;
    }
    WRITER.execute(() -> {
      write(log, bytes);
      ROOM.release(bytes.length + ENTRY_BYTES);
      reportDroppedOutput(log);
    });
  }

  /** Waits a short time for the queued output, which ends with that of the last stop scripts. */
  public static void flush() throws InterruptedException {
    if (ROOM.tryAcquire(QUEUED_BYTES_MAX, FLUSH_MAX.toNanos(), TimeUnit.NANOSECONDS)) {
      ROOM.release(QUEUED_BYTES_MAX);
    }
  }

  private static void reportDroppedOutput(Path log) {
    long dropped = DROPPED_BYTES.getAndSet(0);
    if (dropped > 0) {
      String note = "\n[%d bytes of script output were dropped: writing was too slow]\n";
      write(log, note.formatted(dropped).getBytes(StandardCharsets.UTF_8));
    }
  }

  private static void write(Path log, byte[] bytes) {
    try (FileChannel channel =
        FileChannel.open(
            log,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")))) {
      ByteBuffer buffer = ByteBuffer.wrap(bytes);
      while (buffer.hasRemaining()) {
        channel.write(buffer);
      }
    } catch (IOException _) {
      // The journal reports a full disk or a wrong path in ha.cf.
    }
  }
}
