package heartbeat4j.linux.database;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** The settings that replication needs on every node, given those of the operator. */
final class ReplicationDefaults {
  /** Enough for the driver's session, a copy with its two connections, and the replicas. */
  static final int SENDERS_MIN = 10;

  private static final Set<String> LOOPBACK = Set.of("", "localhost", "127.0.0.1", "::1");

  private ReplicationDefaults() {}

  static Map<String, String> settings(PostgresqlConfig operators, Duration timeout)
      throws IOException {
    Map<String, String> settings = new LinkedHashMap<>();
    if (isOnlyLoopback(operators.value("listen_addresses").orElse("localhost"))) {
      settings.put("listen_addresses", "*");
    }
    if (operators.value("wal_level").orElse("").equalsIgnoreCase("minimal")) {
      settings.put("wal_level", "replica");
    }
    if (operators.number("max_wal_senders", SENDERS_MIN) < SENDERS_MIN) {
      settings.put("max_wal_senders", Integer.toString(SENDERS_MIN));
    }
    // It has no effect with checksums. It is set regardless, because a copy may have none.
    settings.put("wal_log_hints", "on");
    settings.put("hot_standby", "on");
    settings.put("wal_retrieve_retry_interval", "200ms");
    settings.put("wal_sender_timeout", timeout.toMillis() + "ms");
    settings.put("wal_receiver_timeout", timeout.toMillis() + "ms");
    return settings;
  }

  static boolean isOnlyLoopback(String listenAddresses) {
    return Arrays.stream(listenAddresses.split(",", -1))
        .allMatch(it -> LOOPBACK.contains(it.strip()));
  }
}
