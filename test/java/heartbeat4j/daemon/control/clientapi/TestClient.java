package heartbeat4j.daemon.control.clientapi;

import heartbeat4j.protocol.wire.Decoded;
import heartbeat4j.protocol.wire.Encoding;
import heartbeat4j.protocol.wire.Field;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** An API client that sends the test's messages and formats each reply as one line. */
final class TestClient implements AutoCloseable {
  private static final String PID = Long.toString(ProcessHandle.current().pid());

  private final SocketChannel channel;
  private final String id;

  private TestClient(SocketChannel channel, String id) {
    this.channel = channel;
    this.id = id;
  }

  static TestClient connect(Path socket) throws IOException {
    return new TestClient(SocketChannel.open(UnixDomainSocketAddress.of(socket)), PID);
  }

  /** Signs on under that name; "" for none. The answer is not read yet. */
  static TestClient signingOn(Path socket, String name) throws IOException {
    SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
    TestClient client = new TestClient(channel, name.isEmpty() ? PID : name);
    client.send(client.signOnRequest());
    return client;
  }

  static TestClient signedOn(Path socket, String name) throws IOException {
    TestClient client = signingOn(socket, name);
    client.receiveUntil("t=hbapi-resp|reqtype=signon|result=OK");
    return client;
  }

  ClientMessage signOnRequest() throws IOException {
    return request("signon")
        .with("uid", processAttribute("uid"))
        .with("gid", processAttribute("gid"));
  }

  static String processAttribute(String which) throws IOException {
    return Files.getAttribute(Path.of("/proc/self"), "unix:" + which).toString();
  }

  ClientMessage request(String kind) {
    return ClientMessage.of("t", "hbapi-req", "reqtype", kind, "pid", PID, "from_id", id);
  }

  void send(ClientMessage message) throws IOException {
    write(ClientFrames.frame(message.encode(Encoding.CLASSIC).orElseThrow()));
  }

  void write(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
  }

  /** The next message with its fields joined by "|"; "EOF" at the end, however it comes. */
  String receive() {
    Optional<byte[]> body;
    try {
      body = ClientFrames.read(channel);
    } catch (IOException e) {
      return "EOF";
    }
    if (body.isEmpty()) {
      return "EOF";
    }
    if (!(ClientMessage.decode(body.get())
        instanceof Decoded.Accepted<ClientMessage>(ClientMessage message))) {
      return "malformed";
    }
    StringBuilder line = new StringBuilder();
    for (Field field : message.fields()) {
      String value =
          switch (field.value()) {
            case Field.Text(String text) -> text;
            case Field.Binary(var octets) -> "binary " + octets;
            case Field.Struct _, Field.TextList _, Field.Compressed _ -> "?";
          };
      line.append(line.isEmpty() ? "" : "|").append(field.name()).append('=').append(value);
    }
    return line.toString();
  }

  String receiveUntil(String start) {
    String line = receive();
    while (!line.startsWith(start) && !line.equals("EOF")) {
      line = receive();
    }
    return line;
  }

  void disconnect() throws IOException {
    channel.close();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
