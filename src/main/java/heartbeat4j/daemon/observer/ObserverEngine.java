package heartbeat4j.daemon.observer;

import heartbeat4j.daemon.engine.DropReason;
import heartbeat4j.daemon.engine.EngineConfig;
import heartbeat4j.daemon.engine.EventLoop;
import heartbeat4j.daemon.engine.SignedMessageCodec;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.observer.Observation;
import heartbeat4j.protocol.observer.Observer;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Verifies and decodes captured packets and passes them to the observer; it cannot send. */
final class ObserverEngine implements EventLoop.Driven {
  private final SignedMessageCodec codec;
  private final Observer observer;
  private final Consumer<Notice> journal;
  private final BiConsumer<DropReason, String> dropListener;
  private boolean ended;

  ObserverEngine(
      Moment now,
      EngineConfig config,
      Consumer<Notice> journal,
      BiConsumer<DropReason, String> dropListener) {
    this.codec = new SignedMessageCodec(config.keyring(), config.encodingOptions());
    this.observer = new Observer(now, config.policy());
    this.journal = journal;
    this.dropListener = dropListener;
  }

  void onPacket(Moment now, byte[] packet, LinkName link) {
    switch (codec.verifyAndDecodePacket(packet)) {
      case SignedMessageCodec.Result.Accepted(Message message) ->
          log(observer.onMessage(now, message, link));
      case SignedMessageCodec.Result.Dropped(DropReason reason, String text) ->
          dropListener.accept(reason, "packet on %s cannot be read: %s".formatted(link, text));
    }
  }

  @Override
  public void onTimePassed(Moment now) {
    log(observer.onTimePassed(now));
  }

  private void log(List<Notice> notices) {
    notices.forEach(journal);
  }

  Observation observation(Moment now) {
    return observer.observation(now);
  }

  void end() {
    ended = true;
  }

  @Override
  public Moment wakeAt() {
    return observer.wakeAt();
  }

  @Override
  public boolean hasEnded() {
    return ended;
  }

  @Override
  public boolean areHeartbeatsSuspended() {
    return true;
  }
}
