package heartbeat4j.tools.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.threads.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Stream;

/** Carries a session over the standard input and output of ssh or sudo. */
final class ProcessTransport {
  /** The first line of {@code ha serve}, followed by its version. */
  static final String GREETING = "ha serve 1: ";

  /** Allows for a password prompt; then the login is abandoned. */
  private static final Duration LOGIN_MAX = Duration.ofMinutes(3);

  private static final Duration EXIT_MAX = Duration.ofSeconds(5);

  /** Only this many of the last lines of each stream are kept, for messages. */
  private static final int LINES_MAX = 20;

  /** A longer line is truncated. */
  private static final int LINE_CHARS_MAX = 500;

  private final String node;
  private final Process process;
  private final LineChannel channel;
  private final Queue<String> errors = new ConcurrentLinkedQueue<>();
  private final Thread errorReader;
  private boolean closed;

  private ProcessTransport(String node, Process process) {
    this.node = node;
    this.process = process;
    channel = new LineChannel(process.getInputStream(), process.getOutputStream());
    errorReader = Threads.start("ssh errors", this::readErrors);
  }

  /** Runs the command, which must start {@code ha serve} on the node. */
  static Session open(
      String node, List<String> command, Function<FailedLogin, NodeException> diagnosis) {
    ProcessTransport transport;
    try {
      transport = new ProcessTransport(node, HelperProcess.of(command).start());
    } catch (IOException _) {
      throw new NodeException(
          "%s: cannot run %s on this host; install it".formatted(node, command.getFirst()));
    }
    String version = transport.awaitGreeting(diagnosis);
    return new Session(node, version, transport::exchange, transport::close);
  }

  /** Skips the output of login scripts, and returns the version. */
  private String awaitGreeting(Function<FailedLogin, NodeException> diagnosis) {
    Queue<String> output = new ArrayDeque<>();
    for (Optional<String> line = channel.receiveWithin(LOGIN_MAX);
        line.isPresent();
        line = channel.receiveWithin(LOGIN_MAX)) {
      if (line.get().startsWith(GREETING)) {
        channel.startKeepalive();
        return line.get().substring(GREETING.length());
      }
      keep(line.get(), output);
    }
    int code = closeAndAwaitExit();
    throw diagnosis.apply(
        new FailedLogin(node, code, Stream.concat(output.stream(), errors.stream()).toList()));
  }

  private String exchange(String call) {
    if (closed) {
      throw connectionLost();
    }
    channel.send(call);
    return channel.receive().orElseThrow(this::connectionLost);
  }

  private NodeException connectionLost() {
    close();
    String cause = errors.stream().reduce("no response", (_, last) -> last);
    return new NodeException(
        NodeException.Kind.UNREACHABLE,
        node + ": connection lost: " + cause.replaceFirst("\\.$", ""));
  }

  private void readErrors() {
    try (BufferedReader reader = process.errorReader(UTF_8)) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        keep(line, errors);
      }
    } catch (IOException _) {
      // The process has been killed; its output so far is kept.
    }
  }

  private static void keep(String line, Queue<String> lines) {
    String text = line.replaceAll("[\\p{Cntrl} ]+", " ").strip();
    if (!text.isEmpty()) {
      lines.add(text.substring(0, Math.min(text.length(), LINE_CHARS_MAX)));
    }
    if (lines.size() > LINES_MAX) {
      lines.remove();
    }
  }

  private void close() {
    if (!closed) {
      closeAndAwaitExit();
    }
  }

  /** Waits, so that the node's lock is free when the command ends. Returns the exit code. */
  private int closeAndAwaitExit() {
    closed = true;
    channel.close();
    try {
      if (process.waitFor(EXIT_MAX)) {
        Threads.join(errorReader, EXIT_MAX);
        return process.exitValue();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    process.destroy();
    return FailedLogin.SSH_ERROR;
  }
}
