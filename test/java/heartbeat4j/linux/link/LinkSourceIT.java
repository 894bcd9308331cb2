package heartbeat4j.linux.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the source address of a link on an interface that has, or had, virtual IPs. */
@Tag("lab")
class LinkSourceIT extends TwoHostFixture {
  private static final String FLOATING = "floating 198.51.100.100";
  private static final String ELSEWHERE = "floating 203.0.113.100";
  private static final String MULTICAST = "mcast eth0 239.0.0.43 694 1 0";

  @Test
  void ownAddressIsTheSourceEvenIfTheVirtualIpIsPrimary() {
    makeVirtualIpPrimary(alice, "198.51.100.5");
    makeVirtualIpPrimary(bob, "198.51.100.6");
    String[] media = {
      FLOATING, "ucast eth0 198.51.100.5", "ucast eth0 198.51.100.6", "bcast eth0", MULTICAST
    };
    Host.Probe atAlice = alice.probe(media);
    Host.Probe atBob = bob.probe(media);
    atAlice.await("started");
    atBob.await("started");

    atAlice.send("hello");

    // Unicast, multicast, and the broadcast at two sockets.
    for (int i = 0; i < 4; i++) {
      atBob.await("packet eth0 hello");
      assertEquals("from 198.51.100.5", atBob.await("from"));
    }
  }

  /** Adds the virtual IP first, which makes it the kernel's default source address. */
  private static void makeVirtualIpPrimary(Host host, String own) {
    host.ip("addr flush dev eth0");
    host.ip("addr add 198.51.100.100/24 brd + dev eth0");
    host.ip("addr add " + own + "/24 brd + dev eth0");
  }

  @Test
  void broadcastsGoToTheHostsOwnNetwork() {
    alice.ip("addr flush dev eth0");
    alice.ip("addr add 203.0.113.100/24 brd + dev eth0");
    alice.ip("addr add 198.51.100.5/24 brd + dev eth0");
    // On bob, the virtual IP is added after the host's own address.
    bob.ip("addr add 203.0.113.100/24 brd + dev eth0");
    Host.Probe atAlice = alice.probe(ELSEWHERE, "bcast eth0");
    Host.Probe atBob = bob.probe(ELSEWHERE, "bcast eth0");
    atAlice.await("opened");
    atBob.await("opened");

    atAlice.send("from alice");
    atBob.await("packet eth0 from alice");
    assertEquals("from 198.51.100.5", atBob.await("from"));
    atBob.send("from bob");
    atAlice.await("packet eth0 from bob");
    assertEquals("from 198.51.100.6", atAlice.await("from"));
  }

  @Test
  void multicastOutlivesTheFloatingAddressThatWasThereAtTheStart() {
    alice.ip("addr add 198.51.100.100/24 brd + dev eth0");
    Host.Probe atAlice = alice.probe(FLOATING, MULTICAST);
    Host.Probe atBob = bob.probe(FLOATING, MULTICAST);
    atAlice.await("opened");
    atBob.await("opened");

    alice.ip("addr del 198.51.100.100/24 dev eth0");
    atAlice.send("still here");
    atBob.await("packet eth0 still here");
    atBob.send("so am I");
    atAlice.await("packet eth0 so am I");
  }

  @Test
  void virtualIpIsTheSourceIfThereIsNoOtherAddress() {
    alice.ip("addr flush dev eth0");
    alice.ip("addr add 198.51.100.100/24 brd + dev eth0");
    Host.Probe atAlice = alice.probe(FLOATING, "bcast eth0");
    Host.Probe atBob = bob.probe(FLOATING, "bcast eth0");
    atAlice.await("opened");
    atBob.await("opened");

    atAlice.send("without my own");
    atBob.await("packet eth0 without my own");
    assertEquals("from 198.51.100.100", atBob.await("from"));
  }

  @Test
  void sourceAddressFollowsAnAddressChange() {
    Host.Probe atAlice = alice.probe("ucast eth0 198.51.100.6");
    Host.Probe atBob = bob.probe("ucast eth0 198.51.100.5", "ucast eth0 198.51.100.7");
    atAlice.await("opened");
    atBob.await("opened");
    atAlice.send("old");
    atBob.await("packet eth0 old");

    alice.ip("addr add 198.51.100.7/24 brd + dev eth0");
    alice.run("sysctl -qw net.ipv4.conf.eth0.promote_secondaries=1");
    alice.ip("addr del 198.51.100.5/24 dev eth0");
    atBob.awaitAfter(() -> atAlice.send("new"), "packet eth0 new");
    assertEquals("from 198.51.100.7", atBob.await("from"));
    atBob.send("and back");
    atAlice.await("packet eth0 and back");
  }

  @Test
  void addressNamedInHaCfIsTheSource() {
    alice.ip("addr add 198.51.100.7/24 brd + dev eth0");
    Host.Probe atAlice = alice.probe("ucast eth0 198.51.100.7", "ucast eth0 198.51.100.6");
    Host.Probe atBob = bob.probe("ucast eth0 198.51.100.7");
    atAlice.await("opened");
    atBob.await("opened");

    atAlice.send("hello");

    atBob.await("packet eth0 hello");
    assertEquals("from 198.51.100.7", atBob.await("from"));
  }

  @Test
  void ownAddressIsTheSourceForIpv6() {
    alice.ip("addr add 2001:db8::5/64 dev eth0 nodad");
    bob.ip("addr add 2001:db8::6/64 dev eth0 nodad");
    // For IPv6, the kernel prefers the most recently added address as the source.
    alice.ip("addr add 2001:db8::100/64 dev eth0 nodad");
    bob.ip("addr add 2001:db8::100/64 dev eth0 nodad");
    String floating = "floating 2001:db8::100";
    Host.Probe atAlice = alice.probe(floating, "ucast6 eth0 2001:db8::6");
    Host.Probe atBob = bob.probe(floating, "ucast6 eth0 2001:db8::5");
    atAlice.await("opened");
    atBob.await("opened");

    atAlice.send("six");

    atBob.await("packet eth0 six");
    assertEquals("from 2001:db8:0:0:0:0:0:5", atBob.await("from"));
  }

  @Test
  void interfaceIsFoundByItsAltname() {
    alice.ip("link property add dev eth0 altname enp3s0");
    Host.Probe atAlice = alice.probe("bcast enp3s0", "ucast enp3s0 198.51.100.6");
    Host.Probe atBob = bob.probe("bcast eth0", "ucast eth0 198.51.100.5");
    atAlice.await("opened bcast enp3s0");
    atAlice.await("opened ucast enp3s0");
    atBob.await("started");

    atBob.send("hello");

    atAlice.await("packet enp3s0 hello");
  }
}
