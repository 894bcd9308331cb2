package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.ServerCheck.Exchange;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/**
 * Dispatches a health check to the probe for the service's protocol. Each probe that needs a
 * library is a separate class, so that the library is loaded only if a service uses it.
 */
final class ProtocolProbe {
  /** The most characters read of a server's greeting line. */
  private static final int GREETING_MAX = 1000;

  private ProtocolProbe() {}

  static ProbeOutcome run(Exchange check, ProbeSockets plain) throws Exception {
    ProbeSockets sockets =
        switch (check.kind()) {
          case IMAPS, LDAPS, POPS -> plain.withTls(check.trust());
          default -> plain;
        };
    boolean login = !check.credentials().login().isEmpty();
    return switch (check.kind()) {
      case SMTP, SUBMISSION -> checkGreeting(check, sockets, "220");
      case NNTP -> checkGreeting(check, sockets, "2");
      case POP, POPS ->
          login ? MailProbe.checkPop(check, sockets) : checkGreeting(check, sockets, "+OK");
      case IMAP, IMAPS ->
          login ? MailProbe.checkImap(check, sockets) : checkGreeting(check, sockets, "* OK");
      case SIMPLETCP -> SimpleTcpProbe.run(check, sockets);
      case DNS, DNS_NOERROR -> DnsProbe.run(check);
      case FTP -> FtpProbe.run(check, sockets);
      case LDAP, LDAPS -> LdapProbe.run(check, sockets);
      case MYSQL, ORACLE, PGSQL -> SqlProbe.run(check, sockets);
      case RADIUS -> RadiusProbe.run(check);
      case REDIS -> RedisProbe.run(check, sockets);
      case SIP -> SipProbe.run(check, sockets);
      case TLS -> TlsProbe.run(check, sockets);
      case HTTP, HTTPS, HTTP_PROXY, NONE ->
          throw new IllegalStateException(check.kind() + " has no protocol probe");
    };
  }

  private static ProbeOutcome checkGreeting(
      Exchange check, ProbeSockets sockets, String expectedPrefix) throws IOException {
    try (Socket socket = sockets.open(check.server())) {
      String line = readLine(utf8Reader(socket));
      return new ProbeOutcome(line.startsWith(expectedPrefix), "greeting \"" + line + "\"");
    }
  }

  static Reader utf8Reader(Socket socket) throws IOException {
    return new BufferedReader(
        new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
  }

  static String readLine(Reader in) throws IOException {
    StringBuilder line = new StringBuilder();
    int c = in.read();
    while (c >= 0 && c != '\n' && line.length() < GREETING_MAX) {
      line.appendCodePoint(c);
      c = in.read();
    }
    if (line.isEmpty() && c < 0) {
      throw new EOFException("connection closed without an answer");
    }
    return line.toString().strip();
  }
}
