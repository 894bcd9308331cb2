package heartbeat4j.live.replication;

import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs rounds of administrators' mistakes, routine work and faults against a replicated database.
 * Each round ends with a power cut of the primary, and with a restore in which steps are forgotten.
 * It checks these promises:
 *
 * <ul>
 *   <li>After a minute of OK, the application survives that power cut without any help.
 *   <li>At all other times, the application works, or the status names steps that make it work.
 *   <li>No acknowledged row is lost, and no restore undone, without a command that says so.
 * </ul>
 */
@LabTest
@Tag("services")
class DatabaseMistakesIT {
  private static final long SEED = Long.getLong("faults.seed", 1);
  private static final int COUNT = Integer.getInteger("faults.count", 12);
  private static final String OMITTED = System.getProperty("faults.without", "");

  private static final int ROUND_STEPS_MIN = 6;
  private static final int ROUND_STEPS_MAX = 10;
  private static final int PAUSE_MILLIS_MAX = 2_000;

  private static final Duration OK_TIME = Duration.ofMinutes(1);
  private static final Duration OK_POLL_INTERVAL = Duration.ofSeconds(3);

  /** A slow check can interrupt the minute; after this many times, the round goes on without it. */
  private static final int OK_ATTEMPTS_MAX = 3;

  @ParameterizedTest
  @MethodSource("heartbeat4j.live.replication.DatabaseFaultsIT#topologies")
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void applicationWorksOrTheStatusNamesTheNextStep(Carol topology) throws Exception {
    String name = topology.name().toLowerCase(Locale.ROOT) + "-" + SEED;
    Path results = Path.of("target/database-mistakes", name);
    try (FaultJournal journal = new FaultJournal(results);
        DatabaseLab cluster = DatabaseLab.withPackages(topology)) {
      try {
        ServerPackages.prepare(cluster);
        ShopApplication application = ShopApplication.install(cluster);
        try (RowClient client = RowClient.start(cluster)) {
          new Rounds(cluster, application, client, new Random(name.hashCode()), journal).run();
        }
      } catch (AssertionError e) {
        journal.note("FAILED " + e.getMessage());
        throw new AssertionError(
            "see %s; replay: -Dfaults.seed=%d -Dfaults.count=%d -Dfaults.topology=%s%s\n%s"
                .formatted(
                    results,
                    SEED,
                    COUNT,
                    topology,
                    OMITTED.isEmpty() ? "" : " -Dfaults.without=" + OMITTED,
                    e.getMessage()),
            e);
      } finally {
        journal.saveLogs(cluster);
      }
    }
  }

  /** The rounds on one cluster. */
  private static final class Rounds {
    private final DatabaseLab cluster;
    private final ShopApplication application;
    private final RowClient client;
    private final Random random;
    private final FaultJournal journal;
    private final StatusWatch status;
    private final ForgottenMistakes mistakes;
    private final RandomFaults faults;
    private final RandomSteps steps;
    private final Operator operator;
    private int stepCount;
    private int unaidedFailovers;

    Rounds(
        DatabaseLab cluster,
        ShopApplication application,
        RowClient client,
        Random random,
        FaultJournal journal) {
      this.cluster = cluster;
      this.application = application;
      this.client = client;
      this.random = random;
      this.journal = journal;
      status = new StatusWatch(cluster, journal);
      mistakes = new ForgottenMistakes(journal);
      faults = new RandomFaults(cluster, random, text -> journal.note("  " + text.strip()));
      RoutineWork work = new RoutineWork(mistakes, journal);
      Set<String> omitted = Set.copyOf(List.of(OMITTED.split(",", -1)));
      steps = new RandomSteps(cluster, random, mistakes, work, faults, omitted);
      operator = new Operator(cluster, status, mistakes, faults, journal);
    }

    void run() throws InterruptedException {
      cluster.awaitOk();
      try {
        for (int round = 0; stepCount < COUNT; round++) {
          takeSteps(random.nextInt(ROUND_STEPS_MIN, ROUND_STEPS_MAX + 1));
          // In every second round, nobody has read the warnings when the power fails.
          if ((round % 2 == 0 || unaidedFailovers == 0) && reachMinuteOfOk()) {
            failOverWithoutHelp();
          } else {
            failOverDespiteWarnings();
          }
          recover();
          restoreWithForgottenSteps();
        }
        assertTrue(unaidedFailovers > 0, "the status has never been OK for a minute");
      } catch (AssertionError e) {
        throw new AssertionError(
            "after step %d, with %s: %s\n%s"
                .formatted(stepCount, mistakes, e.getMessage(), status.describe()),
            e);
      }
    }

    private void takeSteps(int count) throws InterruptedException {
      for (int i = 0; i < count && stepCount < COUNT; i++) {
        String step = steps.takeOne();
        stepCount++;
        journal.note("step %d: %s".formatted(stepCount, step));
        Thread.sleep(random.nextInt(PAUSE_MILLIS_MAX));
        reachService();
        faults.repairAll();
      }
    }

    /** The mistakes that the status does not report stay in place. */
    private boolean reachMinuteOfOk() throws InterruptedException {
      for (int attempt = 0; attempt < OK_ATTEMPTS_MAX; attempt++) {
        reachOk();
        journal.note("the status is OK with " + mistakes);
        if (staysOk()) {
          return true;
        }
      }
      return false;
    }

    private boolean staysOk() throws InterruptedException {
      long end = System.nanoTime() + OK_TIME.toNanos();
      while (System.nanoTime() - end < 0) {
        Thread.sleep(OK_POLL_INTERVAL);
        if (!status.read().ok()) {
          return false;
        }
      }
      return true;
    }

    private void failOverWithoutHelp() {
      journal.note("failover after a minute of OK");
      faults.cutPower(awaitPrimary());
      Await.until(
          "the application works again, as a minute of OK has promised",
          () -> findApplicationFailure().orElse(""),
          () -> findApplicationFailure().isEmpty());
      unaidedFailovers++;
    }

    private void failOverDespiteWarnings() throws InterruptedException {
      reachService();
      journal.note("failover with " + mistakes);
      faults.cutPower(awaitPrimary());
      reachService();
    }

    /** The former primary returns with its mistakes, sometimes to a primary that is full. */
    private void recover() throws InterruptedException {
      journal.note("the application works");
      client.assertNoneMissing();
      if (random.nextInt(3) == 0 && mistakes.make(Mistake.FULL_CONNECTIONS, awaitPrimary())) {
        journal.note("  " + Mistake.FULL_CONNECTIONS);
      }
      faults.repairAll();
      reachOk();
      mistakes.undoAll();
      reachService();
      client.assertNoneMissing();
      journal.note(
          "OK after %d steps: %d acknowledged rows, none lost; %d failovers after a minute of OK"
              .formatted(stepCount, client.acknowledged().size(), unaidedFailovers));
    }

    private void restoreWithForgottenSteps() throws InterruptedException {
      if (!List.of(OMITTED.split(",", -1)).contains("RESTORE")) {
        reachOk();
        new RestoreDrill(cluster, client, journal::note).run(RestoreDrill.Plan.draw(random));
        reachService();
      }
    }

    private void reachService() throws InterruptedException {
      operator.followStatusUntil("the application works", this::findApplicationFailure);
    }

    private void reachOk() throws InterruptedException {
      operator.followStatusUntil(
          "it is OK", () -> status.read().ok() ? Optional.empty() : Optional.of("see below"));
    }

    private Optional<String> findApplicationFailure() {
      return application.findFailure(mistakes.applicationRoles());
    }

    private LabHost awaitPrimary() {
      cluster.await("a node has the virtual IP", () -> findPrimary().isPresent());
      return findPrimary().orElseThrow();
    }

    private Optional<LabHost> findPrimary() {
      return cluster.dataNodes().stream().filter(it -> it.holds(DatabaseLab.VIP)).findFirst();
    }
  }
}
