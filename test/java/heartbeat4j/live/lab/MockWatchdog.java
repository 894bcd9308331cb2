package heartbeat4j.live.lab;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A watchdog device for one lab host, made of a named pipe. As in Linux, each write and a close
 * without the magic character restart the timer. It stops while the host is off.
 */
public final class MockWatchdog implements AutoCloseable {
  public static final String DEVICE = "/etc/ha.d/watchdog";

  /** For ha.cf. */
  public static final String LINES = "watchdog " + DEVICE + "\nself_fence watchdog";

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final LabHost host;
  private final Consumer<LabHost> reset;
  private final StringBuilder digits = new StringBuilder();
  private volatile boolean closed;
  private int timeoutSeconds = 60;
  private int lastByte = -1;
  private boolean running;
  private boolean disarmed;
  private long fedAt;
  private int feeds;

  private MockWatchdog(LabHost host, Consumer<LabHost> reset) {
    this.host = host;
    this.reset = reset;
  }

  /** Creates the device on a running host; {@code reset} runs on the timer's thread. */
  public static MockWatchdog install(Lab lab, LabHost host, Consumer<LabHost> reset) {
    host.run("mkfifo", "-m", "666", DEVICE).mustSucceed();
    InputStream pipe = open(lab.directory().resolve(host.name()).resolve("ha.d/watchdog"));
    MockWatchdog watchdog = new MockWatchdog(host, reset);
    Thread.ofPlatform().daemon().start(() -> watchdog.read(pipe));
    Thread.ofPlatform().daemon().start(watchdog::runTimer);
    return watchdog;
  }

  private static InputStream open(Path pipe) {
    // Opening a pipe for reading blocks unless it has a writer.
    try (var _ = new RandomAccessFile(pipe.toFile(), "rw")) {
      return new FileInputStream(pipe.toFile());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void read(InputStream pipe) {
    try (pipe) {
      while (!closed) {
        int next = pipe.read();
        onByte(next);
        if (next < 0) {
          LockSupport.parkNanos(POLL_NANOS);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Takes a byte, or -1 while no daemon has the device open. */
  private synchronized void onByte(int next) {
    if (Character.isDigit(next)) {
      digits.append((char) next);
    } else if (next == '\n') {
      timeoutSeconds = Integer.parseInt(digits.toString());
      digits.setLength(0);
    }
    if (next >= 0 || lastByte >= 0) {
      running = next >= 0 || (running && lastByte != 'V');
      disarmed = next < 0 && lastByte == 'V';
      fedAt = System.nanoTime();
    }
    feeds += next == 0 ? 1 : 0;
    lastByte = next;
  }

  private void runTimer() {
    while (!closed) {
      if (host.power().equals("off")) {
        powerCut();
      } else if (consumeExpiry()) {
        reset.accept(host);
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private synchronized boolean consumeExpiry() {
    boolean due = running && System.nanoTime() - fedAt >= TimeUnit.SECONDS.toNanos(timeoutSeconds);
    running &= !due;
    return due;
  }

  /** Stops the timer. Needed only when the host is switched on again at once. */
  synchronized void powerCut() {
    running = false;
  }

  /** Stops the timer until the next write, as when a BMC restarts. */
  public void loseTimer() {
    powerCut();
  }

  public void awaitFeeds(Lab lab, int count) {
    int before = feedCount();
    lab.await("the watchdog is fed", () -> feedCount() >= before + count);
  }

  private synchronized int feedCount() {
    return feeds;
  }

  /** Whether the device was closed after the magic character. */
  public synchronized boolean isDisarmed() {
    return disarmed;
  }

  public synchronized boolean isRunning() {
    return running;
  }

  @Override
  public void close() {
    closed = true;
  }
}
