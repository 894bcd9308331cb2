package heartbeat4j.linux.database.setup;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import heartbeat4j.linux.database.cluster.PostgresqlConfig.Assignment;
import heartbeat4j.linux.database.settings.ManagedSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Finds and removes the settings and slots of a replication that the cluster takes over. */
public record FormerReplication(PostgresqlCluster cluster) {
  private static final String STANDBY_NAMES = "synchronous_standby_names";

  /** The settings of a server's role, and the kept log that Patroni always writes. */
  private static final Pattern OBSOLETE =
      Pattern.compile(
          ("(" + STANDBY_NAMES + "|primary_(conninfo|slot_name)|promote_trigger_file")
              + "|recovery_target\\w*)=.*|wal_keep_size=128MB",
          Pattern.DOTALL);

  private static final String DISABLED = "# Disabled by ha replica init: ";

  /** A slot that is still active after this time has another user, and is kept. */
  private static final Duration SLOT_RELEASE_MAX = Duration.ofSeconds(10);

  /**
   * What a node has of that replication.
   *
   * @param settings the names of the settings that {@link #disableSettings} removes, by their files
   * @param synchronous one of them makes commits wait for a replica
   * @param usedSlot the slot through which it streams, or did before an interrupted command
   * @param slots its own physical slots, each with whether it is active
   */
  public record Facts(
      Map<String, List<String>> settings,
      boolean synchronous,
      Optional<String> usedSlot,
      Map<String, Boolean> slots) {
    public static final Facts NONE = new Facts(Map.of(), false, Optional.empty(), Map.of());
  }

  /** Changes nothing. */
  public Facts facts() throws IOException {
    Map<String, List<String>> settings =
        findObsolete().assignments().stream()
            .collect(groupingBy(it -> it.file().toString(), mapping(Assignment::name, toList())));
    return new Facts(settings, isSynchronous(), findUsedSlot(), findSlots());
  }

  private PostgresqlConfig findObsolete() {
    return cluster.config().operators().filter(FormerReplication::isObsolete);
  }

  private static boolean isObsolete(Assignment line) {
    return OBSOLETE.matcher(line.name() + "=" + line.value()).matches();
  }

  private boolean isSynchronous() {
    return cluster
        .config()
        .find(STANDBY_NAMES)
        .filter(it -> !it.isInOwnFile() && !it.value().isEmpty())
        .isPresent();
  }

  private Optional<String> findUsedSlot() throws IOException {
    Optional<String> noted = cluster.read(slotFile());
    return findObsolete().value("primary_slot_name").filter(it -> !it.isEmpty()).or(() -> noted);
  }

  /** It has the name of the former slot until that has been dropped. */
  private Path slotFile() {
    return cluster.instance().configDirectory().resolve("heartbeat.former-slot");
  }

  private Map<String, Boolean> findSlots() throws IOException {
    Map<String, Boolean> slots = new TreeMap<>();
    SetupSurvey.query(
            cluster,
            "SELECT slot_name, active FROM pg_replication_slots"
                + " WHERE slot_type = 'physical' AND NOT temporary")
        .forEach(it -> slots.put(it.get(0), it.get(1).equals("t")));
    return slots;
  }

  /**
   * As {@link #disableSettings}. Commits that wait for a replica continue to do so, although the
   * replicas change their names, until the daemon takes over.
   */
  void releasePrimary() throws IOException {
    if (isSynchronous()) {
      cluster.write(
          new ManagedSettings(cluster).directory().resolve(ManagedSettings.SYNCHRONOUS),
          ManagedSettings.HEADER + PostgresqlConfig.formatLine(STANDBY_NAMES, "ANY 1 (*)"),
          PostgresqlCluster.PUBLIC_MODE);
    }
    disableSettings();
  }

  /** Turns the lines into comments. The server is not reloaded. */
  public void disableSettings() throws IOException {
    Optional<String> slot = findUsedSlot();
    if (slot.isPresent()) {
      cluster.write(slotFile(), slot.get(), PostgresqlCluster.PUBLIC_MODE);
    }
    for (Assignment line : findObsolete().assignments()) {
      Path file = line.file();
      String text = cluster.read(file).orElse("");
      String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
      cluster.update(file.toRealPath(), text, withoutSettings(text), mode);
    }
  }

  /** The text of a file after {@link #disableSettings}. */
  static String withoutSettings(String text) {
    return Pattern.compile("(?<=\n)")
        .splitAsStream(text)
        .map(it ->
            PostgresqlConfig.parseLine(it, Path.of(""))
                    .filter(FormerReplication::isObsolete)
                    .isPresent()
                ? DISABLED + it
                : it)
        .collect(joining());
  }

  /** Drops those of these slots that nobody reads, and returns their names. */
  public List<String> dropSlots(List<String> names) throws IOException {
    long start = System.nanoTime();
    Map<String, Boolean> slots;
    do {
      slots = findSlots();
      slots.keySet().retainAll(names);
    } while (slots.containsValue(true) && ClusterProcesses.pause(start, SLOT_RELEASE_MAX));
    slots.values().removeIf(active -> active);
    for (String name : slots.keySet()) {
      // The server permits only letters, digits and underscores in the name.
      SetupSurvey.query(cluster, "SELECT pg_drop_replication_slot('" + name + "')");
    }
    cluster.files().delete(slotFile());
    return List.copyOf(slots.keySet());
  }
}
