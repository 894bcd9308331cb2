package heartbeat4j.sim.sabotage;

import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.sim.world.World;

/** Sabotage that rewrites heartbeats so that every sender reports itself healthy. */
public final class ForgedHealth {
  private final World world;
  private final Forger forger;

  public ForgedHealth(World world, Forger forger) {
    this.world = world;
    this.forger = forger;
  }

  /** Returns the packet unchanged unless this sabotage is active. */
  public byte[] forge(byte[] packet) {
    boolean forged =
        world.sabotage() == Sabotage.LOCAL_HEALTH_IS_NOT_ADVERTISED
            || world.sabotage() == Sabotage.HEALTH_PENALTY_IS_NOT_ADVERTISED;
    return forged ? forger.rewrite(packet, this::asHealthy) : packet;
  }

  private Message asHealthy(Message message) {
    if (!(message.body() instanceof Body.Status status)) {
      return message;
    }
    HealthReport original = status.health();
    boolean checks = world.sabotage() == Sabotage.HEALTH_PENALTY_IS_NOT_ADVERTISED;
    HealthReport healthy =
        new HealthReport(
            checks ? original.health() : 0,
            original.failedStarts(),
            original.tiebreakWait(),
            checks ? HealthPenalty.NONE : original.penalty(),
            !checks && original.undecided());
    return new Message(message.header(), status.withHealth(healthy), message.extra());
  }
}
