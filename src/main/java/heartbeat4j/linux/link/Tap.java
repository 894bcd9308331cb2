package heartbeat4j.linux.link;

import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Passively captures the packets that this host receives or sends on one interface and port. Its
 * thread reopens the capture when the interface returns.
 */
final class Tap {
  private static final byte[] NOTHING = {};

  private final List<Medium> media;
  private final Medium medium;
  private final Devices devices;
  private final TapSocket.Opener opener;
  private final TapListener listener;
  private final LongSupplier clock;
  private final BackOff backOff = new BackOff();
  private final Thread thread;
  private Optional<String> reported = Optional.empty();
  private boolean tried;
  private volatile boolean closed;

  /** The media must share one interface and port. */
  Tap(
      List<Medium> media,
      Devices devices,
      TapSocket.Opener opener,
      TapListener listener,
      LongSupplier clock) {
    this.media = List.copyOf(media);
    this.devices = devices;
    this.medium = media.getFirst();
    this.opener = opener;
    this.listener = listener;
    this.clock = clock;
    this.thread =
        Threads.unstarted("tap " + this, Threads.restarting(this::captureAndReopenOnFailure));
  }

  /** Tries to open the capture once and starts the thread; returns the failure, if any. */
  Optional<IOException> start() {
    Optional<IOException> failure = Optional.empty();
    try {
      openCaptureSocket().close();
    } catch (IOException e) {
      failure = Optional.of(e);
    }
    Threads.start(thread);
    return failure;
  }

  void close() throws InterruptedException {
    closed = true;
    thread.interrupt();
    thread.join();
  }

  private void captureAndReopenOnFailure() {
    while (!closed) {
      try (TapSocket socket = openCaptureSocket();
          DatagramChannel _ = joinMulticastGroups()) {
        backOff.reset();
        reportStateIfChanged(Optional.empty());
        capturePackets(socket, requireDevice().index());
      } catch (IOException e) {
        reportStateIfChanged(Optional.of(describeFailure(e)));
        sleepBeforeRetry();
      }
    }
  }

  private void sleepBeforeRetry() {
    try {
      Thread.sleep(backOff.nextDelay());
    } catch (InterruptedException _) {
      // Only close interrupts, after setting the closed flag.
      Thread.currentThread().interrupt();
    }
  }

  private TapSocket openCaptureSocket() throws IOException {
    return opener.open(requireDevice().index(), medium.port());
  }

  private Device requireDevice() throws IOException {
    return devices
        .findByName(medium.interfaceName())
        .orElseThrow(() -> new LinkException(LinkFailures.noInterface(medium.interfaceName())));
  }

  /** Joins the multicast groups on an unused port, so that NIC and switch deliver their traffic. */
  private DatagramChannel joinMulticastGroups() throws IOException {
    DatagramChannel channel = DatagramChannel.open(medium.family());
    try {
      channel.bind(null);
      for (Medium each : media) {
        if (each instanceof Medium.Mcast mcast) {
          devices.joinMulticastGroup(channel, mcast.group(), requireDevice());
        }
      }
      return channel;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** Reads packets until the tap is closed, an error occurs or the interface is recreated. */
  private void capturePackets(TapSocket socket, int index) throws IOException {
    while (!closed) {
      byte[] packet = socket.read();
      if (packet.length == 0 && requireDevice().index() != index) {
        return;
      }
      byte[] bytes = packet.length == 0 ? NOTHING : UdpPayload.of(packet);
      if (bytes.length > 0) {
        listener.onPacket(
            new Datagram(
                bytes,
                medium.interfaceName(),
                UdpPayload.sourceAddress(packet),
                clock.getAsLong()));
      }
    }
  }

  private static String describeFailure(IOException problem) {
    return problem instanceof LinkException known
        ? known.failure().causeAndFix()
        : String.valueOf(problem.getMessage());
  }

  private void reportStateIfChanged(Optional<String> failure) {
    if (tried && failure.equals(reported)) {
      return;
    }
    tried = true;
    reported = failure;
    failure.ifPresentOrElse(
        reason -> listener.onFailed(toString(), reason), () -> listener.onOpened(toString()));
  }

  /** As in ha.cf. */
  @Override
  public String toString() {
    return media.stream().map(Medium::toString).collect(Collectors.joining(", "));
  }
}
