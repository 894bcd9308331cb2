package heartbeat4j.balancer.model;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The email alert settings of a virtual service.
 *
 * @param to the recipients; empty disables alerts
 * @param repeatSeconds the repeat interval while a real server is down; 0 means once
 * @param when the load balancer states in which alerts are sent
 * @param smtp the mail server; empty for the local sendmail
 */
public record AlertSettings(
    List<String> to, int repeatSeconds, List<State> when, String from, Optional<String> smtp) {
  public static final Path SENDMAIL = Path.of("/usr/sbin/sendmail");

  public AlertSettings {
    to = List.copyOf(to);
    when = List.copyOf(when);
  }

  public boolean isEnabledIn(State state) {
    return !to.isEmpty() && when.contains(state);
  }

  /** The load balancer's state, as named by {@code emailalertstatus}. */
  public enum State {
    /** Not all real servers have been checked yet. */
    STARTING,
    RUNNING,
    STOPPING,
    /** The file has just been reloaded. */
    RELOADING
  }
}
