package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.ServerCheck.Exchange;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.LocalDate;
import java.time.ZoneOffset;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

/** The TLS health check: completes a handshake, whatever the application protocol. */
final class TlsProbe {
  private TlsProbe() {}

  static ProbeOutcome run(Exchange check, ProbeSockets sockets) throws IOException {
    try (SSLSocket socket = (SSLSocket) sockets.withTls(check.trust()).open(check.server())) {
      SSLSession session = socket.getSession();
      X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
      LocalDate expiry = LocalDate.ofInstant(certificate.getNotAfter().toInstant(), ZoneOffset.UTC);
      return ProbeOutcome.success(session.getProtocol() + ", certificate expires " + expiry);
    }
  }
}
