package heartbeat4j.config.model;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.replication.model.ReplicationSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A database of haresources with its {@code replication} options; see {@link ReplicationSettings}.
 *
 * @param dataNodes in ha.cf order
 * @param networkInterface the replicas connect to the primary's own address on it
 * @param prefersIpv6 the first link on that interface uses IPv6
 */
public record ReplicatedDatabase(
    DatabaseResource resource,
    GroupName group,
    List<NodeName> dataNodes,
    List<NodeName> readOnlyNodes,
    boolean alone,
    Duration timeout,
    boolean rewind,
    String networkInterface,
    boolean prefersIpv6) {
  /** The shortest stall after which a database has failed. */
  private static final Duration STALL_MIN = Duration.ofSeconds(30);

  public ReplicatedDatabase {
    dataNodes = List.copyOf(dataNodes);
    readOnlyNodes = List.copyOf(readOnlyNodes);
  }

  /** A stall that is shorter than this is no failure of any database. */
  public static Duration toleratedStall(Configuration configuration) {
    return Durations.longer(STALL_MIN, configuration.timing().deadtime());
  }

  public Optional<Monitor> monitor(Configuration configuration) {
    return Monitor.ruleFor(
        group, Resource.parse(resource.name()), configuration.health().monitors());
  }

  /** A primary that has not responded for this long has failed. */
  public Duration stallTime(Configuration configuration) {
    Duration monitored =
        monitor(configuration)
            .map(it -> Durations.multiply(it.timeout(), it.fall()))
            .orElse(Duration.ZERO);
    return Durations.longer(toleratedStall(configuration), monitored);
  }

  public ReplicationSettings settings(Configuration configuration, boolean suspended) {
    return new ReplicationSettings(
        resource.name(),
        configuration.self(),
        configuration.nodes(),
        dataNodes,
        readOnlyNodes,
        alone,
        timeout,
        stallTime(configuration),
        rewind,
        suspended);
  }
}
