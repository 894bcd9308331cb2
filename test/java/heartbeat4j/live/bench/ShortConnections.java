package heartbeat4j.live.bench;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Opens connections to an {@link AnswerServer} at a fixed rate. Each stays open long enough for the
 * cluster to list it, and the server then closes it. The last line of output is the achieved rate.
 */
final class ShortConnections {
  private static final int LIFETIME_SECONDS = 2;

  private ShortConnections() {}

  /** Arguments: the address, the port, and the number of new connections per second. */
  public static void main(String[] arguments) throws IOException {
    InetSocketAddress server = new InetSocketAddress(arguments[0], Integer.parseInt(arguments[1]));
    int rate = Integer.parseInt(arguments[2]);
    Queue<SocketChannel> open = new ArrayDeque<>();
    Selector timer = Selector.open();
    LabProcess.Input input = new LabProcess.Input(timer);
    long begin = System.nanoTime();
    long opened = 0;
    System.out.println(LabProcess.READY);
    while (input.isOpen()) {
      if (opened >= rate * secondsSince(begin)) {
        timer.select(1);
        continue;
      }
      open.add(SocketChannel.open(server));
      opened++;
      if (open.size() > rate * LIFETIME_SECONDS) {
        finish(open.remove());
      }
    }
    System.out.println(Math.round(opened / secondsSince(begin)));
  }

  private static void finish(SocketChannel channel) throws IOException {
    try (channel) {
      channel.write(ByteBuffer.wrap(new byte[] {AnswerServer.LAST_QUERY}));
      ByteBuffer answer = ByteBuffer.allocate(2);
      while (channel.read(answer) >= 0) {
        answer.clear();
      }
    }
  }

  private static double secondsSince(long beginNanos) {
    return (System.nanoTime() - beginNanos) / 1e9;
  }
}
