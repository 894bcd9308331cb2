package heartbeat4j.tools.replica;

import heartbeat4j.linux.database.setup.PostgresqlSetup;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.List;

/** Collects what prevents the replication of a database on its nodes, with the remedies. */
final class DataNodeCheck {
  private final PostgresqlName database;
  private final List<String> errors = new ArrayList<>();

  DataNodeCheck(PostgresqlName database) {
    this.database = database;
  }

  /** Call this first: the other checks need a cluster and an address on each node. */
  void checkInstallation(DataNode node) {
    PostgresqlSetup.Facts facts = node.facts();
    if (!facts.installed()) {
      add(
          node,
          ("PostgreSQL %1$d is not installed in /usr/lib/postgresql, and all nodes need the same"
                  + " major version. If it is elsewhere, add --bindir and --data; for Debian's"
                  + " packages, run there: apt install postgresql-%1$d")
              .formatted(database.version()));
    } else if (!facts.configured()) {
      add(
          node,
          ("it has no PostgreSQL cluster %s in /etc/postgresql. If Debian's commands have not"
                  + " created it, add --bindir and --data; otherwise check the name with"
                  + " pg_lsclusters, or run there: %s")
              .formatted(database.instance(), database.command("pg_createcluster")));
    }
    if (node.server().host().isEmpty()) {
      add(
          node,
          "it has no IP address on the interface for replication, which by default is that of the"
              + " first link in ha.cf; configure one");
    }
  }

  /** Checks the node whose data is to become the replicated database. */
  void checkSource(DataNode source, List<DataNode> replicas) {
    PostgresqlSetup.Facts facts = source.facts();
    String elsewhere = "; run the command on the node with the data";
    if (facts.data() == Data.NONE) {
      add(source, "its data directory " + facts.dataDirectory() + " is empty" + elsewhere);
    } else if (facts.data() != Data.PRIMARY) {
      String state = facts.data() == Data.REPLICA ? "is a replica" : "has damaged data";
      add(source, "its PostgreSQL server " + state + elsewhere);
    } else if (!facts.running()) {
      add(
          source,
          "its PostgreSQL server is stopped; if this node has the data, run: %s"
              .formatted(source.node().serverCommand(database, "start")));
    } else if (!source.server().hasUserData()) {
      replicas.stream()
          .filter(it -> it.server().hasUserData() && !it.hasDatabaseOf(source))
          .forEach(
              it -> add(source, "it has no user databases, but " + it.name() + " has" + elsewhere));
    }
    checkManagers(source);
    facts.obstacles().forEach(it -> add(source, it));
    List<String> listened = ReplicaSettings.limitedAddresses(source.server().settings());
    if (!listened.isEmpty() && !listened.contains(source.address())) {
      add(
          source,
          "replicas cannot reach it at %s; set listen_addresses = '*', and restart PostgreSQL"
              .formatted(source.address()));
    }
  }

  /** Checks a node that is to get a copy. */
  void checkTarget(DataNode target, DataNode primary) {
    checkReplica(target, primary);
    long neededBytes = PostgresqlSetup.bytesForCopyOf(primary.facts().dataBytes());
    if (target.facts().freeBytes() < neededBytes) {
      add(
          target,
          ("the copy needs %s next to %s, but only %s are free; make room there, for example by"
                  + " deleting that directory's contents, or any %2$s.before-*, if you do not need"
                  + " them")
              .formatted(
                  DatabaseStatus.formatBytes(neededBytes),
                  target.facts().dataDirectory(),
                  DatabaseStatus.formatBytes(target.facts().freeBytes())));
    }
    for (String path :
        target
            .node()
            .postgresql
            .findMissing(target.inheritedLogParent(primary).stream().toList())) {
      add(
          target,
          ("%s has its log in %s, which is missing here; mount a volume for it, and give that"
                  + " directory to the server's user")
              .formatted(primary.name(), path));
    }
  }

  /** Checks a node that is adopted, or gets a copy. */
  void checkReplica(DataNode target, DataNode primary) {
    target.facts().obstacles().forEach(it -> add(target, it));
    if (!target.server().architecture().equals(primary.server().architecture())) {
      add(
          target,
          "its architecture is %s, but that of %s is %s; a replica needs the same one"
              .formatted(
                  target.server().architecture(), primary.name(), primary.server().architecture()));
    }
    ReplicaSettings settings = new ReplicaSettings(primary.server(), target.server());
    for (String path : target.node().postgresql.findMissing(settings.requiredPaths())) {
      add(target, "its PostgreSQL configuration will need " + path + "; install that file there");
    }
  }

  void checkManagers(DataNode node) {
    node.facts().conflicts().forEach(it -> add(node, it));
  }

  void add(DataNode node, String finding) {
    errors.add(node.name() + ": " + finding);
  }

  /** Reports all findings at once. */
  void refuseIfAny() {
    if (!errors.isEmpty()) {
      throw NodeException.refusal(String.join("\n", errors));
    }
  }
}
