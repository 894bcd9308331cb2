package heartbeat4j.live.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * A session of the user "shop", in the simple query protocol of PostgreSQL. Unlike a driver, it
 * never cancels or repeats a statement, and it lets another thread await the answer.
 */
final class ShopSession implements AutoCloseable {
  private static final int PROTOCOL_3 = 3 << 16;
  private static final int SASL_REQUEST = 10;

  /** Shorter than the first retransmission, so that a moved address is found soon. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(250);

  private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(3);

  enum Answer {
    SUCCESS,
    /** PostgreSQL warns when it gives up waiting for the replica. */
    WARNING,
    ERROR
  }

  private final Socket socket;
  private final DataInputStream input;

  private ShopSession(Socket socket) throws IOException {
    this.socket = socket;
    input = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  /** Connects from the network namespace of the calling thread. */
  static ShopSession open(String address) throws IOException {
    Socket socket = new Socket();
    try {
      socket.connect(new InetSocketAddress(address, 5432), (int) CONNECT_TIMEOUT.toMillis());
      socket.setSoTimeout((int) LOGIN_TIMEOUT.toMillis());
      ShopSession connection = new ShopSession(socket);
      connection.logIn();
      socket.setSoTimeout(0);
      return connection;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private void logIn() throws IOException {
    byte[] options = "user\0shop\0database\0shop\0\0".getBytes(UTF_8);
    int length = 8 + options.length;
    socket
        .getOutputStream()
        .write(ByteBuffer.allocate(length).putInt(length).putInt(PROTOCOL_3).put(options).array());
    if (ByteBuffer.wrap(readAuthentication()).getInt() == SASL_REQUEST) {
      sendPassword();
    }
    if (readAnswer() == Answer.ERROR) {
      throw new IOException("the login was refused");
    }
  }

  private byte[] readAuthentication() throws IOException {
    byte type = input.readByte();
    byte[] body = new byte[input.readInt() - 4];
    input.readFully(body);
    if (type != 'R') {
      throw new IOException("the login was refused");
    }
    return body;
  }

  private void sendPassword() throws IOException {
    ScramExchange exchange = new ScramExchange(DatabaseLab.PASSWORD);
    byte[] mechanism = "SCRAM-SHA-256\0".getBytes(UTF_8);
    byte[] first = exchange.firstMessage().getBytes(UTF_8);
    ByteBuffer initial = ByteBuffer.allocate(mechanism.length + 4 + first.length);
    send('p', initial.put(mechanism).putInt(first.length).put(first).array());
    byte[] body = readAuthentication();
    String challenge = new String(body, 4, body.length - 4, UTF_8);
    send('p', exchange.finalMessage(challenge).getBytes(UTF_8));
  }

  private void send(char type, byte[] body) throws IOException {
    ByteBuffer message = ByteBuffer.allocate(5 + body.length);
    socket
        .getOutputStream()
        .write(message.put((byte) type).putInt(4 + body.length).put(body).array());
  }

  /** Waits for the answer without a limit; {@link #close} ends the wait. */
  Answer execute(String statement) throws IOException {
    send('Q', (statement + "\0").getBytes(UTF_8));
    return readAnswer();
  }

  private Answer readAnswer() throws IOException {
    Answer answer = Answer.SUCCESS;
    while (true) {
      byte type = input.readByte();
      input.skipNBytes(input.readInt() - 4);
      if (type == 'Z') {
        return answer;
      } else if (type == 'E') {
        answer = Answer.ERROR;
      } else if (type == 'N' && answer == Answer.SUCCESS) {
        answer = Answer.WARNING;
      }
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
