package heartbeat4j.director.probe;

import heartbeat4j.director.model.Endpoint;
import heartbeat4j.director.model.TlsTrust;

import org.apache.commons.net.DefaultSocketFactory;
import org.apache.commons.net.SocketClient;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import javax.net.SocketFactory;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;

/**
 * Owns all sockets of one health check, including those of libraries; closing it unblocks every
 * thread that waits on them.
 */
final class ProbeSockets extends SocketFactory implements AutoCloseable {
    private final Optional<TlsTrust> trust;
    private final List<Closeable> open;

    /** The plain factory of this check, which also tracks the sockets of its TLS factories. */
    private final ProbeSockets all;

    private final CheckBudget budget;
    private volatile String timeoutReason = "no answer";
    private boolean closed;

    ProbeSockets() {
        this.trust = Optional.empty();
        this.open = new ArrayList<>();
        this.all = this;
        this.budget = new CheckBudget();
    }

    private ProbeSockets(ProbeSockets all, TlsTrust trust) {
        this.trust = Optional.of(trust);
        this.open = List.of();
        this.all = all;
        this.budget = all.budget;
    }

    CheckBudget budget() {
        return budget;
    }

    /** Sets the reason that is reported if the check times out now; returns the previous one. */
    String atTimeout(String reason) {
        String before = all.timeoutReason;
        all.timeoutReason = reason;
        return before;
    }

    String timeoutReason() {
        return all.timeoutReason;
    }

    /** A factory for TLS connections that belongs to the same check. */
    ProbeSockets secured(TlsTrust by) {
        return new ProbeSockets(all, by);
    }

    <T extends Closeable> T keep(T socket) throws IOException {
        synchronized (all) {
            if (all.closed) {
                socket.close();
                throw new IOException("no answer");
            }
            all.open.add(socket);
        }
        return socket;
    }

    Socket open(Endpoint server) throws IOException {
        Socket socket = createSocket(server.address(), server.port());
        return socket instanceof SSLSocket secured ? handshake(secured) : socket;
    }

    private SSLSocket layered(Socket plain, InetSocketAddress server) throws IOException {
        TlsTrust by = trust.orElseThrow();
        SSLSocket socket =
                (SSLSocket)
                        by.context()
                                .getSocketFactory()
                                .createSocket(
                                        plain, server.getHostString(), server.getPort(), true);
        socket.setSSLParameters(by.parameters());
        return socket;
    }

    private static SSLSocket handshake(SSLSocket socket) throws IOException {
        try {
            socket.startHandshake();
        } catch (SocketException e) {
            throw new SSLHandshakeException(e.getMessage(), e);
        }
        return socket;
    }

    /** A socket whose input counts against the budget. */
    private final class Metered extends Socket {
        @Override
        public InputStream getInputStream() throws IOException {
            return budget.metered(super.getInputStream());
        }
    }

    /** Presents a TLS connection to a library that insists on connecting a socket itself. */
    private static final class Connected extends Socket {
        private final Socket secured;

        Connected(Socket secured) {
            this.secured = secured;
        }

        @Override
        public void connect(SocketAddress server, int timeout) {}

        @Override
        public InputStream getInputStream() throws IOException {
            return secured.getInputStream();
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            return secured.getOutputStream();
        }

        @Override
        public void close() throws IOException {
            super.close();
            secured.close();
        }
    }

    /** Connects a library's client through a socket of this check. */
    <T extends SocketClient> T connected(T client, Endpoint server) throws IOException {
        client.setSocketFactory(
                trust.isEmpty()
                        ? this
                        : new DefaultSocketFactory() {
                            @Override
                            public Socket createSocket() throws IOException {
                                return keep(new Connected(open(server)));
                            }
                        });
        client.connect(server.address(), server.port());
        return client;
    }

    /** TLS can be layered only over a connected socket; LDAP then asks for one. */
    @Override
    public Socket createSocket() throws IOException {
        if (trust.isPresent()) {
            throw new SocketException("unconnected TLS sockets are not supported");
        }
        return keep(new Metered());
    }

    /** Leaves the TLS handshake to the caller, which may set parameters first. */
    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        Socket socket = keep(new Metered());
        InetSocketAddress address = new InetSocketAddress(host, port);
        socket.connect(address);
        return trust.isEmpty() ? socket : layered(socket, address);
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return createSocket(InetAddress.getByName(host), port);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress from, int fromPort)
            throws IOException {
        return createSocket(host, port);
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress from, int fromPort)
            throws IOException {
        return createSocket(host, port);
    }

    @Override
    public void close() {
        List<Closeable> left;
        synchronized (all) {
            all.closed = true;
            left = List.copyOf(all.open);
            all.open.clear();
        }
        for (Closeable socket : left) {
            try {
                socket.close();
            } catch (IOException _) {
                // The socket is no longer needed.
            }
        }
        budget.close();
    }
}
