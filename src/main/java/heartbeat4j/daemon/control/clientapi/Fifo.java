package heartbeat4j.daemon.control.clientapi;

import heartbeat4j.daemon.control.IoErrorText;
import heartbeat4j.daemon.control.LineBuffer;
import heartbeat4j.daemon.control.OpenResult;
import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.message.Message;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Heartbeat's named pipe, through which scripts send messages to the daemon. One thread reads the
 * pipe and another parses messages; if they fall behind, writers block.
 */
public final class Fifo implements AutoCloseable {
  private static final int LINE_BYTES_MAX = 8192;
  private static final int CHUNK_BYTES = 65536; // What a pipe holds at most.
  private static final int CHUNKS_MAX = 4; // Then the pipe fills and writers wait.
  private static final int FILE_TYPE = 0170000;
  private static final int FILE_TYPE_FIFO = 0010000;

  private static final Duration MKFIFO_TIMEOUT = Duration.ofSeconds(10);

  /** An unterminated message is accepted after this idle time, as in Heartbeat. */
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(1);

  private static final ByteBuffer CLOSED = ByteBuffer.allocate(0);

  private final FileChannel pipe;
  private final Consumer<List<Message.Text>> messages;
  private final Consumer<String> errors;
  private final BlockingQueue<ByteBuffer> chunks = new ArrayBlockingQueue<>(CHUNKS_MAX);
  private final FifoParser parser = new FifoParser();
  private LineBuffer lines = newLineBuffer();

  private Fifo(FileChannel pipe, Consumer<List<Message.Text>> messages, Consumer<String> errors) {
    this.pipe = pipe;
    this.messages = messages;
    this.errors = errors;
  }

  /**
   * Creates the pipe if necessary and starts reading.
   *
   * @param messages gets the fields of each message, in order and repeats included
   * @param errors gets the reason of each discarded message
   */
  public static OpenResult<Fifo> open(
      Path path, Consumer<List<Message.Text>> messages, Consumer<String> errors) {
    try {
      createPipe(path);
      // Opened read-write, so that the pipe always has a writer and never reports EOF.
      FileChannel pipe =
          FileChannel.open(
              path, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
      Fifo fifo = new Fifo(pipe, messages, errors);
      Threads.start("fifo reader", fifo::readPipe);
      Threads.start("fifo parser", Threads.restarting(fifo::parseMessages));
      return new OpenResult.Ready<>(fifo);
    } catch (IOException | UnsupportedOperationException e) {
      return new OpenResult.Failed<>("cannot open fifo " + path + ": " + IoErrorText.of(e));
    }
  }

  private static void createPipe(Path path) throws IOException {
    Files.createDirectories(path.toAbsolutePath().getParent());
    if (Files.exists(path, LinkOption.NOFOLLOW_LINKS) && !isPipe(path)) {
      if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        throw new IOException("it is a directory; remove it");
      }
      // A script that wrote while no daemon had made the pipe left a plain file.
      Files.delete(path);
    }
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      runMkfifo(path);
    }
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
  }

  private static boolean isPipe(Path path) throws IOException {
    int mode = (int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
    return (mode & FILE_TYPE) == FILE_TYPE_FIFO;
  }

  private static void runMkfifo(Path path) throws IOException {
    HelperProcess.Result result =
        HelperProcess.of("mkfifo", "-m", "600", path.toString()).run(MKFIFO_TIMEOUT);
    if (!result.succeeded()) {
      throw new IOException("mkfifo failed: " + result.errors().strip());
    }
  }

  private void readPipe() {
    try {
      while (true) {
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        if (pipe.read(chunk) < 0) {
          return;
        }
        chunks.put(chunk.flip());
      }
    } catch (IOException e) {
      if (pipe.isOpen()) {
        errors.accept("fifo can no longer be read: " + IoErrorText.of(e));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      signalEndOfInput();
    }
  }

  private void signalEndOfInput() {
    while (!chunks.offer(CLOSED)) {
      chunks.poll();
    }
  }

  private void parseMessages() {
    try {
      while (true) {
        ByteBuffer chunk =
            parser.isInMessage()
                ? chunks.poll(IDLE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                : chunks.take();
        if (chunk == null) {
          flushUnterminated();
        } else if (!chunk.hasRemaining()) {
          return;
        } else {
          parseChunk(chunk);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void parseChunk(ByteBuffer chunk) {
    while (chunk.hasRemaining()) {
      lines.add(chunk);
      for (String line = lines.pollLine(); line != null; line = lines.pollLine()) {
        parser.parseLine(line, this::deliverMessageOrError);
      }
      if (lines.hasOverflowed()) {
        lines = newLineBuffer();
        parser.discard(
            "a line has more than " + LINE_BYTES_MAX + " bytes", this::deliverMessageOrError);
      }
    }
  }

  private void flushUnterminated() {
    String rest = lines.takePartialLine();
    if (!rest.isEmpty()) {
      parser.parseLine(rest, this::deliverMessageOrError);
    }
    parser.flush().ifPresent(this::deliverMessageOrError);
  }

  private void deliverMessageOrError(FifoParser.Parsed parsed) {
    switch (parsed) {
      case FifoParser.Parsed.Taken(List<Message.Text> fields) -> messages.accept(fields);
      case FifoParser.Parsed.Discarded(String reason) -> errors.accept(reason);
    }
  }

  /** Uses ISO-8859-1 to preserve every byte, since the scripts choose the encoding. */
  private static LineBuffer newLineBuffer() {
    return new LineBuffer(LINE_BYTES_MAX, StandardCharsets.ISO_8859_1);
  }

  /** Stops reading. The pipe stays, as Heartbeat's does. */
  @Override
  public void close() throws IOException {
    pipe.close();
  }
}
