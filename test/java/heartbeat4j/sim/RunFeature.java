package heartbeat4j.sim;

import static heartbeat4j.sim.RunSpec.Trial.GUARANTEES;
import static heartbeat4j.sim.RunSpec.Trial.MEMBERS;
import static heartbeat4j.sim.RunSpec.Trial.PLACEMENT;

import heartbeat4j.sim.RunSpec.Trial;
import java.util.Set;

/** An optional part of a simulation run, with the trials in which it can occur. */
public enum RunFeature {
  /** One node of a plain pair is Heartbeat 3.0.6. */
  HEARTBEAT3(PLACEMENT),
  /** The nodes of a pair are upgraded from a release with the Heartbeat 3 protocol, and back. */
  RELEASE_SWITCHES(PLACEMENT),
  /** A dozen groups, enough for heartbeats to use the compact ownership report. */
  MANY_GROUPS(PLACEMENT),
  /** The cluster has ping nodes, which become unreachable from single machines. */
  PING_NODES(PLACEMENT),
  /** After the healing of more than two nodes, a group is moved and an idle node loses power. */
  PLANNED_MOVE(PLACEMENT),
  /** Packets are signed with SHA-1. Digests take most of the CPU time, so other runs use a CRC. */
  SHA1(PLACEMENT),
  /** The cluster has health checks, which fail and recover. */
  HEALTH_CHECKS(PLACEMENT, GUARANTEES),
  /** Services are monitored, and crash or fail their application check. */
  MONITORS(PLACEMENT, GUARANTEES),
  /** After the healing, a service without a monitor crashes. It has no effect with monitors. */
  UNMONITORED_CRASH(PLACEMENT, GUARANTEES),
  /** Daemons are restarted while their groups keep running. */
  PLANNED_RESTARTS(PLACEMENT, GUARANTEES, MEMBERS),
  /** Timing, time limits, the address lease and flap damping have the product's defaults. */
  DEFAULT_SETTINGS(GUARANTEES),
  /** An operator uses maintenance, standby and disabled groups. */
  ADMINISTRATION(GUARANTEES),
  /** That operator also starts and stops resources manually during maintenance. */
  MANUAL_MOVES(GUARANTEES),
  /** Changes are applied and undone while a node is off, and some hosts cannot run scripts. */
  OFFLINE_APPLY(GUARANTEES),
  /** An operator runs {@code ha clear}. */
  CLEARS(GUARANTEES),
  /** Containers hold the disks of running groups, so that planned moves have to wait. */
  HELD_DISKS(GUARANTEES),
  /** Links hold their packets for many deadtimes. This needs fencing or self-fencing. */
  LONG_DELAYS(GUARANTEES),
  /** The verdict OK is tested by a shutdown under a lasting fault. */
  CLEAN_STOP(GUARANTEES),
  /**
   * A group has a replicated database, with faults of its own. This needs three members with quorum
   * and, unless the members change, monitors.
   */
  DATABASE(GUARANTEES, MEMBERS),
  /** Every ha.cf has {@code wait_for_all}. */
  WAIT_FOR_ALL(MEMBERS),
  /** After the healing, a node returns with an outdated ha.cf. */
  OUTDATED_MEMBER(MEMBERS),
  /** Each node sends its packets only to the nodes that its own ha.cf lists. */
  UNICAST(MEMBERS);

  @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
  private final Set<Trial> trials;

  RunFeature(Trial... trials) {
    this.trials = Set.of(trials);
  }

  boolean occursIn(Trial trial) {
    return trials.contains(trial);
  }
}
