package heartbeat4j.protocol.membership;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.ClientEvent;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Tracks the client programs that are signed on locally, and forwards cluster events to them. */
public final class ClientPrograms {
  private static final String ONLINE = "online";
  private static final String OFFLINE = "offline";

  private final Outbox outbox;
  private final Map<NodeName, String> lastStates = new LinkedHashMap<>();
  private List<String> names = List.of();

  public ClientPrograms(Outbox outbox) {
    this.outbox = outbox;
  }

  public void setSignedOn(List<String> signedOn) {
    names = List.copyOf(signedOn);
  }

  public Body.ClientAnswer answerClientQuery(Body.ClientQuery query) {
    String state = names.contains(query.client()) ? ONLINE : OFFLINE;
    return new Body.ClientAnswer(query.client(), query.asker(), state);
  }

  public void onMessage(Message message) {
    if (message.body().isSequenced()) {
      boolean changed =
          !(message.body() instanceof Body.Status status)
              || updateNodeState(message.header().source(), status.state());
      outbox.add(new Action.NotifyClients(new ClientEvent.Received(message, changed)));
    }
  }

  public void onNodeDied(NodeName node) {
    lastStates.put(node, Peer.DEAD);
    outbox.add(new Action.NotifyClients(new ClientEvent.NodeDied(node, "")));
  }

  private boolean updateNodeState(NodeName node, String state) {
    return !state.equals(lastStates.put(node, state));
  }
}
