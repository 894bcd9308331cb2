package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.MILLISECOND;
import static heartbeat4j.sim.world.Time.SECOND;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.sim.database.RulesCluster.Host;
import java.util.List;
import java.util.Optional;

/**
 * Stands in for the core in a {@link RulesCluster}. It starts the database on one eligible node
 * unless it finds it running there, and stops it on the others. It waits for no stop of a node that
 * has failed, so it keeps the database in service but does not prevent two primaries.
 */
final class SimpleOwnership {
  private static final long INTERVAL = 500 * MILLISECOND;
  private static final long REQUEST_LIMIT = 8 * SECOND;

  private final RulesCluster cluster;
  private final SimulatedDatabase database;
  private Optional<Host> owner = Optional.empty();
  private boolean moving;

  SimpleOwnership(RulesCluster cluster) {
    this.cluster = cluster;
    this.database = cluster.database();
  }

  void begin() {
    if (!moving) {
      place();
    }
    database.schedule(INTERVAL, this::begin);
  }

  private void place() {
    List<Host> eligible = cluster.hosts().stream().filter(SimpleOwnership::mayOwn).toList();
    if (owner.filter(eligible::contains).isEmpty()) {
      owner =
          eligible.stream()
              .filter(this::runsPrimary)
              .findFirst()
              .or(() -> eligible.stream().skip(database.random().nextInt(2)).findFirst());
    }
    for (Host host : cluster.hosts()) {
      boolean wanted = owner.equals(Optional.of(host));
      if (wanted != runsPrimary(host)) {
        host.member()
            .filter(it -> !it.hasOpenRequest())
            .ifPresent(it ->
                it.submit(
                    wanted ? new ReplicationRequest.Start() : new ReplicationRequest.Stop(),
                    REQUEST_LIMIT));
      }
    }
  }

  private static boolean mayOwn(Host host) {
    return host.isEligible() && host.layout().dataNodes().contains(host.name);
  }

  private boolean runsPrimary(Host host) {
    return database.server(host.name).isRunningAsPrimary();
  }

  /** Starts the node without waiting for the present owner, as after a false verdict of death. */
  void failOverTo(NodeName node) {
    owner = Optional.of(cluster.host(node));
  }

  /** Stops the owner, and then starts the node. */
  void switchOverTo(NodeName node) {
    moving = true;
    owner
        .flatMap(Host::member)
        .orElseThrow()
        .submit(
            new ReplicationRequest.Stop(),
            REQUEST_LIMIT,
            _ -> {
              moving = false;
              failOverTo(node);
              place();
            });
  }
}
