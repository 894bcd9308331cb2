package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.model.UnmetCondition.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The logins between two real servers, and their repair. */
class LoginCheckIT extends ServerPair {
  @BeforeEach
  void createReplica() throws IOException {
    bob.copyAndFollow(alice);
  }

  @Test
  void everyChangeOfTheRoleIsFoundInBothDirectionsAndRepaired() throws IOException {
    String started = alice.sql("SELECT pg_postmaster_start_time()");
    for (String change :
        List.of(
            "ALTER ROLE %s PASSWORD 'rotated'",
            "ALTER ROLE %s NOLOGIN",
            "ALTER ROLE %s NOREPLICATION",
            "ALTER ROLE %s VALID UNTIL '2001-01-01'",
            "ALTER ROLE %s CONNECTION LIMIT 2",
            "ALTER ROLE %s SET session_preload_libraries = absent",
            "REVOKE CONNECT ON DATABASE postgres FROM PUBLIC, %s",
            "REVOKE pg_read_all_stats FROM %s",
            "REVOKE ALL ON FUNCTION pg_read_binary_file(text) FROM %s",
            "ALTER ROLE %s RENAME TO renamed")) {
      alice.sql(change.formatted("heartbeat_replication"));
      awaitTrue(change, () -> tryLogin(alice, bob).isPresent() && tryLogin(bob, alice).isPresent());

      alice.setup.restoreRole();

      awaitTrue(change, () -> tryLogin(alice, bob).isEmpty() && tryLogin(bob, alice).isEmpty());
    }
    assertEquals(started, alice.sql("SELECT pg_postmaster_start_time()"));
  }

  @Test
  void replicaThatRefusesItsPrimaryPreventsAMoveOnceItIsSynchronous() throws IOException {
    Path rules = bob.cluster().rulesFile();
    Files.writeString(rules, "host replication all all reject\n" + Files.readString(rules));
    reload(bob);
    awaitTrue("it refuses", () -> tryLogin(alice, bob).isPresent());
    assertEquals(Optional.empty(), tryLogin(bob, alice));

    UnmetCondition condition = awaitUnmet(alice, bob, Kind.LOGIN_FAILED);
    assertContains("pg_hba.conf rejects", condition.cause());
    assertContains("ha replica init", condition.remedy().text());
    alice.done(new DriverOperation.Require(new Requirement.Replica(bob.name)));
    awaitUnmet(alice, bob, Kind.MOVE_LOSES_REPLICA);
    assertFalse(alice.inspect().readiness().has(Kind.MOVE_LOSES_REPLICA));
  }

  @Test
  void rulesWithoutTheAddressOfANodeCallForTheSetup() throws IOException {
    Files.writeString(
        bob.cluster().rulesFile(), "local all all peer\nhost replication all ::1/128 md5\n");
    reload(bob);
    awaitTrue("it refuses", () -> tryLogin(alice, bob).isPresent());

    assertContains("ha replica init", awaitUnmet(alice, bob, Kind.LOGIN_FAILED).remedy().text());
  }

  @Test
  void primaryThatRefusesPreventsAMoveButAnUnreachableOneDoesNot() throws IOException {
    alice.sql("ALTER ROLE heartbeat_replication PASSWORD 'rotated'");
    assertContains("password", awaitUnmet(bob, alice, Kind.MOVE_LOSES_REPLICA).cause());

    alice.done(new DriverOperation.Stop());

    assertContains("firewall", awaitUnmet(bob, alice, Kind.LOGIN_FAILED).remedy().text());
  }

  private static Optional<String> tryLogin(PostgresqlNode from, PostgresqlNode to)
      throws IOException {
    return from.setup.tryLogin(PostgresqlNode.HOST + ":" + to.port);
  }

  private UnmetCondition awaitUnmet(PostgresqlNode from, PostgresqlNode to, Kind kind)
      throws IOException {
    ReplicationMembers alone = from.members;
    from.members =
        new ReplicationMembers(
            from.name,
            alone.dataNodes(),
            alone.host(),
            Map.of(to.name, PostgresqlNode.HOST + ":" + to.port));
    List<UnmetCondition> unmet = from.await(it -> it.readiness().has(kind)).readiness().unmet();
    from.members = alone;
    return unmet.stream().filter(it -> it.kind() == kind).findFirst().orElseThrow();
  }
}
