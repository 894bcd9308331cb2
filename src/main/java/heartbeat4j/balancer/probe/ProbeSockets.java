package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.TlsTrust;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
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

  /** The part of the timeout after which the next address of a name is tried. */
  private static final int FIRST_ATTEMPT_DIVISOR = 4;

  private final Optional<TlsTrust> trust;
  private final List<Closeable> openSockets;

  /** The plain factory of this check, which also tracks the sockets of its TLS factories. */
  private final ProbeSockets root;

  private final CheckBudget budget;
  private volatile ProbeOutcome timeoutOutcome = NO_ANSWER;
  private final AtomicLong extensionNanos = new AtomicLong();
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

  /** Changes the timeout by time that is not the server's; may be negative. */
  void extendTimeout(Duration time) {
    root.extensionNanos.addAndGet(time.toNanos());
  }

  Duration timeoutExtension() {
    return Duration.ofNanos(root.extensionNanos.get());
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

  /**
   * Connects to the first address that accepts: a service may listen on only one address of a name,
   * such as ::1 of localhost. A silent address gets another turn after the others, twice as long.
   */
  Socket openAny(List<InetAddress> addresses, int port, Duration timeout) throws IOException {
    Queue<InetAddress> remaining = new ArrayDeque<>(addresses);
    List<SocketException> errors = new ArrayList<>();
    long turnMillis = Math.max(1, timeout.toMillis() / FIRST_ATTEMPT_DIVISOR / addresses.size());
    while (!remaining.isEmpty()) {
      InetSocketAddress server = new InetSocketAddress(remaining.remove(), port);
      Socket socket = registerForClose(new Metered());
      try {
        socket.connect(
            server, remaining.isEmpty() ? 0 : (int) Math.min(turnMillis, Integer.MAX_VALUE));
      } catch (SocketTimeoutException _) {
        remaining.add(server.getAddress());
        turnMillis *= 2;
        continue;
      } catch (SocketException e) {
        errors.add(e);
        continue;
      }
      return trust.isEmpty() ? socket : handshake(wrapInTls(socket, server));
    }
    // A refusal is evidence, whereas the host may just lack the other address family.
    throw errors.stream()
        .filter(ConnectException.class::isInstance)
        .findFirst()
        .orElse(errors.getFirst());
  }

  private SSLSocket wrapInTls(Socket plain, InetSocketAddress server) throws IOException {
    TlsTrust tlsTrust = trust.orElseThrow();
    SSLContext context;
    try {
      context = tlsTrust.newSslContext();
    } catch (IOException e) {
      throw new CheckNotRunException(ProbeRunner.describeFailure(e));
    }
    SSLSocket socket =
        (SSLSocket)
            context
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
