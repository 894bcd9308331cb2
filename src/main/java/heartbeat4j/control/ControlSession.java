package heartbeat4j.control;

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
    private final Consumer<ControlSession> ended;
    private final AtomicLong lastActive = new AtomicLong(System.nanoTime());
    private final LineBuffer lines;
    private volatile boolean asked;

    /** A response is ready but has not been written to the client yet. */
    private volatile boolean responsePending;

    ControlSession(
            SocketChannel client,
            int uid,
            ControlHandler handler,
            ControlLimits limits,
            ControlAccess access,
            ResponseQuota quota,
            Consumer<ControlSession> ended) {
        this.client = client;
        this.uid = uid;
        this.handler = handler;
        this.limits = limits;
        this.access = access;
        this.quota = quota;
        this.ended = ended;
        lines = new LineBuffer(limits.lineBytes());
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
            ByteBuffer bytes = ByteBuffer.allocate(limits.lineBytes());
            while (client.read(bytes.clear()) >= 0) {
                lastActive.set(System.nanoTime());
                lines.add(bytes.flip());
                String line = lines.next();
                while (line != null) {
                    asked = true;
                    if (!writeWithinQuota(answer(line))) {
                        write(new ControlAnswer.Refused("too many unread responses; try again"));
                    }
                    responsePending = false;
                    line = lines.next();
                }
                if (lines.overflowed()) {
                    write(new ControlAnswer.Failed("line over " + limits.lineBytes() + " bytes"));
                    return;
                }
            }
        } catch (IOException e) {
            // The client or close() ended the connection, so no error can be sent.
        } finally {
            ended.accept(this);
        }
    }

    /** Rejects the client because the connection limit is reached. */
    void reject() {
        try (client) {
            write(
                    new ControlAnswer.Failed(
                            "more than " + limits.clients() + " clients; try again"));
        } catch (IOException e) {
            // As in serve().
        } finally {
            ended.accept(this);
        }
    }

    private ControlAnswer answer(String line) throws IOException {
        Optional<CommandInvocation> call = CommandInvocation.parse(line);
        if (call.isPresent()) {
            return handler.run(call.get(), client, request -> ask(request).result())
                    .<ControlAnswer>map(ControlAnswer.Ok::new)
                    .orElseGet(() -> new ControlAnswer.Refused("cannot run inside the daemon"));
        }
        return switch (ControlRequest.parse(line)) {
            case ControlRequest.Parsed.Invalid(String reason) -> new ControlAnswer.Failed(reason);
            case ControlRequest.Parsed.Valid(ControlRequest request) -> ask(request);
        };
    }

    private ControlAnswer ask(ControlRequest request) {
        if (!access.allows(request, client)) {
            return new ControlAnswer.Refused(access.refusal(request));
        }
        CompletableFuture<ControlAnswer> answer = new CompletableFuture<>();
        handler.handle(
                request,
                client,
                given -> {
                    responsePending = true;
                    answer.complete(given);
                });
        Duration limit = limits.answer().plus(request.deviceTimeout());
        try {
            return access.filter(answer.get(limit.toNanos(), TimeUnit.NANOSECONDS), client);
        } catch (TimeoutException e) {
            return new ControlAnswer.Failed(
                    "the daemon did not respond within " + limit.toSeconds() + " s");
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
        if (!quota.reserve(uid, chars)) {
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
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(answer.text());
        while (bytes.hasRemaining()) {
            client.write(bytes);
        }
        lastActive.set(System.nanoTime());
    }

    void closeIfIdle() {
        Duration limit = asked ? limits.idle() : limits.beforeFirstRequest();
        if (System.nanoTime() - lastActive.get() > limit.toNanos()) {
            close();
        }
    }

    /** Closes the connection at shutdown, after waiting briefly for a pending response. */
    void finish(Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        while (responsePending && System.nanoTime() - end < 0) {
            UnixListener.pause(Duration.ofMillis(1));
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
