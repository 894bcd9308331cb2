package heartbeat4j.protocol.replication.model;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.NodeName;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The value that a majority of the members stores for one database. Every acknowledged commit is on
 * each node that it names, and only such a node becomes primary.
 *
 * @param version rises with every change of the roles or the lineage, and before a node replaces
 *     its data
 * @param address where the replicas reach the primary, as HOST:PORT; empty if it is unknown
 * @param replica the synchronous replica
 * @param position every named node has the log up to here; data that ends earlier is outdated
 * @param changedAt when the roles last changed, in Unix seconds; only displayed
 */
public record ReplicationRecord(
    long version,
    NodeName primary,
    String address,
    Optional<NodeName> replica,
    Lineage lineage,
    LogPosition position,
    Voters voters,
    long changedAt) {
  public ReplicationRecord {
    check(!replica.equals(Optional.of(primary)), "%s is its own replica", primary);
  }

  /**
   * The history of the database since it was set up, or since a loss was last accepted. Timeline
   * numbers are unique only within one lineage.
   *
   * @param number the version of the record that began it
   * @param systemId the database's own identifier, which all its copies share
   * @param nodes those whose data belongs to it; any other node needs a full copy
   */
  public record Lineage(long number, String systemId, SortedSet<NodeName> nodes) {
    public Lineage {
      nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
    }

    public static Lineage of(long number, String systemId, Collection<NodeName> nodes) {
      return new Lineage(number, systemId, new TreeSet<>(nodes));
    }

    public Lineage with(NodeName node) {
      SortedSet<NodeName> more = new TreeSet<>(nodes);
      more.add(node);
      return new Lineage(number, systemId, more);
    }
  }

  public boolean names(NodeName node) {
    return primary.equals(node) || replica.equals(Optional.of(node));
  }

  /** The next version, with that primary and no replica. */
  public ReplicationRecord withPrimary(NodeName node, String nodeAddress, long wallSeconds) {
    return new ReplicationRecord(
        version + 1, node, nodeAddress, Optional.empty(), lineage, position, voters, wallSeconds);
  }

  /** The next version, with that replica. */
  public ReplicationRecord withReplica(Optional<NodeName> node, long wallSeconds) {
    return new ReplicationRecord(
        version + 1, primary, address, node, lineage, position, voters, wallSeconds);
  }

  /** The next version, with that lineage. */
  public ReplicationRecord withLineage(Lineage changed) {
    return new ReplicationRecord(
        version + 1, primary, address, replica, changed, position, voters, changedAt);
  }

  public ReplicationRecord withNextVersion() {
    return withLineage(lineage);
  }

  public ReplicationRecord withAddress(String changed) {
    return new ReplicationRecord(
        version, primary, changed, replica, lineage, position, voters, changedAt);
  }

  public ReplicationRecord withPosition(LogPosition changed) {
    return new ReplicationRecord(
        version, primary, address, replica, lineage, changed, voters, changedAt);
  }

  public ReplicationRecord withVoters(Voters changed) {
    return new ReplicationRecord(
        version, primary, address, replica, lineage, position, changed, changedAt);
  }
}
