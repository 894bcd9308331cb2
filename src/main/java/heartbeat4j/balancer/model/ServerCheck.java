package heartbeat4j.balancer.model;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Durations;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The definition of a real server's health check. Equal checks have equal results, so each runs
 * once however many virtual services use it.
 */
public sealed interface ServerCheck {
  /** The time after which the check has failed. */
  default Duration totalTimeout() {
    return switch (this) {
      case Fixed _ -> Duration.ofSeconds(1);
      case Ping p -> Durations.multiply(p.timeout(), p.attempts());
      case Connect c -> c.timeout();
      case Program p -> p.timeout();
      case Http p -> p.timeout();
      case Url u -> u.timeout();
      case Exchange t -> t.timeout();
      case Agent a -> a.timeout();
      case Alternating a ->
          Collections.max(
              List.of(a.connectCheck().totalTimeout(), a.negotiateCheck().totalTimeout()));
    };
  }

  /** No check: the server is always healthy or always unhealthy. */
  record Fixed(boolean healthy) implements ServerCheck {}

  /**
   * Succeeds if the host answers one of several pings.
   *
   * @param timeout for each attempt
   */
  record Ping(InetAddress host, int attempts, Duration timeout) implements ServerCheck {}

  /** Succeeds if the port accepts a TCP connection. */
  record Connect(Endpoint server, Duration timeout) implements ServerCheck {}

  /**
   * Succeeds if an external command exits with status 0.
   *
   * @param perl whether to run it with Perl, so that it need not be executable
   * @param dynamicWeight whether the exit codes from 2 also succeed, and set the weight
   */
  record Program(
      String command, List<String> arguments, boolean perl, boolean dynamicWeight, Duration timeout)
      implements ServerCheck {
    /** Runs the scripts of {@code external-perl}. */
    public static final String PERL = "/usr/bin/perl";

    /** With a dynamic weight, this exit code means weight 0, the next one weight 1, and so on. */
    public static final int FIRST_WEIGHT_CODE = 2;

    public static final int DYNAMIC_WEIGHT_MAX = 255 - FIRST_WEIGHT_CODE;

    public Program {
      arguments = List.copyOf(arguments);
    }
  }

  /**
   * An HTTP or HTTPS request.
   *
   * @param request a path; a full URL for a proxy, or if the server's own line gives one
   * @param host the Host header
   * @param receive what the page must contain, as a regular expression
   * @param digest the MD5 digest that the page must have, in lower-case hexadecimal
   */
  record Http(
      Endpoint server,
      Scheme scheme,
      String method,
      String request,
      String host,
      Optional<String> receive,
      Optional<String> digest,
      StatusCodes healthyCodes,
      TlsTrust trust,
      Duration timeout)
      implements ServerCheck {}

  /** The GET request of a monitor in ha.cf. */
  record Url(String url, Duration timeout) implements ServerCheck {}

  /** How an HTTP check connects to the server. */
  enum Scheme {
    HTTP,
    HTTPS,
    /** The server is an HTTP proxy. */
    PROXY
  }

  /**
   * An exchange in a protocol other than HTTP.
   *
   * @param udp whether to use UDP, for protocols that support both transports
   */
  record Exchange(
      Endpoint server,
      ServiceKind kind,
      boolean udp,
      String request,
      Optional<String> receive,
      Credentials credentials,
      TlsTrust trust,
      Duration timeout)
      implements ServerCheck {}

  /** The credentials and database of a check; unset values are empty. */
  record Credentials(String login, String password, String database, String secret) {
    static final Credentials NONE = new Credentials("", "", "", "");

    /** Masks the password and the secret in a text. */
    public String maskSecrets(String text) {
      String masked = password.isEmpty() ? text : text.replace(password, "***");
      return secret.isEmpty() ? masked : masked.replace(secret, "***");
    }

    /** Shows only the login, to keep secrets out of logs. */
    @Override
    public String toString() {
      return "Account[" + login + "]";
    }
  }

  /** Polls an agent on the server for its desired weight; not a health check itself. */
  record Agent(Endpoint server, Duration timeout) implements ServerCheck {}

  /** Runs a number of connect checks, then one negotiate check. */
  record Alternating(int connectCount, ServerCheck connectCheck, ServerCheck negotiateCheck)
      implements ServerCheck {
    public Alternating {
      check(connectCount > 0, "%d cheap checks", connectCount);
    }
  }
}
