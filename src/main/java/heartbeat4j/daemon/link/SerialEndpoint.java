package heartbeat4j.daemon.link;

import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.daemon.config.ConfigMapper;
import heartbeat4j.daemon.engine.DropReason;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.engine.SignedMessageCodec;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.SerialPort;
import heartbeat4j.linux.link.LinkFailure;
import heartbeat4j.linux.link.SerialLink;
import heartbeat4j.linux.link.StalePacketFilter;
import heartbeat4j.linux.log.Log;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Connects one serial link to its device, the keys, the log and the event loop. */
public final class SerialEndpoint implements SerialLink.Owner {
  /** Counts and logs a dropped packet; thread-safe. */
  public interface DropListener {
    void onDropped(LinkName link, DropReason reason, String text);
  }

  /** A cable has one peer; beyond this number all senders are forgotten. */
  private static final int SENDERS_MAX = 16;

  private final DaemonContext context;
  private final MediumConfig.Serial medium;
  private final LinkName name;
  private final DropListener drops;
  private final Map<NodeName, StalePacketFilter> filters = new HashMap<>();

  SerialEndpoint(DaemonContext context, MediumConfig.Serial medium, DropListener drops) {
    this.context = context;
    this.medium = medium;
    this.name = new LinkName(medium.device());
    this.drops = drops;
  }

  @Override
  public void onThreadStart() {
    context.makeCurrentThreadRealtime();
  }

  @Override
  public SerialLink.Port open() throws IOException {
    SerialPort port = SerialPort.open(medium.device(), medium.baud());
    if (!port.isRateAccepted()) {
      // The link stays in use, because the other end may have fallen back to the same rate.
      context.log(
          Notice.Level.WARN,
          ("Serial port %s does not support %d baud and runs at another rate, so"
                  + " heartbeats may be lost; set a lower baud on both nodes")
              .formatted(medium.device(), medium.baud()));
    }
    return new SerialLink.Port() {
      @Override
      public byte[] read(int timeoutMillis) throws IOException {
        return port.read(timeoutMillis);
      }

      @Override
      public boolean writeAtBaudRate(byte[] bytes) throws IOException {
        return port.write(bytes);
      }

      @Override
      public void close() throws IOException {
        port.close();
      }
    };
  }

  @Override
  public Optional<byte[]> encodeSigned(byte[] body) {
    return newCodec().signInClassicFormat(body);
  }

  /** A codec is not thread-safe, and a reload may change the keys. */
  private SignedMessageCodec newCodec() {
    return ConfigMapper.codec(context.configuration());
  }

  @Override
  public Duration packetDelayMax() {
    return Durations.divide(context.configuration().timing().deadtime(), 4);
  }

  @Override
  public void onPacket(byte[] packet) {
    switch (newCodec().verifyAndDecodePacket(packet)) {
      case SignedMessageCodec.Result.Dropped(DropReason reason, String text) ->
          drops.onDropped(name, reason, text + " (or the line is noisy)");
      case SignedMessageCodec.Result.Accepted(Message message) -> {
        if (acceptIfFresh(message)) {
          postToEventLoop(packet);
        } else {
          drops.onDropped(
              name,
              DropReason.UNUSABLE,
              "it was delayed on the line; check the cable and the baud rate");
        }
      }
    }
  }

  private boolean acceptIfFresh(Message message) {
    if (filters.size() > SENDERS_MAX) {
      filters.clear();
    }
    Message.Header header = message.header();
    long now = TimeUnit.NANOSECONDS.toMillis(context.now().nanos());
    var stamp =
        new StalePacketFilter.Stamp(
            header.generation().number(),
            header.sequence(),
            header.sentAt(),
            message.body() instanceof Body.Status);
    // The time in the sender's queue, and the time on the line.
    return filters
        .computeIfAbsent(
            header.source(), _ -> new StalePacketFilter(now, System.currentTimeMillis()))
        .accept(now, stamp, Durations.multiply(packetDelayMax(), 2));
  }

  private void postToEventLoop(byte[] packet) {
    Consumer<Engine> arrival =
        engine -> engine.onPacket(context.now(), packet, name, medium.device());
    if (!context.eventLoop().offerPacket(name, packet.length, arrival)) {
      drops.onDropped(name, DropReason.FLOODED, "it exceeds its share of the receive queue");
    }
  }

  @Override
  public void onOpened() {
    context.log(
        Notice.Level.INFO,
        "Starting serial heartbeat on tty %s (%d baud)".formatted(name, medium.baud()));
  }

  @Override
  public void onFailed(LinkFailure failure) {
    String text = "Link serial %s cannot be used: %s".formatted(name, failure.cause());
    Log.write(new Notice(Notice.Level.ERROR, text, failure.fix()));
  }
}
