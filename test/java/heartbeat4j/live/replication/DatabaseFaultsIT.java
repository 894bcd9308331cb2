package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.sh;
import static java.util.stream.Collectors.joining;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Injects rounds of random, overlapping faults into a replicated database without fencing. After
 * each round all faults are repaired; the status must become OK, and no acknowledged row be lost.
 */
@LabTest
@Tag("services")
class DatabaseFaultsIT {
  private static final long SEED = Long.getLong("faults.seed", 1);
  private static final int COUNT = Integer.getInteger("faults.count", 12);

  private static final int ROUND_FAULTS_MIN = 2;
  private static final int ROUND_FAULTS_MAX = 6;

  /** Beyond the takeover time, so that the next fault can hit any step of a failover. */
  private static final int PAUSE_MILLIS_MAX = 6_000;

  /** A node whose server has failed twice is unhealthy for five minutes. */
  private static final Duration RECOVERY_MAX = Duration.ofMinutes(7);

  private final Map<RandomFaults.Kind, Integer> injected = new EnumMap<>(RandomFaults.Kind.class);
  private int copies;

  static List<Carol> topologies() {
    String name = System.getProperty("faults.topology");
    return name == null ? List.of(Carol.values()) : List.of(Carol.valueOf(name));
  }

  @ParameterizedTest
  @MethodSource("topologies")
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void noAcknowledgedRowIsLostAndTheClusterRecovers(Carol topology) throws Exception {
    String name = topology.name().toLowerCase(Locale.ROOT) + "-" + SEED;
    Path results = Path.of("target/database-faults", name);
    try (FaultJournal journal = new FaultJournal(results);
        DatabaseLab cluster = DatabaseLab.replicated(topology);
        RowClient client = RowClient.start(cluster)) {
      try {
        run(cluster, client, new Random(name.hashCode()), journal);
      } catch (AssertionError e) {
        throw new AssertionError(
            "see %s; replay: -Dfaults.seed=%d -Dfaults.count=%d -Dfaults.topology=%s\n%s"
                .formatted(results, SEED, COUNT, topology, e.getMessage()),
            e);
      } finally {
        journal.saveLogs(cluster);
      }
    }
  }

  private void run(DatabaseLab cluster, RowClient client, Random random, FaultJournal journal)
      throws InterruptedException {
    RandomFaults faults = new RandomFaults(cluster, random, journal::note);
    awaitOk(cluster, journal);
    int count = 0;
    while (count < COUNT) {
      int end = Math.min(COUNT, count + random.nextInt(ROUND_FAULTS_MIN, ROUND_FAULTS_MAX + 1));
      for (; count < end; count++) {
        injected.merge(faults.injectOne(), 1, Integer::sum);
        Thread.sleep(random.nextInt(PAUSE_MILLIS_MAX));
        if (random.nextInt(3) == 0) {
          faults.repairOne();
        }
      }
      faults.repairAll();
      awaitOk(cluster, journal);
      client.assertNoneMissing();
      journal.note(
          "OK after %d faults: %d acknowledged rows, none lost; %d copies"
              .formatted(count, client.acknowledged().size(), copies));
    }
    journal.note(injected.toString());
  }

  private void awaitOk(DatabaseLab cluster, FaultJournal journal) {
    List<LabHost> hosts = cluster.lab.hosts();
    Await.until(
        "the status is OK",
        RECOVERY_MAX,
        () ->
            hosts.stream().map(it -> it.command("ha", "status").text()).collect(joining("\n"))
                + cluster.diagnostics(),
        () -> hosts.stream().map(it -> isOk(it, journal)).reduce(true, Boolean::logicalAnd));
  }

  /** Makes the copy that the status requests for this host; no other help is given. */
  private boolean isOk(LabHost host, FaultJournal journal) {
    Shell.Output status = host.command("ha", "status");
    if (status.text().matches("(?s).*ha replica copy \\S+ on " + host.name() + ".*")) {
      journal.note("copying to " + host.name() + "\n" + status.text());
      sh(host, "ha replica copy --yes");
      copies++;
    }
    return status.exit() == 0;
  }
}
