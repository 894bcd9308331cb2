package heartbeat4j.linux.state;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.linux.Outcome;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.step.TakeoverWaits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Keeps the {@link TakeoverWaits} across restarts and reboots, in milliseconds.
 *
 * <pre>
 * takeover_wait    LONGEST              version 4.1.0 accepts nothing else in this file
 * peer_waits       NODE WAIT LONGEST    one line for each shorter wait
 * </pre>
 *
 * The files are not replaced together, so a line counts only if both have the same LONGEST.
 */
public final class TakeoverWaitFile {
  private static final String MILLIS = "\\d{1,10}";

  private final Path longestFile;
  private final Path peersFile;

  public TakeoverWaitFile(Path stateDirectory) {
    this.longestFile = stateDirectory.resolve("takeover_wait");
    this.peersFile = stateDirectory.resolve("peer_waits");
  }

  /** If takeover_wait is missing or damaged, only the wait derived from ha.cf applies. */
  public TakeoverWaits read() {
    String longest = readOrEmpty(longestFile).strip();
    if (!longest.matches(MILLIS)) {
      return TakeoverWaits.NONE;
    }
    SortedMap<NodeName, Duration> shorter = new TreeMap<>();
    for (String line : readOrEmpty(peersFile).lines().toList()) {
      String[] fields = line.split(" ", -1);
      if (fields.length == 3
          && NodeName.isValid(fields[0])
          && fields[1].matches(MILLIS)
          && fields[2].equals(longest)) {
        shorter.put(NodeName.of(fields[0]), Duration.ofMillis(Long.parseLong(fields[1])));
      }
    }
    return new TakeoverWaits(Duration.ofMillis(Long.parseLong(longest)), shorter);
  }

  private static String readOrEmpty(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      return "";
    }
  }

  /** The waits are on the disk when this returns. */
  public Outcome write(TakeoverWaits waits) {
    long longest = waits.longest().toMillis();
    StringBuilder lines = new StringBuilder();
    waits
        .shorter()
        .forEach((peer, wait) -> lines.append(peer + " " + wait.toMillis() + " " + longest + "\n"));
    Outcome ofPeers = replaceIfChanged(peersFile, lines.toString());
    Outcome ofLongest = replaceIfChanged(longestFile, longest + "\n");
    return ofLongest instanceof Outcome.Failed ? ofLongest : ofPeers;
  }

  /** A heartbeat waits for each write, so an unchanged file is not written again. */
  private static Outcome replaceIfChanged(Path file, String text) {
    try {
      if (!readOrEmpty(file).equals(text)) {
        DurableFile.replace(file, text.getBytes(StandardCharsets.ISO_8859_1));
      }
      return new Outcome.Done();
    } catch (IOException e) {
      return new Outcome.Failed(DurableFile.describeFailure(file, e));
    }
  }
}
