package heartbeat4j.linux.link;

import heartbeat4j.linux.threads.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongSupplier;

/**
 * Sends and receives packets over one serial line, and reopens its device after a failure. The
 * sender thread writes no faster than the baud rate, so packets wait in a {@link SerialQueue},
 * where they can expire, rather than in the driver.
 */
public final class SerialLink {
  /** The open device; the JDK lacks the necessary system calls. */
  public interface Port extends Closeable {
    /** Returns no bytes after the timeout. */
    byte[] read(int timeoutMillis) throws IOException;

    /** Does not block; returns false if the device has no room. */
    boolean writeAtBaudRate(byte[] bytes) throws IOException;
  }

  /** The daemon's side of the link; called on the link's threads. */
  public interface Owner {
    void onThreadStart();

    Port open() throws IOException;

    /** Converts a packet body to the signed classic form; empty if it has none. */
    Optional<byte[]> encodeSigned(byte[] body);

    /**
     * The longest time that a packet may wait in the queue. It also limits the transmission time of
     * packets other than heartbeats.
     */
    Duration packetDelayMax();

    void onPacket(byte[] packet);

    void onOpened();

    void onFailed(LinkFailure failure);
  }

  /** Ten bits per byte, and 2% for the tolerance of the port's clock. */
  private static final long BYTE_NANOS_AT_ONE_BAUD = 10_200_000_000L;

  private static final int WRITE_BYTES_MAX = 512;
  private static final int READ_MILLIS = 250;

  /** How long close waits for each thread; packets that are still queued then are lost. */
  private static final long CLOSE_MILLIS_MAX = 2_000;

  private final int baud;
  private final Owner owner;
  private final LinkCounters counters = new LinkCounters();
  private final LinkStateTracker stateTracker;
  private final SerialQueue queue;
  private final CountDownLatch firstAttempt = new CountDownLatch(1);
  private final Thread receiver;
  private final Thread sender;
  private volatile Optional<Port> port = Optional.empty();

  public SerialLink(String device, int baud, Owner owner, LongSupplier clock) {
    this.baud = baud;
    this.owner = owner;
    stateTracker = new LinkStateTracker(owner::onOpened, owner::onFailed);
    queue = new SerialQueue(clock, counters.dropped::increment);
    receiver =
        Threads.unstarted("receive " + device, Threads.restarting(this::receiveAndReopenOnFailure));
    sender = Threads.unstarted("send " + device, Threads.restarting(this::runSendLoop));
  }

  /** Opens the device in the background. */
  public void start() {
    Threads.start(receiver);
    Threads.start(sender);
  }

  /** Does not block. The array must not be modified afterwards. */
  public void send(SerialQueue.Kind kind, byte[] body) {
    queue.add(kind, body, owner.packetDelayMax());
  }

  public LinkCounts packetCounts() {
    return counters.snapshot();
  }

  /** Sends the queued messages and closes the device. */
  public void close() {
    queue.beginDrain();
    try {
      sender.join(CLOSE_MILLIS_MAX);
      sender.interrupt();
      receiver.interrupt();
      receiver.join(CLOSE_MILLIS_MAX);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void receiveAndReopenOnFailure() {
    owner.onThreadStart();
    BackOff backOff = new BackOff();
    try {
      while (true) {
        try (Port opened = owner.open()) {
          port = Optional.of(opened);
          firstAttempt.countDown();
          runReceiveLoop(opened);
        } catch (IOException | RuntimeException e) {
          // Catch everything: if this thread died, the link would never recover.
          port = Optional.empty();
          firstAttempt.countDown();
          stateTracker.recordMonitorResult(Optional.of(LinkFailures.fromSerialPortError(e)));
        }
        Thread.sleep(backOff.nextDelay());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void runReceiveLoop(Port from) throws IOException, InterruptedException {
    SerialFramer framer = new SerialFramer();
    while (true) {
      byte[] bytes = from.read(READ_MILLIS);
      stateTracker.recordMonitorResult(Optional.empty());
      for (byte[] packet : framer.appendAndExtractPackets(bytes)) {
        counters.received.increment();
        owner.onPacket(packet);
      }
      // A virtual port ignores the baud rate; its noise must not occupy a realtime thread.
      Thread.sleep(10);
    }
  }

  private void runSendLoop() {
    owner.onThreadStart();
    try {
      firstAttempt.await();
      for (var next = queue.take(); next.isPresent(); next = queue.take()) {
        SerialQueue.Entry entry = next.get();
        Optional<Port> openPort = port;
        Optional<byte[]> packet =
            owner.encodeSigned(entry.body()).filter(it -> fitsDelayLimit(entry.kind(), it));
        if (openPort.isEmpty() || packet.isEmpty()) {
          counters.dropped.increment();
        } else if (writeAtBaudRate(packet.get(), openPort.get())) {
          counters.sent.increment();
        } else {
          counters.sendErrors.increment();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean fitsDelayLimit(SerialQueue.Kind kind, byte[] packet) {
    return kind == SerialQueue.Kind.HEARTBEAT
        || transmissionTime(packet).compareTo(owner.packetDelayMax()) <= 0;
  }

  private boolean writeAtBaudRate(byte[] packet, Port openPort) throws InterruptedException {
    try {
      for (int at = 0; at < packet.length; at += WRITE_BYTES_MAX) {
        byte[] part = Arrays.copyOfRange(packet, at, Math.min(packet.length, at + WRITE_BYTES_MAX));
        if (!openPort.writeAtBaudRate(part)) {
          return false;
        }
        Thread.sleep(transmissionTime(part));
      }
      return true;
    } catch (IOException _) {
      // The receiver reports a failed device, and reopens it.
      return false;
    }
  }

  private Duration transmissionTime(byte[] bytes) {
    return Duration.ofNanos(bytes.length * BYTE_NANOS_AT_ONE_BAUD / baud);
  }
}
