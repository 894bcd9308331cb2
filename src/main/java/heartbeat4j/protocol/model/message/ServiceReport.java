package heartbeat4j.protocol.model.message;

import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.HostProblem;
import java.util.List;
import java.util.Optional;

/**
 * What a heartbeat reports about the sender's services. It affects only the status, never
 * ownership. Heartbeat 3 and releases up to 4.1.0 send none.
 *
 * @param lines the checksum of the sorted lines to which the group indexes refer
 * @param checks the checksum of the sender's health checks and monitors
 * @param groups one condition for each of those lines
 */
public record ServiceReport(
    String lines,
    String checks,
    List<GroupCondition> groups,
    List<Script> scripts,
    Optional<HostProblem> problem) {
  /** Of further running scripts, the youngest are left out. */
  public static final int SCRIPTS_MAX = 4;

  public ServiceReport {
    groups = List.copyOf(groups);
    scripts = List.copyOf(scripts);
  }

  /**
   * A script that runs for a start or a stop.
   *
   * @param resource its index in the line; the line's length if a reload has removed it
   */
  public record Script(int group, int resource, Verb verb, long ageSeconds) {}
}
