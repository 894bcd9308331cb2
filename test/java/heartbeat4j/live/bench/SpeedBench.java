package heartbeat4j.live.bench;

import heartbeat4j.live.bench.Trial.Course;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Measures the outage of virtual IPs that a client sees under each {@link Product}, with the
 * products taking turns in each round. Started by test/bench/run.
 */
final class SpeedBench {
  private static final List<Trial> TRIALS =
      List.of(
          Trial.of(Course.POWER_CUT, 100, 1),
          Trial.of(Course.POWER_CUT, 100, 50),
          Trial.of(Course.POWER_CUT, 10, 1),
          Trial.of(Course.POWER_CUT, 30, 1),
          Trial.of(Course.POWER_CUT, 300, 1),
          Trial.of(Course.POWER_CUT, 1000, 1),
          Trial.of(Course.SWITCH, 100, 1),
          Trial.of(Course.COLD_START, 100, 1),
          Trial.of(Course.COLD_START, 100, 50),
          Trial.of(Course.CABLE, 0, 1),
          Trial.of(Course.POWER_CUT, 100, 1).afterIdling(),
          Trial.of(Course.POWER_CUT, 100, 50).afterIdling(),
          Trial.of(Course.POWER_CUT, 10, 1).afterIdling(),
          Trial.of(Course.SWITCH, 100, 1).afterIdling(),
          Trial.usual(Course.POWER_CUT),
          Trial.usual(Course.SWITCH),
          Trial.usual(Course.COLD_START));

  /** How long the clusters must have been stable before a round. */
  private static final Duration REST = Duration.ofSeconds(4);

  private final int roundCount;
  private final int heartbeat3RoundCount;
  private final Path directory;
  private final Path logDirectory;
  private final SpeedTable table = new SpeedTable();
  private final List<Path> slowRounds = new ArrayList<>();

  private SpeedBench(int roundCount, int heartbeat3RoundCount, Path directory) {
    this.roundCount = roundCount;
    this.heartbeat3RoundCount = heartbeat3RoundCount;
    this.directory = directory;
    this.logDirectory = directory.resolve("rounds-" + Instant.now().getEpochSecond());
  }

  /**
   * Arguments: the number of rounds, in how many of them Heartbeat 3 takes part, the result
   * directory, then trial numbers from 1 (default: all).
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    List<String> rows = List.of(arguments).subList(3, arguments.length);
    List<Trial> trials =
        TRIALS.stream().filter(it -> rows.isEmpty() || rows.contains(rowOf(it))).toList();
    new SpeedBench(
            Integer.parseInt(arguments[0]), Integer.parseInt(arguments[1]), Path.of(arguments[2]))
        .run(trials);
  }

  private static String rowOf(Trial trial) {
    return Integer.toString(TRIALS.indexOf(trial) + 1);
  }

  private void run(List<Trial> trials) throws IOException, InterruptedException {
    for (Trial trial : trials) {
      if (!trial.idled()) {
        runRounds(trial, new EnumMap<>(Product.class));
      }
    }
    if (trials.stream().anyMatch(Trial::idled)) {
      runOnIdledDaemons(trials.stream().filter(Trial::idled).toList());
    }
    System.out.print(table.text());
    slowRounds.forEach(logs -> System.out.println("logs of a slow round: " + logs));
  }

  /** The rounds share their hosts, so only the first shows a daemon's first takeover. */
  private void runRounds(Trial trial, Map<Product, TrialLab> labs)
      throws IOException, InterruptedException {
    Rounds rounds = new Rounds(logDirectory.resolve("row-" + rowOf(trial)));
    for (int i = 0; i < roundCount; i++) {
      for (Product product : trial.products()) {
        if (takesPart(product, i)) {
          labs.computeIfAbsent(product, _ -> new TrialLab(trial, product));
        }
      }
      boolean cold = trial.what() == Course.COLD_START;
      TrialLab.awaitStable(labs.values(), cold ? Duration.ZERO : REST);
      for (Map.Entry<Product, Duration> outage : playRound(trial, labs, rounds).entrySet()) {
        Product product = outage.getKey();
        if (cold || outage.getValue().equals(SpeedTable.NEVER) || !takesPart(product, i + 1)) {
          labs.remove(product).close();
        } else {
          labs.get(product).repair();
        }
      }
    }
    report(trial, rounds);
  }

  private boolean takesPart(Product product, int round) {
    return round < roundCount && (product != Product.HEARTBEAT || round < heartbeat3RoundCount);
  }

  /** The labs of all trials idle at the same time. */
  private void runOnIdledDaemons(List<Trial> trials) throws IOException, InterruptedException {
    Map<Trial, Map<Product, TrialLab>> waiting = new LinkedHashMap<>();
    for (Trial trial : trials) {
      Map<Product, TrialLab> labs = new EnumMap<>(Product.class);
      trial.products().forEach(it -> labs.put(it, new TrialLab(trial, it)));
      waiting.put(trial, labs);
      // Many simultaneous starts would stall the daemons that already run.
      Thread.sleep(REST);
    }
    System.err.printf("the daemons idle for %d minutes%n", Trial.IDLE_TIME.toMinutes());
    Thread.sleep(Trial.IDLE_TIME);
    for (Trial trial : trials) {
      runRounds(trial, waiting.get(trial));
    }
  }

  private static Map<Product, Duration> playRound(
      Trial trial, Map<Product, TrialLab> labs, Rounds rounds)
      throws IOException, InterruptedException {
    Map<Product, Duration> outages = new EnumMap<>(Product.class);
    for (Map.Entry<Product, TrialLab> lab : labs.entrySet()) {
      IdleMachine.await();
      // Fixed waits would tie the event to one point between two heartbeats.
      long phase = ThreadLocalRandom.current().nextLong(trial.beat().toNanos() + 1);
      Thread.sleep(Duration.ofNanos(phase));
      outages.put(lab.getKey(), lab.getValue().measureOutage());
    }
    StringBuilder progress = new StringBuilder("row " + rowOf(trial) + ", ms:");
    for (Map.Entry<Product, Duration> outage : outages.entrySet()) {
      Product product = outage.getKey();
      rounds.add(product, outage.getValue(), labs.get(product).collectLogs());
      progress.append("  %s %d".formatted(product, outage.getValue().toMillis()));
    }
    System.err.println(progress);
    return outages;
  }

  private void report(Trial trial, Rounds rounds) throws IOException {
    table.add(trial, rounds.outages());
    slowRounds.addAll(rounds.keepSlowRounds());
    Files.writeString(directory.resolve("speed.json"), table.json());
    Files.writeString(directory.resolve("speed.svg"), SpeedPlot.of(table));
  }
}
