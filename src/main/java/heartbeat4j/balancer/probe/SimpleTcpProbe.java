package heartbeat4j.balancer.probe;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.ServerCheck.Exchange;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Utf8Text;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** The {@code simpletcp} check: sends a request and reads lines until one matches. */
final class SimpleTcpProbe {
  /** A longer line is matched in pieces. */
  private static final int LINE_BYTES_MAX = 1 << 20;

  private static final int PACKET_BYTES_MAX = 65_535;

  /** TCP is also tried if no datagram arrives within this time. */
  private static final int UDP_ALONE_MILLIS = 1000;

  private final Exchange check;
  private final ProbeSockets sockets;

  /** The first line of the response, as long as no line matches. */
  private Optional<ProbeOutcome> mismatch = Optional.empty();

  private SimpleTcpProbe(Exchange check, ProbeSockets sockets) {
    this.check = check;
    this.sockets = sockets;
  }

  static ProbeOutcome run(Exchange check, ProbeSockets sockets)
      throws IOException, InterruptedException, ExecutionException {
    SimpleTcpProbe probe = new SimpleTcpProbe(check, sockets);
    return check.udp() ? probe.checkUdp() : probe.checkTcp();
  }

  /** ldirectord drops a leading slash. */
  private String requestWithoutLeadingSlash() {
    return check.request().replaceFirst("^/", "");
  }

  private static byte[] encodeRequest(String request) {
    return request.replace("\\n", "\n").replace("\\r", "\r").getBytes(ISO_8859_1);
  }

  /**
   * Sends the request as ldirectord does. Some servers disconnect a client that has shut down its
   * output, or need the leading slash; they get a second request.
   */
  private ProbeOutcome checkTcp() throws IOException {
    Optional<ProbeOutcome> match = sendAndMatchOverTcp(requestWithoutLeadingSlash(), true);
    if (match.isEmpty()
        && (mismatch.isEmpty() || !requestWithoutLeadingSlash().equals(check.request()))) {
      match = sendAndMatchOverTcp(check.request(), false);
    }
    return match
        .or(() -> mismatch)
        .orElse(ProbeOutcome.failure(Cause.CLOSED, "connection closed without an answer"));
  }

  private Optional<ProbeOutcome> sendAndMatchOverTcp(String request, boolean halfClose)
      throws IOException {
    try (Socket socket = sockets.open(check.server())) {
      InputStream in = new BufferedInputStream(socket.getInputStream());
      try {
        socket.getOutputStream().write(encodeRequest(request));
        if (halfClose) {
          socket.shutdownOutput();
        }
      } catch (SocketException _) {
        // A server that does not read may have answered and closed already.
      }
      try {
        return readMatchingLine(in);
      } catch (SocketException _) {
        return Optional.empty();
      }
    }
  }

  /** A UDP service may report its health on a TCP port, which is tried unless UDP matches. */
  private ProbeOutcome checkUdp() throws IOException, InterruptedException, ExecutionException {
    try (DatagramSocket socket = sockets.registerForClose(new DatagramSocket())) {
      Optional<ProbeOutcome> match = Optional.empty();
      try {
        socket.connect(new InetSocketAddress(check.server().address(), check.server().port()));
        socket.setSoTimeout(Math.clamp(check.timeout().toMillis() / 2, 1, UDP_ALONE_MILLIS));
        sendUdpRequest(socket);
        match = receiveAndMatch(socket);
      } catch (SocketException _) {
        return checkTcp();
      } catch (SocketTimeoutException _) {
        // The answer may still come.
      }
      return match.isPresent() ? match.get() : checkUdpAndTcp(socket);
    }
  }

  /** Either protocol may stay silent, so neither waits for the other. */
  private ProbeOutcome checkUdpAndTcp(DatagramSocket socket)
      throws IOException, InterruptedException, ExecutionException {
    FutureTask<ProbeOutcome> tcp =
        new FutureTask<>(() -> {
          ProbeOutcome outcome = new SimpleTcpProbe(check, sockets).checkTcp();
          if (outcome.healthy()) {
            socket.close();
          }
          return outcome;
        });
    Threads.start("simpletcp", tcp);
    try {
      socket.setSoTimeout(0);
      sendUdpRequest(socket);
      Optional<ProbeOutcome> match = Optional.empty();
      while (match.isEmpty()) {
        match = receiveAndMatch(socket);
      }
      return match.get();
    } catch (SocketException _) {
      return tcp.get();
    } finally {
      tcp.cancel(true);
    }
  }

  private void sendUdpRequest(DatagramSocket socket) throws IOException {
    byte[] request = encodeRequest(requestWithoutLeadingSlash());
    socket.send(new DatagramPacket(request, request.length));
  }

  private Optional<ProbeOutcome> receiveAndMatch(DatagramSocket socket) throws IOException {
    byte[] buffer = new byte[PACKET_BYTES_MAX];
    DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
    socket.receive(packet);
    return readMatchingLine(new ByteArrayInputStream(buffer, 0, packet.getLength()));
  }

  private Optional<ProbeOutcome> readMatchingLine(InputStream in) throws IOException {
    int total = 0;
    while (total < ReceiveSearch.RESPONSE_BYTES_MAX) {
      byte[] line = readLine(in);
      if (line.length == 0) {
        break;
      }
      sockets.budget().resetParsedBytes();
      total += line.length;
      String text = CheckResult.invisiblesToSpaces(new String(line, UTF_8).strip());
      String wanted = check.receive().orElse("");
      if (ReceiveSearch.containsMatch(wanted, line, sockets)
          || ReceiveSearch.containsMatch(wanted, text.getBytes(UTF_8), sockets)) {
        return Optional.of(ProbeOutcome.success("answer \"" + text + '"'));
      }
      if (mismatch.isEmpty()) {
        String reason =
            "answer \"%s\" does not match \"%s\"".formatted(text, Utf8Text.decode(wanted));
        mismatch = Optional.of(ProbeOutcome.failure(Cause.MISMATCH, reason));
        sockets.setTimeoutOutcome(mismatch.get());
      }
    }
    return Optional.empty();
  }

  /** With its line feed; empty at the end of the response. */
  private static byte[] readLine(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int next = 0;
    while (next != '\n' && line.size() < LINE_BYTES_MAX && (next = in.read()) >= 0) {
      line.write(next);
    }
    return line.toByteArray();
  }
}
