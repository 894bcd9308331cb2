package heartbeat4j.sim.database;

import static heartbeat4j.sim.checks.Verifier.require;
import static heartbeat4j.sim.world.Time.SECOND;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.sim.world.Time;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Makes the two repairs that the cluster leaves to an operator, once the faults have healed. It
 * copies the data to a node that asks for that, which must really need it. It accepts a loss only
 * if the named nodes have lost their data or their place in ha.cf, or the record its majority.
 */
public final class DatabaseOperator {
  private static final long INTERVAL = 3 * SECOND;

  /** A node may ask for a copy for so long on outdated evidence. */
  private static final long DOUBT_MAX = 45 * SECOND;

  private final SimulatedDatabase database;
  private final Supplier<List<NodeName>> members;
  private final Supplier<List<NodeName>> dataNodes;
  private final Map<NodeName, Long> needlessSince = new TreeMap<>();

  public DatabaseOperator(
      SimulatedDatabase database,
      Supplier<List<NodeName>> members,
      Supplier<List<NodeName>> dataNodes) {
    this.members = members;
    this.database = database;
    this.dataNodes = dataNodes;
  }

  /** Repairs from now on. */
  public void begin() {
    List<NodeName> nodes = dataNodes.get();
    SimulatedServer primary = database.server(database.record().primary());
    if (!database.isMajority(members.get())) {
      acceptLoss(nodes);
    } else if (primary.acceptsWrites() && nodes.contains(primary.name())) {
      nodes.forEach(it -> copyIfAsked(it, primary.directory()));
    } else if (nodes.stream().noneMatch(database::mayBePrimary)) {
      acceptLoss(nodes);
    }
    database.schedule(INTERVAL, this::begin);
  }

  /** Amid the faults, each node that asks for a copy gets one. */
  void copyRegularly() {
    database.members().stream()
        .filter(DatabaseOperator::asksForCopy)
        .forEach(it -> it.submit(new ReplicationRequest.Copy(), INTERVAL));
    if (!database.surroundings().isCalm()) {
      database.schedule(INTERVAL, this::copyRegularly);
    }
  }

  private void copyIfAsked(NodeName node, DataDirectory source) {
    Optional<SimulatedMember> asking = database.member(node).filter(DatabaseOperator::asksForCopy);
    if (asking.isEmpty() || needsCopy(node, source)) {
      needlessSince.remove(node);
      asking.ifPresent(it -> it.submit(new ReplicationRequest.Copy(), INTERVAL));
      return;
    }
    require(
        database.now() < needlessSince.computeIfAbsent(node, _ -> database.now()) + DOUBT_MAX,
        "%s asks for a copy at %s s, although its %s could follow %s",
        node,
        Time.text(database.now()),
        database.server(node).directory(),
        source);
  }

  private static boolean asksForCopy(SimulatedMember member) {
    ReplicationMessage.Report own = member.view().reports().get(member.name());
    return own != null && own.condition() == ServerCondition.NEEDS_COPY;
  }

  private boolean needsCopy(NodeName node, DataDirectory source) {
    DataDirectory local = database.server(node).directory();
    if (!local.isUsable()
        || local.substitutedAt.isPresent()
        || !database.ledger().belongsToLineage(local)
        || !database.record().lineage().nodes().contains(node)) {
      return true;
    }
    long shared = local.flushed.lastSharedWith(source.flushed).map(WalRecord::end).orElse(0L);
    boolean diverged = shared < local.flushed.end();
    return shared < source.keptFrom
        || (diverged && database.file(node).isRetired())
        || (diverged && (shared < local.keptFrom || !database.options().rewind()));
  }

  /** If no node has any data left, the operator restores a backup. */
  private void acceptLoss(List<NodeName> nodes) {
    SimulatedServer best =
        nodes.stream()
            .map(database::server)
            .max(
                Comparator.comparing((SimulatedServer it) -> hasOwnData(it))
                    .thenComparing(SimulatedServer::isRunningAsPrimary)
                    .thenComparing(it -> database.ledger().belongsToLineage(it.directory()))
                    .thenComparing(it -> it.directory().flushed.position()))
            .orElseThrow();
    if (database.member(best.name()).filter(SimulatedMember::isIdle).isEmpty()) {
      return;
    }
    if (!hasOwnData(best)) {
      String systemId = database.record().lineage().systemId();
      WalRecord log = database.ledger().newestCommit().upTo(0);
      DatabaseChaos.substitute(database, best, new DataDirectory(Data.PRIMARY, systemId, log));
    }
    DatabaseChaos.acceptLoss(database, best.name());
  }

  private boolean hasOwnData(SimulatedServer server) {
    return server.directory().isUsable()
        && server.directory().systemId.equals(database.record().lineage().systemId());
  }
}
