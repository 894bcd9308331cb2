package heartbeat4j.daemon.history;

import heartbeat4j.protocol.model.ControlCharacters;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.step.OwnershipReason;
import java.util.function.UnaryOperator;

/**
 * Something that happened on a node. Fields that do not apply are empty. Only {@code group}, {@code
 * resource} and {@code detail} can hold resource arguments or script output.
 *
 * @param peer the other node that the event concerns
 * @param subject the command, health check, link or version; for a release, the failed checks
 * @param outcome a short result, such as ok, timeout, exit 1, up or down
 * @param reason a code from a small fixed set, such as node_failure
 * @param user who ran the command
 * @param millis how long the operation or the peer's silence lasted, or how long a released or
 *     acquired group had been down; {@link #NO_DURATION} otherwise
 * @param detail free text
 */
public record HistoryEvent(
    EventKind kind,
    String peer,
    String group,
    String resource,
    String subject,
    String outcome,
    String reason,
    String user,
    long millis,
    String detail) {
  public static final String OK = "ok";
  public static final long NO_DURATION = -1;

  /** A longer field is truncated. */
  static final int FIELD_CHARS_MAX = 1000;

  public static HistoryEvent of(EventKind kind) {
    return new HistoryEvent(kind, "", "", "", "", "", "", "", NO_DURATION, "");
  }

  public HistoryEvent withPeer(String value) {
    return new HistoryEvent(
        kind, value, group, resource, subject, outcome, reason, user, millis, detail);
  }

  public HistoryEvent withGroup(String value) {
    return new HistoryEvent(
        kind, peer, value, resource, subject, outcome, reason, user, millis, detail);
  }

  public HistoryEvent withResource(String value) {
    return new HistoryEvent(
        kind, peer, group, value, subject, outcome, reason, user, millis, detail);
  }

  public HistoryEvent withSubject(String value) {
    return new HistoryEvent(
        kind, peer, group, resource, value, outcome, reason, user, millis, detail);
  }

  public HistoryEvent withOutcome(String value) {
    return new HistoryEvent(
        kind, peer, group, resource, subject, value, reason, user, millis, detail);
  }

  public HistoryEvent withReason(String value) {
    return new HistoryEvent(
        kind, peer, group, resource, subject, outcome, value, user, millis, detail);
  }

  public HistoryEvent withUser(String value) {
    return new HistoryEvent(
        kind, peer, group, resource, subject, outcome, reason, value, millis, detail);
  }

  public HistoryEvent withMillis(long value) {
    return new HistoryEvent(
        kind, peer, group, resource, subject, outcome, reason, user, value, detail);
  }

  public HistoryEvent withDetail(String value) {
    return new HistoryEvent(
        kind, peer, group, resource, subject, outcome, reason, user, millis, value);
  }

  /**
   * A copy without resource arguments and script output; see {@link
   * ResourceLabels#labelWithoutArguments}.
   */
  public HistoryEvent redacted() {
    return redacted(ResourceLabels::labelWithoutArguments);
  }

  /** A copy without the free text, in which group and resource are replaced by their labels. */
  public HistoryEvent redacted(UnaryOperator<String> labels) {
    return withMappedNames(labels).withDetail("");
  }

  HistoryEvent withMappedNames(UnaryOperator<String> names) {
    return withGroup(group.isEmpty() ? "" : names.apply(group))
        .withResource(resource.isEmpty() ? "" : names.apply(resource));
  }

  /** A copy whose fields are bounded and hold no control characters. */
  HistoryEvent sanitized() {
    return new HistoryEvent(
        kind,
        boundedLine(peer),
        boundedLine(group),
        boundedLine(resource),
        boundedLine(subject),
        boundedLine(outcome),
        boundedLine(reason),
        boundedLine(user),
        millis,
        boundedLine(ScriptText.reveal(detail)));
  }

  /** Truncates a text to the length of a field, and replaces control characters by spaces. */
  static String boundedLine(String text) {
    return ControlCharacters.toSpaces(text.substring(0, Math.min(text.length(), FIELD_CHARS_MAX)));
  }

  /** One line for operators, from the viewpoint of the node that recorded the event. */
  public String describe() {
    return detail.isEmpty() ? summary() : summary() + ": " + detail;
  }

  private String summary() {
    return switch (kind) {
      case DAEMON_STARTED -> "daemon started, version " + subject;
      case DAEMON_STOPPING -> "daemon is shutting down";
      case DAEMON_STOPPED -> "daemon stopped" + prefixIfPresent(" for a ", reason);
      case REJOINING -> "rejoining the cluster";
      case REBOOTING -> "rebooting";
      case RELOADED -> "configuration reloaded";
      case COMMAND -> (user.isEmpty() ? "a local program" : user) + " ran " + describeCommand();
      case COMMAND_FAILED -> describeCommand() + " " + outcome;
      case NODE_STATUS -> "node " + peer + " is " + outcome;
      case NODE_LEFT -> "node " + peer + " shut down";
      case LAST_HEARTBEAT -> "last heartbeat from " + peer;
      case NODE_DEAD -> "node " + peer + " declared dead";
      case LINK ->
          (subject.equals(peer) ? "ping node " : "link " + subject + " to ")
              + (peer + " is " + outcome);
      case QUORUM -> "quorum " + outcome;
      case HEALTH_CHECK -> "health check " + subject + " " + outcome;
      case FENCE_TEST ->
          "test of the fence device" + prefixIfPresent(" for ", peer) + " " + outcome;
      case FENCE_STARTED -> "fencing " + peer;
      case FENCE_FAILED -> "fencing of " + peer + " " + outcome;
      case FENCED ->
          "node " + peer + (reason.isEmpty() ? " fenced" : " is off, confirmed by " + reason);
      case OUTAGE_BEGAN -> "outage of group " + group + " began";
      case GROUP_RELEASED ->
          "releasing group " + group + prefixIfPresent(" to ", peer) + reasonSuffix();
      case GROUP_ACQUIRED ->
          "acquiring group " + group + prefixIfPresent(" from ", peer) + reasonSuffix();
      case GROUP_RUNNING -> "group " + group + " is running";
      case GROUP_STOPPED -> "group " + group + " is stopped";
      case GROUP_FAULT -> "group " + group + " has a fault";
      case GROUP_HEALTH -> "this node is " + outcome + " for group " + group;
      case RESOURCE_START -> describeOperation("start", "started");
      case RESOURCE_STOP -> describeOperation("stop", "stopped");
      case RESOURCE_FAILED -> "resource " + resource + " failed" + reasonSuffix();
      case ADDRESS_ANNOUNCED -> "announced " + resource;
      case CLIENTS_PROMPTED ->
          "prompted %s of %s to reconnect"
              .formatted(outcome + (outcome.equals("1") ? " client" : " clients"), subject);
      case SLOTS_LOST -> "the new primary of " + resource + " lacks these slots: " + subject;
      case READERS_AHEAD ->
          "the failover of " + resource + " discarded log that these readers have: " + subject;
      case GAP -> subject + " events were lost" + reasonSuffix();
    };
  }

  private String describeCommand() {
    return subject + prefixIfPresent(" ", group) + prefixIfPresent(" ", peer);
  }

  private String reasonSuffix() {
    if (reason.equals(OwnershipReason.UNOWNED.code())) {
      return " (no node was running it)";
    }
    return reason.isEmpty() ? "" : " (" + reason.replace('_', ' ') + ")";
  }

  private String describeOperation(String verb, String pastTense) {
    return outcome.equals(OK)
        ? pastTense + " " + resource + " in " + millis + " ms"
        : verb + " of " + resource + " failed (" + outcome + ")";
  }

  private static String prefixIfPresent(String prefix, String value) {
    return value.isEmpty() ? "" : prefix + value;
  }
}
