package heartbeat4j.live.bench;

import heartbeat4j.live.faults.BlackBox;
import heartbeat4j.live.faults.BlackBox.Setup;
import heartbeat4j.live.faults.BlackBoxMembers;
import heartbeat4j.live.faults.DiskFault;
import heartbeat4j.live.faults.WriteLog;
import heartbeat4j.live.lab.Safety;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** The long black-box run of the fault report: one series per lab, all labs in parallel. */
final class BlackBoxBench {
  /** A member is replaced between two rounds, each of which has every kind of fault. */
  private static final int ROUND = DiskFault.Kind.values().length;

  private final Setup setup;
  private final long seed;
  private final Random changes;
  private int faults;
  private int shortages;
  private int shortagesWithRefusal;
  private int memberChanges;
  private int holds;
  private long files;
  private long records;
  private int handovers;
  private int violations;
  private int damages;
  private int otherFailures;

  private BlackBoxBench(Setup setup, long seed) {
    this.setup = setup;
    this.seed = seed;
    this.changes = new Random(seed);
  }

  /** Arguments: the directory for the journals, faults in total, first seed, one setup per lab. */
  public static void main(String[] arguments) throws InterruptedException, ExecutionException {
    Path directory = Path.of(arguments[0]);
    int total = Integer.parseInt(arguments[1]);
    int labs = arguments.length - 3;
    List<Callable<BlackBoxBench>> runs = new ArrayList<>();
    for (int i = 0; i < labs; i++) {
      var bench =
          new BlackBoxBench(Setup.valueOf(arguments[3 + i]), Long.parseLong(arguments[2]) + i);
      int count = (total + i) / labs;
      runs.add(() -> bench.run(count, directory));
    }
    boolean failed = false;
    try (ExecutorService threads = Executors.newFixedThreadPool(labs)) {
      List<Future<BlackBoxBench>> results = threads.invokeAll(runs);
      System.out.println(
          "| Setup | Seed | Faults | Member changes | Shortages | With a refusal |"
              + " Holds | Files | Records | Handovers | Two writers | Damage | Other failures |");
      System.out.println("| --- |" + " --: |".repeat(12));
      for (Future<BlackBoxBench> result : results) {
        BlackBoxBench bench = result.get();
        System.out.println(bench.row());
        failed |= bench.violations + bench.damages + bench.otherFailures > 0;
      }
    }
    System.exit(failed ? 1 : 0);
  }

  /** After a failure the series continues on a new cluster, with the next fault. */
  private BlackBoxBench run(int count, Path directory) throws IOException {
    Path file = directory.resolve("blackbox-" + setup + "-" + seed + ".log");
    Iterator<DiskFault> series = DiskFault.series(seed, setup.nodes, count).iterator();
    try (PrintStream journal = new PrintStream(file.toFile(), StandardCharsets.UTF_8)) {
      // A cluster that fails before its first fault ends the series.
      for (int before = -1; series.hasNext() && faults > before; ) {
        before = faults;
        try {
          play(series, journal);
        } catch (Safety.Violation | AssertionError failure) {
          otherFailures += failure instanceof Safety.Violation ? 0 : 1;
          failure.printStackTrace(journal);
          System.out.printf(
              "%s, fault %d: %s%n",
              file.getFileName(), faults, failure.toString().lines().findFirst().orElseThrow());
        }
      }
    }
    return this;
  }

  private void play(Iterator<DiskFault> series, PrintStream journal) {
    BlackBox box = new BlackBox(setup, journal::println);
    var members = new BlackBoxMembers(box, changes, journal::println);
    WriteLog log = box.cluster.log();
    try (box) {
      box.cluster.start();
      while (series.hasNext()) {
        faults++;
        box.play(series.next());
        if (faults % ROUND == 0 && series.hasNext()) {
          members.replaceOne();
        }
      }
    } finally {
      memberChanges += members.completed();
      shortages += box.shortages.injected();
      shortagesWithRefusal += box.shortages.withRefusal();
      records += log.records();
      handovers += log.handovers();
      holds += box.fileSystem.holds();
      files += box.fileSystem.acknowledgedFiles();
      violations += log.violations().isEmpty() && !box.fileSystem.wasOpenTwice() ? 0 : 1;
      damages += box.fileSystem.isDamaged() ? 1 : 0;
    }
  }

  private String row() {
    return "| %s | %d | %d | %d | %d | %d | %d | %d | %d | %d | %d | %d | %d |"
        .formatted(
            setup,
            seed,
            faults,
            memberChanges,
            shortages,
            shortagesWithRefusal,
            holds,
            files,
            records,
            handovers,
            violations,
            damages,
            otherFailures);
  }
}
