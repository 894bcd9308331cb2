package heartbeat4j.sim.database;

import static heartbeat4j.sim.checks.Verifier.require;
import static heartbeat4j.sim.world.Time.SECOND;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationView;
import heartbeat4j.protocol.replication.status.DatabaseAssessment;
import heartbeat4j.protocol.replication.status.DatabaseContext;
import heartbeat4j.sim.checks.Exemption;
import heartbeat4j.sim.world.Time;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that a status without a problem is true: it names a replica that has every commit. That
 * must always hold on the primary. Other members depend on reports, so their status may lag, and is
 * checked only while the network works.
 */
final class ReplicationStatusCheck {
  private static final long INTERVAL = SECOND;

  /** For so many samples, another member's status may lag. */
  private static final int LAG_MAX = 8;

  private final SimulatedDatabase database;

  /** The newest commit at each of the last samples in which the network worked. */
  private final Deque<WalRecord> commits = new ArrayDeque<>();

  private long samples;

  ReplicationStatusCheck(SimulatedDatabase database) {
    this.database = database;
  }

  void begin() {
    database.schedule(INTERVAL, this::sample);
  }

  /** Only a member that reports counts as online, which gives the fewest problems. */
  static List<StatusProblem> problemsOf(ReplicationView view) {
    DatabaseContext context =
        new DatabaseContext("db", false, true, view.reports().keySet(), Set.of(), Long::toString);
    return new DatabaseAssessment(view, context).problems();
  }

  private void sample() {
    WalRecord newest = database.ledger().newestCommit();
    if (!database.surroundings().isCalm() || !commits.stream().allMatch(newest::includes)) {
      commits.clear();
    }
    commits.add(newest);
    Optional<WalRecord> earlier =
        commits.size() > LAG_MAX ? Optional.of(commits.poll()) : Optional.empty();
    samples++;
    for (SimulatedMember member : database.members()) {
      if (member.name().equals(database.record().primary())) {
        check(member, newest);
      } else if (samples % LAG_MAX == 0) {
        earlier.ifPresent(it -> check(member, it));
      }
    }
    database.schedule(INTERVAL, this::sample);
  }

  private void check(SimulatedMember member, WalRecord commit) {
    ReplicationView view = member.view();
    Optional<NodeName> replica = view.record().flatMap(ReplicationRecord::replica);
    require(
        replica.filter(it -> database.server(it).directory().holds(commit)).isPresent()
            || !problemsOf(view).isEmpty()
            || database.excuse(
                Exemption.REPLACED_DIRECTORY,
                replica.filter(database.ledger()::isSubstituted).isPresent()),
        "%s reports no problem at %s s, but its replica %s lacks the commit %s",
        member.name(),
        Time.text(database.now()),
        replica,
        commit);
  }
}
