package heartbeat4j.sim;

import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.HealthPenalty;
import heartbeat4j.core.message.HealthReport;
import heartbeat4j.core.message.Message;

/** Sabotage that rewrites heartbeats so that every sender reports itself healthy. */
final class ForgedHealth {
    private final World world;
    private final Forger forger;

    ForgedHealth(World world, Forger forger) {
        this.world = world;
        this.forger = forger;
    }

    /** Returns the packet unchanged unless this sabotage is active. */
    byte[] of(byte[] packet) {
        boolean forged =
                world.sabotage() == Sabotage.HEALTH_IS_NOT_TOLD
                        || world.sabotage() == Sabotage.POINTS_ARE_NOT_TOLD;
        return forged ? forger.changed(packet, this::well) : packet;
    }

    private Message well(Message message) {
        if (!(message.body() instanceof Body.Status status)) {
            return message;
        }
        HealthReport said = status.health();
        boolean checks = world.sabotage() == Sabotage.POINTS_ARE_NOT_TOLD;
        HealthReport well =
                new HealthReport(
                        checks ? said.health() : 0,
                        said.failedStarts(),
                        said.tiebreakWait(),
                        checks ? HealthPenalty.NONE : said.penalty(),
                        !checks && said.undecided());
        return new Message(message.header(), status.withHealth(well), message.extra());
    }
}
