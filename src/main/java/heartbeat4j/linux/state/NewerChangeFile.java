package heartbeat4j.linux.state;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.ChangeSummary;
import heartbeat4j.protocol.model.step.NewerChange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Keeps the {@link NewerChange} across reboots. The file is empty, or has one line.
 *
 * <pre>
 * missed|caught_up BASE PEER SUMMARY
 * </pre>
 */
public final class NewerChangeFile {
  private static final String MISSED = "missed";
  private static final String CAUGHT_UP = "caught_up";
  private static final String REMEDY = "run ha apply, in case this node is outdated";

  private final LineFile file;
  private final StateWriter writer;
  private volatile Optional<NewerChange> change;

  /**
   * Reads the file.
   *
   * @param writer runs the writes, so that a slow disk delays no heartbeat
   */
  public NewerChangeFile(Path stateDirectory, Executor writer, Consumer<String> errors) {
    this.file = new LineFile(stateDirectory.resolve("newer_change"), errors);
    this.writer = new StateWriter(writer, this::write, file::reportFailedWrite);
    List<String> lines = file.read(REMEDY);
    this.change = lines.stream().findFirst().flatMap(NewerChangeFile::parse);
    if (change.isEmpty() && !lines.isEmpty()) {
      file.reportDamaged(0, REMEDY);
    }
  }

  private static Optional<NewerChange> parse(String line) {
    String[] fields = line.split(" ", 4);
    if (fields.length < 4
        || !List.of(MISSED, CAUGHT_UP).contains(fields[0])
        || !NodeName.isValid(fields[2])) {
      return Optional.empty();
    }
    return ChangeSummary.parse(fields[3])
        .map(it ->
            new NewerChange(fields[1], NodeName.of(fields[2]), it, fields[0].equals(CAUGHT_UP)));
  }

  /** The last stored value, even if it has not reached the disk yet. */
  public Optional<NewerChange> lastStored() {
    return change;
  }

  public void storeAsync(Optional<NewerChange> changed) {
    change = changed;
    writer.writeAsync();
  }

  /** Repeats a failed write now and then. */
  public void retryFailedWrite(Moment now) {
    writer.retryIfFailed(now);
  }

  private void write() throws IOException {
    file.replace(change.map(NewerChangeFile::toLine).orElse(""));
  }

  private static String toLine(NewerChange it) {
    return "%s %s %s %s\n"
        .formatted(it.caughtUp() ? CAUGHT_UP : MISSED, it.base(), it.peer(), it.summary().toText());
  }
}
