package heartbeat4j.daemon.control;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Serves one control client until it disconnects, exceeds a limit or times out. */
final class ControlSession implements ConnectionSlot {
  private final SocketChannel client;
  private final int uid;
  private final ControlHandler handler;
  private final ControlLimits limits;
  private final ControlAccess access;
  private final ResponseQuota quota;
  private final Consumer<ControlSession> onEnded;
  private final AtomicLong lastActive = new AtomicLong(System.nanoTime());
  private final LineBuffer lines;
  private volatile boolean requestReceived;

  /** A response is ready but has not been written to the client yet. */
  private volatile boolean responsePending;

  ControlSession(
      SocketChannel client,
      int uid,
      ControlHandler handler,
      ControlLimits limits,
      ControlAccess access,
      ResponseQuota quota,
      Consumer<ControlSession> onEnded) {
    this.client = client;
    this.uid = uid;
    this.handler = handler;
    this.limits = limits;
    this.access = access;
    this.quota = quota;
    this.onEnded = onEnded;
    lines = new LineBuffer(limits.lineBytesMax());
  }

  @Override
  public int uid() {
    return uid;
  }

  @Override
  public long lastActiveNanos() {
    return lastActive.get();
  }

  /** Answers requests in order until the connection ends. */
  void serve() {
    try (client) {
      ByteBuffer bytes = ByteBuffer.allocate(limits.lineBytesMax());
      while (client.read(bytes.clear()) >= 0) {
        lastActive.set(System.nanoTime());
        lines.add(bytes.flip());
        String line = lines.pollLine();
        while (line != null) {
          requestReceived = true;
          if (!writeWithinQuota(handleLine(line))) {
            write(new ControlAnswer.Refused("too many unread responses; try again"));
          }
          responsePending = false;
          line = lines.pollLine();
        }
        if (lines.hasOverflowed()) {
          write(new ControlAnswer.Failed("line over " + limits.lineBytesMax() + " bytes"));
          return;
        }
      }
    } catch (IOException e) {
      // The client or close() ended the connection, so no error can be sent.
    } finally {
      onEnded.accept(this);
    }
  }

  /** Rejects the client because the connection limit is reached. */
  void rejectOverClientLimit() {
    try (client) {
      write(new ControlAnswer.Failed("more than " + limits.clientsMax() + " clients; try again"));
    } catch (IOException e) {
      // As in serve().
    } finally {
      onEnded.accept(this);
    }
  }

  private ControlAnswer handleLine(String line) throws IOException {
    Optional<CommandInvocation> invocation = CommandInvocation.parse(line);
    if (invocation.isPresent()) {
      return handler
          .runCommandInProcess(
              invocation.get(), client, request -> authorizeAndDispatch(request).toResult())
          .<ControlAnswer>map(ControlAnswer.Ok::new)
          .orElseGet(() -> new ControlAnswer.Refused("cannot run inside the daemon"));
    }
    return switch (ControlRequest.parse(line)) {
      case ControlRequest.Parsed.Invalid(String reason) -> new ControlAnswer.Failed(reason);
      case ControlRequest.Parsed.Valid(ControlRequest request) -> authorizeAndDispatch(request);
    };
  }

  private ControlAnswer authorizeAndDispatch(ControlRequest request) {
    if (!access.isAllowed(request, client)) {
      return new ControlAnswer.Refused(access.permissionDeniedMessage(request));
    }
    CompletableFuture<ControlAnswer> answer = new CompletableFuture<>();
    handler.handle(
        request,
        client,
        response -> {
          responsePending = true;
          answer.complete(response);
        });
    Duration timeout = limits.responseTimeout(request);
    try {
      return access.redactForClient(answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS), client);
    } catch (TimeoutException e) {
      return new ControlAnswer.Failed(
          "the daemon did not respond within " + timeout.toSeconds() + " s");
    } catch (ExecutionException | InterruptedException e) {
      throw new IllegalStateException("answers are only completed, never failed", e);
    }
  }

  /** Returns false, and writes nothing, if the client's user has exhausted its quota. */
  private boolean writeWithinQuota(ControlAnswer answer) throws IOException {
    long chars =
        answer instanceof ControlAnswer.Ok(List<String> text)
            ? text.stream().mapToLong(String::length).sum()
            : 0;
    if (!quota.tryReserve(uid, chars)) {
      return false;
    }
    try {
      write(answer);
      return true;
    } finally {
      quota.release(uid, chars);
    }
  }

  private void write(ControlAnswer answer) throws IOException {
    ByteBuffer bytes = StandardCharsets.UTF_8.encode(answer.toWireText());
    while (bytes.hasRemaining()) {
      client.write(bytes);
    }
    lastActive.set(System.nanoTime());
  }

  void closeIfIdle() {
    Duration timeout = requestReceived ? limits.idleTimeout() : limits.initialIdleTimeout();
    if (System.nanoTime() - lastActive.get() > timeout.toNanos()) {
      close();
    }
  }

  /** Closes the connection at shutdown, after waiting briefly for a pending response. */
  void flushAndClose(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (responsePending && System.nanoTime() - deadline < 0) {
      UnixListener.sleep(Duration.ofMillis(1));
    }
    close();
  }

  void close() {
    try {
      client.close();
    } catch (IOException e) {
      // The connection is unusable either way.
    }
  }
}
