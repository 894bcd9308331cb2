package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import heartbeat4j.live.replication.RandomFaults.Kind;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Injects rounds of random, overlapping faults into a replicated database without fencing, which
 * has an archive, a publisher, a subscriber and a reader of a physical slot. It checks these
 * promises:
 *
 * <ul>
 *   <li>While something hangs, a complete copy with a majority and working disks serves.
 *   <li>The status does not stay OK without commits, and becomes OK after the repairs.
 *   <li>No row is lost that has been confirmed to a client or to the publisher.
 *   <li>The slots survive, their readers follow, and the subscriber has exactly the primary's rows.
 * </ul>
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

  /** Well beyond the time in which the status must show that a primary cannot commit. */
  private static final Duration FALSE_OK_MAX = Duration.ofSeconds(45);

  static List<Carol> topologies() {
    String name = System.getProperty("faults.topology");
    return name == null ? List.of(Carol.values()) : List.of(Carol.valueOf(name));
  }

  @ParameterizedTest
  @MethodSource("topologies")
  @Timeout(value = 4, unit = TimeUnit.HOURS)
  void noAcknowledgedRowIsLostAndTheClusterRecovers(Carol topology) throws Exception {
    String name = topology.name().toLowerCase(Locale.ROOT) + "-" + SEED;
    Path results = Path.of("target/database-faults", name);
    HangingDisks disks = new HangingDisks();
    // The disks are closed first, to thaw them, and once more in case the lab cannot be built.
    try (FaultJournal journal = new FaultJournal(results);
        disks;
        DatabaseLab cluster = DatabaseLab.replicatedAfter(it -> prepare(it, disks), topology);
        RowClient client = RowClient.start(cluster);
        HangingDisks _ = disks) {
      try {
        new Rounds(cluster, disks, client, new Random(name.hashCode()), journal).run();
      } catch (AssertionError e) {
        journal.note("FAILED " + e.getMessage());
        throw new AssertionError(
            "see %s; replay: -Dfaults.seed=%d -Dfaults.count=%d -Dfaults.topology=%s\n%s"
                .formatted(results, SEED, COUNT, topology, e.getMessage()),
            e);
      } finally {
        journal.saveLogs(cluster);
      }
    }
  }

  private static void prepare(DatabaseLab cluster, HangingDisks disks) {
    disks.install(cluster);
    OutsideServer.admit(cluster.alice);
  }

  /** The rounds on one cluster. */
  private static final class Rounds {
    private final DatabaseLab cluster;
    private final HangingDisks disks;
    private final RowClient client;
    private final Random random;
    private final FaultJournal journal;
    private final OutsideServer outside;
    private final RandomFaults faults;
    private final StatusWatch status;
    private final Map<Kind, Integer> injected = new EnumMap<>(Kind.class);
    private int count;
    private int copies;

    Rounds(
        DatabaseLab cluster,
        HangingDisks disks,
        RowClient client,
        Random random,
        FaultJournal journal) {
      this.cluster = cluster;
      this.disks = disks;
      this.client = client;
      this.random = random;
      this.journal = journal;
      outside = new OutsideServer(cluster);
      faults = new RandomFaults(cluster, disks, Optional.of(outside), random, journal::note);
      status = new StatusWatch(cluster, journal);
    }

    void run() throws InterruptedException {
      verifyRecovery();
      while (count < COUNT) {
        if (random.nextInt(3) > 0) {
          surviveOneHang();
        }
        injectOverlappingFaults();
        faults.repairAllButHangs();
        awaitService(RECOVERY_MAX, this::areAllNamedNodesBlocked);
        faults.repairAll();
        verifyRecovery();
      }
      journal.note(injected.toString());
    }

    /** The status has been OK, so one hang is no excuse, whatever the record says by then. */
    private void surviveOneHang() throws InterruptedException {
      DatabaseStatus.Roles roles = SharedDatabaseLab.rolesOn(cluster.alice).orElseThrow();
      LabHost primary = cluster.lab.host(roles.primary());
      LabHost replica = cluster.lab.host(roles.replica().orElseThrow());
      long since = System.nanoTime();
      count(faults.injectHang());
      Thread.sleep(random.nextInt(PAUSE_MILLIS_MAX));
      int next = random.nextInt(3);
      if (next == 0) {
        count(faults.moveAway(primary, replica));
      } else if (next == 1
          && !disks.blocksServer(replica.name())
          && !disks.blocksServer(primary.name())) {
        faults.cutPower(primary);
        count(Kind.POWER_CUT);
      }
      awaitService(Await.GENEROUS, () -> false);
      journal.note(
          "  the longest gap was %d ms".formatted(client.longestGapSince(since).toMillis()));
    }

    private void injectOverlappingFaults() throws InterruptedException {
      int end = Math.min(COUNT, count + random.nextInt(ROUND_FAULTS_MIN, ROUND_FAULTS_MAX + 1));
      while (count < end) {
        count(faults.injectOne());
        Thread.sleep(random.nextInt(PAUSE_MILLIS_MAX));
        if (random.nextInt(3) == 0) {
          faults.repairOne();
        }
      }
    }

    private void count(Kind kind) {
      injected.merge(kind, 1, Integer::sum);
      count++;
    }

    /**
     * Waits until the application works through the virtual IP; the status must not stay OK until
     * then.
     */
    private void awaitService(Duration limit, BooleanSupplier excused) {
      long since = System.nanoTime();
      AtomicLong lastWarning = new AtomicLong(since);
      Await.until(
          "a complete copy with a majority serves",
          limit,
          this::diagnostics,
          () -> {
            long now = System.nanoTime();
            boolean ok = status.read().ok();
            if (worksSince(since)) {
              return true;
            }
            if (!ok) {
              lastWarning.set(System.nanoTime());
            }
            assertTrue(
                now - lastWarning.get() < FALSE_OK_MAX.toNanos(),
                () -> "the status is OK, but the application does not work\n" + diagnostics());
            return !ok && excused.getAsBoolean();
          });
    }

    /** A row needs only the disk of the log until the next checkpoint, but a table needs both. */
    private boolean worksSince(long nanos) {
      return client.sentSince(nanos).stream().anyMatch(it -> it.address().equals(DatabaseLab.VIP))
          && cluster.sql(DatabaseLab.VIP, "create temporary table probe ()").exit() == 0;
    }

    private boolean areAllNamedNodesBlocked() {
      return SharedDatabaseLab.rolesOn(cluster.carol)
          .filter(it -> it.confirmed() && disks.blocksServer(it.primary()))
          .filter(it -> it.replica().stream().allMatch(disks::blocksServer))
          .isPresent();
    }

    private void verifyRecovery() {
      Await.until(
          "the status is OK",
          RECOVERY_MAX,
          this::diagnostics,
          () -> cluster.lab.hosts().stream().map(this::isOk).reduce(true, Boolean::logicalAnd));
      client.assertNoneMissing();
      int published = outside.assertClusterHasEveryPublishedRow();
      journal.note(
          "  pg_receivewal has followed: %b; the subscriber has kept its slot: %b"
              .formatted(outside.assertReceiverFollows(), outside.assertSubscriberFollows()));
      journal.note(
          "OK after %d faults: %d acknowledged and %d published rows, none lost; %d copies"
              .formatted(count, client.acknowledged().size(), published, copies));
      cluster.awaitOk();
    }

    /** Makes the copies that the status requests; no other help is given. */
    private boolean isOk(LabHost host) {
      Shell.Output output = host.command("ha", "status");
      if (output.text().matches("(?s).*ha replica copy \\S+ on " + host.name() + ".*")) {
        journal.note("copying to " + host.name() + "\n" + output.text());
        sh(host, "ha replica copy --yes");
        copies++;
      }
      if (output.text().contains("(received)")) {
        outside.restartReceiverIfAhead();
      }
      return output.exit() == 0;
    }

    private String diagnostics() {
      return status.describe() + cluster.diagnostics();
    }
  }
}
