package heartbeat4j.daemon.monitoring;

import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.threads.CachedPool;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.apache.hc.core5.http.HttpStatus;

/** Accepts connections, serves one request on each, and enforces the limits on clients. */
final class HttpListener implements AutoCloseable {
  /** Further connections wait in the kernel's backlog, or displace a slow client. */
  static final int CONNECTIONS_MAX = 16;

  /** A connection is closed if its request is not complete within this time. */
  static final Duration REQUEST_TIME_MAX = Duration.ofSeconds(5);

  /** A connection is closed if the client does not take the response within this time. */
  static final Duration WRITE_TIME_MAX = Duration.ofSeconds(10);

  /** Replaces both limits while all connections are in use, so that health checks get through. */
  static final Duration SATURATED_TIME_MAX = Duration.ofMillis(100);

  /** Large responses a second for clients without gzip; further ones get status 429. */
  static final int UNCOMPRESSED_PER_SECOND_MAX = 20;

  private static final int BACKLOG = 128;

  /** Limits the rate to 1,000 connections a second, and with it the CPU time. */
  private static final Duration ACCEPT_PAUSE = Duration.ofMillis(1);

  /** How often the time limits are checked while a connection is open. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  private final ServerSocketChannel server;
  private final Supplier<Moment> clock;
  private final Handler handler;
  private final List<Connection> connections = new CopyOnWriteArrayList<>();

  /** Bounded by {@link #CONNECTIONS_MAX}; a connection for which there is no thread is closed. */
  private final CachedPool workers =
      Threads.cachedPool("http", Integer.MAX_VALUE, Duration.ofMinutes(1));

  private final Thread acceptor =
      Threads.unstarted("http accept", Threads.restarting(this::acceptLoop));

  private Moment secondEnd = Moment.LONG_AGO;
  private int uncompressedInSecond;

  /** Produces the response for a path; must return within a few seconds. */
  interface Handler {
    Response get(String path) throws InterruptedException;
  }

  /** A period in which the listener waits for the client. */
  private record Wait(Moment since, Moment deadline) {
    static final Wait NONE = new Wait(Moment.NEVER, Moment.NEVER);
  }

  private static final class Connection {
    final Socket socket;
    volatile Wait wait = Wait.NONE;

    Connection(Socket socket) {
      this.socket = socket;
    }
  }

  private HttpListener(ServerSocketChannel server, Supplier<Moment> clock, Handler handler) {
    this.server = server;
    this.clock = clock;
    this.handler = handler;
  }

  static HttpListener open(InetSocketAddress address, Supplier<Moment> clock, Handler handler)
      throws IOException {
    ServerSocketChannel server = openChannelFor(address);
    try {
      // A restarted daemon binds while connections of its predecessor are in TIME_WAIT.
      server.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      server.bind(address, BACKLOG);
    } catch (IOException e) {
      server.close();
      throw e;
    }
    HttpListener listener = new HttpListener(server, clock, handler);
    Threads.start(listener.acceptor);
    return listener;
  }

  /** With the default family, 0.0.0.0 would also listen on all IPv6 addresses. */
  private static ServerSocketChannel openChannelFor(InetSocketAddress address) throws IOException {
    boolean v6 = address.getAddress() instanceof Inet6Address;
    try {
      return ServerSocketChannel.open(
          v6 ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET);
    } catch (UnsupportedOperationException e) {
      throw new IOException("IPv6 is disabled on this host", e);
    }
  }

  int port() {
    return server.socket().getLocalPort();
  }

  private void acceptLoop() {
    try {
      while (server.isOpen()) {
        closeSlowClients();
        if (connections.size() < CONNECTIONS_MAX) {
          accept();
        }
        Thread.sleep(ACCEPT_PAUSE);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    connections.forEach(connection -> closeQuietly(connection.socket));
    workers.shutDownNow();
  }

  private void closeSlowClients() {
    Moment now = clock.get();
    connections.stream()
        .filter(connection -> now.hasReached(connection.wait.deadline()))
        .forEach(connection -> closeQuietly(connection.socket));
    if (connections.size() >= CONNECTIONS_MAX) {
      Moment slowSince = now.plus(Durations.multiply(SATURATED_TIME_MAX, -1));
      connections.stream()
          .min(Comparator.comparing(connection -> connection.wait.since()))
          .filter(connection -> slowSince.hasReached(connection.wait.since()))
          .ifPresent(connection -> closeQuietly(connection.socket));
    }
  }

  private void accept() throws InterruptedException {
    try {
      server.socket().setSoTimeout(connections.isEmpty() ? 0 : (int) CHECK_INTERVAL.toMillis());
      Connection connection = new Connection(server.socket().accept());
      connections.add(connection);
      if (!workers.tryExecute(() -> serve(connection))) {
        connections.remove(connection);
        closeQuietly(connection.socket);
      }
    } catch (SocketTimeoutException _) {
      // It is time to check the limits.
    } catch (IOException e) {
      if (server.isOpen()) {
        warn("cannot accept a connection: " + e.getMessage());
        Thread.sleep(CHECK_INTERVAL);
      }
    }
  }

  private void serve(Connection connection) {
    try (Socket socket = connection.socket) {
      socket.setTcpNoDelay(true);
      connection.wait = newClientDeadline(REQUEST_TIME_MAX);
      HttpCodec.Request request = HttpCodec.read(socket.getInputStream());
      connection.wait = Wait.NONE;
      switch (request) {
        case HttpCodec.Request.Valid(String path, boolean head, boolean gzip) ->
            send(connection, responseFor(path, gzip), head, gzip);
        case HttpCodec.Request.Refused(Response response) ->
            send(connection, response, false, false);
      }
    } catch (IOException _) {
      // The client has gone, or has exceeded a time limit.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      connections.remove(connection);
    }
  }

  private Response responseFor(String path, boolean gzip) throws InterruptedException {
    try {
      Response response = handler.get(path);
      return !response.isCompressed() || gzip || tryAcquireUncompressedPermit()
          ? response
          : Response.text(
              HttpStatus.SC_TOO_MANY_REQUESTS, "too many requests; send Accept-Encoding: gzip");
    } catch (RuntimeException e) {
      warn("internal error: " + e + (e.getCause() == null ? "" : ": " + e.getCause()));
      return Response.text(HttpStatus.SC_INTERNAL_SERVER_ERROR, "see the daemon's log");
    }
  }

  private synchronized boolean tryAcquireUncompressedPermit() {
    Moment now = clock.get();
    if (now.hasReached(secondEnd)) {
      secondEnd = now.plus(Duration.ofSeconds(1));
      uncompressedInSecond = 0;
    }
    return ++uncompressedInSecond <= UNCOMPRESSED_PER_SECOND_MAX;
  }

  private void send(Connection connection, Response response, boolean head, boolean gzip)
      throws IOException {
    connection.wait = newClientDeadline(WRITE_TIME_MAX);
    HttpCodec.write(connection.socket.getOutputStream(), response, head, gzip);
  }

  private Wait newClientDeadline(Duration limit) {
    Moment now = clock.get();
    return new Wait(now, now.plus(limit));
  }

  private static void warn(String text) {
    Log.write(new Notice(Notice.Level.WARN, "metrics: " + text, ""), "metrics listener errors");
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // The descriptor is released in any case.
    }
  }

  /** Returns when the port is free: a thread that is blocked in accept keeps it bound. */
  @Override
  public void close() {
    closeQuietly(server);
    try {
      acceptor.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
