package heartbeat4j.balancer.model;

/**
 * Why a health check of a real server has failed. Unlike the text of its result, which can quote a
 * login, a request or the server's response, it may be served without authentication.
 *
 * @param code the HTTP status or the exit code; 0 for the other causes
 */
public record CheckFailure(Cause cause, int code) {
  public static final CheckFailure UNSPECIFIED = new CheckFailure(Cause.OTHER);

  /** The health check process sends these names to the daemon. */
  public enum Cause {
    REFUSED("connection refused"),
    RESET("connection reset"),
    CLOSED("connection closed"),
    TIMEOUT("timeout"),
    NO_ROUTE("no route to the server"),
    NO_PING_REPLY("no ping reply"),
    TLS("TLS error"),
    LOGIN("login failed"),
    EXIT_CODE("check command exited with"),
    CLIENT_CONNECTIONS("client connections failed"),
    MISMATCH("unexpected response"),
    HTTP_STATUS("HTTP"),
    DISABLED("turned off in the configuration"),
    /** The means of the check have failed, such as DNS; the server's state is unknown. */
    NOT_RUN("health check could not run"),
    /** A monitor's URL redirects to an HTTPS site that cannot be tested. */
    ONLY_REDIRECT("only a redirect"),
    /** The JDK cannot parse the server's certificate; see {@link CheckResult#isInconclusive}. */
    UNREADABLE_CERTIFICATE("unreadable certificate"),
    OTHER("health check failed");

    private final String phrase;

    Cause(String phrase) {
      this.phrase = phrase;
    }
  }

  public CheckFailure(Cause cause) {
    this(cause, 0);
  }

  public String describe() {
    return code == 0 ? cause.phrase : cause.phrase + " " + code;
  }
}
