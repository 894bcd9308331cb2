package heartbeat4j.balancer.probe;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Semaphore;

/**
 * The memory and CPU time of one health check. Every check may use a little; for more it waits for
 * a slot that all checks of the process share. That wait is not the server's fault, so it does not
 * count towards the timeout.
 */
final class CheckBudget implements AutoCloseable {
  /** Slots are taken in this order, so that no two checks wait for each other. */
  enum Slot {
    /** A buffer of up to 2 MiB. */
    MEDIUM(24),
    /** A buffer of up to 16 MiB. */
    LARGE(2),
    /** A thread with a deep stack. */
    STACK(1),
    /** A CPU for searching one block: hundreds at a time would all miss their deadlines. */
    CPU(Runtime.getRuntime().availableProcessors());

    @SuppressWarnings("ImmutableEnumChecker") // The limit is one for the whole process.
    private final Semaphore free;

    Slot(int count) {
      free = new Semaphore(count, true);
    }
  }

  /**
   * A check may read this much without a buffer slot. The limit is low, because a protocol library
   * keeps what it reads in objects several times as large.
   */
  private static final int PARSED_BYTES_FREE = 48 << 10;

  private static final int PARSED_BYTES_MEDIUM = 256 << 10;

  /** The check fails beyond this. */
  private static final int PARSED_BYTES_MAX = 2 << 20;

  private final Set<Slot> held = EnumSet.noneOf(Slot.class);
  private int parsedBytes;
  private long waitedNanos;
  private long waitStart;
  private boolean waiting;
  private boolean closed;

  /** Waits for the slot, unless this check has it already. */
  void acquireSlot(Slot slot) throws InterruptedIOException {
    // To queue for a CPU that is free would cost a thread switch for each block.
    acquireSlot(slot, slot == Slot.CPU);
  }

  /** Lets the checks that wait for a CPU go first. An interrupt stays pending. */
  void yieldCpu() {
    releaseSlot(Slot.CPU);
    try {
      acquireSlot(Slot.CPU, false);
    } catch (InterruptedIOException _) {
      // The search ends at its next character.
    }
  }

  private void acquireSlot(Slot slot, boolean skipQueue) throws InterruptedIOException {
    synchronized (this) {
      if (held.contains(slot)) {
        return;
      }
      waiting = true;
      waitStart = System.nanoTime();
    }
    try {
      if (!skipQueue || !slot.free.tryAcquire()) {
        slot.free.acquire();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("no answer");
    }
    synchronized (this) {
      waitedNanos = waitedNanos();
      waiting = false;
      if (closed || !held.add(slot)) {
        slot.free.release();
      }
    }
  }

  synchronized void releaseSlot(Slot slot) {
    if (held.remove(slot)) {
      slot.free.release();
    }
  }

  synchronized boolean isWaitingForSlot() {
    return waiting;
  }

  synchronized long waitedNanos() {
    return waitedNanos + (waiting ? System.nanoTime() - waitStart : 0);
  }

  /** Charges all that is read from the stream, until {@link #resetParsedBytes}. */
  InputStream meteredStream(InputStream stream) {
    return new FilterInputStream(stream) {
      @Override
      public int read() throws IOException {
        chargeParsedBytes(1);
        return in.read();
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = in.read(bytes, offset, length);
        chargeParsedBytes(Math.max(0, count));
        return count;
      }
    };
  }

  private void chargeParsedBytes(int bytes) throws IOException {
    int total;
    synchronized (this) {
      parsedBytes += bytes;
      total = parsedBytes;
    }
    if (total > PARSED_BYTES_MAX) {
      throw new IOException("the response is longer than " + (PARSED_BYTES_MAX >> 20) + " MiB");
    }
    if (total > PARSED_BYTES_FREE) {
      acquireSlot(Slot.MEDIUM);
    }
    if (total > PARSED_BYTES_MEDIUM) {
      acquireSlot(Slot.LARGE);
    }
  }

  /** The library has passed on what it has read, and does not keep it. */
  synchronized void resetParsedBytes() {
    parsedBytes = 0;
  }

  @Override
  public synchronized void close() {
    closed = true;
    held.forEach(slot -> slot.free.release());
    held.clear();
  }
}
