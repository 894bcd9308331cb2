package heartbeat4j.daemon.control;

import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Durations;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Listens on the control socket: a thread for each client, and one that disconnects the idle ones.
 */
public final class ControlServer implements AutoCloseable {
  private static final Duration OTHER_DAEMON_TIMEOUT = Duration.ofSeconds(2);

  /** At shutdown, how long to wait for a pending response to be written to a client. */
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(1);

  private final UnixListener listener;
  private final ControlHandler handler;
  private final ControlLimits limits;
  private final ControlAccess access;
  private final PeerUser uidReader;
  private final ResponseQuota quota = new ResponseQuota();
  private final Set<ControlSession> sessions = ConcurrentHashMap.newKeySet();

  private ControlServer(
      UnixListener listener,
      ControlHandler handler,
      ControlLimits limits,
      ControlAccess access,
      PeerUser uidReader) {
    this.listener = listener;
    this.handler = handler;
    this.limits = limits;
    this.access = access;
    this.uidReader = uidReader;
  }

  /** Opens the socket, replacing a stale socket file, and starts serving. */
  public static OpenResult<ControlServer> open(
      Path path, ControlHandler handler, PeerUser uidReader) {
    return open(path, handler, ControlLimits.DEFAULT, ControlAccess.standard(), uidReader);
  }

  static OpenResult<ControlServer> open(
      Path path,
      ControlHandler handler,
      ControlLimits limits,
      ControlAccess access,
      PeerUser uidReader) {
    try {
      createSocketDirectory(path);
      if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
        switch (ControlClient.send(path, new ControlRequest.Ping(), OTHER_DAEMON_TIMEOUT)) {
          case ControlResult.NotRunning _ -> Files.delete(path);
          case ControlResult.Answered _, ControlResult.Unanswered _ -> {
            return new OpenResult.Failed<>(
                "another heartbeat listens on " + path + "; stop it first (heartbeat -k)");
          }
        }
      }
      // Everybody may connect; ControlAccess decides on each request.
      UnixListener listener = UnixListener.bind(path, "rw-rw-rw-");
      ControlServer server = new ControlServer(listener, handler, limits, access, uidReader);
      server.start();
      return new OpenResult.Ready<>(server);
    } catch (IOException | UnsupportedOperationException e) {
      return new OpenResult.Failed<>(
          "cannot open control socket "
              + path
              + ": "
              + IoErrorText.of(e)
              + "; check the directory and its permissions, or set HA_RUN_DIR");
    }
  }

  /** Uses mode 0755, so that unprivileged users can query the status. */
  private static void createSocketDirectory(Path path) throws IOException {
    Path directory = path.toAbsolutePath().getParent();
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  private void start() {
    listener.start("control accept", this::onClientConnected);
    Threads.start("control idle", Threads.restarting(this::disconnectIdleClients));
  }

  private void onClientConnected(SocketChannel client) throws IOException {
    int uid;
    try {
      uid = uidReader.uidOf(client);
    } catch (IOException e) {
      client.close(); // The client has already disconnected.
      return;
    }
    if (sessions.size() >= limits.clientsMax()) {
      ConnectionSlot.selectForEviction(sessions).ifPresent(this::evict);
    }
    ControlSession session =
        new ControlSession(client, uid, handler, limits, access, quota, sessions::remove);
    sessions.add(session);
    boolean full = sessions.size() > limits.clientsMax();
    Runnable work = full ? session::rejectOverClientLimit : session::serve;
    if (Threads.tryStart("control client", work).isEmpty()) {
      evict(session);
    }
  }

  private void evict(ControlSession session) {
    sessions.remove(session);
    session.close();
  }

  private void disconnectIdleClients() {
    Duration interval = Durations.divide(limits.initialIdleTimeout(), 4);
    while (listener.isOpen()) {
      UnixListener.sleep(interval);
      sessions.forEach(ControlSession::closeIfIdle);
    }
  }

  /** Removes the socket file, sends pending responses and disconnects all clients. */
  @Override
  public void close() throws IOException {
    listener.close();
    sessions.forEach(session -> session.flushAndClose(FLUSH_TIMEOUT));
  }
}
