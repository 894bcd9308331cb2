package heartbeat4j.linux.database.settings;

import heartbeat4j.linux.database.cluster.ControlData;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Derives the managed defaults, limits and access rules from the operator's present files. */
public record DerivedFiles(PostgresqlCluster cluster) {
  /** Enough for the driver's session, a copy with its two connections, and the replicas. */
  public static final int SENDERS_MIN = 10;

  /** It matches the comment that keeps the timeout, and the setting of release 4.4.0. */
  private static final Pattern TIMEOUT = Pattern.compile("timeout\\D+([0-9]{1,18})");

  /** Uses the addresses and the timeout that the setup has left in the files. */
  public boolean update() throws IOException {
    Matcher timeout = TIMEOUT.matcher(cluster.read(file(ManagedSettings.GENERAL)).orElse(""));
    return PathStamp.exists(cluster.instance().passwordFile())
        && update(
            AccessRules::addressesIn,
            Duration.ofMillis(timeout.find() ? Long.parseLong(timeout.group(1)) : 60_000));
  }

  /** Returns whether a file has changed. The server is not reloaded. */
  public boolean update(List<String> addresses, Duration timeout) throws IOException {
    return update(_ -> addresses, timeout);
  }

  /** The addresses come from the text that is replaced, so that no concurrent setup is undone. */
  private boolean update(Function<String, List<String>> findAddresses, Duration timeout)
      throws IOException {
    cluster.config().requireComplete();
    List<String> addresses = findAddresses.apply(cluster.read(cluster.rulesFile()).orElse(""));
    Map<String, String> defaults = findDefaults(cluster.config().operators(), addresses, timeout);
    Map<String, String> limits = findLimits();
    defaults.keySet().removeAll(limits.keySet());
    String comment = "# The default timeout is %d ms.\n".formatted(timeout.toMillis());

    ManagedSettings settings = new ManagedSettings(cluster);
    boolean changed = settings.update(ManagedSettings.LIMITS, limits, "");
    changed |= settings.update(ManagedSettings.GENERAL, defaults, comment);
    changed |= new KeepSize(cluster).refresh();
    changed |= new RecoveryCommands(cluster).update();
    changed |= settings.outrankOperator();
    Path rulesFile = cluster.rulesFile().toRealPath();
    String rules = cluster.read(rulesFile).orElse("");
    addresses = findAddresses.apply(rules);
    boolean ssl = cluster.config().find("ssl").isPresent() && !cluster.config().isOff("ssl");
    AccessFile file = new AccessFile(cluster.files(), cluster.rulesFile());
    String wanted =
        addresses.isEmpty() ? rules : AccessRules.withManagedBlock(file, rules, addresses, ssl);
    return cluster.update(rulesFile, rules, wanted, "rw-r-----") || changed;
  }

  /** The settings that replication needs, unless the operator has set a value that works. */
  public static Map<String, String> findDefaults(
      PostgresqlConfig operators, List<String> addresses, Duration timeout) throws IOException {
    Map<String, String> settings = new LinkedHashMap<>();
    if (ListenAddresses.parse(operators.value("listen_addresses").orElse("")).excludes(addresses)) {
      settings.put("listen_addresses", "*");
    }
    if (operators.value("wal_level").orElse("").equalsIgnoreCase("minimal")) {
      settings.put("wal_level", "replica");
    }
    if (operators.number("max_wal_senders", SENDERS_MIN) < SENDERS_MIN) {
      settings.put("max_wal_senders", Integer.toString(SENDERS_MIN));
    }
    // Checksums make the hints unnecessary, but a copy may have none.
    for (String name : List.of("wal_log_hints", "hot_standby")) {
      if (operators.find(name).isEmpty() || operators.isOff(name)) {
        settings.put(name, "on");
      }
    }
    String feedback = "hot_standby_feedback";
    if (operators.synchronizesSlots()
        && (operators.find(feedback).isEmpty() || operators.isOff(feedback))) {
      settings.put(feedback, "on");
    }
    if (operators.find("wal_retrieve_retry_interval").isEmpty()) {
      settings.put("wal_retrieve_retry_interval", "200ms");
    }
    // With 0, the connection of a lost node stays, and commits and shutdowns wait for it.
    for (String name : List.of("wal_sender_timeout", "wal_receiver_timeout")) {
      if (operators.value(name).orElse("0").matches("0[0.]*\\s*[a-z]*")) {
        settings.put(name, timeout.toMillis() + "ms");
      }
    }
    return settings;
  }

  /** A promoted replica keeps the limits of its former primary, since the clients need them. */
  private Map<String, String> findLimits() throws IOException {
    PostgresqlConfig inherited = cluster.config().only(file(ManagedSettings.LIMITS));
    boolean replica = cluster.data() == Data.REPLICA;
    ControlData control = replica ? ControlData.require(cluster) : new ControlData(Map.of());
    Map<String, String> limits = new LinkedHashMap<>();
    for (ManagedSettings.Limit limit : ManagedSettings.REPLICA_LIMITS) {
      String name = limit.name();
      long needed = replica ? control.setting(limit.controlLabel()) : inherited.number(name, 0);
      long least = name.equals("max_wal_senders") ? SENDERS_MIN : 0;
      if (needed
          > Math.max(least, cluster.config().operators().number(name, limit.defaultValue()))) {
        limits.put(name, Long.toString(needed));
      }
    }
    return limits;
  }

  private Path file(String name) {
    return new ManagedSettings(cluster).directory().resolve(name);
  }
}
