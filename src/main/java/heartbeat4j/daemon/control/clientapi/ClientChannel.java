package heartbeat4j.daemon.control.clientapi;

import heartbeat4j.daemon.control.ConnectionSlot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The daemon's connection to one client program. Outgoing messages wait in a bounded queue, so that
 * a client that does not read cannot block the daemon.
 */
public final class ClientChannel implements ConnectionSlot {
  /** At either limit, {@link #send} fails and the caller disconnects the client. */
  static final int MESSAGES_MAX = 1024;

  static final long BYTES_MAX = 4L * 1024 * 1024;

  /** An empty buffer marks the end of the queue. */
  private static final ByteBuffer END = ByteBuffer.allocate(0);

  private final WritableByteChannel channel;
  private final ClientCredentials credentials;
  private final BlockingQueue<ByteBuffer> outgoing = new LinkedBlockingQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final CountDownLatch signOnFinished = new CountDownLatch(1);
  private volatile long lastActive = System.nanoTime();

  ClientChannel(WritableByteChannel channel, ClientCredentials credentials) {
    this.channel = channel;
    this.credentials = credentials;
  }

  ClientCredentials credentials() {
    return credentials;
  }

  @Override
  public int uid() {
    return credentials.uid();
  }

  @Override
  public long lastActiveNanos() {
    return lastActive;
  }

  /** Records that a message was received. */
  void markActive() {
    lastActive = System.nanoTime();
  }

  /** Cancels the sign-on timeout. */
  void cancelSignOnTimeout() {
    signOnFinished.countDown();
  }

  /** Waits until the client has signed on or disconnected; false on timeout. */
  boolean awaitSignOn(Duration timeout) {
    try {
      return signOnFinished.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /** Queues a message without blocking; false if the queue is full. */
  boolean send(byte[] body) {
    ByteBuffer frame = ClientFrames.frame(body);
    if (outgoing.size() >= MESSAGES_MAX || queuedBytes.addAndGet(frame.remaining()) > BYTES_MAX) {
      return false;
    }
    return outgoing.offer(frame);
  }

  /** Disconnects after the queued messages have been written. */
  void closeAfterFlush() {
    outgoing.add(END);
  }

  /** Disconnects at once. */
  void abort() {
    signOnFinished.countDown();
    outgoing.clear();
    outgoing.add(END);
    close();
  }

  /** Writes queued messages until the connection ends. */
  void writeLoop() {
    try (channel) {
      for (ByteBuffer frame = outgoing.take(); frame.hasRemaining(); frame = outgoing.take()) {
        int length = frame.remaining();
        while (frame.hasRemaining()) {
          channel.write(frame);
        }
        queuedBytes.addAndGet(-length);
      }
    } catch (IOException e) {
      // The client has disconnected; the reading thread detects and reports that.
      outgoing.clear();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void close() {
    try {
      channel.close();
    } catch (IOException e) {
      // The connection is unusable either way.
    }
  }
}
