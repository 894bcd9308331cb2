package heartbeat4j.sim.database;

import static heartbeat4j.sim.checks.Verifier.require;
import static heartbeat4j.sim.world.Time.SECOND;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.sim.world.Time;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Injects the faults of the database servers, data directories and copies of the record, and runs
 * {@code ha replica copy} and {@code accept-loss} at random. Each is absent from many runs.
 */
public final class DatabaseChaos {
  private final SimulatedDatabase database;
  private final Random random;
  private final Consumer<NodeName> reboot;
  private final long unit;
  private final List<DataDirectory> backups = new ArrayList<>();
  private boolean healed;

  /**
   * Creates the generator.
   *
   * @param reboot cuts the host's power at once, and boots it later
   */
  public DatabaseChaos(SimulatedDatabase database, Random random, Consumer<NodeName> reboot) {
    this.database = database;
    this.random = random;
    this.reboot = reboot;
    this.unit = database.options().timeout().toNanos();
  }

  public void begin() {
    database.setFaultShares(
        random.nextBoolean() ? 0 : random.nextDouble(0.1),
        random.nextInt(3) > 0 ? 0 : random.nextDouble(0.1));
    repeat(2, 8, "SERVER CRASH", SimulatedServer::crash);
    repeat(3, 8, "SERVER HANGS", it -> it.hangUntil(soon()));
    repeat(2, 5, "REPLICATION PORT IS BLOCKED", it -> it.blockPortUntil(soon()));
    repeat(3, 2, "CHECKPOINTER IS PAUSED", it -> it.pauseCheckpointerUntil(soon()));
    repeat(5, 6, "ALTER SYSTEM", it -> it.override(anyRequirement()));
    repeat(5, 6, "LOG IS RECYCLED", SimulatedServer::recycleLog);
    repeat(3, 6, "CLIENTS PAUSE", _ -> database.pauseClientsUntil(soon()));
    repeat(4, 6, "STATE DIRECTORY HANGS", it -> database.file(it.name()).hangUntil(soon()));
    repeat(4, 8, "OPERATOR may reinstall it", this::reinstall);
    repeat(4, 4, "OPERATOR may replace its data", this::replaceDirectory);
    repeat(4, 6, "OPERATOR runs ha replica copy", it -> copy(it.name()));
    repeat(5, 10, "OPERATOR runs ha replica accept-loss", it -> acceptLoss(database, it.name()));
    beginHostConditions();
    DatabaseRestores restores = new DatabaseRestores(database, random);
    repeat(4, 10, "OPERATOR may restore a backup", restores::restoreAtRandom);
    repeat(6, 8, "OPERATOR may remove its line and put it back", this::retireCopy);
    repeat(3, 4, "CLIENTS CHANGE synchronous_commit", _ -> database.setUnwaitedShare(anyShare()));
    repeat(6, 10, "DISK HANGS", it -> it.hangDiskUntil(soon() + random.nextLong(40 * SECOND)));
  }

  private void beginHostConditions() {
    repeat(
        4,
        6,
        "SETTINGS ARE UNWRITABLE",
        it -> {
          it.host().settingsUnwritableUntil = soon();
          it.host().unwritableIsReported = random.nextBoolean();
        });
    repeat(3, 3, "PROMOTIONS FAIL", it -> it.host().promotionFailsUntil = soon());
    repeat(4, 8, "PACKAGE IS UPGRADED", it -> it.upgradeUntil(soon()));
    repeat(5, 8, "PROGRAM IS REPLACED", it -> it.host().programReplaced = it.isRunning());
    repeat(5, 8, "SESSIONS ARE REFUSED", it -> it.host().sessionsRefusedUntil = soon());
    repeat(5, 8, "LIBRARY IS MISSING", it -> it.host().libraryMissingUntil = soon());
    repeat(4, 6, "REPLAY IS HELD UP", it -> it.holdReplayUntil(soon()));
    repeat(6, 8, "RECOVERY HANGS", it -> it.host().recoveryHangsUntil = soon());
  }

  /** In one of so many runs, the fault recurs about every so many timeouts. */
  private void repeat(int oneIn, int timeouts, String name, Consumer<SimulatedServer> fault) {
    if (random.nextInt(oneIn) == 0) {
      long mean = (long) (timeouts * unit * (0.3 + random.nextDouble()));
      database
          .surroundings()
          .scheduler()
          .repeatRandomly(
              random,
              mean,
              () -> !healed,
              () -> {
                SimulatedServer server = anyServer();
                if (database.surroundings().isAwake(server.name())) {
                  database.trace(server.name(), name);
                  fault.accept(server);
                }
              });
    }
  }

  /** The named nodes are the most interesting victims. */
  private SimulatedServer anyServer() {
    ReplicationRecord record = database.record();
    return switch (random.nextInt(4)) {
      case 0 -> database.server(record.primary());
      case 1 -> database.server(record.replica().orElse(record.primary()));
      default -> any(List.copyOf(database.servers()));
    };
  }

  private long soon() {
    long end = database.now() + random.nextLong(4 * unit);
    database.trace("world", "until " + Time.text(end));
    return end;
  }

  private double anyShare() {
    return any(List.of(0.0, 0.1, 0.9, 1.0));
  }

  private Requirement anyRequirement() {
    return switch (random.nextInt(4)) {
      case 0 -> new Requirement.Foreign("FIRST 1 (backup)");
      case 1 -> new Requirement.Replica(any(List.copyOf(database.servers())).name());
      default -> Requirement.NOBODY;
    };
  }

  /** The member loses its copy of the record. The assumption: a majority of the copies is left. */
  private void reinstall(SimulatedServer server) {
    if (database.survivesLossOfCopy(server.name())) {
      database.trace(server.name(), "STATE DIRECTORY IS WIPED");
      reboot.accept(server.name());
      database.file(server.name()).wipe();
    }
  }

  /** The member retires its copy of the record, under the same assumption. */
  private void retireCopy(SimulatedServer server) {
    if (database.survivesLossOfCopy(server.name())) {
      reboot.accept(server.name());
      database.file(server.name()).retire();
    }
  }

  /**
   * Takes a backup, or replaces the directory by an empty or foreign one or by a backup. The
   * assumption: no request or operation is under way, and a backup is of the present lineage.
   */
  private void replaceDirectory(SimulatedServer server) {
    DataDirectory present = server.directory();
    backups.removeIf(it -> !database.ledger().belongsToLineage(it));
    if (backups.isEmpty() || random.nextBoolean()) {
      if (present.isUsable() && present.substitutedAt.isEmpty()) {
        backups.add(present.copy());
      }
      return;
    }
    if (random.nextBoolean()
        || database.member(server.name()).filter(it -> !it.isIdle()).isPresent()) {
      reboot.accept(server.name());
    }
    substitute(
        database,
        server,
        switch (random.nextInt(4)) {
          case 0 -> DataDirectory.empty();
          case 1 -> foreignDirectory();
          default -> copyOf(any(backups));
        });
  }

  /** The driver recognises a copy of the files, unless the server has not been started since. */
  private DataDirectory copyOf(DataDirectory backup) {
    DataDirectory copy = backup.copy();
    copy.replaced |= random.nextBoolean();
    return copy;
  }

  static DataDirectory foreignDirectory() {
    return new DataDirectory(Data.PRIMARY, "9009", new WalRecord().append(1_000_000_000));
  }

  static void substitute(SimulatedDatabase database, SimulatedServer server, DataDirectory other) {
    database.trace(server.name(), "DATA IS REPLACED by " + other);
    other.substitutedAt = Optional.of(database.record().position());
    server.replaceDirectory(other);
  }

  private void copy(NodeName node) {
    database
        .member(node)
        .ifPresent(it -> it.submit(new ReplicationRequest.Copy(), random.nextLong(20 * SECOND)));
  }

  /** The operator confirms the version that the node shows. */
  static void acceptLoss(SimulatedDatabase database, NodeName node) {
    database
        .member(node)
        .ifPresent(member -> {
          long lineage = database.record().lineage().number();
          long version = member.view().record().map(ReplicationRecord::version).orElse(0L);
          member.submit(
              new ReplicationRequest.AcceptLoss(version),
              10 * SECOND,
              reply ->
                  require(
                      reply.result() != ReplicationRequest.Result.SUCCEEDED
                          || database.record().lineage().number() != lineage,
                      "accept-loss on %s succeeds without a new lineage",
                      node));
        });
  }

  public void heal() {
    healed = true;
    database.setFaultShares(0, 0);
    database.pauseClientsUntil(0);
    database.setUnwaitedShare(0);
    for (SimulatedServer server : database.servers()) {
      server.heal();
      database.file(server.name()).hangUntil(0);
    }
  }

  private <T> T any(List<T> choice) {
    return choice.get(random.nextInt(choice.size()));
  }
}
