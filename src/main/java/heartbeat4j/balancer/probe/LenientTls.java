package heartbeat4j.balancer.probe;

import java.security.Security;

/**
 * Makes the health check process accept TLS servers that OpenSSL's clients accept and the JDK's
 * defaults refuse. A health check tests availability, so such a server must not count as failed.
 */
final class LenientTls {
  private static final String DISABLED_ALGORITHMS = "jdk.tls.disabledAlgorithms";

  private LenientTls() {}

  /** Affects the whole JVM, and must precede its first TLS connection. */
  static void install() {
    // Servers with only RSA key exchange, a certificate for very many names, or a long chain.
    Security.setProperty(
        DISABLED_ALGORITHMS,
        String.valueOf(Security.getProperty(DISABLED_ALGORITHMS)).replace("TLS_RSA_*,", ""));
    System.setProperty("jdk.tls.maxHandshakeMessageSize", "102400");
    System.setProperty("jdk.tls.client.maxInboundCertificateChainLength", "100");
  }
}
