package heartbeat4j.linux.database.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.threads.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A psql process that stays connected. It exits at the first error. One thread uses it at a time.
 */
public final class PsqlSession implements AutoCloseable {
  private static final String END = "end of answer";

  /** An answer with more lines ends the session. */
  private static final int LINES_MAX = 10_000;

  private final Process process;

  /** It holds at most one answer and the last words, since only one request is ever open. */
  private final BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();

  /** Set when a request is sent, and cleared by its answer, however late that comes. */
  private boolean awaitingAnswer;

  /** The rows for one request; if it is incomplete, psql has exited, and these are its errors. */
  private record Answer(List<String> lines, boolean complete) {}

  private PsqlSession(Process process) {
    this.process = process;
  }

  /** Returns before the connection is established. The prologue must print nothing. */
  public static PsqlSession open(PostgresqlCluster cluster, String connection, String prologue)
      throws IOException {
    PsqlSession session = new PsqlSession(psql(cluster, connection).start());
    if (Threads.tryStart("psql output", session::readAnswers).isEmpty()) {
      session.close();
      throw new IOException("cannot create a thread that reads the output of psql");
    }
    session.send(prologue);
    return session;
  }

  /** Runs statements in a new session, and returns the rows. */
  public static List<List<String>> runOnce(
      PostgresqlCluster cluster, String connection, String sql, Duration timeout)
      throws IOException {
    return rowsOf(ProgramErrors.outputOf("psql", attempt(cluster, connection, sql, timeout)));
  }

  /** As {@link #runOnce}, but an error of the server is no exception. */
  public static HelperProcess.Result attempt(
      PostgresqlCluster cluster, String connection, String sql, Duration timeout)
      throws IOException {
    return psql(cluster, connection, "--command=" + sql).run(timeout);
  }

  /** The script may use the commands of psql. */
  public static HelperProcess.Result runScript(
      PostgresqlCluster cluster, String connection, String script, Duration timeout)
      throws IOException {
    return psql(cluster, connection).withInput(script.getBytes(UTF_8)).run(timeout);
  }

  public static List<List<String>> rowsOf(String output) {
    return output.lines().map(PsqlSession::fields).toList();
  }

  private static HelperProcess psql(PostgresqlCluster cluster, String connection, String... more) {
    List<String> words = new ArrayList<>(List.of("-XqAtw", "-F\t", "-vON_ERROR_STOP=1"));
    words.add("--dbname=" + connection);
    words.addAll(List.of(more));
    return cluster.program("psql", words.toArray(String[]::new));
  }

  private static List<String> fields(String line) {
    return List.of(line.split("\t", -1));
  }

  /**
   * Returns the rows, or nothing at the timeout. The request then stays open, and no other is sent
   * before its answer has come, so that a hanging server collects neither requests nor sessions.
   *
   * @throws IOException if the session has ended
   */
  public Optional<List<List<String>>> query(String sql, Duration timeout) throws IOException {
    long deadline = System.nanoTime() + timeout.toNanos();
    if (awaitingAnswer && awaitAnswer(deadline).isEmpty()) {
      return Optional.empty();
    }
    send(sql + "\n\\echo " + END + "\n");
    awaitingAnswer = true;
    return awaitAnswer(deadline).map(lines -> lines.stream().map(PsqlSession::fields).toList());
  }

  private void send(String text) {
    try {
      process.getOutputStream().write(text.getBytes(UTF_8));
      process.getOutputStream().flush();
    } catch (IOException _) {
      // psql has exited, and its output says why.
    }
  }

  private Optional<List<String>> awaitAnswer(long deadline) throws IOException {
    Answer answer;
    try {
      answer = answers.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for psql");
    }
    if (answer == null) {
      return Optional.empty();
    }
    if (!answer.complete) {
      throw new IOException(ProgramErrors.describe("psql", answer.lines, "it was killed"));
    }
    awaitingAnswer = false;
    return Optional.of(answer.lines);
  }

  /** The server's warnings, such as about a collation version, must never be taken for rows. */
  private void readAnswers() {
    List<String> lines = new ArrayList<>();
    try (BufferedReader output = process.inputReader(UTF_8);
        InputStream errors = process.getErrorStream()) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.equals(END)) {
          errors.readNBytes(errors.available());
          answers.add(new Answer(lines, true));
          lines = new ArrayList<>();
        } else if (lines.size() < LINES_MAX) {
          lines.add(line);
        } else {
          close();
          throw new IOException("its answer has more than " + LINES_MAX + " lines");
        }
      }
      lines = new String(errors.readAllBytes(), UTF_8).lines().toList();
    } catch (IOException e) {
      lines = List.of(String.valueOf(e.getMessage()));
    }
    answers.add(new Answer(lines, false));
  }

  @Override
  public void close() {
    HelperProcess.kill(process);
  }
}
