package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ServerCheck.Exchange;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
import java.io.IOException;
import java.io.Reader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** The SIP health check: sends one OPTIONS request, which needs no library. */
final class SipProbe {
  /** The first retransmission delay over UDP; it doubles with each attempt. */
  private static final int RETRY_MILLIS_MIN = 500;

  private static final int RETRY_MILLIS_MAX = 4000;
  private static final int PACKET_MAX = 65_535;

  private SipProbe() {}

  static ProbeOutcome run(Exchange check, ProbeSockets sockets) throws IOException {
    return check.udp() ? checkUdp(check, sockets) : checkTcp(check, sockets);
  }

  private static ProbeOutcome checkUdp(Exchange check, ProbeSockets sockets) throws IOException {
    try (DatagramSocket socket = sockets.registerForClose(new DatagramSocket())) {
      socket.connect(new InetSocketAddress(check.server().address(), check.server().port()));
      Endpoint localEndpoint = new Endpoint(socket.getLocalAddress(), socket.getLocalPort());
      byte[] request = buildOptionsRequest(check, localEndpoint).getBytes(StandardCharsets.UTF_8);
      byte[] answer = new byte[PACKET_MAX];
      int retryMillis = RETRY_MILLIS_MIN;
      while (true) {
        socket.send(new DatagramPacket(request, request.length));
        socket.setSoTimeout(retryMillis);
        retryMillis = Math.min(2 * retryMillis, RETRY_MILLIS_MAX);
        try {
          while (true) {
            DatagramPacket packet = new DatagramPacket(answer, answer.length);
            socket.receive(packet);
            String text = new String(answer, 0, packet.getLength(), StandardCharsets.UTF_8);
            String line = text.lines().findFirst().orElse("");
            if (!isProvisionalResponse(line)) {
              return toOutcome(line);
            }
          }
        } catch (SocketTimeoutException _) {
          // Retransmit. The check's timeout ends the loop by closing the socket.
        }
      }
    }
  }

  private static ProbeOutcome checkTcp(Exchange check, ProbeSockets sockets) throws IOException {
    try (Socket socket = sockets.open(check.server())) {
      Endpoint localEndpoint = new Endpoint(socket.getLocalAddress(), socket.getLocalPort());
      socket
          .getOutputStream()
          .write(buildOptionsRequest(check, localEndpoint).getBytes(StandardCharsets.UTF_8));
      Reader in = ProtocolProbe.utf8Reader(socket);
      String line = ProtocolProbe.readLine(in);
      while (isProvisionalResponse(line) || !line.startsWith("SIP/")) {
        line = ProtocolProbe.readLine(in);
      }
      return toOutcome(line);
    }
  }

  private static boolean isProvisionalResponse(String line) {
    return line.startsWith("SIP/2.0 1");
  }

  private static ProbeOutcome toOutcome(String line) {
    return new ProbeOutcome(line.startsWith("SIP/2.0 200"), "answer \"" + line.strip() + '"');
  }

  private static String buildOptionsRequest(Exchange check, Endpoint localEndpoint) {
    String sipUri = "sip:" + check.credentials().login().replaceFirst("^sip:", "");
    String id = UUID.randomUUID().toString().replace("-", "");
    return """
    OPTIONS %s SIP/2.0
    Via: SIP/2.0/%s %s;branch=z9hG4bK%s;rport
    Max-Forwards: 70
    From: <%s>;tag=%s
    To: <%s>
    Call-ID: %s
    CSeq: 1 OPTIONS
    Contact: <sip:%s>
    Accept: application/sdp
    Content-Length: 0

    """
        .formatted(
            sipUri,
            check.udp() ? "UDP" : "TCP",
            localEndpoint,
            id,
            sipUri,
            id.substring(0, 8),
            sipUri,
            id,
            localEndpoint)
        .replace("\n", "\r\n");
  }
}
