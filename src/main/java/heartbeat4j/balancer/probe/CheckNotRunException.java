package heartbeat4j.balancer.probe;

import java.io.IOException;

/** The means of a health check have failed on this host, which says nothing about the server. */
final class CheckNotRunException extends IOException {
  private static final long serialVersionUID = 1L;

  CheckNotRunException(String message) {
    super(message);
  }
}
