package heartbeat4j.sim;

import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.sim.world.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Everything that determines one simulation run. {@link RunGenerator} draws it from a seed, and
 * {@link FixedRuns} reads it from a file. Its text is a list of terms, such as {@code
 * trial=guarantees,row=fencing,nodes=3,witness,moves=alone,long-delays}.
 *
 * @param seed determines the details: timing, groups, fault rates and every single fault
 * @param moves the value of {@code groups_move}; absent for its default
 */
public record RunSpec(
    long seed,
    Trial trial,
    Topology topology,
    Optional<GroupMoves> moves,
    Set<RunFeature> features) {
  /** The course of a run. */
  public enum Trial {
    /** The basic faults; after the healing, the groups must also run on the right nodes. */
    PLACEMENT,
    /** All faults and random haresources files; the run ends under a permanent one-way cut. */
    GUARANTEES,
    /** Reloads around a link failure. */
    RELOADS,
    /** Changes of the members. The run draws its own ha.cf files for five hosts. */
    MEMBERS
  }

  static final List<Integer> SIZES = List.of(2, 3, 5, 9);

  private static final String WITNESS = "witness";
  private static final String QUORUM_OFF = "quorum-off";

  private static final List<Optional<GroupMoves>> MOVES =
      Stream.concat(
              Stream.of(Optional.<GroupMoves>empty()),
              Arrays.stream(GroupMoves.values()).map(Optional::of))
          .toList();

  public RunSpec {
    features = Set.copyOf(features);
    Optional<String> conflict = findConflict(trial, topology, moves, features);
    if (conflict.isPresent()) {
      throw new IllegalArgumentException(conflict.get());
    }
  }

  /** Why the simulator cannot run this combination. */
  static Optional<String> findConflict(
      Trial trial, Topology topology, Optional<GroupMoves> moves, Set<RunFeature> features) {
    List<String> conflicts = new ArrayList<>();
    features.stream()
        .filter(it -> !it.occursIn(trial))
        .sorted()
        .forEach(it -> conflicts.add(term(it) + " does not occur in " + term(trial)));
    boolean pair = topology.machines() == 2;
    boolean heartbeat3Protocol = moves.equals(Optional.of(GroupMoves.AS_HEARTBEAT));
    boolean safe = Row.SAFE.contains(topology.row());
    if (features.contains(RunFeature.HEARTBEAT3)
        && (!pair || topology.row() != Row.PLAIN || features.contains(RunFeature.MONITORS))) {
      conflicts.add("heartbeat3 needs a plain pair without monitors");
    }
    if (!pair && (features.contains(RunFeature.RELEASE_SWITCHES) || heartbeat3Protocol)) {
      conflicts.add("the Heartbeat 3 protocol needs a pair");
    }
    if (pair && features.contains(RunFeature.PLANNED_MOVE)) {
      conflicts.add("planned-move needs more than two nodes");
    }
    if (!safe && (trial == Trial.RELOADS || features.contains(RunFeature.LONG_DELAYS))) {
      conflicts.add("trial=reloads and long-delays need fencing or self-fencing");
    }
    if (features.contains(RunFeature.MANUAL_MOVES)
        && (heartbeat3Protocol || !features.contains(RunFeature.ADMINISTRATION))) {
      conflicts.add("manual-moves needs administration, without the Heartbeat 3 protocol");
    }
    boolean monitored = features.contains(RunFeature.MONITORS) || trial == Trial.MEMBERS;
    if (features.contains(RunFeature.DATABASE) && !(topology.hasMajorities() && monitored)) {
      conflicts.add("database needs three members with quorum, and monitors");
    }
    if (moves.isEmpty() && (trial == Trial.PLACEMENT || trial == Trial.RELOADS)) {
      conflicts.add("moves=default does not occur in " + term(trial));
    }
    return conflicts.stream().findFirst();
  }

  /** The inverse of {@link #text}, which accepts the terms in any order. */
  public static RunSpec parse(long seed, String text) {
    List<String> terms = split(text);
    Trial trial = find(terms, List.of(Trial.values()), RunSpec::term);
    Row row = find(terms, List.of(Row.values()), RunSpec::term);
    List<RunFeature> features =
        Stream.of(RunFeature.values()).filter(it -> terms.contains(term(it))).toList();
    boolean members = trial == Trial.MEMBERS;
    Topology topology =
        members
            ? Topology.ofMemberChanges(row)
            : new Topology(
                row,
                find(terms, SIZES, RunSpec::nodesTerm),
                terms.contains(WITNESS) ? 1 : 0,
                !terms.contains(QUORUM_OFF));
    Optional<GroupMoves> moves =
        members ? Optional.empty() : find(terms, MOVES, RunSpec::movesTerm);
    RunSpec spec = new RunSpec(seed, trial, topology, moves, Set.copyOf(features));
    if (!spec.terms().containsAll(terms)) {
      throw new IllegalArgumentException("%s has more terms than %s".formatted(text, spec.text()));
    }
    return spec;
  }

  private static <T> T find(List<String> terms, List<T> values, Function<T, String> term) {
    return values.stream()
        .filter(it -> terms.contains(term.apply(it)))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "%s needs one of %s".formatted(terms, values.stream().map(term).toList())));
  }

  /** Splits a list at its commas, and rejects unknown terms. */
  static List<String> split(String text) {
    List<String> known =
        Stream.of(
                Stream.of(Trial.values()).map(RunSpec::term),
                Stream.of(Row.values()).map(RunSpec::term),
                SIZES.stream().map(RunSpec::nodesTerm),
                Stream.of(WITNESS, QUORUM_OFF),
                MOVES.stream().map(RunSpec::movesTerm),
                Stream.of(RunFeature.values()).map(RunSpec::term))
            .flatMap(it -> it)
            .toList();
    List<String> terms = text.isEmpty() ? List.of() : List.of(text.split(","));
    for (String term : terms) {
      if (!known.contains(term)) {
        throw new IllegalArgumentException("\"%s\" is not one of %s".formatted(term, known));
      }
    }
    return terms;
  }

  public boolean has(RunFeature feature) {
    return features.contains(feature);
  }

  /** The features and the cluster, as {@code -Dsim.run} and the files of fixed runs have them. */
  public String text() {
    return String.join(",", terms());
  }

  /** The failure, followed by the command that replays this run in the given test. */
  public String replayLine(String failure, String test) {
    return "seed %d: %s; replay: mvn test -Dtest=%s -Dsim.seed=%d -Dsim.run=%s"
        .formatted(seed, failure, test, seed, text());
  }

  List<String> terms() {
    List<String> terms = new ArrayList<>(List.of(term(trial), term(topology.row())));
    if (trial != Trial.MEMBERS) {
      terms.add(nodesTerm(topology.machines()));
      if (topology.witnesses() > 0) {
        terms.add(WITNESS);
      }
      if (!topology.quorum()) {
        terms.add(QUORUM_OFF);
      }
      terms.add(movesTerm(moves));
    }
    features.stream().sorted().map(RunSpec::term).forEach(terms::add);
    return terms;
  }

  static String term(Trial trial) {
    return "trial=" + lowerCase(trial);
  }

  static String term(Row row) {
    return "row=" + lowerCase(row);
  }

  static String term(RunFeature feature) {
    return lowerCase(feature);
  }

  static String nodesTerm(int nodes) {
    return "nodes=" + nodes;
  }

  static String movesTerm(Optional<GroupMoves> moves) {
    return "moves=" + moves.map(RunSpec::lowerCase).orElse("default");
  }

  private static String lowerCase(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Discards one value. The fixed runs depend on the position of each later one. */
  public static void skipDraw(Random random) {
    random.nextInt();
  }
}
