package heartbeat4j.balancer.runtime;

import heartbeat4j.protocol.model.Notice;

/** Receives the log lines of the load balancer. */
@FunctionalInterface
public interface DirectorLog {
  void log(Notice.Level level, String line);

  default void info(String line) {
    log(Notice.Level.INFO, line);
  }

  default void warn(String line) {
    log(Notice.Level.WARN, line);
  }
}
