package heartbeat4j.linux.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.link.LinkDevices;
import heartbeat4j.linux.netlink.NetlinkAnswer;
import heartbeat4j.linux.process.ScriptRunnerTest;
import heartbeat4j.linux.threads.ThreadShortage;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests links on the loopback interface, without SO_BINDTODEVICE, which may need root. */
class LinkSetTest {
  private static final Devices UNBOUND = new UnboundDevices();
  private static final long TIMEOUT_SECONDS = 30;

  // This address is not assigned to an interface, but loopback accepts all of 127.0.0.0/8.
  private static final String PEER = "127.0.0.77";

  private final Recorder recorder = new Recorder();

  private static class UnboundDevices implements Devices {
    private final Devices real = new LinkDevices(_ -> false);

    @Override
    public Optional<Device> findByName(String name) throws IOException {
      return real.findByName(name);
    }

    @Override
    public boolean isVirtualIp(InetAddress address) {
      return false;
    }

    @Override
    public void bindToDevice(DatagramChannel socket, Device device) throws IOException {}

    @Override
    public void joinMulticastGroup(DatagramChannel socket, InetAddress group, Device device)
        throws IOException {
      real.joinMulticastGroup(socket, group, device);
    }

    @Override
    public void reportMembership(InetAddress group, Device device) {}
  }

  /** Gives the interface another address at every lookup. */
  private static final class AlternatingSource extends UnboundDevices {
    private final AtomicInteger lookups = new AtomicInteger();

    @Override
    public Optional<Device> findByName(String name) {
      InetAddress own = InetAddress.ofLiteral("127.0.0." + (2 + lookups.incrementAndGet() % 50));
      return Optional.of(
          new Device(1, name, true, List.of(new Device.Address(own, 8, Optional.empty()))));
    }

    /** Excludes the source address that the kernel would select. */
    @Override
    public boolean isVirtualIp(InetAddress address) {
      return address.equals(InetAddress.ofLiteral("127.0.0.1"));
    }
  }

  private static final class Recorder implements LinkListener {
    private final BlockingQueue<Datagram> packets = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> states = new LinkedBlockingQueue<>();
    private final Set<String> threadNames = new ConcurrentSkipListSet<>();

    @Override
    public void onThreadStart() {
      threadNames.add(Thread.currentThread().getName());
    }

    @Override
    public void onPacket(Datagram packet) {
      packets.add(packet);
    }

    @Override
    public void onOpened(Link link) {
      states.add("opened " + link);
    }

    @Override
    public void onFailed(Link link, LinkFailure failure) {
      states.add("failed " + link + " " + failure.kind());
    }
  }

  private LinkSet links(Devices devices, Medium... media) {
    return new LinkSet(List.of(media), List.of(), devices, recorder, () -> 42);
  }

  private static int freePort() throws IOException {
    try (DatagramSocket socket = new DatagramSocket(0)) {
      return socket.getLocalPort();
    }
  }

  private static <T> T await(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertTrue(next != null, "nothing came");
    return next;
  }

  /** The name is malformed, so that no name server is asked. */
  @Test
  void linkWithAnUnresolvedNameSendsToTheStoredAddressesInItsSubnet() throws Exception {
    InetAddress peer = InetAddress.ofLiteral(PEER);
    List<InetAddress> stored =
        List.of(InetAddress.ofLiteral("192.0.2.1"), InetAddress.ofLiteral("::1"), peer);
    List<Medium> media = List.of(new Medium.Ucast("lo", "[bob", freePort()));
    try (LinkSet links = new LinkSet(media, stored, UNBOUND, recorder, () -> 42)) {
      links.start();
      Link link = links.links().getFirst();
      assertEquals(List.of(peer), link.endpoint().targets());

      links.send(new byte[] {1});

      assertArrayEquals(new byte[] {1}, await(recorder.packets).bytes());
      assertTrue(link.awaitsPeerName(), "silence at a stored address proves nothing");
    }
  }

  @Test
  void linkWithNumericAddressesIgnoresTheStoredOnes() throws Exception {
    List<InetAddress> stored = List.of(InetAddress.ofLiteral("127.0.0.78"));
    List<Medium> media = List.of(new Medium.Ucast("lo", PEER, freePort()));
    try (LinkSet links = new LinkSet(media, stored, UNBOUND, recorder, () -> 42)) {
      links.start();

      assertEquals(
          List.of(InetAddress.ofLiteral(PEER)), links.links().getFirst().endpoint().targets());
    }
  }

  @Test
  void receivedPacketCarriesItsLinkAndArrivalTime() throws Exception {
    try (LinkSet links = links(UNBOUND, new Medium.Ucast("lo", PEER, freePort()))) {
      assertEquals(List.of(), links.start());
      assertEquals("opened ucast lo " + PEER, await(recorder.states));

      assertTrue(links.send(new byte[] {1, 2, 3}));

      Datagram packet = await(recorder.packets);
      assertArrayEquals(new byte[] {1, 2, 3}, packet.bytes());
      assertEquals("lo", packet.link());
      assertEquals(42, packet.arrivedNanos());
    }
  }

  @Test
  void packetForAnUnlistedHostIsNotSentToADestination() throws Exception {
    try (LinkSet links = links(UNBOUND, new Medium.Ucast("lo", PEER, freePort()))) {
      links.start();

      links.sendToUnlisted("lo", PEER, new byte[] {1});
      links.sendToUnlisted("eth9", "127.0.0.78", new byte[] {2});
      links.sendToUnlisted("lo", "127.0.0.78", new byte[] {3});

      assertArrayEquals(new byte[] {3}, await(recorder.packets).bytes());
    }
  }

  @Test
  void linkThreadsCallOnThreadStartBeforeTheFirstPacket() throws Exception {
    try (LinkSet links = links(UNBOUND, new Medium.Ucast("lo", PEER, freePort()))) {
      links.start();
      links.send(new byte[] {1});
      await(recorder.packets);

      String link = links.links().getFirst().toString();
      assertEquals(Set.of("receive " + link, "send " + link), recorder.threadNames);
    }
  }

  @Test
  void sendingPortStaysTheSame() throws Exception {
    int port = freePort();
    try (LinkSet links = links(UNBOUND, new Medium.Ucast("lo", PEER, port));
        DatagramSocket observer = new DatagramSocket(null)) {
      observer.setReuseAddress(true);
      // A socket bound to the specific address takes precedence over the link's wildcard
      // socket.
      observer.bind(new InetSocketAddress(InetAddress.getByName(PEER), port));
      observer.setSoTimeout((int) TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
      links.start();

      links.send(new byte[] {1});
      links.send(new byte[] {2});

      DatagramPacket first = new DatagramPacket(new byte[10], 10);
      DatagramPacket second = new DatagramPacket(new byte[10], 10);
      observer.receive(first);
      observer.receive(second);
      assertEquals(first.getPort(), second.getPort());
      assertTrue(first.getPort() != port, "source port " + first.getPort());
    }
  }

  @Test
  void unicastPeersOfOneInterfaceShareALinkWithoutDuplicates() throws Exception {
    int port = freePort();
    Medium one = new Medium.Ucast("lo", PEER, port);
    Medium other = new Medium.Ucast("lo", "127.0.0.78", port);

    try (LinkSet links = links(UNBOUND, one, other, one)) {
      assertEquals(1, links.links().size());
      assertEquals(List.of(one, other), links.links().getFirst().media());
      links.start();
      links.send(new byte[] {7});

      await(recorder.packets);
      await(recorder.packets);
      LinkCounts counts = links.links().getFirst().packetCounts();
      assertEquals(0, counts.sendErrors() + counts.dropped());
    }
  }

  /** With polling alone, these changes would not be noticed within the timeout. */
  @Test
  @Timeout(TIMEOUT_SECONDS)
  void reportedNetworkChangeIsExaminedAtOnce() throws Exception {
    AtomicBoolean exists = new AtomicBoolean(true);
    Devices vanishing =
        new UnboundDevices() {
          @Override
          public Optional<Device> findByName(String name) throws IOException {
            return super.findByName(name).filter(_ -> exists.get());
          }
        };
    try (LinkSet links = links(vanishing, new Medium.Ucast("lo", PEER, freePort()))) {
      links.start();
      for (int i = 0; i < TIMEOUT_SECONDS; i++) {
        assertEquals("opened ucast lo " + PEER, await(recorder.states));
        exists.set(false);
        links.onNetworkChanged();
        assertEquals("failed ucast lo " + PEER + " NO_INTERFACE", await(recorder.states));
        exists.set(true);
        links.onNetworkChanged();
      }
    }
  }

  /** For example, an IPv6 link-local address becomes usable shortly after the link has opened. */
  @Test
  void changeOfTheSourceAddressLosesNoPacket() throws Exception {
    var devices = new AlternatingSource();
    try (LinkSet links = links(devices, new Medium.Ucast("lo", PEER, freePort()))) {
      links.start();
      InetAddress source = InetAddress.getLoopbackAddress();
      for (int number = 0, changes = 0; changes < 100; number++) {
        assertTrue(number < 1_000_000, "the source address does not change");
        byte[] sent = {(byte) number};
        links.onNetworkChanged();
        links.send(sent);

        Datagram received = await(recorder.packets);
        assertArrayEquals(sent, received.bytes());
        changes += received.sender().equals(source) ? 0 : 1;
        source = received.sender();
      }
    }
  }

  @Test
  void ownAddressAsPeerIsSkipped() throws Exception {
    int port = freePort();
    Medium own = new Medium.Ucast("lo", "127.0.0.1", port);
    LinkSet links = links(UNBOUND, own, new Medium.Ucast("lo", PEER, port));
    assertEquals(List.of(), links.start());

    links.send(new byte[] {7});
    await(recorder.packets);
    links.close();

    assertEquals(1, links.links().getFirst().packetCounts().sent());
  }

  @Test
  void portInUseIsReportedAndBoundOnceItIsFree() throws Exception {
    LinkSet links;
    try (DatagramChannel other = DatagramChannel.open()) {
      other.bind(new InetSocketAddress("0.0.0.0", 0));
      int port = ((InetSocketAddress) other.getLocalAddress()).getPort();
      links = links(UNBOUND, new Medium.Ucast("lo", PEER, port));

      LinkFailure failure = links.start().getFirst().failure();

      assertEquals(LinkFailure.Kind.PORT_IN_USE, failure.kind());
      assertTrue(failure.kind().isFatalAtStart());
      assertTrue(failure.cause().contains("udp port " + port), failure.cause());
      assertEquals("failed ucast lo " + PEER + " PORT_IN_USE", await(recorder.states));
    }
    assertEquals("opened ucast lo " + PEER, await(recorder.states));
    links.close();
  }

  @Test
  void deniedBindIsReportedAsNoPermission() throws Exception {
    Devices refusing =
        new UnboundDevices() {
          @Override
          public void bindToDevice(DatagramChannel socket, Device device) throws IOException {
            throw new IOException("Operation not permitted");
          }
        };
    try (LinkSet links = links(refusing, new Medium.Ucast("lo", PEER, freePort()))) {
      LinkFailure failure = links.start().getFirst().failure();

      assertEquals(LinkFailure.Kind.NO_PERMISSION, failure.kind());
      assertTrue(failure.fix().contains("as root"), failure.fix());
    }
  }

  @Test
  void linkWithAMissingInterfaceDoesNotBlockOtherLinks() throws Exception {
    int port = freePort();
    Medium missing = new Medium.Bcast("nosuch0", port);
    try (LinkSet links = links(UNBOUND, missing, new Medium.Ucast("lo", PEER, port))) {
      List<LinkSet.Unopened> unopened = links.start();
      assertEquals(1, unopened.size());
      assertEquals(LinkFailure.Kind.NO_INTERFACE, unopened.getFirst().failure().kind());

      links.send(new byte[] {9});

      assertArrayEquals(new byte[] {9}, await(recorder.packets).bytes());
    }
    // close() has drained the send queue.
    assertEquals("failed bcast nosuch0 NO_INTERFACE", await(recorder.states));
    assertEquals("opened ucast lo " + PEER, await(recorder.states));
    assertTrue(recorder.states.isEmpty(), "" + recorder.states);
  }

  @Test
  void packetsForAClosedLinkAreCountedAsDropped() throws Exception {
    LinkSet links = links(UNBOUND, new Medium.Bcast("nosuch0", freePort()));
    links.start();
    links.send(new byte[] {1});
    links.send(new byte[] {2});
    // close() gives the sender only a second.
    ScriptRunnerTest.await(() -> links.links().getFirst().packetCounts().dropped() >= 2);
    links.close();

    assertEquals(2, links.links().getFirst().packetCounts().dropped());
  }

  @Test
  void fullQueueDropsTheOldest() throws Exception {
    LinkSet links = links(UNBOUND, new Medium.Ucast("lo", PEER, freePort()));
    for (int i = 0; i < Link.QUEUE_PACKETS_MAX + 3; i++) {
      links.send(new byte[] {(byte) i});
    }

    assertEquals(3, links.links().getFirst().packetCounts().dropped());
    links.start();
    assertArrayEquals(new byte[] {3}, await(recorder.packets).bytes());
    links.close();
  }

  @Test
  void queuedPacketsLeaveBeforeTheLinkCloses() throws Exception {
    LinkSet links = links(UNBOUND, new Medium.Ucast("lo", PEER, freePort()));
    links.start();
    for (int i = 0; i < 50; i++) {
      links.send(new byte[] {(byte) i});
    }
    links.close();

    assertEquals(50, links.links().getFirst().packetCounts().sent());
  }

  @Test
  void unknownHostIsReportedWhileTheOtherPeersAreServed() throws Exception {
    int port = freePort();
    Medium unknown = new Medium.Ucast("lo", "no-such-host.invalid", port);
    try (LinkSet links = links(UNBOUND, unknown, new Medium.Ucast("lo", PEER, port))) {
      links.start();
      String state = await(recorder.states);
      while (state.startsWith("opened")) {
        state = await(recorder.states);
      }
      assertTrue(state.endsWith(" UNKNOWN_HOST"), state);

      links.send(new byte[] {5});

      assertArrayEquals(new byte[] {5}, await(recorder.packets).bytes());
    }
  }

  @Test
  void emptyAndTooLongPacketsAreRefused() throws Exception {
    try (LinkSet links = links(UNBOUND, new Medium.Ucast("lo", PEER, freePort()))) {
      assertFalse(links.send(new byte[Datagram.BYTES_MAX + 1]));
      assertFalse(links.send(new byte[0]));
    }
  }

  @Test
  void workingLinkIsNotReportedBecauseOtherInterfacesComeAndGo() throws Exception {
    BlockingQueue<Integer> lookups = new LinkedBlockingQueue<>();
    AtomicInteger count = new AtomicInteger();
    Devices devices =
        new UnboundDevices() {
          @Override
          public Optional<Device> findByName(String name) throws IOException {
            if (count.incrementAndGet() == 1) {
              return super.findByName(name);
            }
            lookups.add(count.get());
            return new NetlinkAnswer.Refused<Optional<Device>>(NetlinkAnswer.EINTR, "interrupted")
                .orThrow();
          }
        };
    try (LinkSet links = links(devices, new Medium.Ucast("lo", PEER, freePort()))) {
      links.start();
      assertEquals(List.of(2, 3), List.of(await(lookups), await(lookups)));

      links.send(new byte[] {1});

      assertArrayEquals(new byte[] {1}, await(recorder.packets).bytes());
      assertEquals(List.of("opened ucast lo " + PEER), List.copyOf(recorder.states));
    }
  }

  @Test
  void openLinkWorksWhileTheHostIsShortOfDescriptors() throws Exception {
    AtomicBoolean exhausted = new AtomicBoolean();
    Devices devices =
        new UnboundDevices() {
          @Override
          public Optional<Device> findByName(String name) throws IOException {
            if (exhausted.get()) {
              throw new IOException("Too many open files");
            }
            return super.findByName(name);
          }
        };
    try (LinkSet links = links(devices, new Medium.Ucast("lo", PEER, freePort()))) {
      links.start();
      assertEquals("opened ucast lo " + PEER, await(recorder.states));
      exhausted.set(true);
      links.onNetworkChanged();
      assertEquals("failed ucast lo " + PEER + " OTHER", await(recorder.states));

      links.send(new byte[] {1});

      assertArrayEquals(new byte[] {1}, await(recorder.packets).bytes());
    }
  }

  @Test
  void linkIsReopenedWhileTheHostIsShortOfThreads() throws Exception {
    AtomicBoolean present = new AtomicBoolean();
    Devices devices =
        new UnboundDevices() {
          @Override
          public Optional<Device> findByName(String name) throws IOException {
            return present.get() ? super.findByName(name) : Optional.empty();
          }
        };
    try (LinkSet links = links(devices, new Medium.Ucast("lo", PEER, freePort()))) {
      links.start();
      assertEquals("failed ucast lo " + PEER + " NO_INTERFACE", await(recorder.states));
      try (ThreadShortage _ = ThreadShortage.of("")) {
        present.set(true);
        links.onNetworkChanged();
        assertEquals("opened ucast lo " + PEER, await(recorder.states));

        links.send(new byte[] {1});

        assertArrayEquals(new byte[] {1}, await(recorder.packets).bytes());
      }
    }
  }
}
