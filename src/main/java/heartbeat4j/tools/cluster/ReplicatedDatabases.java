package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeReplication.Line;
import heartbeat4j.tools.agent.NodeReplication.Stored;
import heartbeat4j.tools.remote.NodeException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Protects the replicated databases during a change of the members.
 *
 * @param nodes the members that stay
 */
public record ReplicatedDatabases(Coordinator coordinator, List<ClusterNode> nodes) {
  /** The wait for the record ends after a minute, with a warning. */
  private static final int POLLS_MAX = 120;

  /** The databases in the haresources among these files. */
  public static List<PostgresqlName> namedIn(Map<String, NodeFile> files) {
    String text = files.getOrDefault(ConfigFiles.HARESOURCES, NodeFile.MISSING).text();
    return UnrelatedEdits.groupLines(text).stream()
        .flatMap(it -> ConfigText.splitWords(it).stream())
        .flatMap(it -> PostgresqlName.ofResource(it).stream())
        .toList();
  }

  private List<PostgresqlName> databases() {
    return nodes.stream().flatMap(it -> namedIn(it.present).stream()).distinct().toList();
  }

  /**
   * The reports of an incomplete record, unless a daemon already has the future members: that
   * change must be finished before the record can be complete.
   */
  List<String> findRisks(List<String> futureMembers) {
    if (nodes.stream().anyMatch(it -> it.runsWith(futureMembers))) {
      return List.of();
    }
    return nodes.stream()
        .flatMap(it -> it.daemon.stream())
        .flatMap(it -> it.databases().stream())
        .map(DaemonView.Database::recordProblems)
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  /** No option overrides this, because {@code accept-loss} is the way to give up commits. */
  void requireCommitsElsewhere(String departing) {
    for (PostgresqlName database : databases()) {
      Optional<Stored> newest =
          nodes.stream()
              .flatMap(it -> it.replication.readRecord(database.resource()).stream())
              .max(Comparator.comparingLong(Stored::version));
      if (newest
          .filter(it -> it.primary().equals(departing) && it.replica().isEmpty())
          .isPresent()) {
        throw NodeException.refusal(
            ("only %1$s has the newest commits of %2$s; wait until ha replica shows a synchronous"
                    + " replica; if %1$s is lost, run ha replica accept-loss %2$s on another data"
                    + " node")
                .formatted(departing, database.resource()));
      }
    }
  }

  /** The newest record of the nodes, if their copies are a majority of its voters. */
  public Optional<Stored> findRecordInForce(PostgresqlName database) {
    List<Stored> copies =
        nodes.stream()
            .flatMap(it -> it.replication.readRecord(database.resource()).stream())
            .toList();
    return copies.stream()
        .max(Comparator.comparingLong(Stored::version))
        .filter(it -> 2 * copies.size() > it.voters().size());
  }

  /** Waits until the voters of each record are the present members. All daemons must run. */
  void awaitRecords() {
    for (PostgresqlName database : databases()) {
      coordinator.print("Waiting until all members have the record of " + database.resource());
      for (int polls = 0; !isComplete(database); polls++) {
        if (polls == POLLS_MAX) {
          coordinator.print(
              "warning: the record is still incomplete; its primary completes it as soon as it"
                  + " runs, and ha replica shows that");
          break;
        }
        coordinator.pause();
      }
    }
  }

  private boolean isComplete(PostgresqlName database) {
    return nodes.stream()
        .allMatch(node ->
            node.replication
                .readRecord(database.resource())
                .filter(it -> it.votes() && node.members().containsAll(it.voters()))
                .isPresent());
  }

  void printNextStepFor(ClusterNode newcomer) {
    for (PostgresqlName database : databases()) {
      if (newcomer.replication.layout().lines().stream()
          .filter(it -> it.resources().contains(database.resource()))
          .map(Line::owners)
          .anyMatch(it -> it.contains(newcomer.name))) {
        coordinator.print(
            "\nTo make %s a replica, run: %s".formatted(newcomer.name, database.initCommand()));
      }
    }
  }

  /** The daemon leaves a replica running when it stops. */
  void printRemainsOn(String departed) {
    for (PostgresqlName database : databases()) {
      coordinator.print(
          "%s: keeps any data of %s; if a replica runs there, stop it with: %s"
              .formatted(departed, database.resource(), serverCommand(database, "stop")));
    }
  }

  /** The operator's command on the data nodes; the other members do not know the layout. */
  String serverCommand(PostgresqlName database, String action) {
    return findNamedCommand(database, action)
        .orElse(database.command("pg_ctlcluster") + " " + action);
  }

  Optional<String> findNamedCommand(PostgresqlName database, String action) {
    return nodes.stream().flatMap(it -> it.findNamedCommand(database, action).stream()).findFirst();
  }
}
