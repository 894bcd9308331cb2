package heartbeat4j.daemon.control;

import heartbeat4j.linux.threads.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Sends one request to the running daemon and waits for the response, with a timeout. */
public final class ControlClient {
  /** The timeout of Heartbeat's tools, after which the daemon is considered hung. */
  public static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Bounds the client's own startup, which can take seconds on a busy machine and does not count
   * against the daemon's timeout.
   */
  private static final Duration PREPARATION_MAX = Duration.ofMinutes(1);

  /** The status grows with nodes and groups; a longer response fails the request. */
  private static final int RESPONSE_CHARS_MAX = 16 * 1024 * 1024;

  private ControlClient() {}

  /** The endpoint of the daemon or observer that listens on this socket. */
  public static DaemonEndpoint endpointAt(Path socket) {
    return request -> send(socket, request);
  }

  /** Waits for the request's own timeout; the daemon then no longer begins the request. */
  public static ControlResult send(Path socket, ControlRequest request) {
    // A reload or a move may take long, but a hung daemon is reported as soon as by other commands.
    if ((request instanceof ControlRequest.Reload || request instanceof ControlRequest.MayMove)
        && send(socket, new ControlRequest.Ping()) instanceof ControlResult.Hung hung) {
      return hung;
    }
    return send(socket, request, request.timeout());
  }

  public static ControlResult send(Path socket, ControlRequest request, Duration timeout) {
    return send(socket, request, timeout, () -> {});
  }

  /**
   * Sends the request and waits for the response.
   *
   * @param preparation runs before the timeout starts, like the client's class loading
   */
  static ControlResult send(
      Path socket, ControlRequest request, Duration timeout, Runnable preparation) {
    BlockingQueue<ControlResult> result = new ArrayBlockingQueue<>(1);
    CountDownLatch prepared = new CountDownLatch(1);
    // Java's Unix sockets have no timeouts, and even connect blocks if the daemon stops
    // accepting. So use a daemon thread, which ends with the process if it stays stuck.
    Thread requestThread =
        Threads.start(
            "control ask",
            () -> {
              try {
                preparation.run();
                result.add(sendAndReadResponse(socket, request, prepared::countDown));
              } finally {
                prepared.countDown();
              }
            });
    try {
      var _ = prepared.await(PREPARATION_MAX.toNanos(), TimeUnit.NANOSECONDS);
      ControlResult answer = result.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
      if (answer != null) {
        return answer;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    requestThread.interrupt(); // Closes the channel.
    return new ControlResult.Hung(timeout);
  }

  private static ControlResult sendAndReadResponse(
      Path socket, ControlRequest request, Runnable prepared) {
    if (Files.notExists(socket)) {
      return new ControlResult.NotRunning();
    }
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      ByteBuffer line = StandardCharsets.UTF_8.encode(request.toLine() + "\n");
      BufferedReader reader =
          new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8));
      UnixDomainSocketAddress daemon = UnixDomainSocketAddress.of(socket);
      prepared.run();
      channel.connect(daemon);
      while (line.hasRemaining()) {
        channel.write(line);
      }
      return readResponse(reader);
    } catch (AccessDeniedException e) {
      return new ControlResult.Denied("permission denied on " + socket);
    } catch (ConnectException e) {
      return new ControlResult.NotRunning();
    } catch (SocketException e) {
      return ofSocketException(socket, e);
    } catch (IOException | IllegalArgumentException e) {
      return new ControlResult.Failed("I/O error on " + socket + ": " + IoErrorText.of(e));
    }
  }

  private static ControlResult ofSocketException(Path socket, SocketException e) {
    String message = String.valueOf(e.getMessage());
    if (message.contains("No such file")) {
      return new ControlResult.NotRunning();
    }
    if (message.contains("Permission denied")) {
      return new ControlResult.Denied("permission denied on " + socket);
    }
    return new ControlResult.Failed("I/O error on " + socket + ": " + message);
  }

  private static ControlResult readResponse(BufferedReader reader) throws IOException {
    String statusLine = reader.readLine();
    if (statusLine == null) {
      return new ControlResult.Failed("the daemon closed the connection without a response");
    }
    List<String> lines = new ArrayList<>();
    int size = 0;
    for (String line = reader.readLine(); ; line = reader.readLine()) {
      if (line == null) {
        return new ControlResult.Failed("the daemon's response is incomplete");
      }
      if (line.isEmpty()) {
        return toResult(statusLine, lines);
      }
      size += line.length();
      if (size > RESPONSE_CHARS_MAX) {
        return new ControlResult.Failed("response over " + RESPONSE_CHARS_MAX + " characters");
      }
      lines.add(line);
    }
  }

  private static ControlResult toResult(String statusLine, List<String> lines) {
    Optional<ReplyCode> code = ReplyCode.parse(statusLine);
    if (code.isEmpty()) {
      return new ControlResult.Failed("invalid response from the daemon: " + statusLine);
    }
    String reason = statusLine.substring(code.get().prefix().length());
    return switch (code.get()) {
      case OK -> new ControlResult.Answered(lines);
      case REFUSED -> new ControlResult.Refused(reason, lines.contains(ReplyCode.TEMPORARY));
      case UNKNOWN_COMMAND -> new ControlResult.UnknownCommand(reason);
      case ERROR -> new ControlResult.Failed(reason);
    };
  }
}
