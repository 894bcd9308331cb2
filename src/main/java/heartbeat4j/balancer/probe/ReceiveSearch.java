package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.ReceivePattern;
import heartbeat4j.balancer.model.ReceivePattern.Start;
import heartbeat4j.balancer.probe.CheckBudget.Slot;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Searches a response for {@code receive} while it arrives. Blocks in which no match can begin are
 * dropped, so only an expression that spans a long page needs that page in memory.
 */
final class ReceiveSearch {
  /** The rest of a response is not read. */
  static final int RESPONSE_BYTES_MAX = 16 << 20;

  /** After a match the response is read this far: a server that stalls in it is not healthy. */
  private static final int COMPLETE_BYTES = 1 << 20;

  private static final int WINDOW_BYTES = 2 * ReceivePattern.BLOCK_BYTES;
  private static final int MEDIUM_BYTES = 2 << 20;

  /** Kept of a dropped block for lookbehind, which Perl limits to 255 characters. */
  private static final int CONTEXT_BYTES = 1 << 10;

  /** Enough for the 65,534 repetitions to which Perl limits a group of varying length. */
  private static final long STACK_BYTES = 96L << 20;

  private final ReceivePattern pattern;
  private final InputStream in;
  private final ProbeSockets sockets;

  /** Starts small, because most responses are short. */
  private byte[] window = new byte[CONTEXT_BYTES];

  private int from;
  private int length;
  private int total;

  private ReceiveSearch(ReceivePattern pattern, InputStream in, ProbeSockets sockets) {
    this.pattern = pattern;
    this.in = in;
    this.sockets = sockets;
  }

  static boolean containsMatch(String receive, InputStream in, ProbeSockets sockets)
      throws IOException {
    return new ReceiveSearch(ReceivePattern.compileCached(receive), in, sockets).searchStream();
  }

  /** For a response that is in memory already. */
  static boolean containsMatch(String receive, byte[] response, ProbeSockets sockets)
      throws IOException {
    return bufferContainsMatch(
        ReceivePattern.compileCached(receive), response, 0, response.length, sockets);
  }

  private boolean searchStream() throws IOException {
    while (fillWindow()) {
      switch (window.length == WINDOW_BYTES ? searchBlock() : Start.UNDECIDED) {
        case YES -> {
          drainResponse();
          return true;
        }
        case NO -> dropBlock();
        case UNDECIDED -> growWindow();
      }
    }
    return bufferContainsMatch(pattern, window, from, length, sockets);
  }

  /** Returns whether the window is full and the response may go on. */
  private boolean fillWindow() throws IOException {
    while (length < window.length && total < RESPONSE_BYTES_MAX) {
      int count = in.read(window, length, Math.min(window.length - length, WINDOW_BYTES));
      if (count < 0) {
        return false;
      }
      sockets.budget().resetParsedBytes();
      length += count;
      total += count;
    }
    return total < RESPONSE_BYTES_MAX;
  }

  private Start searchBlock() throws IOException {
    Start plain = pattern.findLiteralInBlock(window, from, length);
    if (plain != Start.UNDECIDED) {
      return plain;
    }
    sockets.budget().acquireSlot(Slot.CPU);
    try {
      return pattern.findInBlock(window, from, length, sockets.budget()::yieldCpu);
    } finally {
      sockets.budget().releaseSlot(Slot.CPU);
    }
  }

  private void drainResponse() throws IOException {
    do {
      length = 0;
    } while (total < COMPLETE_BYTES && fillWindow());
  }

  private void dropBlock() {
    int dropped = from + ReceivePattern.BLOCK_BYTES - CONTEXT_BYTES;
    length -= dropped;
    System.arraycopy(window, dropped, window, 0, length);
    from = CONTEXT_BYTES;
  }

  private void growWindow() throws IOException {
    int size = Math.max(WINDOW_BYTES, 2 * window.length);
    if (size > WINDOW_BYTES) {
      sockets.budget().acquireSlot(size > MEDIUM_BYTES ? Slot.LARGE : Slot.MEDIUM);
    }
    window = Arrays.copyOf(window, size);
  }

  private static boolean bufferContainsMatch(
      ReceivePattern pattern, byte[] bytes, int from, int length, ProbeSockets sockets)
      throws IOException {
    String reason = "no match for receive within the timeout";
    ProbeOutcome before = sockets.setTimeoutOutcome(ProbeOutcome.failure(Cause.MISMATCH, reason));
    try {
      return pattern.containsMatch(bytes, from, length);
    } catch (StackOverflowError _) {
      return matchOnDeepStack(
          new FutureTask<>(() -> pattern.containsMatch(bytes, from, length)), sockets);
    } finally {
      sockets.setTimeoutOutcome(before);
    }
  }

  private static boolean matchOnDeepStack(FutureTask<Boolean> match, ProbeSockets sockets)
      throws IOException {
    sockets.budget().acquireSlot(Slot.STACK);
    try {
      Threads.start(Threads.unstarted("receive pattern match", STACK_BYTES, match));
      return match.get();
    } catch (InterruptedException _) {
      match.cancel(true);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("no answer");
    } catch (ExecutionException e) {
      throw new IOException(
          "the response is too long for a repeated group in receive;"
              + " write (?s).* to match across lines",
          e);
    } finally {
      sockets.budget().releaseSlot(Slot.STACK);
    }
  }
}
