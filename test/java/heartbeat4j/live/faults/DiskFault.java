package heartbeat4j.live.faults;

import heartbeat4j.live.faults.DiskCluster.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * One fault of the black-box test.
 *
 * @param mode how the disk's script behaves meanwhile, on every host
 * @param target counted from the host that writes: 0 is that host
 * @param peer the index, among the other hosts, of the second host that some faults involve
 * @param length until the repair, unless the disk has moved before
 * @param demand the work that arises during a shortage, or while the file system is held
 * @param spare how many tasks, descriptors or steps of memory are free at the end of a shortage
 */
public record DiskFault(
    Kind kind, Mode mode, int target, int peer, Duration length, Demand demand, int spare) {
  private static final int SPARE_MAX = 4;

  /** What happens to the target. */
  public enum Kind {
    POWER_CUT,
    DAEMON_KILL,
    DAEMON_HANG,
    FULL_CUT,
    INBOUND_CUT,
    OUTBOUND_CUT,
    /** Only the peer receives from the target; in a pair, no host does. */
    PARTIAL_CUT,
    /** The service of one line dies and does not start there again. */
    SERVICE_DEATH,
    /** The groups are renamed, node by node. */
    RELOAD,
    /** The daemon is killed when only the other nodes have renamed the groups. */
    RELOAD_AND_KILL,
    /** One of the two lines is moved to the peer; if that is refused, the target goes standby. */
    MOVE,
    /** A backup freezes the shared file system on the writer, which then has to give it up. */
    FROZEN_FILE_SYSTEM,
    /** The same while a private mount namespace on the writer has a copy of the mount. */
    MOUNT_NAMESPACE,
    /** The daemon and its scripts can create no process or thread. */
    TASK_SHORTAGE,
    /** They can open no file, pipe or socket. */
    DESCRIPTOR_SHORTAGE,
    /** The scripts get no memory, and then the daemon, which may die of that. */
    MEMORY_SHORTAGE,
    /** Every write of the daemon to its logs and its state blocks. */
    FROZEN_DISK;

    boolean holdsFileSystem() {
      return this == FROZEN_FILE_SYSTEM || this == MOUNT_NAMESPACE;
    }

    boolean isShortage() {
      return compareTo(TASK_SHORTAGE) >= 0;
    }
  }

  /**
   * What the target has to do during a shortage, besides answering a command. While the writer's
   * file system is held, a service dies there, the disk is moved away, or the writer loses power.
   */
  enum Demand {
    /** Its monitors; a move instead if it runs none, or if only its disk is frozen. */
    MONITOR,
    /** The disk is moved away from the target, or to it. */
    MOVE,
    /** The writer loses power, or the peer if the target writes. */
    PEER_FAILURE
  }

  /** Each kind occurs once before any is repeated, so that a short series is varied too. */
  public static List<DiskFault> series(long seed, int nodes, int count) {
    Random random = new Random(seed);
    List<Kind> kinds = new ArrayList<>();
    List<DiskFault> faults = new ArrayList<>();
    while (faults.size() < count) {
      if (kinds.isEmpty()) {
        kinds.addAll(List.of(Kind.values()));
        Collections.shuffle(kinds, random);
      }
      faults.add(
          new DiskFault(
              kinds.removeLast(),
              Mode.values()[random.nextInt(Mode.values().length)],
              random.nextInt(5) == 0 ? random.nextInt(1, nodes) : 0,
              random.nextInt(nodes - 1),
              Duration.ofMillis(random.nextInt(1500, 9000)),
              Demand.values()[random.nextInt(Demand.values().length)],
              random.nextInt(1, SPARE_MAX + 1)));
    }
    return faults;
  }
}
