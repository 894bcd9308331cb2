package heartbeat4j.balancer.nft;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.threads.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Sends commands to one long-lived {@code nft -i} process, where a change costs a thirtieth of
 * starting a new one. Confined to one thread and to the network namespace that it started in.
 */
public final class NftProcess implements AutoCloseable {
  /** Enough for the largest table on a busy host; then the process is terminated. */
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);

  /** A sentinel command: its output shows that all earlier commands have finished. */
  private static final String SENTINEL_COMMAND = "describe ct mark";

  private static final String SENTINEL_OUTPUT = "ct expression, datatype mark";

  /** The first lines of an error give the cause; the rest only mark the position. */
  private static final int ERROR_LINES_MAX = 3;

  /** Longer input goes through a file: nft parses a long line many times more slowly. */
  private static final int LINE_MAX = 10_000;

  private final List<String> command;
  private Optional<NftSession> session = Optional.empty();

  private record NftSession(Process process, Writer in, BlockingQueue<String> out) {}

  public NftProcess() {
    this(List.of("nft", "-i"));
  }

  public NftProcess(List<String> command) {
    this.command = List.copyOf(command);
  }

  /**
   * Runs the commands atomically.
   *
   * @return the error, or empty on success
   */
  Optional<String> runTransaction(String text) {
    if (text.length() <= LINE_MAX) {
      return sendLineAndAwaitReply(text.strip().replace("\n", ";"));
    }
    try {
      // Only its owner may read or write it.
      Path file = Files.createTempFile("heartbeat-director", ".nft");
      try {
        Files.writeString(file, text);
        return sendLineAndAwaitReply("include \"" + file + "\"");
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      return Optional.of("cannot write the rules to a temporary file: " + e);
    }
  }

  private Optional<String> sendLineAndAwaitReply(String line) {
    try {
      if (session.isEmpty() || !session.get().process().isAlive()) {
        session = Optional.of(startSession());
      }
      NftSession nft = session.get();
      nft.in().write(line + "\n" + SENTINEL_COMMAND + "\n");
      nft.in().flush();
      return awaitReply(nft.out());
    } catch (IOException e) {
      close();
      return Optional.of("cannot run nft: " + e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.of("interrupted");
    }
  }

  private NftSession startSession() throws IOException {
    Process process = HelperProcess.of(command).withErrorsInOutput().start();
    BlockingQueue<String> out = new LinkedBlockingQueue<>();
    Threads.start("nft", () -> readOutputLines(process, out));
    return new NftSession(process, process.outputWriter(StandardCharsets.UTF_8), out);
  }

  private static void readOutputLines(Process process, BlockingQueue<String> out) {
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      lines.lines().forEach(out::add);
    } catch (IOException | java.io.UncheckedIOException _) {
      // The process has exited, which is reported below.
    }
    out.add("nft exited");
    out.add(SENTINEL_OUTPUT);
  }

  private Optional<String> awaitReply(BlockingQueue<String> out) throws InterruptedException {
    List<String> errors = new ArrayList<>();
    while (true) {
      String line = out.poll(REPLY_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      if (line == null) {
        close();
        return Optional.of("nft timed out after " + REPLY_TIMEOUT.toSeconds() + " s");
      }
      if (line.startsWith(SENTINEL_OUTPUT)) {
        return errors.isEmpty() ? Optional.empty() : Optional.of(String.join(" ", errors));
      }
      if (errors.size() < ERROR_LINES_MAX && !line.isBlank()) {
        errors.add(line.length() > 300 ? line.substring(0, 300) + "..." : line);
      }
    }
  }

  @Override
  public void close() {
    session.ifPresent(nft -> nft.process().destroy());
    session = Optional.empty();
  }
}
