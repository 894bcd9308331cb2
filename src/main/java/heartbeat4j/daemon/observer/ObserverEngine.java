package heartbeat4j.daemon.observer;

import heartbeat4j.core.LinkName;
import heartbeat4j.core.Moment;
import heartbeat4j.core.Notice;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.observer.Observation;
import heartbeat4j.core.observer.Observer;
import heartbeat4j.engine.DropReason;
import heartbeat4j.engine.EngineConfig;
import heartbeat4j.engine.EventLoop;
import heartbeat4j.engine.SignedMessageCodec;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Verifies and decodes captured packets and passes them to the observer; it cannot send. */
final class ObserverEngine implements EventLoop.Driven {
    private final SignedMessageCodec codec;
    private final Observer observer;
    private final Consumer<Notice> journal;
    private final BiConsumer<DropReason, String> dropped;
    private boolean ended;

    ObserverEngine(
            Moment now,
            EngineConfig setup,
            Consumer<Notice> journal,
            BiConsumer<DropReason, String> dropped) {
        this.codec = new SignedMessageCodec(setup.keyring(), setup.sending());
        this.observer = new Observer(now, setup.policy());
        this.journal = journal;
        this.dropped = dropped;
    }

    void packetArrived(Moment now, byte[] packet, LinkName link) {
        switch (codec.open(packet)) {
            case SignedMessageCodec.Result.Accepted(Message message) ->
                    log(observer.received(now, message, link));
            case SignedMessageCodec.Result.Dropped(DropReason reason, String text) ->
                    dropped.accept(reason, "packet on %s cannot be read: %s".formatted(link, text));
        }
    }

    @Override
    public void timePassed(Moment now) {
        log(observer.timePassed(now));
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
    public boolean ended() {
        return ended;
    }

    @Override
    public boolean silent() {
        return true;
    }
}
