package heartbeat4j.sim.sabotage;

import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Sabotage that rewrites heartbeats to acknowledge the receiver's latest one, received or not. */
public final class ForgedAcknowledgements {
  private final World world;
  private final Forger forger;
  private final Map<Integer, Message.Header> newest = new TreeMap<>();

  public ForgedAcknowledgements(World world, Forger forger) {
    this.world = world;
    this.forger = forger;
  }

  private boolean isActive() {
    return world.sabotage() == Sabotage.LOST_HEARTBEATS_ARE_ACKNOWLEDGED
        || world.sabotage() == Sabotage.EARLIER_VOTES_COUNT;
  }

  /** Records the sender's latest heartbeat. */
  public void recordSent(int from, byte[] packet) {
    if (isActive()) {
      Forger.read(packet)
          .filter(message -> message.body() instanceof Body.Status)
          .ifPresent(message -> newest.put(from, message.header()));
    }
  }

  /** Returns the packet unchanged unless this sabotage is active. */
  public byte[] forge(int to, byte[] packet) {
    return isActive() && newest.containsKey(to)
        ? forger.rewrite(packet, message -> withAcknowledgement(newest.get(to), message))
        : packet;
  }

  private static Message withAcknowledgement(Message.Header beat, Message message) {
    if (!(message.body() instanceof Body.Status status)) {
      return message;
    }
    return new Message(
        message.header(),
        new Body.Status(
            status.state(),
            status.deadtimeMillis(),
            status.protocol(),
            status.claim().map(claim -> withAcknowledgement(beat, claim)),
            status.ownership().map(voice -> withAcknowledgement(beat, voice)),
            status.addresses(),
            status.health(),
            status.fence(),
            status.files(),
            status.reception(),
            status.admin(),
            status.members(),
            status.services(),
            status.change()),
        message.extra());
  }

  private static Body.Claim withAcknowledgement(Message.Header beat, Body.Claim original) {
    return new Body.Claim(
        original.holdings(), original.stable(), beat.generation(), beat.sequence());
  }

  private static OwnershipReport withAcknowledgement(
      Message.Header beat, OwnershipReport original) {
    OwnershipReport.Echo echo =
        new OwnershipReport.Echo(beat.source(), beat.generation(), beat.sequence());
    return new OwnershipReport(
        original.ready(),
        original.quorate(),
        original.voteTimeout(),
        List.of(echo),
        original.entries());
  }
}
