package heartbeat4j.protocol.replication.model;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The result of a data node's checks of itself. The status, planned moves, the choice of the
 * synchronous replica and the start all use it.
 *
 * @param unmet the most severe first; only the first {@link #UNMET_MAX} are kept
 * @param checksums of what must be the same on all data nodes; an aspect is absent while unknown
 */
public record ServerReadiness(List<UnmetCondition> unmet, SortedMap<Aspect, Long> checksums) {
  /** That of a witness, and of a member that runs release 4.4.0. */
  public static final ServerReadiness NONE = new ServerReadiness(List.of(), new TreeMap<>());

  /** Keeps a report small. Further conditions appear once the first ones are met. */
  public static final int UNMET_MAX = 4;

  /** The names are sent to the other members: add, but never rename. */
  public enum Aspect {
    /** The key of the other checksums, so they cannot be compared if it differs. */
    PASSWORD,
    ACCESS_RULES,
    LISTENER,
    COLLATIONS
  }

  public ServerReadiness {
    unmet =
        unmet.stream()
            .sorted(Comparator.comparing(UnmetCondition::kind).reversed())
            .limit(UNMET_MAX)
            .toList();
    checksums = Collections.unmodifiableSortedMap(new TreeMap<>(checksums));
  }

  public boolean has(UnmetCondition.Kind kind) {
    return unmet.stream().anyMatch(it -> it.kind() == kind);
  }

  public Optional<UnmetCondition> findObstacleTo(UnmetCondition.Impact action) {
    return unmet.stream().filter(it -> it.kind().prevents(action)).findFirst();
  }

  /** A database that does not work on the primary either is no reason to stay there. */
  public Optional<UnmetCondition> findObstacleToMoveFrom(ServerReadiness primary) {
    return unmet.stream()
        .filter(it -> it.kind().prevents(UnmetCondition.Impact.PLANNED_MOVE))
        .filter(it -> it.kind() != UnmetCondition.Kind.DATABASE_UNUSABLE || !primary.hasCause(it))
        .findFirst();
  }

  private boolean hasCause(UnmetCondition condition) {
    return unmet.stream().anyMatch(it -> it.cause().equals(condition.cause()));
  }

  /** Whether a running server would start again if it were stopped. */
  public boolean permitsRestart() {
    return !has(UnmetCondition.Kind.RESTART_WOULD_FAIL)
        && findObstacleTo(UnmetCondition.Impact.PROMOTION).isEmpty();
  }

  /** The aspects that both nodes know, and that differ. */
  public List<Aspect> differencesFrom(ServerReadiness other) {
    List<Aspect> different =
        checksums.keySet().stream()
            .filter(other.checksums::containsKey)
            .filter(it -> !checksums.get(it).equals(other.checksums.get(it)))
            .toList();
    return different.contains(Aspect.PASSWORD) ? List.of(Aspect.PASSWORD) : different;
  }
}
