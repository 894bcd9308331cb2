package heartbeat4j.sim.world;

import heartbeat4j.daemon.engine.DropReason;
import heartbeat4j.daemon.engine.Effects;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.wire.Field;
import java.util.List;
import java.util.function.Supplier;

/** Implements the engine effects that change nothing but the transcript. */
abstract class TranscriptEffects implements Effects {
  private final World world;
  private final NodeName nodeName;
  private int badSignatureCount;

  TranscriptEffects(World world, NodeName nodeName) {
    this.world = world;
    this.nodeName = nodeName;
  }

  @Override
  public void runHandler(String type, List<Message.Text> fields, String ownState) {
    world.trace(nodeName, "handler " + type);
  }

  @Override
  public void log(Notice notice) {
    String reason = notice.reason().isEmpty() ? "" : "  (" + notice.reason() + ")";
    world.trace(nodeName, notice.level().word() + ": " + notice.line() + reason);
  }

  @Override
  public void onPacketDropped(LinkName link, DropReason reason, String text) {
    world.trace(nodeName, "rejected on " + link + ": " + reason);
    if (reason == DropReason.BAD_SIGNATURE) {
      badSignatureCount++;
    }
  }

  int badSignatureCount() {
    return badSignatureCount;
  }

  @Override
  public long wallSeconds() {
    return world.wallSeconds();
  }

  @Override
  public String loadAverage() {
    return "0.00 0.00 0.00 1/100 1";
  }

  @Override
  public void transmitSerial(byte[] body, boolean heartbeat, boolean background) {}

  @Override
  public void observePeers(List<Peer> peers) {}

  @Override
  public void notifyClients(Supplier<List<Field>> message, boolean changed) {}
}
