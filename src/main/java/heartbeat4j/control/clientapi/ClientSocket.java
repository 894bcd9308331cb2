package heartbeat4j.control.clientapi;

import heartbeat4j.control.ConnectionSlot;
import heartbeat4j.control.IoErrorText;
import heartbeat4j.control.OpenResult;
import heartbeat4j.control.UnixListener;
import heartbeat4j.wire.Decoded;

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
    static final Duration SIGN_ON_LIMIT = Duration.ofSeconds(10);

    private final UnixListener listener;
    private final ClientListener clients;
    private final ClientCredentials.Reader credentials;
    private final Duration signOnLimit;
    private final Set<ClientChannel> connections = ConcurrentHashMap.newKeySet();

    private ClientSocket(
            UnixListener listener,
            ClientListener clients,
            ClientCredentials.Reader credentials,
            Duration signOnLimit) {
        this.listener = listener;
        this.clients = clients;
        this.credentials = credentials;
        this.signOnLimit = signOnLimit;
    }

    /** Opens the socket; the file of a dead daemon is replaced. */
    public static OpenResult<ClientSocket> open(
            Path path, ClientListener clients, ClientCredentials.Reader credentials) {
        return open(path, clients, credentials, SIGN_ON_LIMIT);
    }

    static OpenResult<ClientSocket> open(
            Path path,
            ClientListener clients,
            ClientCredentials.Reader credentials,
            Duration signOnLimit) {
        try {
            Files.createDirectories(path.toAbsolutePath().getParent());
            Files.deleteIfExists(path);
            UnixListener listener = UnixListener.bind(path, "rwxrwxrwx");
            ClientSocket socket = new ClientSocket(listener, clients, credentials, signOnLimit);
            listener.start("client accept", socket::receive);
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
        if (hasRoom()) {
            serve(ends.here(), program);
        } else {
            ends.here().close();
        }
        return ClientConnection.signOn(ends.there(), program);
    }

    private void receive(SocketChannel channel) throws IOException {
        if (!hasRoom()) {
            channel.close();
            return;
        }
        try {
            serve(channel, credentials.of(channel));
        } catch (IOException e) {
            channel.close();
            clients.warn("a client program was disconnected: " + IoErrorText.of(e));
        }
    }

    private boolean hasRoom() {
        if (connections.size() < CLIENTS_MAX) {
            return true;
        }
        Optional<ClientChannel> leaves = ConnectionSlot.toEvict(connections);
        clients.warn("more than " + CLIENTS_MAX + " client programs: one was disconnected");
        leaves.ifPresent(
                line -> {
                    connections.remove(line);
                    line.abort();
                });
        return leaves.isPresent();
    }

    private void serve(ByteChannel channel, ClientCredentials program) {
        ClientChannel line = new ClientChannel(channel, program);
        connections.add(line);
        Thread.ofPlatform().daemon().name("client write").start(line::write);
        Thread.ofPlatform().daemon().name("client read").start(() -> read(channel, line));
        Thread.ofPlatform().daemon().name("client sign-on").start(() -> awaitSignOn(line));
    }

    private void awaitSignOn(ClientChannel line) {
        if (!line.decidedWithin(signOnLimit)) {
            line.abort();
        }
    }

    private void read(ByteChannel channel, ClientChannel line) {
        clients.connected(line);
        // One message at a time: a client that floods cannot fill the daemon's queue.
        Semaphore turn = new Semaphore(1);
        String why = ClientListener.END;
        try {
            Optional<byte[]> body = ClientFrames.read(channel);
            while (body.isPresent()) {
                line.markActive();
                switch (ClientMessage.read(body.get())) {
                    case Decoded.Accepted<ClientMessage>(ClientMessage message) -> {
                        turn.acquire();
                        clients.received(line, message, turn::release);
                    }
                    case Decoded.Rejected<ClientMessage>(String reason) ->
                            throw new ProtocolException("malformed message: " + reason);
                }
                body = ClientFrames.read(channel);
            }
        } catch (ProtocolException e) {
            why = e.getMessage();
        } catch (IOException e) {
            // A connection reset, or a close by the daemon: treat both as end of stream.
            why = ClientListener.END;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            line.abort();
            connections.remove(line);
            clients.disconnected(line, why);
        }
    }

    /** Disconnects all clients and removes the socket file. */
    @Override
    public void close() throws IOException {
        listener.close();
        connections.forEach(ClientChannel::abort);
    }
}
