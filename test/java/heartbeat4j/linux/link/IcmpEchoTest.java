package heartbeat4j.linux.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.StandardProtocolFamily;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that only a reply to one of our recent echo requests is accepted. */
class IcmpEchoTest {
  private static final byte[] PAYLOAD = "words".getBytes(StandardCharsets.US_ASCII);

  private final IcmpEcho echo = new IcmpEcho(StandardProtocolFamily.INET, 0x71234);

  /** Returns the echo reply to the request, without updating the checksum. */
  private static byte[] replyTo(byte[] request) {
    byte[] reply = request.clone();
    reply[0] = 0;
    return reply;
  }

  @Test
  void requestHasTheIcmpWireFormat() {
    // type 8, code 0, checksum, identifier, number 0, payload
    assertEquals("080088f712340000776f726473", HexFormat.of().formatHex(echo.nextRequest(PAYLOAD)));
  }

  @Test
  void replyReturnsThePayload() {
    byte[] reply = replyTo(echo.nextRequest(PAYLOAD));

    assertArrayEquals(PAYLOAD, echo.matchReply(reply).orElseThrow());
  }

  @Test
  void requestIsNotAcceptedAsAReply() {
    assertEquals(Optional.empty(), echo.matchReply(echo.nextRequest(PAYLOAD)));
  }

  @Test
  void replyToAnotherProcessIsIgnored() {
    byte[] other = new IcmpEcho(StandardProtocolFamily.INET, 0x1235).nextRequest(PAYLOAD);
    echo.nextRequest(PAYLOAD);

    assertEquals(Optional.empty(), echo.matchReply(replyTo(other)));
  }

  @Test
  void modifiedReplyIsIgnored() {
    byte[] reply = replyTo(echo.nextRequest(PAYLOAD));
    reply[reply.length - 1] ^= 1;

    assertEquals(Optional.empty(), echo.matchReply(reply));
  }

  @Test
  void truncatedReplyIsIgnored() {
    byte[] reply = replyTo(echo.nextRequest(PAYLOAD));

    assertEquals(Optional.empty(), echo.matchReply(Arrays.copyOf(reply, 7)));
  }

  @Test
  void replyToAnOldRequestIsIgnored() {
    byte[] reply = replyTo(echo.nextRequest(PAYLOAD));
    for (int i = 0; i < IcmpEcho.REQUESTS_MAX; i++) {
      echo.nextRequest(PAYLOAD);
    }

    assertEquals(Optional.empty(), echo.matchReply(reply));
  }

  @Test
  void unsolicitedReplyIsIgnored() {
    byte[] request = new IcmpEcho(StandardProtocolFamily.INET, 0x71234).nextRequest(PAYLOAD);

    assertEquals(Optional.empty(), echo.matchReply(replyTo(request)));
  }
}
