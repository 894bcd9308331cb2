package heartbeat4j.balancer.model;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The protocols that health checks speak, with their default ports. */
public enum ServiceKind {
  DNS(53),
  /** DNS over UDP, where any response without an error code is healthy. */
  DNS_NOERROR(53),
  FTP(21),
  HTTP(80),
  HTTPS(443),
  HTTP_PROXY(3128),
  IMAP(143),
  IMAPS(993),
  LDAP(389),
  LDAPS(636),
  MYSQL(3306),
  NNTP(119),
  NONE(0),
  ORACLE(1521),
  PGSQL(5432),
  POP(110),
  POPS(995),
  RADIUS(1812),
  REDIS(6379),
  SIMPLETCP(0),
  SIP(5060),
  SMTP(25),
  SUBMISSION(587),
  TLS(0);

  private final int port;

  ServiceKind(int port) {
    this.port = port;
  }

  /** The default port; 0 if there is none. */
  public int port() {
    return port;
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<ServiceKind> parse(String word) {
    return Arrays.stream(values()).filter(kind -> kind.word().equals(word)).findFirst();
  }

  /**
   * Returns the protocol that ldirectord assumes for a port, or NONE. Redis is excluded because
   * ldirectord does not know it.
   */
  public static ServiceKind fromDefaultPort(int port) {
    return Arrays.stream(values())
        .filter(kind -> kind.port == port && port > 0 && kind != REDIS)
        .findFirst()
        .orElse(NONE);
  }

  public static List<String> words() {
    return Arrays.stream(values()).map(ServiceKind::word).toList();
  }
}
