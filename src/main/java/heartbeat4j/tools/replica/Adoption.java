package heartbeat4j.tools.replica;

import heartbeat4j.linux.database.setup.ReplicaLog;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.tools.cluster.Coordinator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Chooses the existing replicas that keep their data, and takes them over from a former manager.
 *
 * @param adopted the other data nodes whose log leads to the primary's
 */
record Adoption(DataNode primary, List<DataNode> adopted) {
  /** A replica connects again only after it has replayed its backlog. More than this is refused. */
  private static final long BACKLOG_BYTES_MAX = 256 << 20;

  /**
   * Adds a finding to the check for each replica that needs a copy without the operator's consent.
   *
   * @param consent the command that gives it; empty if this command does
   */
  static Adoption choose(
      Coordinator coordinator,
      DataNode primary,
      List<DataNode> replicas,
      Optional<String> consent,
      DataNodeCheck check) {
    List<DataNode> adopted = new ArrayList<>();
    for (DataNode node : replicas) {
      if (!node.hasDatabaseOf(primary) && node.facts().data() != Data.REPLICA) {
        continue;
      }
      Optional<ReplicaLog> log = node.node().postgresql.readLog(node.database().resource());
      Optional<String> reason = findReasonToCopy(primary, node, log);
      // The cluster has made such a replica itself, and it protects nothing now.
      boolean retired = node.facts().prepared() && log.filter(ReplicaLog::streaming).isEmpty();
      if (reason.isEmpty() && log.orElseThrow().backlogBytes() > BACKLOG_BYTES_MAX) {
        String size = DatabaseStatus.formatBytes(log.get().backlogBytes());
        check.add(
            node, "it has yet to replay " + size + " of log; try again when it has caught up");
      } else if (reason.isEmpty()) {
        adopted.add(node);
      } else if (consent.isEmpty() || retired) {
        coordinator.print(node.name() + ": it needs a copy, because " + reason.get());
      } else {
        check.add(
            node,
            ("it cannot be adopted, because %s\nif %s has the right data, copy that, which keeps"
                    + " the data of %s under another name: %s")
                .formatted(reason.get(), primary.name(), node.name(), consent.get()));
      }
    }
    return new Adoption(primary, adopted);
  }

  private static Optional<String> findReasonToCopy(
      DataNode primary, DataNode node, Optional<ReplicaLog> log) {
    if (!node.hasDatabaseOf(primary)) {
      return Optional.of("it is a replica of a database with another system identifier");
    }
    if (node.facts().running() && node.facts().data() == Data.PRIMARY) {
      return Optional.of("its server runs as a primary too");
    }
    return log.isEmpty()
        ? Optional.of("its data is damaged, or a backup that is being restored")
        : primary.node().postgresql.findReasonToCopy(primary.database().resource(), log.get());
  }

  /** Includes the copies, which come before the slots are dropped. */
  void printSteps(ReplicaSteps steps) {
    String step = "keep its data, restart PostgreSQL if necessary, and stream from ";
    adopted.forEach(it -> steps.printStep(it.name(), step + primary.name()));
    steps.printCopies();
    for (DataNode node : steps.all()) {
      String slots = String.join(", ", findSlots(node, steps));
      if (!slots.isEmpty()) {
        steps.printStep(node.name(), "drop the replicas' former slots: " + slots);
      }
    }
  }

  /** The primary must have the replication role. One replica changes at a time. */
  void followPrimary(Coordinator coordinator) {
    String database = primary.database().resource();
    for (DataNode node : adopted) {
      node.node().postgresql.adopt(database, primary.node().postgresql.source(database));
      coordinator.print(node.name() + ": adopted the replica");
    }
  }

  /**
   * Nothing reads them once all replicas follow. The primary comes first, because each node forgets
   * the slot that it has used.
   */
  void dropSlots(ReplicaSteps steps) {
    for (DataNode node : steps.all()) {
      List<String> slots = findSlots(node, steps);
      if (!slots.isEmpty() || node.server().former().usedSlot().isPresent()) {
        List<String> dropped = node.node().postgresql.dropSlots(node.database().resource(), slots);
        dropped.forEach(it -> steps.coordinator().print(node.name() + ": dropped the slot " + it));
      }
    }
  }

  /** Patroni also keeps a slot for each member on the other nodes, which is named after it. */
  private List<String> findSlots(DataNode node, ReplicaSteps steps) {
    Set<String> slots = new TreeSet<>();
    for (DataNode user : steps.all()) {
      user.server().former().usedSlot().ifPresent(slots::add);
      String named = user.name().replaceAll("[-.]", "_");
      if (!adopted.isEmpty() && !node.server().former().slots().getOrDefault(named, true)) {
        slots.add(named);
      }
    }
    slots.retainAll(node.server().former().slots().keySet());
    return List.copyOf(slots);
  }
}
