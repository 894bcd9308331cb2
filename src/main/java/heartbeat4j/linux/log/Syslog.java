package heartbeat4j.linux.log;

/**
 * Passes a line to the system log; the creator of the {@link Journal} supplies the implementation.
 */
@FunctionalInterface
public interface Syslog {
  /**
   * May block while the system log is stalled; one dedicated thread calls it, in line order.
   *
   * @param severity from 0 (emergency) to 7 (debug), without facility
   * @param text without time, host and program: {@code [pid]: info: text}
   */
  void log(int severity, String text);
}
