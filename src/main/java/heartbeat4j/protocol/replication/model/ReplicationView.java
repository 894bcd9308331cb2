package heartbeat4j.protocol.replication.model;

import heartbeat4j.protocol.model.NodeName;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What one member knows about a database, for the status.
 *
 * @param record the newest that it knows; absent if it has none
 * @param confirmed it has seen a majority agree on that record; otherwise it is only its own copy
 * @param reports the recent ones, its own included
 * @param incomplete the reporting members whose copy has, for some seconds, been missing, older, or
 *     not among the voters. While the voters are changing or include a removed member, that is
 *     every reporting member.
 * @param currentReplica it is not in standby, and its server is a replica that keeps up
 */
public record ReplicationView(
    ReplicationSettings settings,
    Optional<ReplicationRecord> record,
    boolean confirmed,
    SortedMap<NodeName, ReplicationMessage.Report> reports,
    SortedSet<NodeName> incomplete,
    boolean currentReplica) {
  public ReplicationView {
    reports = Collections.unmodifiableSortedMap(new TreeMap<>(reports));
    incomplete = Collections.unmodifiableSortedSet(new TreeSet<>(incomplete));
  }

  /** What that node has last reported; nothing if it does not report. */
  public ServerReadiness readinessOf(NodeName node) {
    return reports.containsKey(node) ? reports.get(node).readiness() : ServerReadiness.NONE;
  }

  /** Whether another node is the primary, and has slots. Release 4.5.0 only has a note for them. */
  public boolean otherPrimaryHasSlots() {
    return record
        .map(ReplicationRecord::primary)
        .filter(it -> !it.equals(settings.self()))
        .map(this::readinessOf)
        .filter(
            it -> !it.slots().readers().isEmpty() || it.has(UnmetCondition.Kind.SLOT_ON_PRIMARY))
        .isPresent();
  }

  /**
   * The addresses of the other servers with the present data: the primary, and those that stream
   * and may become primary.
   */
  public Map<NodeName, String> otherServers() {
    Map<NodeName, String> servers = new TreeMap<>();
    reports.forEach((node, report) -> {
      boolean current =
          report.condition().isPrimary()
              ? record.filter(it -> it.primary().equals(node)).isPresent()
              : report.condition() == ServerCondition.STREAMING && !settings.isReadOnly(node);
      if (current && !node.equals(settings.self()) && !report.address().isEmpty()) {
        servers.put(node, report.address());
      }
    });
    return servers;
  }
}
