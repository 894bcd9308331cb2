package heartbeat4j.daemon.control;

import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;

/** A listening Unix socket with one thread that accepts clients and passes them on. */
public final class UnixListener implements AutoCloseable {
  /** The listen backlog; further clients block in connect. */
  private static final int BACKLOG = 64;

  /** Avoids a busy loop after a failed accept, such as with too many open files. */
  private static final Duration ACCEPT_RETRY = Duration.ofMillis(200);

  private final Path path;
  private final ServerSocketChannel channel;

  private UnixListener(Path path, ServerSocketChannel channel) {
    this.path = path;
    this.channel = channel;
  }

  /** Takes ownership of an accepted connection; called on the accepting thread. */
  @FunctionalInterface
  public interface Clients {
    void onConnected(SocketChannel client) throws IOException;
  }

  /**
   * Creates the socket file and binds to it.
   *
   * @param permissions who may connect, such as "rw-rw-rw-"
   */
  public static UnixListener bind(Path path, String permissions) throws IOException {
    ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      channel.bind(UnixDomainSocketAddress.of(path), BACKLOG);
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
      return new UnixListener(path, channel);
    } catch (IOException | UnsupportedOperationException e) {
      channel.close();
      throw e;
    }
  }

  public void start(String threadName, Clients clients) {
    Threads.start(threadName, Threads.restarting(() -> acceptLoop(clients)));
  }

  private void acceptLoop(Clients clients) {
    while (channel.isOpen()) {
      try {
        clients.onConnected(channel.accept());
      } catch (IOException e) {
        sleep(ACCEPT_RETRY);
      }
    }
  }

  boolean isOpen() {
    return channel.isOpen();
  }

  /** Sleeps on a socket thread; only the JVM interrupts these threads. */
  static void sleep(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops accepting clients and removes the socket file. */
  @Override
  public void close() throws IOException {
    channel.close();
    Files.deleteIfExists(path);
  }
}
