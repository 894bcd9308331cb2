package heartbeat4j.live.faults;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the records that test/lab/Writer appends to the shared file. It uses only their order in
 * the file: no clock, no daemon log, and no knowledge of the cluster's rules.
 */
public final class WriteLog {
  /** One activation of the resource on one host. */
  private record Session(String host, String id) {}

  /** A session's latest record, and how often the writing host had changed by then. */
  private record Position(long number, int handovers) {}

  private final Map<Session, Position> sessions = new HashMap<>();
  private final List<String> violations = new ArrayList<>();
  private Optional<String> writer = Optional.empty();
  private String incomplete = "";
  private int handovers;
  private long records;

  /** Reads the next part of the file, which may end within a record. */
  void append(String text) {
    String all = incomplete + text;
    int end = all.lastIndexOf('\n') + 1;
    incomplete = all.substring(end);
    all.substring(0, end).lines().forEach(this::check);
  }

  private void check(String line) {
    records++;
    if (!line.matches("\\S+ \\S+ \\d{1,9} \\S+")) {
      report(line, "is malformed");
      return;
    }
    String[] fields = line.split(" ");
    Session session = new Session(fields[0], fields[1]);
    long number = Long.parseLong(fields[2]);
    if (writer.isPresent() && !writer.get().equals(session.host())) {
      handovers++;
    }
    writer = Optional.of(session.host());
    Position previous = sessions.put(session, new Position(number, handovers));
    if (number != (previous == null ? 0 : previous.number() + 1)) {
      report(line, "is out of sequence");
    } else if (previous != null && previous.handovers() != handovers) {
      report(line, "continues a session after another host has written");
    }
  }

  private void report(String line, String problem) {
    violations.add("record %d \"%s\" %s".formatted(records, line, problem));
  }

  public List<String> violations() {
    return List.copyOf(violations);
  }

  /** The host of the latest record. */
  Optional<String> writer() {
    return writer;
  }

  public int handovers() {
    return handovers;
  }

  public long records() {
    return records;
  }
}
