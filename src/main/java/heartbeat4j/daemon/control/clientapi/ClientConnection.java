package heartbeat4j.daemon.control.clientapi;

import heartbeat4j.protocol.wire.Decoded;
import heartbeat4j.protocol.wire.Encoding;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The client side of the client API, for this daemon or Heartbeat's: signs on anonymously and sends
 * queries. It has no timeout; the caller must apply one.
 */
public final class ClientConnection implements AutoCloseable {
  /** The result of signing on. */
  public sealed interface SignOn {
    /** The greeting has the daemon's version and timings. */
    record Accepted(ClientConnection connection, ClientMessage greeting) implements SignOn {}

    /** The daemon refused, with Heartbeat's refusal text. */
    record Refused(String reason) implements SignOn {}

    /** No daemon responds on the socket. */
    record NotRunning() implements SignOn {}
  }

  private final ByteChannel channel;
  private final String pid;
  private String lastError = "";

  private ClientConnection(ByteChannel channel, long pid) {
    this.channel = channel;
    this.pid = Long.toString(pid);
  }

  public static SignOn signOn(Path socket) {
    try {
      Path self = Path.of("/proc/self");
      String uid = Files.getAttribute(self, "unix:uid").toString();
      String gid = Files.getAttribute(self, "unix:gid").toString();
      SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
      return new ClientConnection(channel, ProcessHandle.current().pid()).signOn(uid, gid);
    } catch (IOException | UnsupportedOperationException e) {
      return new SignOn.NotRunning();
    }
  }

  /** Signs on for a command that runs inside the daemon. */
  static SignOn signOn(ByteChannel channel, ClientCredentials program) {
    ClientConnection connection = new ClientConnection(channel, program.pid());
    try {
      return connection.signOn(Integer.toString(program.uid()), Integer.toString(program.gid()));
    } catch (IOException e) {
      connection.close();
      return new SignOn.NotRunning();
    }
  }

  private SignOn signOn(String uid, String gid) throws IOException {
    send(newRequest("signon").with("uid", uid).with("gid", gid).with(ClientSignOn.QUERY_ONLY, "1"));
    Optional<ClientMessage> greeting = readReply("signon");
    if (greeting.isEmpty()) {
      close();
      return new SignOn.NotRunning();
    }
    if (!greeting.get().text("result").orElse("").equals(ClientAnswers.OK)) {
      close();
      return new SignOn.Refused(greeting.get().text("info").orElse(""));
    }
    return new SignOn.Accepted(this, greeting.get());
  }

  private ClientMessage newRequest(String kind) {
    return ClientMessage.of(
        "t", ClientMessage.REQUEST, "reqtype", kind, "pid", pid, "from_id", pid);
  }

  private void send(ClientMessage message) throws IOException {
    byte[] body =
        message
            .encode(Encoding.CLASSIC)
            .orElseThrow(() -> new IOException("a parameter cannot be sent"));
    ByteBuffer frame = ClientFrames.frame(body);
    while (frame.hasRemaining()) {
      channel.write(frame);
    }
  }

  /** Reads the next reply to a request of this kind, skipping events. */
  private Optional<ClientMessage> readReply(String kind) throws IOException {
    for (Optional<ClientMessage> next = readMessage(); next.isPresent(); next = readMessage()) {
      ClientMessage message = next.get();
      if (message.type().equals(ClientMessage.RESPONSE)
          && message.text("reqtype").orElse("").equals(kind)) {
        return next;
      }
    }
    return Optional.empty();
  }

  private Optional<ClientMessage> readMessage() throws IOException {
    Optional<byte[]> body = ClientFrames.read(channel);
    if (body.isEmpty()) {
      return Optional.empty();
    }
    return switch (ClientMessage.decode(body.get())) {
      case Decoded.Accepted<ClientMessage>(ClientMessage message) -> Optional.of(message);
      case Decoded.Rejected<ClientMessage>(String decodeError) ->
          throw new IOException(decodeError);
    };
  }

  /**
   * Sends a query. Empty on failure; {@link #lastError} then has the daemon's reason, if any.
   *
   * @param arguments alternating names and values
   */
  public Optional<ClientMessage> query(String kind, String... arguments) {
    return queryAll(kind, arguments).map(List::getFirst);
  }

  /** Like {@link #query}, for queries with several replies. */
  public Optional<List<ClientMessage>> queryAll(String kind, String... arguments) {
    lastError = "";
    List<ClientMessage> all = new ArrayList<>();
    try {
      send(withArguments(newRequest(kind), arguments));
      while (true) {
        Optional<ClientMessage> reply = readReply(kind);
        String result = reply.flatMap(r -> r.text("result")).orElse("");
        if (!result.equals(ClientAnswers.OK) && !result.equals(ClientAnswers.MORE)) {
          lastError = reply.flatMap(r -> r.text("info")).orElse("");
          return Optional.empty();
        }
        all.add(reply.get());
        if (result.equals(ClientAnswers.OK)) {
          return Optional.of(all);
        }
      }
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Queries the status of a client program; another node's reply arrives as an event. */
  public Optional<String> queryClientStatus(String node, String client) {
    lastError = "";
    try {
      send(withArguments(newRequest("clientstatus"), "node", node, "cn", client));
      for (Optional<ClientMessage> next = readMessage(); next.isPresent(); next = readMessage()) {
        ClientMessage message = next.get();
        boolean isReply =
            message.type().equals(ClientMessage.RESPONSE)
                || message.type().equals("respond-cstatus");
        if (isReply) {
          return message.text("cs");
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static ClientMessage withArguments(ClientMessage request, String... arguments) {
    ClientMessage message = request;
    for (int i = 0; i < arguments.length; i += 2) {
      message = message.with(arguments[i], arguments[i + 1]);
    }
    return message;
  }

  /** Why the last query failed; may be empty. */
  public String lastError() {
    return lastError;
  }

  /** Signs off. */
  @Override
  public void close() {
    try (channel) {
      send(newRequest("signoff"));
    } catch (IOException e) {
      // The daemon has closed the connection, so no sign-off is needed.
    }
  }
}
