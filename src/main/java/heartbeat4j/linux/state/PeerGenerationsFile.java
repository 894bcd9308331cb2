package heartbeat4j.linux.state;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Keeps the newest known generation of each peer across reboots: a line "NODE NUMBER" for each. */
public final class PeerGenerationsFile {
  private final Path file;
  private final StateWriter writer;
  private volatile SortedMap<NodeName, Generation> generations;

  /**
   * Reads the file; a missing file or a damaged line leaves those peers unknown.
   *
   * @param writer runs the writes, so that a slow disk delays no heartbeat
   */
  public PeerGenerationsFile(Path stateDirectory, Executor writer, Consumer<String> errors) {
    this.file = stateDirectory.resolve("peer_generations");
    this.writer =
        new StateWriter(
            writer, this::write, e -> errors.accept(DurableFile.describeFailure(file, e)));
    this.generations = read(file);
  }

  private static SortedMap<NodeName, Generation> read(Path file) {
    SortedMap<NodeName, Generation> found = new TreeMap<>();
    try {
      for (String line : Files.readAllLines(file)) {
        String[] fields = line.split(" ");
        if (fields.length == 2 && NodeName.isValid(fields[0]) && fields[1].matches("\\d{1,18}")) {
          found.put(NodeName.of(fields[0]), new Generation(Long.parseLong(fields[1])));
        }
      }
      return found;
    } catch (IOException _) {
      return found;
    }
  }

  /** The last stored value, even if it has not reached the disk yet. */
  public SortedMap<NodeName, Generation> lastStored() {
    return new TreeMap<>(generations);
  }

  public void storeAsync(SortedMap<NodeName, Generation> changed) {
    generations = new TreeMap<>(changed);
    writer.writeAsync();
  }

  /** Repeats a failed write now and then. */
  public void retryFailedWrite(Moment now) {
    writer.retryIfFailed(now);
  }

  private void write() throws IOException {
    StringBuilder text = new StringBuilder();
    generations.forEach((node, generation) -> text.append(node + " " + generation + "\n"));
    DurableFile.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
  }
}
