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
      stop the other data nodes with %2$s, and run on %3$s:
        rm -f /etc/postgresql/%4$s/conf.d/zz-heartbeat-synchronous.conf
        rm -f /etc/postgresql/%4$s/conf.d/zz-heartbeat-log.conf
        %6$s
      If it has replication slots named heartbeat_node_*, drop them, or they keep all log.
      To replicate it again afterwards, run there: %5$s\
      """;

  private final Coordinator coordinator;
  private final List<ClusterNode> nodes;

  /** Each removed database, with the advice for the time afterwards. */
  private final Map<PostgresqlName, String> removed = new LinkedHashMap<>();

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
        .forEach(it -> removed.put(it, describeNextSteps(it)));
  }

  private String describePrimary(PostgresqlName database) {
    return new ReplicatedDatabases(coordinator, nodes)
        .findRecordInForce(database)
        .map(it -> it.primary())
        .orElse("the node with the newest data");
  }

  void printWarnings() {
    removed.forEach((database, _) ->
        coordinator.print(
            "warning: this STOPS %s and ends its replication, which only %s sets up again"
                .formatted(database.resource(), database.initCommand())));
  }

  /** The line could return before those daemons have seen that it was gone. */
  void retireRecordsOfStoppedNodes() {
    for (ClusterNode node : nodes.stream().filter(it -> it.daemon.isEmpty()).toList()) {
      try {
        removed.forEach((database, _) -> node.replication.retireRecord(database.resource()));
      } catch (NodeException e) {
        coordinator.print("warning: the replication record stays on " + e.getMessage());
      }
    }
  }

  List<String> nextSteps() {
    return List.copyOf(removed.values());
  }

  private String describeNextSteps(PostgresqlName database) {
    ReplicatedDatabases databases = new ReplicatedDatabases(coordinator, nodes);
    String start =
        databases
            .findNamedCommand(database, "enable")
            .orElse(
                "echo auto > /etc/postgresql/%s/start.conf\n  systemctl daemon-reload\n  %s start"
                    .formatted(database.instance(), database.command("pg_ctlcluster")));
    return NEXT_STEPS.formatted(
        database.resource(),
        databases.serverCommand(database, "stop"),
        describePrimary(database),
        database.instance(),
        database.initCommand(),
        start);
  }
}
