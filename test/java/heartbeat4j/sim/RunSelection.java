package heartbeat4j.sim;

import heartbeat4j.protocol.model.policy.GroupMoves;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Restricts the runs that are drawn from new seeds, by the terms of their {@link RunSpec}.
 *
 * @param required the terms that every run has
 * @param excluded the terms that no run has
 */
public record RunSelection(List<String> required, List<String> excluded) {
  public static final RunSelection ALL = new RunSelection(List.of(), List.of());

  /** The selection that the {@code -Dsim} options describe. */
  public static RunSelection of(Properties options) {
    RunSelection selection =
        ALL.with(options.getProperty("sim.with", ""))
            .without(options.getProperty("sim.without", ""));
    String row = options.getProperty("sim.row");
    if (row != null) {
      selection = selection.with("row=" + row.toLowerCase(Locale.ROOT));
    }
    String nodes = options.getProperty("sim.nodes");
    if (nodes != null) {
      selection = selection.with("nodes=" + nodes);
    }
    if (Boolean.parseBoolean(options.getProperty("sim.heartbeat"))) {
      selection = selection.with(RunSpec.term(RunFeature.HEARTBEAT3));
    }
    if (Boolean.parseBoolean(options.getProperty("sim.sides"))) {
      selection = selection.with(RunSpec.movesTerm(Optional.of(GroupMoves.AS_HEARTBEAT)));
    }
    return selection;
  }

  /** The run of {@code sim.seed}: as {@code sim.run} describes it, or else drawn from the seed. */
  public static RunSpec replayed(
      Properties options, BiFunction<Long, RunSelection, RunSpec> generator) {
    long seed = Long.parseLong(options.getProperty("sim.seed"));
    RunSelection selection = of(options);
    String text = options.getProperty("sim.run");
    if (text == null) {
      return generator.apply(seed, selection);
    }
    RunSpec spec = RunSpec.parse(seed, text);
    if (!selection.matches(spec)) {
      throw new IllegalArgumentException("-Dsim.run contradicts " + selection);
    }
    return spec;
  }

  /** Also requires the terms of this comma-separated list. */
  public RunSelection with(String terms) {
    return new RunSelection(plus(required, terms), excluded);
  }

  /** Also excludes the terms of this comma-separated list. */
  public RunSelection without(String terms) {
    return new RunSelection(required, plus(excluded, terms));
  }

  private static List<String> plus(List<String> terms, String more) {
    return Stream.concat(terms.stream(), RunSpec.split(more).stream()).toList();
  }

  boolean matches(RunSpec spec) {
    List<String> terms = spec.terms();
    return terms.containsAll(required) && excluded.stream().noneMatch(terms::contains);
  }
}
