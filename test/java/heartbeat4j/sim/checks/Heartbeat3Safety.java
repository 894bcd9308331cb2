package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.HEARTBEAT3_IGNORES_REPORT;
import static heartbeat4j.sim.checks.Exemption.HEARTBEAT3_LOGS_HARMLESS_ERROR;
import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.sim.heartbeat3.Heartbeat3Error;
import heartbeat4j.sim.heartbeat3.Heartbeat3Node;
import heartbeat4j.sim.heartbeat3.Heartbeat3ResourceState;
import heartbeat4j.sim.heartbeat3.Heartbeat3Resources;
import heartbeat4j.sim.heartbeat3.Heartbeat3Transport;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;

/**
 * Checks that what heartbeat4j reports to a Heartbeat 3 peer is true, because that peer starts
 * groups on the strength of it, and that the peer logs no errors in a run without faults.
 */
public final class Heartbeat3Safety {
  private final World world;
  private Generation lastGeneration = Generation.UNKNOWN;
  private long lastNumber;
  private long declaredDeadAt = Long.MAX_VALUE;

  Heartbeat3Safety(World world) {
    this.world = world;
  }

  /** Called when Heartbeat 3 logs an error, which fails a run without faults. */
  public void onErrorLogged(Machine machine, Heartbeat3Error error) {
    require(
        !world.faults().isHarmless()
            || world.verifier().excuse(HEARTBEAT3_LOGS_HARMLESS_ERROR, isHarmless(machine, error)),
        "%s logs the error %s at %s s",
        machine.name(),
        error,
        Time.text(world.now()));
  }

  private boolean isHarmless(Machine machine, Heartbeat3Error error) {
    return switch (error) {
      // Two Heartbeat 3 nodes log this too after simultaneous commands on both.
      case STANDBY_IGNORED -> true;
      case BOTH_OWN_FOREIGN ->
          machine.program().orElse(null) instanceof Heartbeat3Node heartbeat
              && heartbeat.resources().miscounted;
      // The last packet of one heartbeat4j generation may arrive after the first of the next.
      case OLD_GENERATION -> world.faults().delayMean() > Time.MILLISECOND;
      // Likewise, a restarted Heartbeat 3 may receive an ack for its previous generation.
      case ACK_TOO_HIGH -> world.now() - machine.startedAt() < Time.SECOND;
      case BOTH_OWN_LOCAL, NO_OWNER, WRONG_PHASE, NOTHING_TO_ACQUIRE -> false;
    };
  }

  /** Records that Heartbeat 3 has declared its peer dead. */
  public void onPeerDeclaredDead() {
    declaredDeadAt = world.now();
  }

  long declaredDeadAt() {
    return declaredDeadAt;
  }

  public void onPacketSent(Machine machine, byte[] packet) {
    if (!world.clusterSetup().hasHeartbeat3()) {
      return;
    }
    Message message =
        Heartbeat3Transport.open(world.engineConfig(machine.index()), packet).orElseThrow();
    if (message.header().sequence() > 0 && !(message.body() instanceof Body.Status)) {
      world.trace(machine.name(), "says " + message.header().sequence() + " " + message.body());
    }
    if (world.kind(machine.index()) != NodeProgram.Kind.HEARTBEAT4J) {
      return;
    }
    long number = message.header().sequence();
    Generation generation = message.header().generation();
    boolean retransmitted = generation.equals(lastGeneration) && number <= lastNumber;
    if (number == 0 || retransmitted) {
      return;
    }
    lastGeneration = generation;
    lastNumber = number;
    switch (message.body()) {
      case Body.ResourceReport(Holdings holdings, _, _, String info, _) -> {
        if (!info.equals("standby") && !info.equals("shutdown")) {
          requireStopped(machine, Holdings.ALL.minus(holdings), "reports " + holdings);
        }
      }
      case Body.ShutdownDone _ -> requireStopped(machine, Holdings.ALL, "says shutdone");
      default -> {}
    }
  }

  private void requireStopped(Machine machine, Holdings scope, String reason) {
    for (Group group : world.groups()) {
      boolean local = group.preferredNode().equals(machine.name());
      boolean within = local ? scope.includesLocal() : scope.includesForeign();
      require(
          !within
              || !machine.scripts().runsAny(group.name())
              || world.verifier().excuseUnreliableStatus(group.name())
              || world
                  .verifier()
                  .excuse(HEARTBEAT3_IGNORES_REPORT, isFalseReportHarmless(machine, group)),
          "%s %s while %s runs on it at %s s",
          machine.name(),
          reason,
          group.name(),
          Time.text(world.now()));
    }
  }

  /**
   * Whether a false report is harmless: Heartbeat 3 already holds the group after a takeover from
   * an earlier generation, is shutting down, or is not running.
   */
  private boolean isFalseReportHarmless(Machine machine, Group group) {
    Machine other = world.other(machine);
    boolean stops =
        other.program().orElse(null) instanceof Heartbeat3Node heartbeat
            && heartbeat.resources().phase == Heartbeat3ResourceState.Phase.SHUTDOWN;
    return !other.daemonRuns() || stops || holds(other, group);
  }

  static boolean holds(Machine machine, Group group) {
    return machine.program().orElse(null) instanceof Heartbeat3Node heartbeat
        && heartbeat.resources().holds(group);
  }

  /** See {@link Heartbeat3Resources#hasStartedAfterRelease}. */
  public static boolean hasStartedAfterRelease(Machine machine, GroupName group) {
    return machine.program().orElse(null) instanceof Heartbeat3Node heartbeat
        && heartbeat.resources().hasStartedAfterRelease(group);
  }

  /** When Heartbeat 3 last began to count groups from a handover as its own; 0 if never. */
  static long tookAt(Machine machine) {
    return machine.program().orElse(null) instanceof Heartbeat3Node heartbeat
        ? heartbeat.resources().tookAt
        : 0;
  }
}
