package heartbeat4j.daemon.control.clientapi;

import heartbeat4j.daemon.control.ConnectionSlot;
import heartbeat4j.daemon.control.IoErrorText;
import heartbeat4j.daemon.control.OpenResult;
import heartbeat4j.daemon.control.UnixListener;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.wire.Decoded;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Listens on Heartbeat's client API socket, and splits each client's bytes into messages. Any user
 * may connect; authorization happens at sign-on.
 */
public final class ClientSocket implements AutoCloseable {
  /** When reached, a new client evicts another, which is logged: see {@link ConnectionSlot}. */
  static final int CLIENTS_MAX = 128;

  /** A client must sign on within this time, so that idle connections cannot block others. */
  static final Duration SIGN_ON_TIMEOUT = Duration.ofSeconds(10);

  private final UnixListener listener;
  private final ClientListener clientListener;
  private final ClientCredentials.Reader credentials;
  private final Duration signOnTimeout;
  private final Set<ClientChannel> connections = ConcurrentHashMap.newKeySet();

  private ClientSocket(
      UnixListener listener,
      ClientListener clientListener,
      ClientCredentials.Reader credentials,
      Duration signOnTimeout) {
    this.listener = listener;
    this.clientListener = clientListener;
    this.credentials = credentials;
    this.signOnTimeout = signOnTimeout;
  }

  /** Opens the socket; the file of a dead daemon is replaced. */
  public static OpenResult<ClientSocket> open(
      Path path, ClientListener clientListener, ClientCredentials.Reader credentials) {
    return open(path, clientListener, credentials, SIGN_ON_TIMEOUT);
  }

  static OpenResult<ClientSocket> open(
      Path path,
      ClientListener clientListener,
      ClientCredentials.Reader credentials,
      Duration signOnTimeout) {
    try {
      Files.createDirectories(path.toAbsolutePath().getParent());
      Files.deleteIfExists(path);
      UnixListener listener = UnixListener.bind(path, "rwxrwxrwx");
      ClientSocket socket = new ClientSocket(listener, clientListener, credentials, signOnTimeout);
      listener.start("client accept", socket::onClientConnected);
      return new OpenResult.Ready<>(socket);
    } catch (IOException | UnsupportedOperationException e) {
      return new OpenResult.Failed<>(
          "cannot open client socket "
              + path
              + ": "
              + IoErrorText.of(e)
              + "; cl_status and other client programs will not work");
    }
  }

  /** Connects a command that runs inside the daemon; it is authorized like any other client. */
  public ClientConnection.SignOn signOn(ClientCredentials program) throws IOException {
    InProcessChannel.Ends ends = InProcessChannel.open();
    if (tryEnsureFreeSlot()) {
      startClientThreads(ends.server(), program);
    } else {
      ends.server().close();
    }
    return ClientConnection.signOn(ends.client(), program);
  }

  private void onClientConnected(SocketChannel channel) throws IOException {
    if (!tryEnsureFreeSlot()) {
      channel.close();
      return;
    }
    try {
      startClientThreads(channel, credentials.of(channel));
    } catch (IOException e) {
      channel.close();
      clientListener.warn("a client program was disconnected: " + IoErrorText.of(e));
    }
  }

  private boolean tryEnsureFreeSlot() {
    if (connections.size() < CLIENTS_MAX) {
      return true;
    }
    Optional<ClientChannel> evicted = ConnectionSlot.selectForEviction(connections);
    clientListener.warn("more than " + CLIENTS_MAX + " client programs: one was disconnected");
    evicted.ifPresent(clientChannel -> {
      connections.remove(clientChannel);
      clientChannel.abort();
    });
    return evicted.isPresent();
  }

  private void startClientThreads(ByteChannel channel, ClientCredentials program) {
    ClientChannel clientChannel = new ClientChannel(channel, program);
    connections.add(clientChannel);
    // The reader comes last, because it announces the client and cleans up after it.
    boolean started =
        Threads.tryStart("client write", clientChannel::writeLoop).isPresent()
            && Threads.tryStart("client sign-on", () -> enforceSignOnTimeout(clientChannel))
                .isPresent()
            && Threads.tryStart("client read", () -> readLoop(channel, clientChannel)).isPresent();
    if (!started) {
      connections.remove(clientChannel);
      clientChannel.abort();
    }
  }

  private void enforceSignOnTimeout(ClientChannel clientChannel) {
    if (!clientChannel.awaitSignOn(signOnTimeout)) {
      clientChannel.abort();
    }
  }

  private void readLoop(ByteChannel channel, ClientChannel clientChannel) {
    clientListener.onConnected(clientChannel);
    // One message at a time: a client that floods cannot fill the daemon's queue.
    Semaphore deliveryPermit = new Semaphore(1);
    String disconnectReason = ClientListener.END;
    try {
      Optional<byte[]> body = ClientFrames.read(channel);
      while (body.isPresent()) {
        clientChannel.markActive();
        switch (ClientMessage.decode(body.get())) {
          case Decoded.Accepted<ClientMessage>(ClientMessage message) -> {
            deliveryPermit.acquire();
            clientListener.onMessage(clientChannel, message, deliveryPermit::release);
          }
          case Decoded.Rejected<ClientMessage>(String reason) ->
              throw new ProtocolException("malformed message: " + reason);
        }
        body = ClientFrames.read(channel);
      }
    } catch (ProtocolException e) {
      disconnectReason = e.getMessage();
    } catch (IOException e) {
      // A connection reset, or a close by the daemon: treat both as end of stream.
      disconnectReason = ClientListener.END;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      clientChannel.abort();
      connections.remove(clientChannel);
      clientListener.onDisconnected(clientChannel, disconnectReason);
    }
  }

  /** Disconnects all clients and removes the socket file. */
  @Override
  public void close() throws IOException {
    listener.close();
    connections.forEach(ClientChannel::abort);
  }
}
