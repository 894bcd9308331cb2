package heartbeat4j.live.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;

/**
 * A connection to a PostgreSQL server that asks for no password. Unlike psql, it notices within
 * milliseconds that a host is gone, and still waits for a live host however long that takes.
 */
final class LoadConnection implements AutoCloseable {
  private static final int PORT = 5432;
  private static final int PROTOCOL_VERSION = 3 << 16;
  private static final int CONNECT_MILLIS_MAX = 25;

  /**
   * After each silence of this length, a new TCP connection tests whether the host is there. It
   * must be shorter than any takeover, or the new owner of the address would answer that test.
   */
  private static final int SILENCE_MILLIS_MAX = 200;

  private final InetSocketAddress server;
  private final Socket socket;
  private final DataInputStream input;

  private LoadConnection(InetSocketAddress server, Socket socket) throws IOException {
    this.server = server;
    this.socket = socket;
    input = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  /** Logs in to the database "postgres" as its superuser. */
  static LoadConnection open(String address) throws IOException {
    InetSocketAddress server = new InetSocketAddress(address, PORT);
    Socket socket = new Socket();
    try {
      socket.connect(server, CONNECT_MILLIS_MAX);
      socket.setSoTimeout(SILENCE_MILLIS_MAX);
      socket.setTcpNoDelay(true);
      LoadConnection connection = new LoadConnection(server, socket);
      byte[] parameters = "user\0postgres\0\0".getBytes(UTF_8);
      int length = 2 * Integer.BYTES + parameters.length;
      connection.exchange(
          ByteBuffer.allocate(length)
              .putInt(length)
              .putInt(PROTOCOL_VERSION)
              .put(parameters)
              .array());
      return connection;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /**
   * Runs one statement, and returns the number of rows in its answer.
   *
   * @throws IOException also for an error or a warning of the server
   */
  int execute(String sql) throws IOException {
    byte[] text = (sql + "\0").getBytes(UTF_8);
    int length = Integer.BYTES + text.length;
    return exchange(
        ByteBuffer.allocate(1 + length).put((byte) 'Q').putInt(length).put(text).array());
  }

  private int exchange(byte[] request) throws IOException {
    socket.getOutputStream().write(request);
    int rows = 0;
    while (true) {
      byte type = awaitMessageType();
      byte[] body = new byte[input.readInt() - Integer.BYTES];
      input.readFully(body);
      switch (type) {
        case 'D' -> rows++;
        case 'E', 'N' -> throw new IOException(new String(body, UTF_8).replace('\0', ' '));
        case 'Z' -> {
          return rows;
        }
        default -> {}
      }
    }
  }

  private byte awaitMessageType() throws IOException {
    while (true) {
      try {
        return input.readByte();
      } catch (SocketTimeoutException _) {
        try (Socket probe = new Socket()) {
          probe.connect(server, CONNECT_MILLIS_MAX);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
