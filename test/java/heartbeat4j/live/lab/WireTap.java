package heartbeat4j.live.lab;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import heartbeat4j.daemon.clients.ClientRecovery;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.Message.Header;
import heartbeat4j.protocol.wire.Compression;
import heartbeat4j.protocol.wire.Decoded;
import heartbeat4j.protocol.wire.Envelope;
import heartbeat4j.protocol.wire.MessageCodec;
import heartbeat4j.protocol.wire.Packet;
import heartbeat4j.protocol.wire.PacketCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Captures and decodes the hosts' cluster packets on eth0, including those dropped later. */
public final class WireTap {
  private static final int FILE_HEADER = 24;
  private static final int RECORD_HEADER = 16;
  private static final int ETHERNET_HEADER = 14;
  private static final int IPV6_HEADER = 40;
  private static final int UDP_HEADER = 8;

  private final Path file;

  /** A packet as it left its host. */
  @SuppressWarnings("ArrayRecordComponent") // compared by its content, where that matters
  public record Heard(
      double at, Message message, Optional<Compression> compression, byte[] packet) {
    public boolean isFrom(LabHost host) {
      return message.header().source().text().equals(host.name());
    }

    private Life life() {
      return new Life(message.header().source(), message.header().generation());
    }
  }

  private record Life(NodeName source, Generation generation) {}

  private record Numbered(Life life, long sequence) {}

  private WireTap(Path file) {
    this.file = file;
  }

  /** Starts the capture, which ends with the lab. */
  public static WireTap open(Lab lab) {
    WireTap tap = new WireTap(lab.directory().resolve("switch/log/tap.pcap"));
    lab.client()
        .runInBackground(
            "tap.log",
            "tcpdump",
            "-ni",
            "br0",
            "-Z",
            "root",
            "-Uw",
            tap.file.toString(),
            "udp",
            "port",
            "694");
    lab.await("the wire is tapped", () -> tap.bytes().length >= FILE_HEADER);
    return tap;
  }

  private byte[] bytes() {
    try {
      return Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** All packets captured so far, except fragmented ones. */
  public List<Heard> captured() {
    byte[] bytes = bytes();
    ByteBuffer records = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    List<Heard> captured = new ArrayList<>();
    int at = FILE_HEADER;
    while (at + RECORD_HEADER <= bytes.length) {
      int length = records.getInt(at + 8);
      double seconds = records.getInt(at) + records.getInt(at + 4) / 1e6;
      at += RECORD_HEADER;
      if (at + length > bytes.length) {
        break;
      }
      payload(Arrays.copyOfRange(bytes, at, at + length))
          .flatMap(packet -> read(seconds, packet))
          .ifPresent(captured::add);
      at += length;
    }
    return captured;
  }

  private static Optional<byte[]> payload(byte[] frame) {
    int start = payloadAt(frame);
    return start == 0
        ? Optional.empty()
        : Optional.of(Arrays.copyOfRange(frame, start, frame.length));
  }

  /** The offset of the UDP payload; 0 if the frame has none or is a fragment. */
  private static int payloadAt(byte[] frame) {
    if (frame.length < ETHERNET_HEADER + IPV6_HEADER) {
      return 0;
    }
    boolean ipv6 = frame[12] == (byte) 0x86 && frame[13] == (byte) 0xdd;
    if (ipv6) {
      boolean udp = frame[ETHERNET_HEADER + 6] == 17;
      return udp ? ETHERNET_HEADER + IPV6_HEADER + UDP_HEADER : 0;
    }
    boolean unfragmented = frame[12] == 8 && (frame[20] & 0x3f) == 0 && frame[21] == 0;
    return unfragmented ? ETHERNET_HEADER + (frame[14] & 0xf) * 4 + UDP_HEADER : 0;
  }

  private static Optional<Heard> read(double at, byte[] packet) {
    if (!(Envelope.open(packet) instanceof Envelope.Opened opened)) {
      return Optional.empty();
    }
    return switch (PacketCodec.decode(opened.body())) {
      case Decoded.Accepted<Packet>(Packet fields) ->
          switch (MessageCodec.decode(fields.fields())) {
            case Decoded.Accepted<Message>(Message message) ->
                Optional.of(new Heard(at, message, fields.compression(), packet));
            case Decoded.Rejected<Message> _ -> Optional.empty();
          };
      case Decoded.Rejected<Packet> _ -> Optional.empty();
    };
  }

  /** Counts that host's retransmissions, and asserts that each is identical to the original. */
  public long countIdenticalRetransmissions(LabHost host) {
    Map<Numbered, byte[]> first = new HashMap<>();
    long repeated = 0;
    for (Heard captured : captured()) {
      long sequence = captured.message().header().sequence();
      if (sequence == 0 || !captured.isFrom(host)) {
        continue;
      }
      byte[] before = first.putIfAbsent(new Numbered(captured.life(), sequence), captured.packet());
      if (before != null) {
        assertArrayEquals(before, captured.packet(), host.name() + " number " + sequence);
        repeated++;
      }
    }
    return repeated;
  }

  /** The compression methods that the host has used. */
  public Set<Compression> compressions(LabHost host) {
    return captured().stream()
        .filter(captured -> captured.isFrom(host))
        .flatMap(captured -> captured.compression().stream())
        .collect(Collectors.toSet());
  }

  /** The headers of the messages that the host has sent. */
  public Set<Header> headers(LabHost host) {
    return captured().stream()
        .filter(captured -> captured.isFrom(host))
        .map(captured -> captured.message().header())
        .collect(Collectors.toSet());
  }

  public long count(LabHost host, Class<? extends Body> type) {
    return captured().stream()
        .filter(captured -> captured.isFrom(host) && type.isInstance(captured.message().body()))
        .count();
  }

  /** The most messages of that host that the other had not acknowledged at any time. */
  public long longestUnacknowledged(LabHost host, LabHost other) {
    long sent = 0;
    long acknowledged = 0;
    long longest = 0;
    for (Heard captured : captured()) {
      if (captured.isFrom(host)) {
        sent = Math.max(sent, captured.message().header().sequence());
      } else if (captured.isFrom(other)
          && captured.message().body() instanceof Body.Ack(long upTo)) {
        acknowledged = Math.max(acknowledged, upTo);
      }
      longest = Math.max(longest, sent - acknowledged);
    }
    return longest;
  }

  /** The number of heartbeats that the host has sent since its last message of that type. */
  public long beatsSinceLast(LabHost host, Class<? extends Body> type) {
    long beats = 0;
    for (Heard captured : captured()) {
      if (captured.isFrom(host)) {
        beats = type.isInstance(captured.message().body()) ? 0 : beats + beat(captured);
      }
    }
    return beats;
  }

  private static int beat(Heard captured) {
    return captured.message().body() instanceof Body.Status ? 1 : 0;
  }

  /** Seconds from the last packet of one host to the other's report that it was fenced. */
  public double fromLastBeatToFenceReport(LabHost silent, LabHost survivor) {
    double lastBeat = 0;
    for (Heard captured : captured()) {
      if (captured.isFrom(silent)) {
        lastBeat = captured.at();
      } else if (captured.isFrom(survivor)
          && captured.message().body() instanceof Body.FenceReport(String node, _)
          && node.equals(silent.name())) {
        return captured.at() - lastBeat;
      }
    }
    throw new AssertionError(
        survivor.name() + " has not said how " + silent.name() + " was fenced");
  }

  /**
   * Waits until the host has sent its lists of connections in three further seconds, by which time
   * its peers have requested and received what they lacked.
   */
  public void awaitConnectionLists(Lab lab, LabHost host) {
    int before = captured().size();
    lab.await(
        host.name() + " has sent its lists of connections",
        () ->
            captured().stream()
                    .skip(before)
                    .filter(it -> it.isFrom(host))
                    .filter(it -> ClientRecovery.looksLikeListPacket(it.packet()))
                    .map(it -> (long) it.at())
                    .distinct()
                    .count()
                >= 3);
  }
}
