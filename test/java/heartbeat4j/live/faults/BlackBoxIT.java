package heartbeat4j.live.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.faults.BlackBox.Setup;
import heartbeat4j.live.faults.DiskCluster.Mode;
import heartbeat4j.live.faults.DiskFault.Demand;
import heartbeat4j.live.faults.DiskFault.Kind;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Shell;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A short series of random faults per configuration; test/bench/blackbox.sh runs long ones. */
@LabTest
@Order(1)
class BlackBoxIT {
  /** The three series together contain every kind of fault but the shortages. */
  private static final int FAULTS = 6;

  private static final long PAIR_SEED = 244_250;
  private static final long FENCED_SEED = 178_337;
  private static final long WATCHDOG_SEED = 13_266;

  @BeforeEach
  void needDisksAndShortages() {
    LabCondition.need(Pair.BOTH_HEARTBEAT4J);
    Shell.Output check = Lab.checkOwnDisks();
    LabCondition.need(check.exit() == 0, check.line());
  }

  @Test
  void theSeriesContainEveryKindThatIsNoShortage() {
    assertEquals(
        Stream.of(Kind.values()).filter(kind -> !kind.isShortage()).toList(),
        Stream.of(
                DiskFault.series(PAIR_SEED, 2, FAULTS),
                DiskFault.series(FENCED_SEED, 3, FAULTS),
                DiskFault.series(WATCHDOG_SEED, 3, FAULTS))
            .flatMap(List::stream)
            .map(DiskFault::kind)
            .distinct()
            .sorted()
            .toList());
  }

  @Test
  void twoFencedHostsNeverWriteToTheDiskAtOnce() {
    playSeries(Setup.FENCED_THREE, FENCED_SEED);
  }

  @Test
  @Tag("long")
  void twoHostsWithWatchdogsNeverWriteToTheDiskAtOnce() {
    playSeries(Setup.WATCHDOG_THREE, WATCHDOG_SEED);
  }

  private static void playSeries(Setup setup, long seed) {
    System.out.printf("replay: test/bench/blackbox.sh %d %d %s%n", FAULTS, seed, setup);
    try (BlackBox box = new BlackBox(setup, journal(setup))) {
      box.cluster.start();

      DiskFault.series(seed, setup.nodes, FAULTS).forEach(box::play);

      assertTrue(box.cluster.log().handovers() > 0, "no fault has moved the disk");
    }
  }

  /** The second half of the faults hits the pair that the two member changes have left. */
  @Test
  @Tag("long")
  void twoHostsNeverWriteAtOnceWhileAPairGainsAndLosesAMember() {
    Setup setup = Setup.FENCED_PAIR;
    List<DiskFault> faults = DiskFault.series(PAIR_SEED, setup.nodes, FAULTS);
    try (BlackBox box = new BlackBox(setup, journal(setup))) {
      var members = new BlackBoxMembers(box, new Random(1), journal(setup));
      box.cluster.start();
      List<LabHost> before = box.cluster.members();

      faults.subList(0, FAULTS / 2).forEach(box::play);
      members.replaceOne();
      faults.subList(FAULTS / 2, FAULTS).forEach(box::play);

      assertEquals(2, members.completed());
      assertNotEquals(before, box.cluster.members(), "the seed has replaced no node");
      assertTrue(box.cluster.log().handovers() > 0, "no fault has moved the disk");
    }
  }

  @Test
  @Tag("long")
  void anOwnerSurvivesShortagesHandsOverWithAFrozenDiskAndThenWorksInFull() {
    try (BlackBox box = new BlackBox(Setup.FENCED_PAIR, journal(Setup.FENCED_PAIR))) {
      box.cluster.start();

      // First, because the daemon may die of it.
      endure(box, Kind.MEMORY_SHORTAGE, Demand.MONITOR);
      LabHost owner = endure(box, Kind.TASK_SHORTAGE, Demand.MONITOR);
      assertEquals(owner, endure(box, Kind.DESCRIPTOR_SHORTAGE, Demand.PEER_FAILURE));
      assertEquals(owner, endure(box, Kind.FROZEN_DISK, Demand.MOVE));

      assertEquals(4, box.shortages.withRefusal(), box.cluster.lab::diagnostics);
      box.shortages.assertEveryPartWorks(owner);
    }
  }

  @Test
  void aFileSystemThatIsFrozenOrInAContainerMovesOnlyWhenItsKernelHasReleasedIt() {
    try (BlackBox box = new BlackBox(Setup.FENCED_PAIR, journal(Setup.FENCED_PAIR))) {
      box.cluster.start();

      box.fileSystem.holdUntilStopWaits(hold(Kind.FROZEN_FILE_SYSTEM, Demand.MOVE));
      box.fileSystem.holdUntilStopWaits(hold(Kind.MOUNT_NAMESPACE, Demand.MONITOR));
      box.play(hold(Kind.FROZEN_FILE_SYSTEM, Demand.PEER_FAILURE));

      assertEquals(3, box.fileSystem.holds());
    }
  }

  private static DiskFault hold(Kind kind, Demand demand) {
    return new DiskFault(kind, Mode.NORMAL, 0, 0, Duration.ofSeconds(1), demand, 1);
  }

  /** Hits the owner for longer than deadtime, so that its peer would notice lost heartbeats. */
  private static LabHost endure(BlackBox box, Kind kind, Demand demand) {
    return box.shortages.endureUntilRefused(
        new DiskFault(kind, Mode.NORMAL, 0, 0, Duration.ofSeconds(2), demand, 1));
  }

  private static Consumer<String> journal(Setup setup) {
    return line -> System.out.println(setup + " " + line);
  }
}
