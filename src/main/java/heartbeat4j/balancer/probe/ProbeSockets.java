package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.TlsTrust;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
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
import org.apache.commons.net.DefaultSocketFactory;
import org.apache.commons.net.SocketClient;

/**
 * Owns all sockets of one health check, including those of libraries; closing it unblocks every
 * thread that waits on them.
 */
final class ProbeSockets extends SocketFactory implements AutoCloseable {
  static final ProbeOutcome NO_ANSWER = ProbeOutcome.failure(Cause.TIMEOUT, "no answer");

  private final Optional<TlsTrust> trust;
  private final List<Closeable> openSockets;

  /** The plain factory of this check, which also tracks the sockets of its TLS factories. */
  private final ProbeSockets root;

  private final CheckBudget budget;
  private volatile ProbeOutcome timeoutOutcome = NO_ANSWER;
  private boolean closed;

  ProbeSockets() {
    this.trust = Optional.empty();
    this.openSockets = new ArrayList<>();
    this.root = this;
    this.budget = new CheckBudget();
  }

  private ProbeSockets(ProbeSockets root, TlsTrust trust) {
    this.trust = Optional.of(trust);
    this.openSockets = List.of();
    this.root = root;
    this.budget = root.budget;
  }

  CheckBudget budget() {
    return budget;
  }

  /** Sets the result that is reported if the check times out now; returns the previous one. */
  ProbeOutcome setTimeoutOutcome(ProbeOutcome outcome) {
    ProbeOutcome before = root.timeoutOutcome;
    root.timeoutOutcome = outcome;
    return before;
  }

  ProbeOutcome timeoutOutcome() {
    return root.timeoutOutcome;
  }

  /** A factory for TLS connections that belongs to the same check. */
  ProbeSockets withTls(TlsTrust tlsTrust) {
    return new ProbeSockets(root, tlsTrust);
  }

  <T extends Closeable> T registerForClose(T socket) throws IOException {
    synchronized (root) {
      if (root.closed) {
        socket.close();
        throw new IOException("no answer");
      }
      root.openSockets.add(socket);
    }
    return socket;
  }

  Socket open(Endpoint server) throws IOException {
    Socket socket = createSocket(server.address(), server.port());
    return socket instanceof SSLSocket tlsSocket ? handshake(tlsSocket) : socket;
  }

  private SSLSocket wrapInTls(Socket plain, InetSocketAddress server) throws IOException {
    TlsTrust tlsTrust = trust.orElseThrow();
    SSLSocket socket =
        (SSLSocket)
            tlsTrust
                .newSslContext()
                .getSocketFactory()
                .createSocket(plain, server.getHostString(), server.getPort(), true);
    socket.setSSLParameters(tlsTrust.sslParameters());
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
      return budget.meteredStream(super.getInputStream());
    }
  }

  /** Presents a TLS connection to a library that insists on connecting a socket itself. */
  private static final class Connected extends Socket {
    private final Socket tlsSocket;

    Connected(Socket tlsSocket) {
      this.tlsSocket = tlsSocket;
    }

    @Override
    public void connect(SocketAddress server, int timeout) {}

    @Override
    public InputStream getInputStream() throws IOException {
      return tlsSocket.getInputStream();
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
      return tlsSocket.getOutputStream();
    }

    @Override
    public void close() throws IOException {
      super.close();
      tlsSocket.close();
    }
  }

  /** Connects a library's client through a socket of this check. */
  <T extends SocketClient> T connect(T client, Endpoint server) throws IOException {
    client.setSocketFactory(
        trust.isEmpty()
            ? this
            : new DefaultSocketFactory() {
              @Override
              public Socket createSocket() throws IOException {
                return registerForClose(new Connected(open(server)));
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
    return registerForClose(new Metered());
  }

  /** Leaves the TLS handshake to the caller, which may set parameters first. */
  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    Socket socket = registerForClose(new Metered());
    InetSocketAddress address = new InetSocketAddress(host, port);
    socket.connect(address);
    return trust.isEmpty() ? socket : wrapInTls(socket, address);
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
    List<Closeable> toClose;
    synchronized (root) {
      root.closed = true;
      toClose = List.copyOf(root.openSockets);
      root.openSockets.clear();
    }
    for (Closeable socket : toClose) {
      try {
        socket.close();
      } catch (IOException _) {
        // The socket is no longer needed.
      }
    }
    budget.close();
  }
}
