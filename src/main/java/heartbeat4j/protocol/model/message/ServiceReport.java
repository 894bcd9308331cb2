package heartbeat4j.protocol.model.message;

import heartbeat4j.protocol.model.resource.FailureCause;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.HostProblem;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What a heartbeat reports about the sender's services. It affects the status, the choice of a node
 * for a failed service and the outdating of DRBD, never exclusion. Heartbeat 3 and releases up to
 * 4.1.0 send none.
 *
 * @param lines the checksum of the sorted lines to which the group indexes refer
 * @param checks the checksum of the sender's health checks and monitors
 * @param groups one condition for each of those lines
 * @param unanswered the started groups with a service that has passed no check since its start or
 *     failure; like the failures, empty before 4.4.0
 */
public record ServiceReport(
    String lines,
    String checks,
    List<GroupCondition> groups,
    List<Script> scripts,
    Optional<HostProblem> problem,
    List<Failure> failures,
    SortedSet<Integer> unanswered) {
  /** Of further running scripts, the youngest are left out. */
  public static final int SCRIPTS_MAX = 4;

  /** Further failures are left out, first those of groups that have stopped on the sender. */
  public static final int FAILURES_MAX = 8;

  public ServiceReport {
    groups = List.copyOf(groups);
    scripts = List.copyOf(scripts);
    failures = List.copyOf(failures);
    unanswered = Collections.unmodifiableSortedSet(new TreeSet<>(unanswered));
  }

  /**
   * A script that runs for a start or a stop.
   *
   * @param resource its index in the line; the line's length if a reload has removed it
   */
  public record Script(int group, int resource, Verb verb, long ageSeconds) {}

  /** A failed resource, given by its index in the line. */
  public record Failure(int group, int resource, FailureCause cause) {}
}
