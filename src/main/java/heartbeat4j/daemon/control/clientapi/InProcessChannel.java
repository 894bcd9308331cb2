package heartbeat4j.daemon.control.clientapi;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;

/** One end of a connection between two threads of this process, which behaves like a socket's. */
record InProcessChannel(ReadableByteChannel in, WritableByteChannel out) implements ByteChannel {
  record Ends(InProcessChannel server, InProcessChannel client) {}

  static Ends open() throws IOException {
    Pipe toServer = Pipe.open();
    Pipe toClient = Pipe.open();
    return new Ends(
        new InProcessChannel(toServer.source(), toClient.sink()),
        new InProcessChannel(toClient.source(), toServer.sink()));
  }

  @Override
  public int read(ByteBuffer bytes) throws IOException {
    return in.read(bytes);
  }

  @Override
  public int write(ByteBuffer bytes) throws IOException {
    return out.write(bytes);
  }

  @Override
  public boolean isOpen() {
    return in.isOpen() && out.isOpen();
  }

  @Override
  public void close() throws IOException {
    try (in) {
      out.close();
    }
  }
}
