package heartbeat4j.live.bench;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.replication.DatabaseLab;
import java.util.List;
import java.util.Optional;

/** A synchronously replicated PostgreSQL database under one manager. */
interface ManagedDatabase {
  DatabaseLab hosts();

  /** The addresses at which a client looks for the primary. */
  List<String> addresses();

  /** Whether the manager would now fail over to the replica without a loss. */
  boolean isReady();

  /** Returns when the manager reports that the switchover is complete. */
  void switchOver(LabHost from, LabHost to);

  /** Boots a host and starts its manager, without waiting for that. */
  void powerOn(LabHost host);

  /** Waits until the manager is ready, and returns the primary. */
  default LabHost awaitPrimary() {
    hosts().await("a failover would lose nothing", () -> findPrimary().isPresent() && isReady());
    return findPrimary().orElseThrow();
  }

  /** The node that streams to a synchronous replica. */
  default Optional<LabHost> findPrimary() {
    String query = "SELECT state FROM pg_stat_replication WHERE sync_state = 'sync'";
    return hosts().dataNodes().stream()
        .filter(it -> sql(it, query).line().equals("streaming"))
        .findFirst();
  }

  default LabHost otherNode(LabHost node) {
    return node.equals(hosts().alice) ? hosts().bob : hosts().alice;
  }

  /** Debian's psql is a Perl script, which would cost more than the query. */
  default Shell.Output sql(LabHost node, String statement) {
    String psql = "/usr/lib/postgresql/" + DatabaseLab.VERSION + "/bin/psql";
    return hosts()
        .lab
        .client()
        .run(psql, "-h", node.address(), "-U", "postgres", "-XqAtc", statement);
  }
}
