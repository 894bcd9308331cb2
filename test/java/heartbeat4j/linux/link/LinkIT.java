package heartbeat4j.linux.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Links between machines that are network namespaces, joined by cables that are veth pairs. */
@Tag("lab")
class LinkIT extends TwoHostFixture {
  @Test
  void unicastReachesThePeerAndSkipsOurself() {
    String[] sameOnBoth = {"ucast eth0 198.51.100.5", "ucast eth0 198.51.100.6"};
    Host.Probe atAlice = alice.probe(sameOnBoth);
    Host.Probe atBob = bob.probe(sameOnBoth);
    atAlice.await("opened");
    atBob.await("opened");

    atAlice.send("from alice");
    atBob.await("packet eth0 from alice");
    atBob.send("from bob");
    atAlice.await("packet eth0 from bob");

    String counts = atAlice.awaitOutgoingPackets("ucast eth0", 1);
    assertTrue(counts.contains("sent=1, received=1, sendErrors=0, dropped=0"), counts);
  }

  @Test
  void ownNameThatLeadsToTheLoopbackInterfaceIsSkipped() {
    Host.Probe atAlice = alice.probe("ucast eth0 127.0.1.1", "ucast eth0 198.51.100.6");
    Host.Probe atBob = bob.probe("ucast eth0 198.51.100.5");
    atAlice.await("opened");
    atBob.await("opened");

    atAlice.send("hello");
    atBob.await("packet eth0 hello");

    String counts = atAlice.awaitOutgoingPackets("ucast eth0", 1);
    assertTrue(counts.contains("sent=1, received=0, sendErrors=0, dropped=0"), counts);
  }

  @Test
  void allMediaShareOneInterfaceAndPort() {
    String[] atBoth = {
      "bcast eth0",
      "ucast eth0 198.51.100.5",
      "ucast eth0 198.51.100.6",
      "mcast eth0 239.0.0.43 694 1 0"
    };
    Host.Probe atAlice = alice.probe(atBoth);
    Host.Probe atBob = bob.probe(atBoth);
    atBob.await("started");
    atAlice.await("started");

    atAlice.send("hello");

    // Three media yield four packets, because the unicast socket also receives the broadcast.
    for (int i = 0; i < 4; i++) {
      atBob.await("packet eth0 hello");
    }
    assertTrue(
        atBob.outputLines().stream().noneMatch(line -> line.startsWith("failed")),
        "" + atBob.outputLines());
  }

  @Test
  void broadcastReachesEveryMachineOnTheWire() {
    Host.Probe atAlice = alice.probe("bcast eth0");
    Host.Probe atBob = bob.probe("bcast eth0");
    atAlice.await("opened bcast eth0");
    atBob.await("opened bcast eth0");

    atAlice.send("hello");

    atBob.await("packet eth0 hello");
    atAlice.await("packet eth0 hello");
  }

  @Test
  void multicastReachesTheGroupAndLoopsBackOnlyWhenAsked() {
    Host.Probe atAlice = alice.probe("mcast eth0 239.0.0.43 694 1 0");
    Host.Probe atBob = bob.probe("mcast eth0 239.0.0.43 694 1 1");
    atAlice.await("opened mcast eth0");
    atBob.await("opened mcast eth0");

    atAlice.send("from alice");
    atBob.await("packet eth0 from alice");
    atBob.send("from bob");
    atBob.await("packet eth0 from bob");
    atAlice.await("packet eth0 from bob");

    assertTrue(
        atAlice.outputLines().stream().noneMatch(line -> line.contains("from alice")),
        "" + atAlice.outputLines());
  }

  @Test
  void unicastAndMulticastWorkOverIpv6() {
    alice.ip("addr add 2001:db8::5/64 dev eth0 nodad");
    bob.ip("addr add 2001:db8::6/64 dev eth0 nodad");
    Host.Probe atAlice =
        alice.probe("ucast6 eth0 2001:db8::6", "mcast6 eth0 ff12::1:2:3:4 695 1 0");
    Host.Probe atBob = bob.probe("ucast6 eth0 2001:db8::5", "mcast6 eth0 ff12::1:2:3:4 695 1 0");
    atAlice.await("started");
    atBob.await("started");

    atAlice.send("six");

    atBob.await("packet eth0 six");
    atBob.await("packet eth0 six");
  }

  @Test
  void longestPacketArrivesWholeAndLongerOnesAreRefused() {
    Host.Probe atAlice = alice.probe("ucast eth0 198.51.100.6");
    Host.Probe atBob = bob.probe("ucast eth0 198.51.100.5");
    atAlice.await("opened");
    atBob.await("opened");

    atAlice.send("size 65508");
    atAlice.await("send false");
    atAlice.send("size 65507");

    atBob.await("packet eth0 of 65507 bytes");
  }

  @Test
  void twoInterfacesAreTwoSeparateLinks() {
    Host.connectWithVeth(alice, "203.0.113.5/24", bob, "203.0.113.6/24", "eth1");
    Host.Probe atAlice = alice.probe("bcast eth0", "bcast eth1");
    Host.Probe atBob = bob.probe("bcast eth0", "bcast eth1");
    atBob.await("started");
    atAlice.await("started");
    atAlice.send("both");
    atBob.await("packet");
    atBob.await("packet");

    bob.ip("link set eth0 down");
    atAlice.await("failed bcast eth0 INTERFACE_DOWN");
    atAlice.send("one");
    atBob.await("packet eth1 one");
    atAlice.awaitOutgoingPackets("bcast eth0", 2);
    bob.ip("link set eth0 up");
    atAlice.await("opened bcast eth0");
    // The kernel may report the carrier before the interface transmits again.
    atBob.awaitAfter(() -> atAlice.send("end"), "packet eth0 end");

    assertEquals(1, atBob.outputLines().stream().filter("packet eth0 both"::equals).count());
    assertEquals(1, atBob.outputLines().stream().filter("packet eth1 both"::equals).count());
    assertTrue(atBob.outputLines().stream().noneMatch("packet eth0 one"::equals));
  }

  @Test
  void missingInterfaceIsReportedOnceAndOpenedWhenItComes() {
    Host.Probe atAlice = alice.probe("bcast eth9", "ucast eth0 198.51.100.6");
    Host.Probe atBob = bob.probe("ucast eth0 198.51.100.5");
    atBob.await("opened");
    String failure = atAlice.await("failed bcast eth9 NO_INTERFACE");
    assertTrue(failure.contains("interface eth9 does not exist; "), failure);
    atAlice.await("opened ucast eth0");

    atAlice.send("meanwhile");
    atBob.await("packet eth0 meanwhile");
    Host.connectWithVeth(alice, "203.0.113.5/24", bob, "203.0.113.6/24", "eth9");

    atAlice.await("opened bcast eth9");
    assertEquals(
        1, atAlice.outputLines().stream().filter(line -> line.contains("NO_INTER")).count());
  }

  @Test
  void linkReopensWhenItsInterfaceIsRecreated() {
    Host.Probe atAlice = alice.probe("mcast eth0 239.0.0.43 694 1 0");
    Host.Probe atBob = bob.probe("mcast eth0 239.0.0.43 694 1 0");
    atAlice.await("opened");
    atBob.await("opened");

    alice.ip("link del eth0");
    atAlice.await("failed mcast eth0 239.0.0.43 694 1 0 NO_INTERFACE");
    atBob.await("failed");
    Host.connectWithVeth(alice, "198.51.100.5/24", bob, "198.51.100.6/24", "eth0");
    atAlice.await("opened");
    atBob.await("opened");
    atAlice.send("again");

    atBob.await("packet eth0 again");
  }

  @Test
  void interfaceWithoutAddressOrBroadcastAddressIsExplained() {
    alice.ip("addr flush dev eth0");
    Host.Probe atAlice = alice.probe("bcast eth0");
    String none = atAlice.await("failed bcast eth0 NO_ADDRESS");
    assertTrue(none.contains("interface eth0 has no IPv4 address; add one"), none);

    alice.ip("addr add 198.51.100.5/24 dev eth0");
    String noBroadcast = atAlice.await("failed bcast eth0 NO_BROADCAST_ADDRESS");
    assertTrue(noBroadcast.contains("(ip addr add ADDRESS/BITS brd + dev eth0)"));

    alice.ip("addr del 198.51.100.5/24 dev eth0");
    alice.ip("addr add 198.51.100.5/24 brd + dev eth0");
    atAlice.await("opened bcast eth0");
  }

  @Test
  void sendFailuresAreReportedOnceUntilSendingWorksAgain() {
    // The kernel refuses to send to a broadcast address from a socket without SO_BROADCAST.
    Host.Probe atAlice = alice.probe("ucast eth0 198.51.100.255");
    atAlice.await("opened");

    for (int i = 0; i < 10; i++) {
      atAlice.send("into the void");
    }
    String failure = atAlice.await("failed ucast eth0 198.51.100.255 SENDING_FAILS");
    assertTrue(failure.contains("cannot send to 198.51.100.255 on eth0: Permission"), failure);
    // With the shorter prefix, the same address is an ordinary host address.
    alice.ip("addr add 198.51.100.5/16 dev eth0");
    alice.ip("addr del 198.51.100.5/24 dev eth0");
    atAlice.send("to one machine");

    atAlice.await("opened");
    assertEquals(List.of(failure), atAlice.outputLines().stream().filter(failure::equals).toList());
  }
}
