package heartbeat4j.sim.sabotage;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.sim.checks.MajoritySafety;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Sabotage that rewrites heartbeats so that the sender votes for the receiver for every group, or
 * advertises a vote timeout of 1 ms.
 */
public final class ForgedVotes {
  private final World world;
  private final Forger forger;

  public ForgedVotes(World world, Forger forger) {
    this.world = world;
    this.forger = forger;
  }

  /** Returns the packet unchanged unless a vote sabotage applies to this sender. */
  public byte[] forge(int from, int to, byte[] packet) {
    if (world.sabotage() == Sabotage.VOTE_IS_FREED_EARLY) {
      return forger.rewrite(packet, message -> with(message, ForgedVotes::withShortVoteTimeout));
    }
    NodeName receiver = world.machines().get(to).name();
    Machine sender = world.machines().get(from);
    return votesForEveryNode(sender)
        ? forger.rewrite(packet, message -> forge(sender, receiver, message))
        : packet;
  }

  /** The heartbeat with the votes that the receiver gets from this sender. */
  Message forge(Machine sender, NodeName receiver, Message message) {
    return votesForEveryNode(sender) ? with(message, it -> votingFor(receiver, it)) : message;
  }

  private boolean votesForEveryNode(Machine voter) {
    return switch (world.sabotage()) {
      case VOTE_IS_GIVEN_TWICE -> true;
      case VOTE_IS_FORGOTTEN_AT_RESTART ->
          world.now() - voter.startedAt() < MajoritySafety.voteTimeout(world.timing());
      default -> false;
    };
  }

  private static Message with(Message message, UnaryOperator<OwnershipReport> change) {
    return message.body() instanceof Body.Status status && status.ownership().isPresent()
        ? new Message(
            message.header(),
            new Body.Status(
                status.state(),
                status.deadtimeMillis(),
                status.protocol(),
                status.claim(),
                status.ownership().map(change),
                status.addresses(),
                status.health(),
                status.fence(),
                status.files(),
                status.reception(),
                status.admin(),
                status.members(),
                status.services(),
                status.change()),
            message.extra())
        : message;
  }

  private static OwnershipReport withShortVoteTimeout(OwnershipReport report) {
    return new OwnershipReport(
        report.ready(), report.quorate(), Duration.ofMillis(1), report.echoes(), report.entries());
  }

  private OwnershipReport votingFor(NodeName receiver, OwnershipReport report) {
    List<OwnershipReport.Entry> entries =
        world.groups().stream().map(g -> entryVotingFor(report, g.name(), receiver)).toList();
    return new OwnershipReport(
        report.ready(), report.quorate(), report.voteTimeout(), report.echoes(), entries);
  }

  private static OwnershipReport.Entry entryVotingFor(
      OwnershipReport report, GroupName group, NodeName receiver) {
    Optional<OwnershipReport.Entry> original =
        report.entries().stream().filter(entry -> entry.group().equals(group)).findFirst();
    return new OwnershipReport.Entry(
        group,
        original.map(OwnershipReport.Entry::stance).orElse(OwnershipReport.Stance.IDLE),
        Optional.of(receiver),
        original.flatMap(OwnershipReport.Entry::handover));
  }
}
