package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.MILLISECOND;
import static heartbeat4j.sim.world.Time.SECOND;

import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.DriverOperation.Source;
import heartbeat4j.protocol.replication.model.Requirement;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Performs the operations of one daemon on its simulated server. Each step runs in the daemon, so
 * it stalls and ends with it. An operation can be slow, and can fail before or after its effect.
 */
final class SimulatedDriver {
  private static final long CHECKPOINT_LIMIT = 20 * SECOND;
  private static final Outcome FAILED = new Outcome.Failed("of a simulated fault");
  private static final Outcome UNWRITABLE = new Outcome.Failed("the settings cannot be written");
  private static final Outcome NO_SOURCE = new Outcome.Failed("the source does not fit");
  private static final Outcome LOG_IS_GONE = new Outcome.NeedsCopy("the log has been recycled");

  private final SimulatedDatabase database;
  private final SimulatedServer server;
  private final DaemonHost host;

  SimulatedDriver(SimulatedDatabase database, SimulatedServer server, DaemonHost host) {
    this.database = database;
    this.server = server;
    this.host = host;
  }

  void run(DriverOperation operation, Consumer<Outcome> whenDone) {
    Consumer<Outcome> finish =
        outcome ->
            after(5 * MILLISECOND, () -> whenDone.accept(database.fails() ? FAILED : outcome));
    after(
        10 * MILLISECOND,
        () -> {
          if (database.fails()) {
            finish.accept(FAILED);
          } else {
            perform(operation, finish);
          }
        });
  }

  private void after(long usualNanos, Runnable step) {
    host.schedule(database.duration(usualNanos), step);
  }

  private void perform(DriverOperation operation, Consumer<Outcome> finish) {
    if (server.diskHangs() && needsDisk(operation)) {
      awaitDisk(operation, finish);
      return;
    }
    switch (operation) {
      case DriverOperation.Require(Requirement requirement) ->
          finish.accept(canStore(requirement) ? require(requirement) : UNWRITABLE);
      case DriverOperation.PreparePromotion _ ->
          finish.accept(canWrite() ? outcome(server.isRunning()) : UNWRITABLE);
      case DriverOperation.Start _ -> finish.accept(start());
      case DriverOperation.Stop _ -> stop(finish);
      case DriverOperation.Kill _ -> {
        server.crash();
        finish.accept(Outcome.DONE);
      }
      case DriverOperation.Promote _ -> finish.accept(outcome(server.promote()));
      case DriverOperation.Checkpoint _ -> checkpoint(finish);
      case DriverOperation.Follow(String address) -> finish.accept(follow(address));
      case DriverOperation.Detach _ -> finish.accept(canWrite() ? detach() : UNWRITABLE);
      case DriverOperation.Trust(boolean trusted) -> finish.accept(trust(trusted));
      case DriverOperation.BeginTimeline(long last) ->
          stop(_ -> after(300 * MILLISECOND, () -> finish.accept(beginTimeline(last))));
      case DriverOperation.Compare(Source source) ->
          finish.accept(find(source).map(this::compare).orElse(NO_SOURCE));
      case DriverOperation.Rewind(Source source) -> rewind(source, finish);
      case DriverOperation.Copy(Source source) -> copy(source, finish);
    }
  }

  private static boolean needsDisk(DriverOperation operation) {
    return !(operation instanceof DriverOperation.Require
        || operation instanceof DriverOperation.Detach
        || operation instanceof DriverOperation.Kill);
  }

  /** The operation is abandoned once the hang is known, and a stop then kills the server. */
  private void awaitDisk(DriverOperation operation, Consumer<Outcome> finish) {
    if (!server.isDiskHangKnown()) {
      host.schedule(100 * MILLISECOND, () -> perform(operation, finish));
    } else if (operation instanceof DriverOperation.Stop) {
      perform(new DriverOperation.Kill(), finish);
    } else {
      finish.accept(new Outcome.Failed("the disk hangs"));
    }
  }

  private boolean canWrite() {
    return !server.host().lasts(server.host().settingsUnwritableUntil);
  }

  private boolean canStore(Requirement requirement) {
    return canWrite()
        || (requirement.equals(server.directory().requirement)
            && server.directory().override.isEmpty());
  }

  private Outcome start() {
    return outcome(
        server.isRunning()
            || (!server.host().lasts(server.host().packageChangingUntil) && server.start()));
  }

  private static Outcome outcome(boolean succeeded) {
    return succeeded ? Outcome.DONE : new Outcome.Failed("the server's state does not allow it");
  }

  Outcome require(Requirement requirement) {
    server.directory().requirement = requirement;
    server.directory().override = Optional.empty();
    server.reload();
    return Outcome.DONE;
  }

  private void stop(Consumer<Outcome> finish) {
    server.shutDown();
    if (server.isRunning()) {
      host.schedule(30 * MILLISECOND, () -> stop(finish));
    } else {
      finish.accept(Outcome.DONE);
    }
  }

  private void checkpoint(Consumer<Outcome> finish) {
    boolean[] done = {false};
    server.checkpoint(() -> done[0] = true);
    long limit = database.now() + CHECKPOINT_LIMIT;
    long incarnation = server.incarnation();
    host.schedule(
        20 * MILLISECOND,
        new Runnable() {
          @Override
          public void run() {
            boolean lost = !server.isRunning() || server.incarnation() != incarnation;
            if (done[0] || lost || database.now() > limit) {
              finish.accept(outcome(done[0]));
            } else {
              host.schedule(50 * MILLISECOND, this);
            }
          }
        });
  }

  private Outcome follow(String address) {
    DataDirectory directory = server.directory();
    if (!directory.isUsable() || server.isRunningAsPrimary()) {
      return outcome(false);
    }
    if (!canStore(Requirement.BLOCKED) || !(canWrite() || address.equals(directory.upstream))) {
      return UNWRITABLE;
    }
    directory.data = Data.REPLICA;
    directory.upstream = address;
    require(Requirement.BLOCKED);
    return start();
  }

  private Outcome detach() {
    server.directory().upstream = DatabaseState.DETACHED;
    server.reload();
    return Outcome.DONE;
  }

  private Outcome trust(boolean trusted) {
    server.directory().replaced = !trusted;
    server.directory().acceptanceUnfinished &= !trusted;
    return Outcome.DONE;
  }

  private Outcome beginTimeline(long lastTimeline) {
    if (server.isRunning() || !server.directory().isUsable() || server.diskHangs()) {
      return outcome(false);
    }
    server.directory().beginTimelineAfter(lastTimeline);
    return trust(true);
  }

  private Optional<DataDirectory> find(Source source) {
    return database
        .findPrimary(server, source.address())
        .map(SimulatedServer::directory)
        .filter(it -> it.systemId.equals(source.systemId()))
        .filter(it -> it.hasPosition(source.position()));
  }

  private Outcome compare(DataDirectory source) {
    DataDirectory local = server.directory();
    if (!local.isUsable() || !local.systemId.equals(source.systemId)) {
      return new Outcome.NeedsCopy("the data is missing, damaged or foreign");
    }
    if (server.host().comparesHistories && hasForeignHistory(local, source)) {
      return new Outcome.ForeignHistory("no failover has left this log behind");
    }
    if (local.flushed.end() > Math.min(forkFrom(source), source.flushed.end())) {
      return new Outcome.Diverged();
    }
    if (local.flushed.end() < source.keptFrom) {
      return LOG_IS_GONE;
    }
    server.onFoundToFollow();
    return Outcome.DONE;
  }

  private static boolean hasForeignHistory(DataDirectory local, DataDirectory source) {
    Timeline own = local.flushed.timeline();
    Timeline theirs = source.flushed.timeline();
    Optional<Long> fork = theirs.endOf(own.number());
    return fork.isEmpty()
        || !own.forks()
            .equals(theirs.forks().stream().filter(it -> it.timeline() < own.number()).toList())
        || (local.data == Data.PRIMARY && local.flushed.end() < fork.get());
  }

  private long forkFrom(DataDirectory source) {
    return server.directory().flushed.timeline().forkFrom(source.flushed.timeline());
  }

  private void rewind(Source source, Consumer<Outcome> finish) {
    Optional<DataDirectory> found = find(source).filter(_ -> !server.isRunning());
    DataDirectory local = server.directory();
    Outcome comparison = found.map(this::compare).orElse(NO_SOURCE);
    if (!(comparison instanceof Outcome.Diverged)) {
      local.data = comparison instanceof Outcome.Done ? Data.REPLICA : local.data;
      finish.accept(comparison);
      return;
    }
    DataDirectory result = replicaOf(found.get());
    long fork = forkFrom(result);
    if (local.flushed.timeline().number() == result.flushed.timeline().number()) {
      finish.accept(new Outcome.NeedsCopy("both are on the same timeline"));
    } else if (fork < Math.max(local.keptFrom, result.keptFrom)) {
      finish.accept(LOG_IS_GONE);
    } else {
      database.ledger().onReplacing(server, result, /* rewinding= */ true);
      result.corrupt |= local.corrupt || !result.flushed.includes(local.flushed.upTo(fork));
      result.highestTimeline = Math.max(result.highestTimeline, local.highestTimeline);
      local.data = Data.DAMAGED;
      after(400 * MILLISECOND, () -> finish.accept(install(source, result)));
    }
  }

  private void copy(Source source, Consumer<Outcome> finish) {
    Optional<DataDirectory> result =
        find(source).filter(_ -> !server.isRunning()).map(SimulatedDriver::replicaOf);
    after(SECOND, () -> finish.accept(result.map(it -> install(source, it)).orElse(NO_SOURCE)));
  }

  /** The source must still answer at the end of a rewind or copy. */
  private Outcome install(Source source, DataDirectory result) {
    if (find(source).isEmpty() || server.isRunning()) {
      return NO_SOURCE;
    }
    database.ledger().onReplacing(server, result, /* rewinding= */ false);
    server.replaceDirectory(result);
    return Outcome.DONE;
  }

  private static DataDirectory replicaOf(DataDirectory source) {
    DataDirectory result = source.copy();
    result.data = Data.REPLICA;
    result.replaced = false;
    return result;
  }
}
