package heartbeat4j.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.linux.SocketHangup;
import heartbeat4j.linux.process.ScriptRunnerTest;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.step.Event;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PendingRequestTest {
  private static final ControlRequest FENCE = new ControlRequest.Fence("bob", false);

  private final List<ControlAnswer> answers = new ArrayList<>();
  private Moment now = new Moment(0);

  private PendingRequest receive(ControlRequest request, BooleanSupplier clientGone) {
    return new PendingRequest(request, () -> now, clientGone, answers::add);
  }

  @Test
  void requestIsRefusedShortlyBeforeItsClientTimesOut() {
    PendingRequest pending = receive(FENCE, () -> false);

    now = now.plus(FENCE.timeout().minusMillis(100));

    assertFalse(pending.tryBegin());
    assertInstanceOf(ControlAnswer.Refused.class, answers.getFirst());
  }

  @Test
  void restartBeginsOnlyIfItsClientOutwaitsThePeers() {
    ControlRequest restart = new ControlRequest.Restart(30);
    PendingRequest pending = receive(restart, () -> false);

    now = now.plus(Duration.ofSeconds(9));
    assertTrue(pending.tryBegin());
    now = new Moment(0).plus(restart.timeout().minus(Event.RestartRequested.TIMEOUT));
    assertFalse(pending.tryBegin());
  }

  @Test
  void requestThatWasReportedAsFailedDoesNotBegin() {
    PendingRequest pending = receive(FENCE, () -> false);
    ControlAnswer failure = new ControlAnswer.Failed("no answer");

    pending.reply(failure);

    assertFalse(pending.tryBegin());
    pending.reply(ControlAnswer.Ok.of("late"));
    assertEquals(List.of(failure), answers);
  }

  @Test
  void clientIsGoneWhenItHasClosedTheSocketButNotWhenItHasFinishedWriting(@TempDir Path directory)
      throws IOException, InterruptedException {
    UnixDomainSocketAddress address = UnixDomainSocketAddress.of(directory.resolve("control"));
    try (ServerSocketChannel listener =
        ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address)) {
      SocketChannel client = SocketChannel.open(address);
      try (SocketChannel accepted = listener.accept()) {
        PendingRequest pending = receive(FENCE, () -> SocketHangup.isClosed(accepted));

        client.shutdownOutput();
        assertTrue(pending.tryBegin());
        client.close();
        // A process that another thread is starting holds a copy of the descriptor.
        ScriptRunnerTest.await(() -> SocketHangup.isClosed(accepted));
        assertFalse(pending.tryBegin());
      }
    }
  }
}
