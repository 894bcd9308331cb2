package heartbeat4j.sim;

import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.resource.GroupName;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Sabotage that rewrites heartbeats so that the sender votes for the receiver for every group, or
 * advertises a vote timeout of 1 ms.
 */
final class ForgedVotes {
    private final World world;
    private final Forger forger;

    ForgedVotes(World world, Forger forger) {
        this.world = world;
        this.forger = forger;
    }

    /** Returns the packet unchanged unless a vote sabotage applies to this sender. */
    byte[] between(int from, int to, byte[] packet) {
        if (world.sabotage() == Sabotage.VOTE_IS_FREED_EARLY) {
            return forger.changed(packet, message -> with(message, ForgedVotes::impatient));
        }
        NodeName receiver = world.machines().get(to).name();
        return gives(world.machines().get(from))
                ? forger.changed(packet, message -> with(message, v -> votingFor(receiver, v)))
                : packet;
    }

    private boolean gives(Machine voter) {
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
                                status.services()),
                        message.extra())
                : message;
    }

    private static OwnershipReport impatient(OwnershipReport voice) {
        return new OwnershipReport(
                voice.ready(),
                voice.quorate(),
                Duration.ofMillis(1),
                voice.echoes(),
                voice.entries());
    }

    private OwnershipReport votingFor(NodeName receiver, OwnershipReport voice) {
        List<OwnershipReport.Entry> words =
                world.groups().stream().map(g -> word(voice, g.name(), receiver)).toList();
        return new OwnershipReport(
                voice.ready(), voice.quorate(), voice.voteTimeout(), voice.echoes(), words);
    }

    private static OwnershipReport.Entry word(
            OwnershipReport voice, GroupName group, NodeName receiver) {
        Optional<OwnershipReport.Entry> said =
                voice.entries().stream().filter(word -> word.group().equals(group)).findFirst();
        return new OwnershipReport.Entry(
                group,
                said.map(OwnershipReport.Entry::stance).orElse(OwnershipReport.Stance.IDLE),
                Optional.of(receiver),
                said.flatMap(OwnershipReport.Entry::handover));
    }
}
