package heartbeat4j.sim.sabotage;

import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.message.ConfigDigest.Held;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.sim.world.World;
import java.util.Optional;
import java.util.TreeSet;

/** Sabotage that rewrites heartbeats so that they list no running and no wanted resource. */
public record ForgedResourceLists(World world, Forger forger) {
  /** Returns the packet unchanged unless this sabotage is active. */
  public byte[] forge(byte[] packet) {
    return world.sabotage() == Sabotage.RESOURCES_ARE_NOT_LISTED
        ? forger.rewrite(packet, ForgedResourceLists::withEmptyLists)
        : packet;
  }

  private static Message withEmptyLists(Message message) {
    if (!(message.body() instanceof Body.Status status)) {
      return message;
    }
    Optional<Held> empty =
        status
            .files()
            .held()
            .map(it ->
                new Held(
                    new TreeSet<>(),
                    new TreeSet<>(),
                    it.lines(),
                    it.groups(),
                    ConfigDigest.Dependencies.NONE));
    ConfigDigest files = new ConfigDigest(status.files().sums(), empty);
    return new Message(message.header(), status.withConfigDigest(files), message.extra());
  }
}
