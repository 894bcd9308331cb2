package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.SECOND;

import heartbeat4j.protocol.replication.model.Ballot;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Session;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.StoredCopy;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Carries out a {@link ReplicationSabotage} in one daemon, by changing what its rules see or what
 * their operations do.
 */
final class Saboteur {
  private final SimulatedDatabase database;
  private final SimulatedMember member;
  private final SimulatedDriver driver;

  Saboteur(SimulatedDatabase database, SimulatedMember member, SimulatedDriver driver) {
    this.database = database;
    this.member = member;
    this.driver = driver;
  }

  private boolean is(ReplicationSabotage sabotage) {
    return database.sabotage() == sabotage;
  }

  private SimulatedServer server() {
    return database.server(member.name());
  }

  void onRequested(ReplicationRequest request) {
    if (is(ReplicationSabotage.UNNAMED_NODE_STARTS)
        && request instanceof ReplicationRequest.Start
        && !database.record().names(member.name())
        && server().promote()) {
      driver.require(member.settings().requirementWithoutReplica());
    }
  }

  void run(DriverOperation operation, Consumer<Outcome> whenDone) {
    if (is(ReplicationSabotage.ADD_WITHOUT_CHECKPOINT)
        && operation instanceof DriverOperation.Checkpoint) {
      member.schedule(0, () -> whenDone.accept(Outcome.DONE));
      return;
    }
    if (is(ReplicationSabotage.RESTART_REQUIRES_NOBODY)
        && operation instanceof DriverOperation.Start) {
      driver.require(member.settings().requirementWithoutReplica());
    }
    driver.run(operation, whenDone);
  }

  DatabaseState forge(DatabaseState state) {
    boolean caughtUp = is(ReplicationSabotage.ADD_WITHOUT_CATCHING_UP);
    boolean positions = caughtUp || is(ReplicationSabotage.ADD_WITHOUT_SENT);
    boolean commits = is(ReplicationSabotage.ONLY_WAITING_COMMITS_COUNT);
    if (state.primary().isEmpty() || !(positions || commits)) {
      return state;
    }
    DatabaseState.Primary primary = state.primary().get();
    long end = state.logEnd().offset();
    return new DatabaseState(
        state.data(),
        state.activity(),
        state.systemId(),
        state.logEnd(),
        state.secured(),
        state.address(),
        state.upstream(),
        state.streaming(),
        Optional.of(
            new DatabaseState.Primary(
                primary.requirement(),
                primary.waitingCommits(),
                primary.oldestWaiting(),
                commits ? 0 : primary.lastCommit(),
                primary.sessions().stream()
                    .map(
                        it -> positions ? at(it, caughtUp ? end : Math.min(end, it.flushed())) : it)
                    .toList(),
                primary.hazard())),
        state.readiness(),
        state.progress(),
        state.keptLogBytes(),
        state.origin());
  }

  private static Session at(Session session, long offset) {
    return new Session(
        session.node(),
        session.streaming(),
        session.synchronous(),
        offset,
        offset,
        offset,
        session.lagMillis());
  }

  void onBroadcast(ReplicationMessage message) {
    Optional<StoredCopy> own = database.file(member.name()).content();
    if (database.sabotage() == ReplicationSabotage.NONE
        || own.flatMap(StoredCopy::record).isEmpty()) {
      return;
    }
    boolean dropping = server().waitedNanos() > SECOND / 2;
    boolean rewinding = !server().isRunning() && !own.get().record().get().names(member.name());
    boolean needsNoMajority =
        (is(ReplicationSabotage.DROP_WITHOUT_MAJORITY) && dropping)
            || (is(ReplicationSabotage.REWIND_WITHOUT_READING) && rewinding);
    if (message instanceof ReplicationMessage.Prepare(Ballot ballot)) {
      if (is(ReplicationSabotage.DROP_BEFORE_RECORD) && dropping) {
        driver.require(member.settings().requirementWithoutReplica());
      } else if (needsNoMajority) {
        answerForAll(ballot, own.get().accepted(), own.get().record().get());
      }
    } else if (needsNoMajority
        && message instanceof ReplicationMessage.Accept(Ballot ballot, ReplicationRecord record)) {
      answerForAll(ballot, ballot, record);
    }
  }

  private void answerForAll(Ballot promised, Ballot accepted, ReplicationRecord record) {
    record
        .voters()
        .current()
        .forEach((node, id) -> {
          StoredCopy copy = new StoredCopy(id, promised, accepted, Optional.of(record));
          if (!node.equals(member.name())) {
            member.schedule(0, () -> member.receive(node, new ReplicationMessage.Answer(copy)));
          }
        });
  }
}
