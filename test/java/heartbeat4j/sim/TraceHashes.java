package heartbeat4j.sim;

import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;

/** Prints the trace hashes of the fixed pairs with these seeds, so that JVMs can be compared. */
final class TraceHashes {
  private TraceHashes() {}

  public static void main(String[] seeds) {
    for (String seed : seeds) {
      System.out.println(line(Long.parseLong(seed)));
    }
  }

  static List<String> lines(List<Long> seeds) {
    List<String> lines = new ArrayList<>();
    for (long seed : seeds) {
      lines.add(line(seed));
    }
    return lines;
  }

  static Simulation.Report run(long seed) {
    RunSpec spec =
        FixedRuns.read("pairs").stream().filter(it -> it.seed() == seed).findFirst().orElseThrow();
    return Simulation.run(spec, Sabotage.NONE, World.NO_TRANSCRIPT);
  }

  private static String line(long seed) {
    Simulation.Report report = run(seed);
    return "%d %016x %d".formatted(seed, report.traceHash(), report.packets());
  }
}
