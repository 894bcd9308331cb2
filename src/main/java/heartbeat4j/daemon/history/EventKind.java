package heartbeat4j.daemon.history;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The type of a history event. The codes are stored and printed as JSON, so they never change. */
public enum EventKind {
  DAEMON_STARTED,
  DAEMON_STOPPING,
  DAEMON_STOPPED,
  REJOINING,
  REBOOTING,
  RELOADED,
  COMMAND,
  COMMAND_FAILED,
  NODE_STATUS,
  NODE_LEFT,
  /** Not stored: derived from the duration of {@link #NODE_DEAD}. */
  LAST_HEARTBEAT,
  NODE_DEAD,
  LINK,
  QUORUM,
  HEALTH_CHECK,
  FENCE_TEST,
  FENCE_STARTED,
  FENCE_FAILED,
  /** With a reason, the node was not fenced here: an operator or a peer confirmed it as off. */
  FENCED,
  /** Not stored: a failover's first step, from the duration of its release or acquisition. */
  OUTAGE_BEGAN,
  GROUP_RELEASED,
  GROUP_ACQUIRED,
  GROUP_RUNNING,
  GROUP_STOPPED,
  GROUP_FAULT,
  GROUP_HEALTH,
  RESOURCE_START,
  RESOURCE_STOP,
  RESOURCE_FAILED,
  ADDRESS_ANNOUNCED,
  /** The subject is the virtual IP, and the outcome the number of its connections. */
  CLIENTS_PROMPTED,
  /** The resource is a database, and the subject lists its replication slots. */
  SLOTS_LOST,
  /** The resource is a database, and the subject lists its outside replicas and subscribers. */
  READERS_AHEAD,
  /** Events were lost. */
  GAP;

  private static final Map<String, EventKind> BY_CODE =
      Stream.of(values()).collect(Collectors.toUnmodifiableMap(EventKind::code, it -> it));

  private final String code = name().toLowerCase(Locale.ROOT);

  public String code() {
    return code;
  }

  /** Empty for a kind that a later release has added. */
  static Optional<EventKind> of(String code) {
    return Optional.ofNullable(BY_CODE.get(code));
  }
}
