package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import heartbeat4j.tools.remote.NodeException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Accompanies a change that removes replicated databases from haresources. */
final class DatabaseRemoval {
  private static final String NEXT_STEPS =
      """
      %1$s is no longer replicated, and nothing starts its server. To run it without the cluster,
      stop the other data nodes with %2$s stop, and run on %3$s:
        rm -f /etc/postgresql/%4$s/conf.d/zz-heartbeat-synchronous.conf
        rm -f /etc/postgresql/%4$s/conf.d/zz-heartbeat-log.conf
        echo auto > /etc/postgresql/%4$s/start.conf
        systemctl daemon-reload
        %2$s start
      To replicate it again afterwards, run there: %5$s\
      """;

  private final Coordinator coordinator;
  private final List<ClusterNode> nodes;

  /** Each removed database, with the node that has its newest commits. */
  private final Map<PostgresqlName, String> primaries = new LinkedHashMap<>();

  /** Create it before the rollout, while the nodes have the former files and the records. */
  DatabaseRemoval(Coordinator coordinator, List<ClusterNode> nodes) {
    this.coordinator = coordinator;
    this.nodes = nodes;
    List<PostgresqlName> kept =
        nodes.stream()
            .map(it -> it.wanted.containsKey(ConfigFiles.HARESOURCES) ? it.wanted : it.present)
            .flatMap(it -> ReplicatedDatabases.namedIn(it).stream())
            .toList();
    nodes.stream()
        .flatMap(it -> Stream.of(it.present, it.loaded))
        .flatMap(it -> ReplicatedDatabases.namedIn(it).stream())
        .distinct()
        .filter(it -> !kept.contains(it))
        .forEach(it -> primaries.put(it, describePrimary(it)));
  }

  private String describePrimary(PostgresqlName database) {
    return new ReplicatedDatabases(coordinator, nodes)
        .findRecordInForce(database)
        .map(it -> it.primary())
        .orElse("the node with the newest data");
  }

  void printWarnings() {
    primaries.forEach((database, _) ->
        coordinator.print(
            "warning: this STOPS %s and ends its replication, which only %s sets up again"
                .formatted(database.resource(), database.initCommand())));
  }

  /** The line could return before those daemons have seen that it was gone. */
  void retireRecordsOfStoppedNodes() {
    for (ClusterNode node : nodes.stream().filter(it -> it.daemon.isEmpty()).toList()) {
      try {
        primaries.forEach((database, _) -> node.replication.retireRecord(database.resource()));
      } catch (NodeException e) {
        coordinator.print("warning: the replication record stays on " + e.getMessage());
      }
    }
  }

  List<String> nextSteps() {
    return primaries.entrySet().stream()
        .map(it -> describeNextSteps(it.getKey(), it.getValue()))
        .toList();
  }

  private static String describeNextSteps(PostgresqlName database, String primary) {
    return NEXT_STEPS.formatted(
        database.resource(),
        database.command("pg_ctlcluster"),
        primary,
        database.instance(),
        database.initCommand());
  }
}
