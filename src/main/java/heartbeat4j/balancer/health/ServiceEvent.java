package heartbeat4j.balancer.health;

import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.protocol.model.Notice;

/**
 * A change of a virtual service, with its log message and reason.
 *
 * @param warning the change is logged as a warning
 */
public record ServiceEvent(VirtualService service, Kind kind, boolean warning, String text) {
  /** Whether a service has come up. */
  public boolean isServiceUp() {
    return kind == Kind.SERVICE && !warning;
  }

  public Notice.Level level() {
    return warning ? Notice.Level.WARN : Notice.Level.INFO;
  }

  /** What has changed. */
  public enum Kind {
    SERVER,
    /** The service has lost or gained its quorum of real servers. */
    SERVICE
  }
}
