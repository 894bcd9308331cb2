package heartbeat4j.linux.database.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores what this node has last known of each of the primary's replication slots. PostgreSQL does
 * not record who has created a slot, so a local slot that is not listed here is never changed.
 */
public record SlotFile(PostgresqlCluster cluster) {
  private static final String HEADER =
      "# heartbeat recognises its replication slots by this file.\n";
  private static final Pattern LINE =
      Pattern.compile("(?m)^([a-z0-9_]{1,63}) (ORIGINAL|AWAITED|COPY|INCOMPLETE|MISSING)$");

  /** The names are stored: add, but never rename. */
  public enum State {
    /** This server has had the slot as the primary. */
    ORIGINAL,
    /** A promotion has made the copy the original, and its reader has not followed yet. */
    AWAITED,
    COPY,
    /** The copy keeps the log only from a later segment on than the original. */
    INCOMPLETE,
    /** This replica has no usable copy. */
    MISSING
  }

  public Map<String, State> read() throws IOException {
    Map<String, State> states = new TreeMap<>();
    for (Matcher line = LINE.matcher(cluster.read(path()).orElse("")); line.find(); ) {
      states.put(line.group(1), State.valueOf(line.group(2)));
    }
    return states;
  }

  /** A database without slots has no such file. */
  public void write(Map<String, State> states) throws IOException {
    if (states.equals(read())) {
      return;
    }
    if (states.isEmpty()) {
      cluster.files().delete(path());
      return;
    }
    StringBuilder text = new StringBuilder(HEADER);
    states.forEach((name, state) -> text.append(name + " " + state + "\n"));
    cluster.write(path(), text.toString(), PostgresqlCluster.PUBLIC_MODE);
  }

  public boolean exists() throws IOException {
    return PathStamp.exists(path());
  }

  private Path path() {
    return cluster.instance().configDirectory().resolve("heartbeat.slots");
  }
}
