package heartbeat4j.linux.database.check;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.cluster.PsqlSession;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.model.UnmetCondition.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Logs in to the other data nodes' servers, as this node would to rewind, copy and follow. */
public final class LoginCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(6);

  /**
   * It calls the functions of pg_rewind, and prints what else would fail a rewind or a copy. Both
   * logins are replication connections, which are available even if the clients have taken all
   * others.
   */
  private static final String SCRIPT =
      """
      SELECT FROM pg_ls_dir('pg_twophase', true, false) a, pg_stat_file('PG_VERSION', true) b,
        pg_read_binary_file('PG_VERSION') c, pg_read_binary_file('PG_VERSION', 0, 0, true) d
      LIMIT 0;
      SELECT 'the role ' || rolname || ' ' || fault FROM pg_roles, LATERAL (SELECT CASE
        WHEN NOT pg_has_role('pg_read_all_stats', 'USAGE') THEN 'lacks pg_read_all_stats'
        WHEN rolconnlimit BETWEEN 0 AND 2 THEN 'has too low a connection limit'
        WHEN rolconfig::text ~ 'preload_libraries' THEN 'preloads libraries' END) faults(fault)
      WHERE rolname = current_user AND fault IS NOT NULL;
      \\connect -reuse-previous=on replication=true
      """;

  /** The addresses that the last run has tried, and the failures by address. */
  private volatile List<String> tried = List.of();

  private volatile Map<String, Failure> failures = Map.of();

  /**
   * Why a login has failed.
   *
   * @param refused the server accepts connections, so it is neither unreachable nor restarting
   * @param repeated the previous login has failed too
   */
  public record Failure(String cause, boolean refused, boolean repeated) {}

  public static Optional<Failure> tryLogin(PostgresqlCluster cluster, String address) {
    try {
      String target =
          ConnectionStrings.source(cluster.instance(), address)
              + " application_name='heartbeat (check)' connect_timeout=3 replication=database";
      HelperProcess.Result result = PsqlSession.runScript(cluster, target, SCRIPT, TIMEOUT);
      if (result.succeeded()) {
        return result.text().lines().findFirst().map(it -> new Failure(it, true, false));
      }
      // libpq prints that text itself, so it does not follow the server's lc_messages.
      boolean refused =
          !result.errors().contains("timeout expired")
              && cluster.program("pg_isready", "--dbname=" + target).run(TIMEOUT).succeeded();
      return Optional.of(new Failure(ProgramErrors.describeWithDetail(result), refused, false));
    } catch (IOException e) {
      return Optional.of(new Failure(String.valueOf(e.getMessage()), false, false));
    }
  }

  /** A node without the password file has a warning of its own. */
  void run(PostgresqlCluster cluster, ReplicationMembers members) throws IOException {
    tried = List.copyOf(members.servers().values());
    Map<String, Failure> found = new HashMap<>();
    if (PathStamp.exists(cluster.instance().passwordFile())) {
      for (String address : tried) {
        boolean repeated = failures.containsKey(address);
        tryLogin(cluster, address)
            .ifPresent(it -> found.put(address, new Failure(it.cause, it.refused, repeated)));
      }
    }
    failures = found;
  }

  boolean hasTriedAll(ReplicationMembers members) {
    return tried.containsAll(members.servers().values());
  }

  boolean isFailing() {
    return !failures.isEmpty();
  }

  /** A server that is no longer among the members' has a diagnosis of its own. */
  List<UnmetCondition> findUnmet(
      PostgresqlInstance instance, ReplicationMembers members, DatabaseState state) {
    return members.servers().entrySet().stream()
        .flatMap(server ->
            Optional.ofNullable(failures.get(server.getValue()))
                .filter(it -> it.refused || it.repeated)
                .map(it -> describe(instance, server.getKey(), server.getValue(), it, state))
                .stream())
        .toList();
  }

  /**
   * A move needs the primary's login to the synchronous replica. The role and its password are the
   * same in both directions, so the primary's refusal of a replica counts too.
   */
  private static UnmetCondition describe(
      PostgresqlInstance instance,
      NodeName node,
      String address,
      Failure failure,
      DatabaseState state) {
    boolean neededByMove =
        state
            .primary()
            .map(it -> it.requirement().equals(new Requirement.Replica(node)))
            .orElse(failure.refused && address.equals(state.upstream()));
    return new UnmetCondition(
        neededByMove ? Kind.MOVE_LOSES_REPLICA : Kind.LOGIN_FAILED,
        "login to " + node + ": " + failure.cause,
        failure.refused
            ? HostChecks.adviseInit(instance)
            : new NextStep(
                "check that %s listens on %s, and that no firewall blocks it"
                    .formatted(node, address)));
  }
}
