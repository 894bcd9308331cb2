package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.ServerCheck;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The health check process: runs the checks that the daemon writes to its standard input, and exits
 * when that pipe closes, however the daemon has ended.
 */
public final class HealthCheckMain {
  private static final Duration TICK = Duration.ofMillis(250);
  private static final int TICKS_PER_ALIVE = 4;

  /**
   * The interval at which an oversized heap is shrunk. Large responses grow the heap, and only a
   * full collection returns that memory to the system.
   */
  private static final int TICKS_PER_SHRINK = 240;

  private static final long HEAP_BYTES_IDLE = 64L << 20;

  /** A longer gap between two ticks means that this process did not run. */
  private static final Duration STALL = Duration.ofMillis(750);

  private final DataOutputStream out =
      new DataOutputStream(new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)));

  private final List<Long> classPathAtStart = classPathModifiedTimes();

  private final ProbeRunner probes =
      new ProbeRunner(
          (line, _, _) -> {
            throw new IllegalArgumentException("only the daemon runs " + line);
          },
          ProbeRunner.THREADS_MAX,
          InetAddress::getAllByName,
          this::onLinkageError);

  private long lastTick = System.nanoTime();
  private long stalls;
  private long ticks;

  private HealthCheckMain() {}

  /** Ignores its arguments, among which a daemon of 4.5.0 passes {@code --causes}. */
  public static void main(String[] arguments) {
    // Library output must not corrupt the protocol on standard output.
    System.setOut(System.err);
    LenientTls.install();
    try {
      new HealthCheckMain().serveRequests();
    } catch (IOException _) {
      Runtime.getRuntime().halt(0);
    }
  }

  /** Exits if an upgrade has replaced libraries, so that no server is taken out because of it. */
  private void onLinkageError(LinkageError error) {
    if (!classPathModifiedTimes().equals(classPathAtStart)) {
      System.err.println("after an upgrade, run ha restart: " + error);
      Runtime.getRuntime().halt(1);
    }
  }

  /** When each file was modified; 0 if it is missing. */
  private static List<Long> classPathModifiedTimes() {
    return Stream.of(System.getProperty("java.class.path").split(":"))
        .map(entry -> new File(entry).lastModified())
        .toList();
  }

  private void serveRequests() throws IOException {
    out.writeInt(CheckProtocol.GREETING);
    out.flush();
    probes.scheduleRepeating(TICK, this::tick);
    DataInputStream in = new DataInputStream(new BufferedInputStream(System.in));
    while (true) {
      runCheck(in.readLong(), CheckProtocol.readCheck(in));
    }
  }

  /** A failure during a stall of this process says nothing about the server: it is repeated. */
  private void runCheck(long id, ServerCheck check) {
    long before = updateStallCount();
    probes.run(
        check,
        result -> {
          if (result.healthy() || updateStallCount() == before) {
            sendResult(id, result);
          } else {
            probes.run(check, second -> sendResult(id, second));
          }
        });
  }

  private synchronized long updateStallCount() {
    long now = System.nanoTime();
    if (now - lastTick > STALL.toNanos()) {
      stalls++;
    }
    lastTick = now;
    return stalls;
  }

  private void tick() {
    updateStallCount();
    if (++ticks % TICKS_PER_ALIVE == 0) {
      sendOrHalt(() -> out.writeLong(CheckProtocol.ALIVE));
    }
    if (ticks % TICKS_PER_SHRINK == 0 && Runtime.getRuntime().totalMemory() > HEAP_BYTES_IDLE) {
      System.gc();
    }
  }

  private void sendResult(long id, CheckResult result) {
    sendOrHalt(() -> {
      out.writeLong(id);
      CheckProtocol.write(out, result);
    });
  }

  private void sendOrHalt(Message message) {
    synchronized (out) {
      try {
        message.write();
        out.flush();
      } catch (IOException _) {
        Runtime.getRuntime().halt(0);
      }
    }
  }

  @FunctionalInterface
  private interface Message {
    void write() throws IOException;
  }
}
