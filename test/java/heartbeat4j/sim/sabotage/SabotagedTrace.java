package heartbeat4j.sim.sabotage;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Turns the trace of a daemon into that of the broken daemon which forged packets stand for. If the
 * fault is the receiver's, the model sees the genuine packet; if it is the sender's, the forged
 * one.
 */
public final class SabotagedTrace {
  private record HeartbeatId(NodeName source, Generation generation, long sequence) {
    static HeartbeatId of(Message message) {
      Message.Header header = message.header();
      return new HeartbeatId(header.source(), header.generation(), header.sequence());
    }
  }

  private final World world;
  private final Map<HeartbeatId, Message> genuine = new HashMap<>();

  public SabotagedTrace(World world) {
    this.world = world;
  }

  public Event input(Event event) {
    if (world.sabotage() == Sabotage.EARLIER_VOTES_COUNT
        && event instanceof Event.MessageArrived(Message message, var link, var sender)) {
      return new Event.MessageArrived(
          genuine.getOrDefault(HeartbeatId.of(message), message), link, sender);
    }
    return event;
  }

  public List<Action> output(Machine machine, List<Action> actions) {
    return world.sabotage() == Sabotage.NONE
        ? actions
        : actions.stream().map(it -> output(machine, it)).toList();
  }

  /** Forged votes differ by receiver; the model follows those for the first peer in contact. */
  private Action output(Machine machine, Action action) {
    if (!(action instanceof Action.Send(Message message)
        && message.body() instanceof Body.Status status)) {
      return action;
    }
    if (world.sabotage() == Sabotage.EARLIER_VOTES_COUNT) {
      genuine.put(HeartbeatId.of(message), message);
    }
    ForgedVotes votes = new ForgedVotes(world, world.forger());
    return status
        .ownership()
        .flatMap(report -> report.echoes().stream().findFirst())
        .<Action>map(echo -> new Action.Send(votes.forge(machine, echo.node(), message)))
        .orElse(action);
  }
}
