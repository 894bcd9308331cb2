package heartbeat4j.linux.database.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.ControlData;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.ReplicaNames;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.Requirement;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes the driver's files in conf.d, whose names make the server read them last. */
public final class ManagedSettings {
  public static final String GENERAL = "zz-heartbeat.conf";
  public static final String SYNCHRONOUS = "zz-heartbeat-synchronous.conf";
  public static final String UPSTREAM = "zz-heartbeat-upstream.conf";
  public static final String LIMITS = "zz-heartbeat-limits.conf";

  public static final String HEADER = "# Managed by heartbeat; changes are overwritten.\n";

  /** The senders of failover slots send only what the node with this slot has confirmed. */
  public static final String STANDBY_SLOTS = "synchronized_standby_slots";

  private static final String STANDBY_NAMES = "synchronous_standby_names";

  private static final Duration LOCK_WAIT_MAX = Duration.ofSeconds(2);

  /** A setting of which a replica needs at least its primary's value. */
  record Limit(String name, String controlLabel, long defaultValue) {}

  static final List<Limit> REPLICA_LIMITS =
      List.of(
          new Limit("max_connections", "max_connections", 100),
          new Limit("max_worker_processes", "max_worker_processes", 8),
          new Limit("max_wal_senders", "max_wal_senders", 10),
          new Limit("max_prepared_transactions", "max_prepared_xacts", 0),
          new Limit("max_locks_per_transaction", "max_locks_per_xact", 64));

  /** An SQL expression for the limits with which the server runs, separated by spaces. */
  public static final String RUNNING_LIMITS =
      REPLICA_LIMITS.stream()
          .map(it -> "current_setting('" + it.name + "')")
          .collect(joining(", ", "concat_ws(' ', ", ")"));

  private final PostgresqlCluster cluster;

  public ManagedSettings(PostgresqlCluster cluster) {
    this.cluster = cluster;
  }

  public Path directory() {
    return cluster.instance().configDirectory().resolve("conf.d");
  }

  public void require(Requirement requirement) throws IOException {
    write(SYNCHRONOUS, settingsFor(ReplicaNames.format(requirement)));
  }

  /** Adapts the stored requirement to sync_replication_slots. Returns whether it has changed. */
  public boolean refreshStandbySlots() throws IOException {
    if (ownSettings(cluster.config(), SYNCHRONOUS).containsKey(STANDBY_SLOTS)
        == cluster.config().synchronizesSlots()) {
      return false;
    }
    synchronized (cluster.writeLock()) {
      String names = ownSettings(cluster.readConfig(), SYNCHRONOUS).get(STANDBY_NAMES);
      if (names != null) {
        write(SYNCHRONOUS, settingsFor(names));
      }
      return names != null;
    }
  }

  /** Afterwards, {@link #require} needs no free space. */
  public void prepare(Requirement requirement) throws IOException {
    cluster.prepareWrite(
        directory().resolve(SYNCHRONOUS),
        format(settingsFor(ReplicaNames.format(requirement))),
        PostgresqlCluster.PUBLIC_MODE);
  }

  /** Subscribers wait for the same replica as commits, so that no failover discards their rows. */
  private Map<String, String> settingsFor(String standbyNames) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put(STANDBY_NAMES, standbyNames);
    if (cluster.config().synchronizesSlots()) {
      String name = standbyNames.replace("\"", "");
      settings.put(STANDBY_SLOTS, name.isEmpty() ? "" : ReplicaNames.slotName(name));
    }
    return settings;
  }

  /** Writes and removes a file that the server ignores. */
  public void tryWriting() throws IOException {
    Path file = directory().resolve("zz-heartbeat-trial");
    try {
      cluster.prepareWrite(file, HEADER, PostgresqlCluster.PUBLIC_MODE);
    } finally {
      cluster.files().delete(PostgresqlCluster.preparedPath(file));
      cluster.files().delete(DurableFile.temporaryPath(file));
    }
    Path requirement = directory().resolve(SYNCHRONOUS);
    if (PathStamp.exists(requirement) && !Files.isWritable(requirement)) {
      throw new IOException(SYNCHRONOUS + " is immutable");
    }
  }

  /** Why the operator's files would defeat the requirement or, on a replica, a promotion. */
  public Optional<String> findConflict(boolean replica) {
    PostgresqlConfig config = cluster.config();
    if (!config.defects().isEmpty()) {
      return Optional.of(config.defects().getFirst());
    }
    if (!config.includes(directory())) {
      return Optional.of(describeMissingInclude());
    }
    // The value of ALTER SYSTEM is removed with each change of the requirement.
    Path own = directory().resolve(SYNCHRONOUS);
    Optional<String> override =
        config.assignments().stream()
            .dropWhile(it -> !it.file().equals(own))
            .filter(it -> settingsFor("").containsKey(it.name()) && !it.file().equals(own))
            .filter(it -> !it.file().endsWith(PostgresqlConfig.AUTO_FILE))
            .map(it ->
                "%s in %s overrides %s; remove it there"
                    .formatted(it.name(), it.file(), SYNCHRONOUS))
            .findFirst();
    return replica ? override.or(config::findRecoveryTarget) : override;
  }

  /**
   * Makes this server follow the primary. An operator may promote it by hand while that primary
   * runs, and the next rewind would discard its commits. They therefore wait for a replica that
   * does not exist, so that no client sees one succeed.
   */
  public void follow(String address, NodeName self) throws IOException {
    // Only a daemon creates the nodes' slots, so during the setup the primary has none either.
    Path ownSlot = cluster.slotDirectory().resolve(ReplicaNames.slotName(ReplicaNames.BLOCKED));
    Map<String, String> settings = connectionTo(address, self, Files.exists(ownSlot));
    require(Requirement.BLOCKED);
    settings.putAll(cancelRecoveryTargets());
    new ReplicaTimeline(cluster.reloaded())
        .stored()
        .ifPresent(it -> settings.put(ReplicaTimeline.SETTING, it.toString()));
    write(UPSTREAM, settings);
  }

  private Map<String, String> connectionTo(String address, NodeName self, boolean slotOffered)
      throws IOException {
    boolean usesSlot = slotOffered && cluster.config().synchronizesSlots();
    String upstream = ConnectionStrings.upstream(cluster.instance(), address, self);
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("primary_conninfo", upstream + (usesSlot ? ConnectionStrings.WITH_DATABASE : ""));
    settings.put("primary_slot_name", usesSlot ? ReplicaNames.slotName(self) : "");
    return settings;
  }

  /**
   * Adapts a replica that still follows that address to sync_replication_slots, and to whether its
   * primary has a slot for it. Returns whether the file has changed.
   */
  public boolean refreshUpstreamSlot(String address, NodeName self, boolean slotOffered)
      throws IOException {
    Map<String, String> wanted = connectionTo(address, self, slotOffered);
    if (ownSettings(cluster.config(), UPSTREAM).entrySet().containsAll(wanted.entrySet())) {
      return false;
    }
    synchronized (cluster.writeLock()) {
      Map<String, String> settings = ownSettings(cluster.readConfig(), UPSTREAM);
      String present = settings.getOrDefault("primary_conninfo", "");
      if (!ConnectionStrings.addressOf(present, cluster.instance(), self).equals(address)) {
        return false;
      }
      settings.putAll(wanted);
      write(UPSTREAM, settings);
      return true;
    }
  }

  /**
   * Removes the targets of a finished restore from the file of ALTER SYSTEM. Every base backup
   * would copy them, and a replica outside the cluster would then stop its replay unnoticed.
   */
  public void removeRecoveryTargets() throws IOException {
    removeOverrides(defaultRecoveryTargets().keySet());
  }

  private static Map<String, String> defaultRecoveryTargets() {
    Map<String, String> defaults = new LinkedHashMap<>();
    PostgresqlConfig.RECOVERY_TARGETS.forEach(name -> defaults.put(name, ""));
    defaults.put(ReplicaTimeline.SETTING, "latest");
    return defaults;
  }

  /**
   * Returns settings only for the targets that exist, so that a later restore can still set one.
   */
  private Map<String, String> cancelRecoveryTargets() throws IOException {
    removeRecoveryTargets();
    Map<String, String> defaults = defaultRecoveryTargets();
    PostgresqlConfig operators = cluster.readConfig().operators();
    defaults.keySet().removeIf(name -> operators.find(name).isEmpty());
    return defaults;
  }

  /** Changes the timeline that {@link #follow} keeps; without one, a replica follows the newest. */
  void setTimeline(Optional<Long> timeline) throws IOException {
    PostgresqlConfig config = cluster.readConfig();
    Map<String, String> settings = ownSettings(config, UPSTREAM);
    settings.remove(ReplicaTimeline.SETTING);
    timeline
        .map(String::valueOf)
        .or(() -> config.operators().find(ReplicaTimeline.SETTING).map(_ -> "latest"))
        .ifPresent(it -> settings.put(ReplicaTimeline.SETTING, it));
    write(UPSTREAM, settings);
  }

  /** Undoes the address of {@link #follow}. */
  public void detach() throws IOException {
    Map<String, String> settings = ownSettings(cluster.config(), UPSTREAM);
    settings.put("primary_conninfo", "");
    write(UPSTREAM, settings);
  }

  private Map<String, String> ownSettings(PostgresqlConfig config, String fileName) {
    Map<String, String> settings = new LinkedHashMap<>();
    config
        .only(directory().resolve(fileName))
        .assignments()
        .forEach(it -> settings.put(it.name(), it.value()));
    return settings;
  }

  /**
   * Whether a replica has paused its replay because the primary has raised a limit. It still
   * streams, but it exits instead of being promoted.
   */
  public boolean isPausedByLimit(List<Long> limitsIfPaused) throws IOException {
    if (limitsIfPaused.isEmpty()) {
      return false;
    }
    ControlData control = ControlData.require(cluster);
    return IntStream.range(0, REPLICA_LIMITS.size())
        .anyMatch(i -> control.setting(REPLICA_LIMITS.get(i).controlLabel) > limitsIfPaused.get(i));
  }

  /** Returns whether the file has changed. An empty one is deleted, which needs no free space. */
  boolean update(String name, Map<String, String> settings, String comment) throws IOException {
    Path file = directory().resolve(name);
    String former = cluster.read(file).orElse("");
    if (settings.isEmpty() && comment.isEmpty()) {
      cluster.files().delete(file);
      return !former.isEmpty();
    }
    return cluster.update(file, former, format(settings) + comment, PostgresqlCluster.PUBLIC_MODE);
  }

  /**
   * Repeats each default, limit, kept size and command that the operator's line outranks at the end
   * of the file of ALTER SYSTEM, which is read last. Returns whether that file has changed.
   */
  boolean outrankOperator() throws IOException {
    PostgresqlConfig config = cluster.readConfig();
    PostgresqlConfig unmarked = config.filter(it -> !it.isMarked());
    Path auto = Path.of(config.value("data_directory").orElse(""), PostgresqlConfig.AUTO_FILE);
    List<PostgresqlConfig.Assignment> wanted =
        config.assignments().stream()
            .filter(it ->
                Stream.of(GENERAL, LIMITS, KeepSize.FILE, RecoveryCommands.FILE)
                    .anyMatch(it.file()::endsWith))
            .filter(it -> !unmarked.find(it.name()).orElseThrow().isInOwnFile())
            .map(it -> it.markedIn(auto))
            .toList();
    String missing =
        wanted.stream()
            .filter(it -> !config.find(it.name()).orElseThrow().equals(it))
            .map(it -> PostgresqlConfig.formatLine(it.name(), it.value()))
            .collect(joining());
    return cluster.data().isUsable()
        && replaceLines(auto, it -> it.isMarked() && !wanted.contains(it), missing);
  }

  /**
   * Stores the settings, removes those of ALTER SYSTEM, and fails if another file overrides one.
   */
  private void write(String fileName, Map<String, String> settings) throws IOException {
    Path file = directory().resolve(fileName);
    String text = format(settings);
    // A refresh in the background holds the lock from its read on, so it never undoes this write.
    synchronized (cluster.writeLock()) {
      if (cluster.read(file).equals(Optional.of(text))) {
        // A server can thus start on a full disk. A former attempt may have failed at its last
        // step.
        cluster.files().sync(directory());
      } else {
        cluster.write(file, text, PostgresqlCluster.PUBLIC_MODE);
      }
    }

    removeOverrides(settings.keySet());
    PostgresqlConfig config = cluster.readConfig();
    config.requireComplete();
    if (!config.includes(file)) {
      throw new IOException(describeMissingInclude());
    }
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      Optional<PostgresqlConfig.Assignment> other =
          config.find(setting.getKey()).filter(it -> !it.value().equals(setting.getValue()));
      if (other.isPresent()) {
        throw new IOException(
            "%s in %s overrides %s; remove it there"
                .formatted(setting.getKey(), other.get().file(), fileName));
      }
    }
  }

  private static String format(Map<String, String> settings) {
    StringBuilder text = new StringBuilder(HEADER);
    settings.forEach((name, value) -> text.append(PostgresqlConfig.formatLine(name, value)));
    return text.toString();
  }

  public String describeMissingInclude() {
    return cluster.instance().configFile() + " lacks the line include_dir = 'conf.d'";
  }

  private void removeOverrides(Set<String> names) throws IOException {
    Path file = cluster.dataDirectory().resolve(PostgresqlConfig.AUTO_FILE);
    replaceLines(file, it -> names.contains(it.name()), "");
  }

  /** Removes the matching assignments from a file, and appends the text. */
  private boolean replaceLines(
      Path file, Predicate<PostgresqlConfig.Assignment> removed, String text) throws IOException {
    String former = cluster.read(file).orElse("");
    Predicate<String> kept = it -> PostgresqlConfig.parseLine(it, file).filter(removed).isEmpty();
    if (text.isEmpty() && former.lines().allMatch(kept)) {
      return false;
    }
    if (Postmaster.find(cluster).isPresent()) {
      // Closing any descriptor of a file ends its lock, so that is on a file which nobody reads.
      synchronized (cluster.writeLock()) {
        try (FileChannel lock = cluster.files().openLock(file.resolveSibling("postmaster.opts"));
            FileChannel channel = cluster.files().openLock(file)) {
          for (long start = System.nanoTime(); lock.tryLock() == null; ) {
            if (!ClusterProcesses.pause(start, LOCK_WAIT_MAX)) {
              throw new IOException(file + " is being changed; try again");
            }
          }
          editInPlace(channel, cluster.read(file).orElse(""), kept, text);
          return true;
        } catch (AccessDeniedException | NoSuchFileException _) {
          // ALTER SYSTEM cannot replace such a file either, or has never written one.
        }
      }
    }
    String rest = former.lines().filter(kept).map(it -> it + "\n").collect(joining());
    return cluster.update(file, former, rest + text, PostgresqlCluster.PRIVATE_MODE);
  }

  /**
   * ALTER SYSTEM renames a new file into place, under a lock that no other program can take. An
   * edit of the file that was opened before it was read can thus be lost, and is then repeated, but
   * it never undoes the operator's change. The file is valid after each step.
   */
  private static void editInPlace(
      FileChannel file, String content, Predicate<String> kept, String text) throws IOException {
    int offset = 0;
    int end = 0;
    for (String line : content.split("(?<=\n)", -1)) {
      if (!kept.test(line)) {
        file.write(ISO_8859_1.encode("#"), offset);
        file.force(false);
        file.write(ISO_8859_1.encode(" ".repeat(line.stripTrailing().length() - 1)), offset + 1L);
      } else if (!line.matches("#?\\s*")) {
        end = offset + line.length();
      }
      offset += line.length();
    }
    file.truncate(end);
    ByteBuffer added =
        ISO_8859_1.encode(end == 0 || content.charAt(end - 1) == '\n' ? text : "\n" + text);
    file.write(added, end);
    if (added.hasRemaining()) {
      file.truncate(end);
      throw new IOException("the disk of " + PostgresqlConfig.AUTO_FILE + " is full");
    }
    file.force(false);
  }
}
