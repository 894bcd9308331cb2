package heartbeat4j.protocol.replication.model;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The result of a data node's checks of itself. The status, planned moves, the choice of the
 * synchronous replica and the start all use it.
 *
 * @param unmet the first one of each kind, and the most severe first
 * @param checksums of what must be the same on all data nodes; empty until the server is checked
 * @param catalogFaults each cause for which a database does not work on the node
 * @param settings the name of each shared setting, by a 16-bit hash of its name and value. A report
 *     has only the part that {@link #comparedWith} leaves.
 * @param unarchivedFiles how many files of the log wait for the archive; absent until the server is
 *     checked. It is not sent to the other members.
 */
public record ServerReadiness(
    List<UnmetCondition> unmet,
    SortedMap<Aspect, Long> checksums,
    List<CatalogFault> catalogFaults,
    SortedMap<Integer, String> settings,
    SlotStatus slots,
    OptionalLong unarchivedFiles) {
  /** That of a witness. */
  public static final ServerReadiness NONE = of(List.of());

  /** The names are sent to the other members: add, but never rename. */
  public enum Aspect {
    /**
     * The key of the other checksums, so they cannot be compared if it differs. A login then fails.
     */
    PASSWORD,
    /** Release 4.5.0 sends another checksum of the rules, as ACCESS_RULES. */
    RULES,
    LISTENER,
    SESSION_SETTINGS,
    COLLATIONS,
    /** Hosts may differ in this one on purpose. */
    SETTINGS
  }

  public ServerReadiness {
    SortedMap<UnmetCondition.Kind, UnmetCondition> byKind =
        new TreeMap<>(
            Comparator.comparing(UnmetCondition.Kind::impact)
                .thenComparing(Comparator.naturalOrder())
                .reversed());
    unmet.forEach(it -> byKind.putIfAbsent(it.kind(), it));
    unmet = List.copyOf(byKind.values());
    checksums = Collections.unmodifiableSortedMap(new TreeMap<>(checksums));
    catalogFaults = List.copyOf(catalogFaults);
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
  }

  /** The result before {@link #withSlots} and {@link #withUnarchivedFiles}. */
  public ServerReadiness(
      List<UnmetCondition> unmet,
      SortedMap<Aspect, Long> checksums,
      List<CatalogFault> catalogFaults,
      SortedMap<Integer, String> settings) {
    this(unmet, checksums, catalogFaults, settings, SlotStatus.NONE, OptionalLong.empty());
  }

  public static ServerReadiness of(List<UnmetCondition> unmet) {
    return new ServerReadiness(unmet, new TreeMap<>(), List.of(), new TreeMap<>());
  }

  public ServerReadiness with(List<UnmetCondition> more) {
    return new ServerReadiness(
        Stream.concat(more.stream(), unmet.stream()).toList(),
        checksums,
        catalogFaults,
        settings,
        slots,
        unarchivedFiles);
  }

  public ServerReadiness withSlots(SlotStatus found) {
    return new ServerReadiness(unmet, checksums, catalogFaults, settings, found, unarchivedFiles);
  }

  public ServerReadiness withUnarchivedFiles(OptionalLong count) {
    return new ServerReadiness(unmet, checksums, catalogFaults, settings, slots, count);
  }

  /**
   * Keeps reports small: the hashes stay only while another node has different settings, and a name
   * only if that node lacks its hash.
   */
  public ServerReadiness comparedWith(List<ServerReadiness> others) {
    SortedMap<Integer, String> reported = new TreeMap<>();
    for (ServerReadiness other : others) {
      if (differencesFrom(other).contains(Aspect.SETTINGS)) {
        settings.forEach((hash, name) -> {
          boolean lacked = !other.settings.isEmpty() && !other.settings.containsKey(hash);
          reported.put(hash, lacked ? name : reported.getOrDefault(hash, ""));
        });
      }
    }
    return new ServerReadiness(unmet, checksums, catalogFaults, reported, slots, unarchivedFiles);
  }

  public boolean has(UnmetCondition.Kind kind) {
    return unmet.stream().anyMatch(it -> it.kind() == kind);
  }

  /** Absent until the server is checked. A peer's report may have had no room for this note. */
  public Optional<Boolean> isRestartPending() {
    return Optional.of(has(UnmetCondition.Kind.RESTART_PENDING)).filter(_ -> !checksums.isEmpty());
  }

  public Optional<UnmetCondition> findObstacleTo(UnmetCondition.Impact action) {
    return unmet.stream().filter(it -> it.kind().prevents(action)).findFirst();
  }

  /** Whether the node has been checked, and nothing prevents a planned move to it. */
  public boolean isReadyForMoveFrom(ServerReadiness primary) {
    return !has(UnmetCondition.Kind.NOT_CHECKED) && findObstacleToMoveFrom(primary).isEmpty();
  }

  /** A database that does not work on the primary either is no reason to stay there. */
  public Optional<UnmetCondition> findObstacleToMoveFrom(ServerReadiness primary) {
    return Stream.concat(
            unmet.stream(),
            primary.unmet.stream()
                .filter(it -> it.kind() == UnmetCondition.Kind.MOVE_LOSES_REPLICA))
        .filter(it -> it.kind().prevents(UnmetCondition.Impact.PLANNED_MOVE))
        .filter(it -> it.kind() != UnmetCondition.Kind.DATABASE_UNUSABLE || lacksMoreThan(primary))
        .findFirst();
  }

  /** Whether some database works on the other node, which has been checked, but not on this one. */
  public boolean lacksMoreThan(ServerReadiness other) {
    return !other.checksums.isEmpty()
        && catalogFaults.stream()
            .anyMatch(it -> other.catalogFaults.stream().noneMatch(it::isSameAs));
  }

  /** Whether a running server is known to start again if it is stopped. */
  public boolean permitsRestart() {
    return !has(UnmetCondition.Kind.NOT_CHECKED)
        && !has(UnmetCondition.Kind.NO_SESSION)
        && !has(UnmetCondition.Kind.RESTART_WOULD_FAIL)
        && findObstacleTo(UnmetCondition.Impact.PROMOTION).isEmpty();
  }

  /** The aspects that both nodes know, and that differ. */
  public List<Aspect> differencesFrom(ServerReadiness other) {
    List<Aspect> different =
        Stream.of(Aspect.values())
            .filter(it -> checksums.containsKey(it) && other.checksums.containsKey(it))
            .filter(it -> !Objects.equals(checksums.get(it), other.checksums.get(it)))
            .toList();
    return different.contains(Aspect.PASSWORD) ? List.of() : different;
  }
}
