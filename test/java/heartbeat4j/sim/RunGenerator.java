package heartbeat4j.sim;

import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.sim.RunSpec.Trial;
import heartbeat4j.sim.world.Row;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Draws the {@link RunSpec} of a seed. It draws again until the run matches the selection, so the
 * selected runs keep their proportions.
 */
public final class RunGenerator {
  /** After this many draws without a match, the selection is rejected as impossible. */
  private static final int DRAWS_MAX = 200_000;

  /** Most changes of the members use the rows in which every second start is a violation. */
  private static final List<Row> MEMBER_ROWS =
      List.of(
          Row.FENCING,
          Row.FENCING,
          Row.FENCING,
          Row.FENCING,
          Row.WATCHDOG,
          Row.WATCHDOG,
          Row.QUORUM,
          Row.PLAIN);

  private final long seed;
  private final RunSelection selection;
  private final SplittableRandom random;

  /** The features of the present draw. */
  private final Set<RunFeature> features = EnumSet.noneOf(RunFeature.class);

  private RunGenerator(long seed, RunSelection selection) {
    this.seed = seed;
    this.selection = selection;
    this.random = new SplittableRandom(seed);
  }

  /** Draws a run for {@link Simulation}. */
  public static RunSpec draw(long seed, RunSelection selection) {
    return new RunGenerator(seed, selection).firstMatch(RunGenerator::anyTrial);
  }

  /** Draws a run that changes the members. */
  public static RunSpec drawMemberChanges(long seed, RunSelection selection) {
    return new RunGenerator(seed, selection).firstMatch(RunGenerator::memberChanges);
  }

  private RunSpec firstMatch(Function<RunGenerator, Optional<RunSpec>> draw) {
    for (int i = 0; i < DRAWS_MAX; i++) {
      features.clear();
      Optional<RunSpec> spec = draw.apply(this).filter(selection::matches);
      if (spec.isPresent()) {
        return spec.get();
      }
    }
    throw new IllegalArgumentException("no run of this test matches " + selection);
  }

  private Optional<RunSpec> anyTrial() {
    if (chance(1, 11)) {
      return spec(Trial.RELOADS, any(Topology.in(Row.SAFE)), drawMoves());
    }
    return chance(3, 4) ? guarantees() : placement();
  }

  private Optional<RunSpec> guarantees() {
    Row row = any(List.of(Row.values()));
    Topology topology = any(Topology.in(List.of(row)));
    addCommonFeatures();
    add(RunFeature.OFFLINE_APPLY, true);
    add(RunFeature.CLEAN_STOP, true);
    add(RunFeature.LONG_DELAYS, Row.SAFE.contains(row));
    add(RunFeature.CLEARS, chance(1, 3));
    boolean administered = add(RunFeature.ADMINISTRATION, chance(1, 7));
    boolean defaults = add(RunFeature.DEFAULT_SETTINGS, chance(1, 5));
    Optional<GroupMoves> moves = drawMoves();
    boolean heartbeat3Protocol = moves.equals(Optional.of(GroupMoves.AS_HEARTBEAT));
    add(RunFeature.MANUAL_MOVES, chance(1, 2) && administered && !heartbeat3Protocol);
    boolean defaultMoves = (chance(1, 3) || defaults) && !heartbeat3Protocol;
    if (add(RunFeature.DATABASE, chance(1, 4) && topology.hasMajorities())) {
      add(RunFeature.MONITORS, true);
    }
    add(RunFeature.HELD_DISKS, chance(1, administered ? 2 : 5));
    return spec(Trial.GUARANTEES, topology, defaultMoves ? Optional.empty() : moves);
  }

  /**
   * Runs with three nodes or many groups take much longer, so they are rare. Heartbeat 3 itself
   * runs only on request: under many simultaneous faults it misbehaves, and the verifier cannot
   * always tell that from a fault of heartbeat4j.
   */
  private Optional<RunSpec> placement() {
    addCommonFeatures();
    add(RunFeature.SHA1, chance(1, 4));
    if (add(RunFeature.HEARTBEAT3, false)) {
      features.remove(RunFeature.MONITORS);
      return spec(Trial.PLACEMENT, new Topology(Row.PLAIN, 2, 0, true), drawMoves());
    }
    int kind = random.nextInt(64);
    if (kind == 0) {
      return moreThanTwoNodes();
    }
    if (kind == 1) {
      features.add(RunFeature.MANY_GROUPS);
      Topology topology = chance(1, 3) ? pair() : largerCluster(0, true);
      return spec(Trial.PLACEMENT, topology, Optional.of(GroupMoves.ALONE));
    }
    boolean earlierRelease = kind < 9;
    boolean switches = add(RunFeature.RELEASE_SWITCHES, kind >= 9 && kind < 17);
    add(RunFeature.PING_NODES, (earlierRelease || switches) ? chance(2, 7) : kind < 33);
    return spec(
        Trial.PLACEMENT,
        pair(),
        earlierRelease ? Optional.of(GroupMoves.AS_HEARTBEAT) : drawMoves());
  }

  private Optional<RunSpec> moreThanTwoNodes() {
    int kind = random.nextInt(3);
    add(RunFeature.PING_NODES, kind > 0);
    add(RunFeature.PLANNED_MOVE, kind > 0);
    Topology topology = largerCluster(chance(3, 11) ? 1 : 0, kind < 2);
    return spec(Trial.PLACEMENT, topology, Optional.of(GroupMoves.TOGETHER));
  }

  private Topology pair() {
    Row row = chance(1, 4) ? Row.FENCING : chance(1, 4) ? Row.QUORUM : Row.PLAIN;
    return new Topology(row, 2, 0, true);
  }

  /** Three machines, or more on request; only three have a witness. */
  private Topology largerCluster(int witnesses, boolean quorum) {
    int machines =
        Stream.of(5, 9).filter(it -> isRequired(RunSpec.nodesTerm(it))).findFirst().orElse(3);
    Row row = chance(1, 4) ? Row.FENCING : quorum ? Row.QUORUM : Row.PLAIN;
    return new Topology(row, machines, machines == 3 ? witnesses : 0, quorum);
  }

  private Optional<RunSpec> memberChanges() {
    add(RunFeature.PLANNED_RESTARTS, chance(1, 4));
    add(RunFeature.WAIT_FOR_ALL, chance(1, 5));
    add(RunFeature.OUTDATED_MEMBER, chance(2, 7));
    add(RunFeature.UNICAST, chance(1, 3));
    Topology topology = Topology.ofMemberChanges(any(MEMBER_ROWS));
    add(RunFeature.DATABASE, chance(1, 4) && topology.hasMajorities());
    return spec(Trial.MEMBERS, topology, Optional.empty());
  }

  private void addCommonFeatures() {
    add(RunFeature.HEALTH_CHECKS, chance(1, 4));
    add(RunFeature.MONITORS, chance(1, 4));
    add(RunFeature.PLANNED_RESTARTS, chance(1, 4));
    add(RunFeature.UNMONITORED_CRASH, seed % 8 == 0);
  }

  /** Together or alone, unless the selection asks for another value. */
  private Optional<GroupMoves> drawMoves() {
    GroupMoves drawn = chance(2, 5) ? GroupMoves.ALONE : GroupMoves.TOGETHER;
    return Stream.of(GroupMoves.values())
        .filter(it -> isRequired(RunSpec.movesTerm(Optional.of(it))))
        .findFirst()
        .or(() -> Optional.of(drawn));
  }

  /** Adds the feature if it was drawn, unless the selection decides; returns whether it did. */
  private boolean add(RunFeature feature, boolean drawn) {
    String term = RunSpec.term(feature);
    return (isRequired(term) || (drawn && !selection.excluded().contains(term)))
        && features.add(feature);
  }

  private boolean isRequired(String term) {
    return selection.required().contains(term);
  }

  /** Empty if a required term conflicts with what was drawn. */
  private Optional<RunSpec> spec(Trial trial, Topology topology, Optional<GroupMoves> moves) {
    return RunSpec.findConflict(trial, topology, moves, features).isPresent()
        ? Optional.empty()
        : Optional.of(new RunSpec(seed, trial, topology, moves, features));
  }

  private boolean chance(int count, int of) {
    return random.nextInt(of) < count;
  }

  private <T> T any(List<T> choice) {
    return choice.get(random.nextInt(choice.size()));
  }
}
