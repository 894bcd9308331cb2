package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.ReplicationAction.Reply;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.ReplicationRequest.Result;
import heartbeat4j.sim.checks.Exemptions;
import heartbeat4j.sim.database.RulesCluster.Host;
import heartbeat4j.sim.database.RulesCluster.Layout;
import heartbeat4j.sim.database.RulesCluster.NetworkFaults;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An operator makes the last server the primary without a majority, and the other members return.
 * No ownership protocol keeps those from starting. {@link CommitLedger} checks each commit.
 */
class LastServerTest {
  private static final int SEEDS = Integer.getInteger("sim.count", 10);

  /** The role of the last server before the others fail. */
  enum Survivor {
    PRIMARY,
    SYNCHRONOUS_REPLICA,
    STALE_REPLICA
  }

  enum Return {
    IN_ORDER,
    IN_REVERSE,
    AT_ONCE
  }

  static Stream<Arguments> survivorsAndReturns() {
    return Stream.of(Survivor.values())
        .flatMap(role -> Stream.of(Return.values()).map(order -> Arguments.of(role, order)));
  }

  @ParameterizedTest
  @MethodSource("survivorsAndReturns")
  void lastServerKeepsItsCommitsWhenTheOthersReturn(Survivor role, Return order) {
    forEachSeed(trial -> {
      Host last = trial.leaveOnly(role);
      WalRecord before = trial.database.ledger().newestCommit();
      trial.serveAlone(last);
      assertEquals(
          role != Survivor.STALE_REPLICA,
          trial.database.server(last.name).directory().holds(before));

      trial.bringBack(order);

      trial.requireRecovery();
    });
  }

  @ParameterizedTest
  @EnumSource
  void laterAcceptanceWinsIfTheFirstSurvivorReturns(Return order) {
    forEachSeed(trial -> {
      trial.serveAlone(trial.leaveOnly(Survivor.PRIMARY));
      trial.run(100);
      trial.primary.powerCut();
      trial.replica.start();
      trial.run(5);
      trial.serveAlone(trial.replica);

      trial.bringBack(order);

      trial.requireRecovery();
    });
  }

  @Test
  void lastServerStartsAgainAfterAPowerCut() {
    forEachSeed(trial -> {
      Host last = trial.leaveOnly(Survivor.SYNCHRONOUS_REPLICA);
      trial.serveAlone(last);

      last.powerCut();
      last.start();

      assertTrue(trial.commitsFlow());
    });
  }

  @Test
  void formerMajorityThatHasHeardOfTheAcceptanceWaitsForTheOperator() {
    Trial trial = new Trial(1, 3, 2);
    trial.leaveOthersWithOnlyTheEpoch();

    assertFalse(trial.commitsFlow());
    assertEquals(Result.FAILED, trial.acceptLoss(trial.replica, /* quorumOff= */ false).result());

    trial.serveAlone(trial.replica);
    trial.bringBack(Return.AT_ONCE);
    trial.requireRecovery();
  }

  @Test
  void recordIsReplacedIfTheLastServerReturnsWithoutItsCopy() {
    Trial trial = new Trial(1, 3, 2);
    trial.leaveOthersWithOnlyTheEpoch();
    trial.database.file(trial.primary.name).wipe();
    trial.primary.start();
    assertFalse(trial.commitsFlow());

    Reply reply = trial.acceptLoss(trial.primary, /* quorumOff= */ false);

    assertEquals(Result.SUCCEEDED, reply.result(), reply::text);
    assertTrue(trial.commitsFlow());
  }

  @Test
  void startThatWaitsForAMajorityContinuesAfterTheAcceptance() {
    Trial trial = new Trial(1, 3, 2);
    Host last = trial.leaveOnly(Survivor.PRIMARY);
    last.powerCut();
    last.start();
    List<Result> starts = new ArrayList<>();
    last.member()
        .orElseThrow()
        .submit(new ReplicationRequest.Start(), 60 * SECOND, it -> starts.add(it.result()));
    trial.run(10);
    assertEquals(List.of(), starts);

    trial.serveAlone(last);

    assertEquals(List.of(Result.SUCCEEDED), starts);
  }

  @Test
  void acceptanceWithoutAMajorityNeedsQuorumOff() {
    Trial trial = new Trial(1, 3, 2);
    Host last = trial.leaveOnly(Survivor.SYNCHRONOUS_REPLICA);

    assertRefused("Run without a majority", trial.acceptLoss(last, /* quorumOff= */ false));
    assertFalse(trial.commitsFlow());
  }

  @Test
  void quorumOffForcesNothingWhileAMajorityReports() {
    Trial trial = new Trial(1, 3, 2);

    assertRefused("the primary runs on", trial.acceptLoss(trial.replica, /* quorumOff= */ true));
  }

  @Test
  void acceptanceIsRefusedUntilTheMissingMembersAreDeclaredDead() {
    Trial trial = new Trial(1, 3, 2);
    Host last = trial.leaveOnly(Survivor.SYNCHRONOUS_REPLICA);
    last.member().orElseThrow().setDeadMembers(List.of());

    assertRefused("has not been declared dead", trial.acceptLoss(last, /* quorumOff= */ true));
  }

  @Test
  void minorityAcceptsTheLossOnlyOnTheNodeWithAllCommits() {
    Trial trial = new Trial(1, 5, 2);
    Host stale = trial.leaveOnly(Survivor.STALE_REPLICA);
    trial.primary.start();
    trial.run(5);

    assertRefused("run this command there", trial.acceptLoss(stale, /* quorumOff= */ true));

    trial.serveAlone(trial.primary);
    assertEquals(
        Set.of(trial.primary.name, stale.name),
        trial.database.record().voters().current().keySet());
    trial.bringBack(Return.AT_ONCE);
    trial.requireRecovery();
  }

  private static void assertRefused(String reason, Reply reply) {
    assertEquals(Result.FAILED, reply.result());
    assertTrue(reply.text().contains(reason), reply::text);
  }

  private static void forEachSeed(Consumer<Trial> scenario) {
    for (int seed = 0; seed < SEEDS; seed++) {
      try {
        scenario.accept(new Trial(seed, seed % 3 == 2 ? 5 : 3, 2 + seed % 2));
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  /** A cluster that begins with a primary and its synchronous replica. */
  private static final class Trial {
    final SimulatedDatabase database;
    final Host primary;
    final Host replica;
    private final Random random;
    private final Layout layout;
    private final RulesCluster cluster;
    private final List<Host> hosts;
    private ReplicationRecord forced;

    Trial(long seed, int members, int dataNodes) {
      random = new Random(seed * 0x9E3779B97F4A7C15L + 7);
      layout =
          new Layout(
              RulesCluster.HOSTS.subList(0, members), RulesCluster.HOSTS.subList(0, dataNodes));
      var options = new SimulatedDatabase.Options(true, Duration.ofSeconds(3), true);
      cluster = new RulesCluster(random, options, layout, new Exemptions(), World.NO_TRANSCRIPT);
      database = cluster.database();
      hosts = cluster.hosts().subList(0, members);
      hosts.forEach(Host::start);
      new SimpleOwnership(cluster).begin();
      awaitProtection();
      forced = database.record();
      primary = cluster.host(forced.primary());
      replica = cluster.host(forced.replica().orElseThrow());
    }

    /** The last server has been rebooted in some runs; a primary otherwise still runs. */
    Host leaveOnly(Survivor role) {
      Host last = role == Survivor.PRIMARY ? primary : replica;
      if (role == Survivor.STALE_REPLICA) {
        last.powerCut();
        assertTrue(commitsFlow());
      }
      hosts.stream().filter(it -> !it.equals(last)).forEach(Host::powerCut);
      if (random.nextBoolean()) {
        last.powerCut();
      }
      last.start();
      run(5 + random.nextInt(20));
      return last;
    }

    /** The returning members hear the last server, which fails before it sends them its record. */
    void leaveOthersWithOnlyTheEpoch() {
      serveAlone(leaveOnly(Survivor.PRIMARY));
      var report = primary.member().orElseThrow().view().reports().get(primary.name);
      primary.powerCut();
      for (Host host : hosts) {
        if (!host.equals(primary)) {
          host.start();
          host.member().orElseThrow().receive(primary.name, report);
        }
      }
      run(5);
    }

    void serveAlone(Host last) {
      Reply reply = acceptLoss(last, /* quorumOff= */ true);
      assertEquals(Result.SUCCEEDED, reply.result(), reply::text);
      forced = database.record();
      assertEquals(Set.of(last.name), forced.lineage().nodes());
      assertTrue(commitsFlow());
    }

    Reply acceptLoss(Host host, boolean quorumOff) {
      SimulatedMember member = host.member().orElseThrow();
      long version = member.view().record().map(ReplicationRecord::version).orElse(0L);
      List<Reply> replies = new ArrayList<>();
      member.submit(
          new ReplicationRequest.AcceptLoss(version, quorumOff), 10 * SECOND, replies::add);
      run(2);
      assertEquals(1, replies.size(), "replies to accept-loss");
      return replies.getFirst();
    }

    /** Each returning data node tries to start, on a network that loses and delays messages. */
    void bringBack(Return order) {
      cluster.setFaults(new NetworkFaults(random.nextDouble(0.3), random.nextDouble(0.1), 0.1));
      List<Host> missing = hosts.stream().filter(it -> it.member().isEmpty()).toList();
      for (Host host : order == Return.IN_REVERSE ? missing.reversed() : missing) {
        host.start();
        host.member().orElseThrow().submit(new ReplicationRequest.Start(), 5 * SECOND);
        run(order == Return.AT_ONCE ? 0 : random.nextInt(1, 10));
      }
      run(15);
      cluster.heal();
      run(10);
    }

    void requireRecovery() {
      assertEquals(forced.lineage(), database.record().lineage());
      assertEquals(forced.primary(), database.record().primary());
      assertTrue(commitsFlow());
      long rewinds = database.ledger().rewinds();
      for (NodeName node : layout.dataNodes()) {
        if (!node.equals(forced.primary())) {
          database.member(node).orElseThrow().submit(new ReplicationRequest.Copy(), 30 * SECOND);
        }
      }
      awaitProtection();
      ReplicationRecord record = database.record();
      assertEquals(forced.lineage().number(), record.lineage().number());
      assertEquals(Set.copyOf(layout.members()), record.voters().current().keySet());
      assertEquals(rewinds, database.ledger().rewinds());

      cluster.host(record.primary()).powerCut();

      assertTrue(commitsFlow(), "the replica takes over");
    }

    private void awaitProtection() {
      new DatabaseLiveness(database, layout.members(), layout.dataNodes(), 60 * SECOND)
          .awaitProtection();
    }

    boolean commitsFlow() {
      run(15);
      long before = database.commits();
      run(5);
      return database.commits() > before;
    }

    void run(int seconds) {
      database.runFor(seconds * SECOND);
    }
  }
}
