package heartbeat4j.protocol.model.status;

import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.OutsideReader;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of a replicated database. Only {@link Member#detail} and the notes can quote a
 * program's output.
 *
 * @param name its resource in haresources, such as {@code primary::postgresql::15/main}
 * @param summary a clause, such as "every commit is on alice and bob"
 * @param synchronous commits wait for a replica that streams and could become primary
 * @param record absent if this node has none
 * @param members the nodes that keep its data, in ha.cf order
 * @param keptLog absent unless the primary keeps more log for a node that is away
 * @param readers the slots of the running primary, and its outside replicas without a slot
 */
public record DatabaseStatus(
    String name,
    String group,
    String summary,
    boolean synchronous,
    Optional<Roles> record,
    List<Member> members,
    Optional<Retention> keptLog,
    List<OutsideReader> readers,
    List<Note> notes) {
  private static final List<String> BYTE_UNITS = List.of("KiB", "MiB", "GiB", "TiB");

  public DatabaseStatus {
    members = List.copyOf(members);
    readers = List.copyOf(readers);
    notes = List.copyOf(notes);
  }

  /**
   * Something that the operator should know, but that does not affect the verdict.
   *
   * @param code scripts match it: add, but never rename. A daemon of release 4.5.0 reports none.
   */
  public record Note(Optional<String> code, String text, NextStep remedy) {
    public static Note of(String code, String text, NextStep remedy) {
      return new Note(Optional.of(code), text, remedy);
    }
  }

  /**
   * The nodes that the replication record names.
   *
   * @param confirmed this node has seen a majority agree on it
   * @param changedAt when the roles last changed, in Unix seconds
   */
  public record Roles(
      long version, boolean confirmed, String primary, Optional<String> replica, long changedAt) {
    public boolean names(String node) {
      return primary.equals(node) || replica.equals(Optional.of(node));
    }
  }

  /** How much log the primary keeps at most, and for which nodes. */
  public record Retention(long bytes, List<String> nodes) {
    public Retention {
      nodes = List.copyOf(nodes);
    }
  }

  /** The role that the record gives to a node. */
  public enum Role {
    PRIMARY,
    SYNCHRONOUS_REPLICA,
    /** Commits do not wait for it, so it may lack some. */
    REPLICA,
    /** This node has no record. */
    UNKNOWN
  }

  /** What a node's database server is doing. */
  public enum State {
    /** It runs as primary. */
    RUNNING,
    /** It runs as primary, but a setting or a client defeats synchronous replication. */
    UNPROTECTED,
    COMMITS_WAITING,
    STREAMING,
    NOT_STREAMING,
    STOPPED,
    /** It starts, recovers, is promoted or stops. */
    BUSY,
    UNRESPONSIVE,
    REWINDING,
    COPYING,
    NEEDS_COPY,
    /** Somebody has restored or replaced its data, which the operator must keep or discard. */
    RESTORED,
    /** The node cannot inspect its server. */
    UNKNOWN,
    /** The node is online, but sends no report about this database. */
    NO_REPORT,
    OFFLINE
  }

  /**
   * A node that keeps the data.
   *
   * @param detail the cause of its state, as a clause; may be empty
   * @param behindBytes the log that it has not replayed; absent for the primary, and if it is
   *     unknown
   * @param behindMillis the delay of its replay; absent unless the primary has measured it
   * @param readOnly ha.cf keeps this replica from becoming primary, so it may be delayed on purpose
   * @param canTakeOver absent for the running primary
   */
  public record Member(
      String node,
      OpenEnum<Role> role,
      OpenEnum<State> state,
      String detail,
      OptionalLong behindBytes,
      OptionalLong behindMillis,
      boolean readOnly,
      Optional<Boolean> canTakeOver) {
    private Member withoutDetail() {
      return new Member(node, role, state, "", behindBytes, behindMillis, readOnly, canTakeOver);
    }

    /** For example "0 B" or "1.5 MiB", or a dash. */
    public String describeLag() {
      return behindBytes.isPresent() ? formatBytes(behindBytes.getAsLong()) : "-";
    }

    public String describeCanTakeOver() {
      return canTakeOver.map(it -> it ? "yes" : "no").orElse("-");
    }

    /** For example "synchronous replica bob (streaming, 0 B behind)". */
    private String describe() {
      String lag = behindBytes.isPresent() ? ", " + describeLag() + " behind" : "";
      String title = role.is(Role.UNKNOWN) ? "" : role + " ";
      return "%s%s (%s%s)".formatted(title, node, state, lag);
    }
  }

  public Optional<Member> findMember(String node) {
    return members.stream().filter(it -> it.node().equals(node)).findFirst();
  }

  /** Whether that node is an online replica that does not stream, or that no commit waits for. */
  public boolean awaitsReplica(String node) {
    boolean alone = record.flatMap(Roles::replica).isEmpty();
    return findMember(node)
        .filter(it -> !it.role().is(Role.PRIMARY) && !it.state().is(State.OFFLINE))
        .filter(it -> alone || !it.state().is(State.STREAMING))
        .isPresent();
  }

  /** Why replication keeps that node from becoming primary; the summary has the background. */
  public Optional<String> describeObstacle(String node) {
    Optional<Member> member = findMember(node).filter(it -> !it.canTakeOver().orElse(true));
    if (member.isEmpty() || record.isEmpty()) {
      return Optional.empty();
    }
    if (!record.get().names(node)) {
      String detail = member.get().detail();
      return Optional.of(
          node
              + " may lack commits, so it cannot become primary"
              + (detail.isEmpty() ? "" : " (" + detail + ")"));
    }
    return member
        .map(Member::detail)
        .filter(it -> !it.isEmpty())
        .map(it -> node + " cannot become primary: " + it);
  }

  /** The summary with this database's name, followed by each node's obstacle. */
  public List<String> explain() {
    return Stream.concat(
            Stream.of(name + ": " + summary),
            members.stream().flatMap(it -> describeObstacle(it.node()).stream()))
        .toList();
  }

  /** This status with another name for its group, and without readers or any program's output. */
  public DatabaseStatus redacted(String publicGroup) {
    List<Member> plain = members.stream().map(Member::withoutDetail).toList();
    return new DatabaseStatus(
        name, publicGroup, summary, synchronous, record, plain, keptLog, List.of(), List.of());
  }

  /** The role, state and lag of each node, the primary first. */
  public String describeMembers() {
    return members.stream()
        .sorted(Comparator.comparing(it -> it.role().constant().orElse(Role.UNKNOWN)))
        .map(Member::describe)
        .collect(Collectors.joining(", "));
  }

  /** For example "alice keeps up to 18.0 GiB of log for bob". */
  public Optional<String> describeKeptLog() {
    return keptLog.flatMap(kept ->
        record.map(it ->
            "%s keeps up to %s of log for %s"
                .formatted(
                    it.primary(), formatBytes(kept.bytes()), String.join(", ", kept.nodes()))));
  }

  /** For example "512 B" or "1.5 MiB". */
  public static String formatBytes(long bytes) {
    if (bytes < 1024) {
      return bytes + " B";
    }
    double value = bytes / 1024.0;
    int unit = 0;
    for (; value >= 1024 && unit < BYTE_UNITS.size() - 1; unit++) {
      value /= 1024;
    }
    return String.format(Locale.ROOT, "%.1f %s", value, BYTE_UNITS.get(unit));
  }
}
