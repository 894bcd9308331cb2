package heartbeat4j.sim.database;

import static heartbeat4j.sim.checks.Verifier.require;
import static heartbeat4j.sim.world.Time.MILLISECOND;
import static heartbeat4j.sim.world.Time.SECOND;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.sim.world.Time;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Checks what the replication promises once the faults have healed. */
public final class DatabaseLiveness {
  /**
   * What the specification adds to the timeout, for the inspections and the change of the record.
   */
  private static final long DROP_ALLOWANCE = 1500 * MILLISECOND;

  /** For how long the specification lets a lost replica stay named without a completed commit. */
  static final long UNCONFIRMED_MAX = 8 * SECOND;

  private final SimulatedDatabase database;
  private final List<NodeName> members;
  private final List<NodeName> dataNodes;
  private final long boundNanos;

  /** All members must run, and reach each other. */
  public DatabaseLiveness(
      SimulatedDatabase database,
      List<NodeName> members,
      List<NodeName> dataNodes,
      long boundNanos) {
    this.database = database;
    this.members = members;
    this.dataNodes = dataNodes;
    this.boundNanos = boundNanos;
  }

  /** Waits until commits flow, every replica streams, and no member reports a problem. */
  public void awaitProtection() {
    long end = database.now() + boundNanos;
    int goodSeconds = 0;
    while (goodSeconds < 3) {
      long commits = database.commits();
      database.runFor(SECOND);
      Optional<String> fault =
          findFault().or(() -> Optional.of("no commit").filter(_ -> database.commits() == commits));
      goodSeconds = fault.isEmpty() ? goodSeconds + 1 : 0;
      require(
          fault.isEmpty() || database.now() < end,
          "the database is not protected at %s s, %s s after the healing: %s",
          Time.text(database.now()),
          Time.text(boundNanos),
          fault.orElse(""));
    }
  }

  /** Why the database is not protected now. */
  public Optional<String> findFault() {
    ReplicationRecord record = database.record();
    if (record.replica().filter(dataNodes::contains).isEmpty()
        || !dataNodes.contains(record.primary())) {
      return Optional.of("the record is " + record);
    }
    for (NodeName node : dataNodes) {
      if (!node.equals(record.primary()) && !follows(database.server(node), record.primary())) {
        return Optional.of(node + " does not stream");
      }
    }
    for (NodeName node : members) {
      Optional<List<StatusProblem>> problems =
          database.member(node).map(it -> ReplicationStatusCheck.problemsOf(it.view()));
      if (!problems.equals(Optional.of(List.of()))) {
        return Optional.of(node + " reports " + problems);
      }
    }
    return Optional.empty();
  }

  /** A diverged replica is shown as streaming at times, but it follows nothing. */
  private boolean follows(SimulatedServer replica, NodeName primary) {
    return replica.inspect().streaming()
        && database.server(primary).directory().holds(replica.directory().flushed);
  }

  /**
   * Moves the primary to its replica, which must need no rewind on any node.
   *
   * @param move requests the move to that node
   */
  public void verifySwitchover(Consumer<NodeName> move) {
    long rewinds = database.ledger().rewinds();
    NodeName replica = database.record().replica().orElseThrow();
    database.trace("world", "SWITCHOVER to " + replica);
    move.accept(replica);
    database.runFor(5 * SECOND);
    awaitProtection();
    require(
        database.ledger().rewinds() == rewinds,
        "the switchover to %s has needed a rewind before %s s",
        replica,
        Time.text(database.now()));
  }

  /** The replica's server crashes, hangs or is cut off, and commits may wait for the timeout. */
  public void verifyLossOfReplica() {
    SimulatedServer replica = database.server(database.record().replica().orElseThrow());
    SimulatedServer primary = database.server(database.record().primary());
    long limit = database.options().timeout().toNanos() + DROP_ALLOWANCE;
    long end = database.now() + 2 * limit;
    lose(replica, end);
    while (database.now() < end) {
      database.runFor(50 * MILLISECOND);
      require(
          primary.waitedNanos() <= limit || (!database.options().alone() && dataNodes.size() == 2),
          "at %s s, a commit has waited for the lost replica %s for more than %s s",
          Time.text(database.now()),
          replica.name(),
          Time.text(limit));
    }
    awaitProtection();
  }

  /** The replica is lost while all commits, some, or a single one do not wait for it. */
  public void verifyLossOfReplicaWithUnwaitedCommits() {
    SimulatedServer primary = database.server(database.record().primary());
    long start = database.now();
    long end = start + UNCONFIRMED_MAX + 4 * SECOND;
    lose(database.server(database.record().replica().orElseThrow()), end);
    if (database.random().nextInt(3) == 0) {
      database.pauseClientsUntil(end);
      database.runFor(database.random().nextLong(3 * SECOND));
      primary.commitWithoutWaiting(100);
    } else {
      database.setUnwaitedShare(database.random().nextBoolean() ? 1 : 0.5);
    }
    // With alone=no, the specification excepts the first second while other commits wait.
    while (database.now() < end) {
      long from =
          (!database.options().alone() && primary.waitedNanos() > 0) ? start + SECOND : start;
      database.ledger().requireUnwaitedCommitsOnReplica(from, database.now() - UNCONFIRMED_MAX);
      database.runFor(100 * MILLISECOND);
    }
    database.setUnwaitedShare(0);
    awaitProtection();
  }

  private void lose(SimulatedServer replica, long until) {
    int way = database.random().nextInt(3);
    database.trace(replica.name(), "REPLICA IS LOST in way " + way);
    switch (way) {
      case 0 -> replica.crash();
      case 1 -> replica.hangUntil(until);
      default -> replica.blockPortUntil(until);
    }
  }
}
