package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.Ip;
import heartbeat4j.linux.netlink.MacAddress;
import heartbeat4j.linux.packet.ArpPacket;
import heartbeat4j.linux.packet.EchoRequest;
import heartbeat4j.linux.packet.NeighbourPacket;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** ARP packets and IPv6 neighbour messages against those of arping and of Linux 6.18. */
class NeighbourEncodingTest {
  private static final MacAddress ALICE = new MacAddress(0x02_00_00_00_00_01L);
  private static final MacAddress BOB = new MacAddress(0x02_00_00_00_00_02L);
  private static final InetAddress ADDRESS = Ip.of("198.51.100.5");
  private static final InetAddress ADDRESS_V6 = Ip.of("2001:db8::5");

  private static final String ARP_REPLY =
      "0001080006040002 020000000002 c6336405 020000000001 00000000";
  private static final String ARP_PROBE =
      "0001080006040001 020000000002 00000000 ffffffffffff c6336405";

  /** A duplicate address detection probe of the kernel, with the nonce option. */
  private static final String ND_PROBE =
      "6000000000203aff 00000000000000000000000000000000 ff0200000000000000000001ff000005"
          + " 870059bf00000000 20010db8000000000000000000000005 0e01520445634db5";

  private static final String ND_DEFENCE =
      "6000000000203aff 20010db8000000000000000000000005 ff020000000000000000000000000001"
          + " 8800f92220000000 20010db8000000000000000000000005 0201020000000001";

  private static final String ND_REQUEST =
      "6000000000203aff 20010db8000000000000000000000006 ff0200000000000000000001ff000005"
          + " 87001c1b00000000 20010db8000000000000000000000005 0101020000000002";

  @Test
  void announcementsMatchThoseOfArping() {
    assertEquals(
        "0001080006040001020000000001c6336405ffffffffffffc6336405",
        hex(ArpPacket.announcement(ALICE, ADDRESS).encode()));
    assertEquals(
        "0001080006040002020000000001c6336405020000000001c6336405",
        hex(ArpPacket.gratuitousReply(ALICE, ADDRESS).encode()));
  }

  @Test
  void arpProbeHasAZeroSenderAddress() {
    assertEquals(
        "0001080006040001020000000001" + "00000000" + "000000000000" + "c6336405",
        hex(ArpPacket.probe(ALICE, ADDRESS).encode()));
  }

  @Test
  void arpRequestMatchesTheKernels() {
    assertEquals(
        "0001080006040001020000000001c6336405000000000000c6336406",
        hex(ArpPacket.request(ALICE, ADDRESS, Ip.of("198.51.100.6")).encode()));
  }

  @Test
  void arpReplyMeansTheAddressIsTaken() {
    ArpPacket reply = ArpPacket.decode(bytes(ARP_REPLY + " 0000")).orElseThrow();

    assertEquals(
        Optional.of(new AddressProbe.Answer.Taken(BOB)),
        AddressProbe.classifyReply(reply, ADDRESS));
    assertEquals(Optional.empty(), AddressProbe.classifyReply(reply, Ip.of("198.51.100.6")));
  }

  @Test
  void concurrentProbeMeansTheAddressIsContested() {
    ArpPacket probe = ArpPacket.decode(bytes(ARP_PROBE)).orElseThrow();
    NeighbourPacket detection = NeighbourPacket.decode(bytes(ND_PROBE)).orElseThrow();

    assertEquals(
        Optional.of(new AddressProbe.Answer.Contested(BOB)),
        AddressProbe.classifyReply(probe, ADDRESS));
    assertEquals(
        Optional.of(new AddressProbe.Answer.Contested(BOB)),
        AddressProbe.classifyReply(detection, BOB, ADDRESS_V6));
  }

  @Test
  void ordinaryRequestIsNotAConflict() {
    ArpPacket request = ArpPacket.request(BOB, Ip.of("198.51.100.6"), ADDRESS);
    NeighbourPacket solicitation = NeighbourPacket.decode(bytes(ND_REQUEST)).orElseThrow();

    assertEquals(Optional.empty(), AddressProbe.classifyReply(request, ADDRESS));
    assertEquals(Optional.empty(), AddressProbe.classifyReply(solicitation, BOB, ADDRESS_V6));
  }

  @Test
  void neighbourAdvertisementMeansTheAddressIsTaken() {
    NeighbourPacket defence = NeighbourPacket.decode(bytes(ND_DEFENCE)).orElseThrow();

    assertEquals(
        Optional.of(new AddressProbe.Answer.Taken(ALICE)),
        AddressProbe.classifyReply(defence, BOB, ADDRESS_V6));
  }

  @Test
  void ipv6AnnouncementMatchesTheKernelsAdvertisement() {
    NeighbourPacket announcement = NeighbourPacket.announcement(ALICE, ADDRESS_V6, false);

    assertEquals(ND_DEFENCE.replace(" ", ""), hex(announcement.encode()));
    assertEquals("33:33:00:00:00:01", announcement.destinationMac().toString());
  }

  @Test
  void neighbourSolicitationMatchesTheKernels() {
    NeighbourPacket solicitation =
        NeighbourPacket.solicitation(BOB, Ip.of("2001:db8::6"), ADDRESS_V6);

    assertEquals(ND_REQUEST.replace(" ", ""), hex(solicitation.encode()));
    assertEquals("33:33:ff:00:00:05", solicitation.destinationMac().toString());
  }

  @Test
  void announcementOfARouterSetsTheRouterFlag() {
    NeighbourPacket sent = NeighbourPacket.announcement(ALICE, ADDRESS_V6, true);

    NeighbourPacket decoded = NeighbourPacket.decode(sent.encode()).orElseThrow();
    assertEquals(sent, decoded);
    assertEquals(NeighbourPacket.ROUTER | NeighbourPacket.OVERRIDE, decoded.flags());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4, 6, 7, 20, 40, 41, 42, 50})
  void corruptNeighbourMessageIsIgnored(int at) {
    byte[] packet = bytes(ND_DEFENCE);
    packet[at] ^= 0x10;

    assertEquals(Optional.empty(), NeighbourPacket.decode(packet));
  }

  @Test
  void truncatedPacketsAreIgnored() {
    assertTrue(NeighbourPacket.decode(bytes(ND_DEFENCE)).isPresent());
    for (int length = 0; length < bytes(ND_DEFENCE).length; length++) {
      byte[] part = new byte[length];
      System.arraycopy(bytes(ND_DEFENCE), 0, part, 0, length);
      assertFalse(NeighbourPacket.decode(part).isPresent(), length + " bytes");
    }
    byte[] cut = new byte[27];
    System.arraycopy(bytes(ARP_REPLY), 0, cut, 0, cut.length);
    assertEquals(Optional.empty(), ArpPacket.decode(cut));
  }

  @Test
  void echoRequestMatchesOnlyItsOwnReply() {
    EchoRequest request = EchoRequest.of(false, 0x1122_3344_5566_7788L, 1);
    byte[] reply = request.message().clone();
    reply[0] = 0;

    assertEquals("0800" + "6f21" + "7788" + "0001" + "1122334455667788", hex(request.message()));
    assertTrue(request.isAnsweredBy(reply));
    assertFalse(request.isAnsweredBy(request.message()));
    assertFalse(EchoRequest.of(false, 0x1122_3344_5566_7788L, 2).isAnsweredBy(reply));
    assertFalse(EchoRequest.of(true, 0x1122_3344_5566_7788L, 1).isAnsweredBy(reply));
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replace(" ", ""));
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
