package heartbeat4j.sim.database;

import heartbeat4j.protocol.replication.model.CatalogFault;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * What administrators do to the host of one {@link SimulatedServer}, and what the driver's checks
 * report about it. Each condition lasts until the given time, unless a restart ends it.
 */
final class HostConditions {
  private final SimulatedDatabase database;

  /** The managed files cannot be written. The checks may not have noticed that yet. */
  long settingsUnwritableUntil;

  boolean unwritableIsReported;

  /** The server exits instead of being promoted, which no check foresees. */
  long promotionFailsUntil;

  long packageChangingUntil;

  /** The server refuses the driver's sessions, and serves its clients. */
  long sessionsRefusedUntil;

  /** A database does not open on this host. */
  long libraryMissingUntil;

  /** A query holds up the replay, until it ends or the server is told to end it. */
  long replayHeldUntil;

  /** The replica stays connected, but receives nothing. */
  long receiverHeldUntil;

  /** A recovery that begins before this time makes no progress. */
  long recoveryHangsUntil;

  /** Each start takes this long, and makes progress all the time. */
  long recoveryNanos;

  /** An inspection of the stopped server takes this long, because it reads the log. */
  long logReadNanos;

  /** The checks before a planned move take this long. */
  long checkNanos;

  /** Cleared when the server ends. */
  boolean programReplaced;

  /** A test can turn off the driver's search for a foreign history, to test another rule alone. */
  boolean comparesHistories = true;

  HostConditions(SimulatedDatabase database) {
    this.database = database;
  }

  boolean lasts(long until) {
    return database.now() < until;
  }

  ServerReadiness report(boolean running, boolean replayStalled) {
    List<UnmetCondition> unmet = new ArrayList<>();
    BiConsumer<UnmetCondition.Kind, Boolean> add =
        (kind, applies) -> {
          if (applies) {
            unmet.add(new UnmetCondition(kind, "of a simulated fault", "repair it"));
          }
        };
    add.accept(
        UnmetCondition.Kind.SETTINGS_NOT_APPLICABLE,
        lasts(settingsUnwritableUntil) && unwritableIsReported);
    add.accept(
        running ? UnmetCondition.Kind.RESTART_WOULD_FAIL : UnmetCondition.Kind.PACKAGE_CHANGING,
        lasts(packageChangingUntil));
    add.accept(UnmetCondition.Kind.NO_SESSION, running && lasts(sessionsRefusedUntil));
    add.accept(UnmetCondition.Kind.DATABASE_UNUSABLE, running && lasts(libraryMissingUntil));
    add.accept(UnmetCondition.Kind.PROGRAM_REPLACED, running && programReplaced);
    add.accept(UnmetCondition.Kind.REPLAY_STALLED, replayStalled);
    return new ServerReadiness(
        unmet,
        new TreeMap<>(Map.of(ServerReadiness.Aspect.PASSWORD, 1L)),
        running && lasts(libraryMissingUntil) ? List.of(new CatalogFault(1, 1)) : List.of(),
        new TreeMap<>());
  }

  void onServerEnded() {
    programReplaced = false;
    replayHeldUntil = 0;
  }

  void heal() {
    settingsUnwritableUntil = 0;
    promotionFailsUntil = 0;
    packageChangingUntil = 0;
    sessionsRefusedUntil = 0;
    libraryMissingUntil = 0;
    recoveryHangsUntil = 0;
    recoveryNanos = 0;
    onServerEnded();
  }
}
