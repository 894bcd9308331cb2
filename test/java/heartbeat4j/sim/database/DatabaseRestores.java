package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.SECOND;

import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import java.util.Random;

/**
 * An operator restores a backup of the primary on any node, whatever the cluster is doing, and may
 * forget each later step. The assumption: no request or operation is under way on that node.
 */
final class DatabaseRestores {
  /** What the driver can see of the restore. */
  enum Tool {
    /** It omits the token that identifies the directory, as pg_basebackup and pgBackRest do. */
    OMITS_TOKEN,
    /** Only the positions in the log reveal the restore. */
    KEEPS_TOKEN
  }

  private final SimulatedDatabase database;
  private final Random random;

  DatabaseRestores(SimulatedDatabase database, Random random) {
    this.database = database;
    this.random = random;
  }

  void restoreAtRandom(SimulatedServer server) {
    DataDirectory source = database.server(database.record().primary()).directory();
    if (!database.hasAllCommits(database.record().primary())
        || database.member(server.name()).filter(it -> !it.isIdle()).isPresent()) {
      return;
    }
    long target = random.nextLong(source.flushed.end() + 1);
    Tool tool = random.nextBoolean() ? Tool.OMITS_TOKEN : Tool.KEEPS_TOKEN;
    DataDirectory restored = restore(database, server, source.flushed.upTo(target), tool);
    // The archive shows the cluster's timelines only if every history file has reached it.
    long lastTimeline = random.nextBoolean() ? source.highestTimeline : 0;
    boolean accepts = random.nextBoolean();
    database.schedule(
        random.nextLong(6 * SECOND),
        () -> {
          recover(restored, lastTimeline);
          if (accepts && server.directory().equals(restored)) {
            DatabaseChaos.acceptLoss(database, server.name());
          }
        });
  }

  /** Puts a backup in place whose recovery will end with that record. */
  static DataDirectory restore(
      SimulatedDatabase database, SimulatedServer server, WalRecord target, Tool tool) {
    DataDirectory primary = database.server(database.record().primary()).directory();
    DataDirectory restored = new DataDirectory(Data.RESTORING, primary.systemId, target);
    restored.highestTimeline = target.timeline().number();
    restored.acceptedLosses = primary.acceptedLosses;
    restored.replaced = tool == Tool.OMITS_TOKEN;
    DatabaseChaos.substitute(database, server, restored);
    return restored;
  }

  /** The operator runs the recovery, and stops the server afterwards. */
  static void recover(DataDirectory restored, long lastTimeline) {
    restored.beginTimelineAfter(lastTimeline);
    restored.recoveredByOperator = true;
  }
}
