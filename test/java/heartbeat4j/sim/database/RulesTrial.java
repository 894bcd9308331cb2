package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.SECOND;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.sim.checks.Exemptions;
import heartbeat4j.sim.database.RulesCluster.Host;
import heartbeat4j.sim.database.RulesCluster.Layout;
import heartbeat4j.sim.database.RulesCluster.NetworkFaults;
import heartbeat4j.sim.world.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/**
 * One run of the replication rules without the rest of the daemon. Any node starts, stops and
 * cancels at any time, daemons crash after single actions, and each host loads changes of the
 * members in any order. After the healing, the database must become protected again.
 */
final class RulesTrial {
  private static final long HEALING_BOUND = 120 * SECOND;

  /** The outcome and the statistics of a run. */
  record Result(
      long seed, Optional<RuntimeException> failure, long commits, long takeovers, long rewinds) {
    String replayLine() {
      return "seed %d: %s; replay: mvn test -Dtest=RulesTrialTest -Dsim.seed=%d"
          .formatted(seed, failure.map(RuntimeException::toString).orElse("ok"), seed);
    }
  }

  private final Random random;
  private final RulesCluster cluster;
  private final SimulatedDatabase database;
  private final SimpleOwnership ownership;
  private final DatabaseChaos chaos;
  private final List<Layout> layouts = new ArrayList<>();
  private boolean healed;

  private RulesTrial(long seed, Consumer<String> transcript) {
    random = new Random(seed * 0x9E3779B97F4A7C15L + 101);
    int size = List.of(3, 3, 3, 4, 5).get(random.nextInt(5));
    List<NodeName> members = RulesCluster.HOSTS.subList(0, size);
    layouts.add(new Layout(members, members.subList(0, random.nextInt(2, size + 1))));
    var options = SimulatedDatabase.Options.draw(random, Duration.ofSeconds(random.nextInt(1, 5)));
    transcript.accept("seed %d: %s %s".formatted(seed, options, target()));
    cluster = new RulesCluster(random, options, target(), new Exemptions(), transcript);
    database = cluster.database();
    ownership = new SimpleOwnership(cluster);
    chaos = new DatabaseChaos(database, random, it -> reboot(cluster.host(it)));
  }

  /** With a sabotage of safety, the run ends before the healing, so only such a check can fail. */
  static Result run(long seed, ReplicationSabotage sabotage, Consumer<String> transcript) {
    RulesTrial trial = new RulesTrial(seed, transcript);
    trial.database.setSabotage(sabotage);
    Optional<RuntimeException> failure = Optional.empty();
    try {
      trial.injectFaults();
      if (sabotage == ReplicationSabotage.NONE
          || sabotage == ReplicationSabotage.ONLY_WAITING_COMMITS_COUNT) {
        trial.heal();
        trial.verifyLiveness();
      }
    } catch (OutsideGuarantee e) {
      transcript.accept("ENDS: " + e.getMessage());
    } catch (RuntimeException e) {
      failure = Optional.of(e);
      transcript.accept("FAILED: " + e);
      List.of(e.getStackTrace()).forEach(it -> transcript.accept("    at " + it));
    }
    CommitLedger ledger = trial.database.ledger();
    return new Result(seed, failure, ledger.commits(), ledger.takeovers(), ledger.rewinds());
  }

  private Layout target() {
    return layouts.getLast();
  }

  // ---- faults ----

  private void injectFaults() {
    cluster.hosts().forEach(Host::start);
    ownership.begin();
    chaos.begin();
    cluster.setFaults(new NetworkFaults(share(0.3), share(0.2), share(0.3)));
    double crashShare = share(0.03);
    double stallShare = share(0.1);
    cluster.afterEachAction((host, action) -> disturb(host, action, crashShare, stallShare));
    repeat(1, 6, this::request);
    repeat(2, 10, it -> ownership.failOverTo(it.name));
    repeat(2, 15, this::reboot);
    repeat(2, 15, this::restartDaemon);
    repeat(2, 8, this::cut);
    repeat(3, 15, it -> it.pausedUntil = soon(it, "PAUSE"));
    repeat(4, 15, it -> it.frozenUntil = soon(it, "FREEZE"));
    repeat(4, 15, it -> it.fullUntil = soon(it, "STATE DIRECTORY IS FULL"));
    repeat(5, 10, it -> it.configure(it.layout(), random.nextInt(3) == 0));
    repeat(6, 15, this::startByHand);
    repeat(3, 2, this::changeMembers);
    if (random.nextInt(3) == 0) {
      new DatabaseOperator(database, () -> target().members(), () -> target().dataNodes())
          .copyRegularly();
    }
    database.runFor(random.nextLong(30, 120) * SECOND);
  }

  private double share(double max) {
    return random.nextBoolean() ? 0 : random.nextDouble(max);
  }

  /** In one of so many runs, the fault strikes any host about every so many seconds. */
  private void repeat(int oneIn, int seconds, Consumer<Host> fault) {
    if (random.nextInt(oneIn) == 0) {
      long mean = (long) (seconds * SECOND * (0.2 + 1.6 * random.nextDouble()));
      cluster
          .scheduler()
          .repeatRandomly(random, mean, () -> !healed, () -> fault.accept(any(cluster.hosts())));
    }
  }

  /** A fault strikes right after a step that stores, operates or votes. */
  private void disturb(Host host, ReplicationAction action, double crashes, double stalls) {
    boolean matters =
        action instanceof ReplicationAction.Store
            || action instanceof ReplicationAction.Run
            || (action instanceof ReplicationAction.Broadcast(ReplicationMessage message)
                && !(message instanceof ReplicationMessage.Report));
    double drawn = matters ? random.nextDouble() : 1;
    if (drawn < crashes / 2) {
      reboot(host);
    } else if (drawn < crashes) {
      restartDaemon(host);
    } else if (drawn < crashes + stalls / 6) {
      host.pausedUntil = soon(host, "PAUSE");
    } else if (drawn < crashes + stalls / 3) {
      cut(host);
    }
  }

  private void request(Host host) {
    ReplicationRequest request =
        switch (random.nextInt(6)) {
          case 0 -> new ReplicationRequest.Stop();
          case 1 -> new ReplicationRequest.Status();
          default -> new ReplicationRequest.Start();
        };
    long limit = (long) (15 * SECOND * Math.pow(random.nextDouble(), 4));
    host.member().ifPresent(it -> it.submit(request, limit));
  }

  private void reboot(Host host) {
    host.powerCut();
    database.schedule(random.nextLong(8 * SECOND), host::start);
  }

  private void restartDaemon(Host host) {
    host.crashDaemon();
    database.schedule(random.nextLong(8 * SECOND), host::start);
  }

  private void cut(Host host) {
    int way = random.nextInt(3);
    long until = soon(host, "CUT in way " + way);
    for (Host peer : random.nextBoolean() ? cluster.hosts() : List.of(any(cluster.hosts()))) {
      cluster.trace(host.name, "CUT from " + peer.name);
      if (way != 0) {
        host.cutUntil.put(peer.name, until);
      }
      if (way != 1) {
        peer.cutUntil.put(host.name, until);
      }
    }
  }

  private void startByHand(Host host) {
    if (host.member().filter(it -> !it.isIdle()).isEmpty()) {
      database.server(host.name).startByHand();
    }
  }

  private long soon(Host host, String fault) {
    long until = database.now() + random.nextLong(10 * SECOND);
    cluster.trace(host.name, fault + " until " + Time.text(until));
    return until;
  }

  /** The host loads the newest list or an earlier one, or the operator writes another one. */
  private void changeMembers(Host host) {
    if (random.nextInt(8) == 0) {
      List<NodeName> members = anySubset(RulesCluster.HOSTS, 3);
      layouts.add(new Layout(members, anySubset(members, 2)));
    }
    host.configure(random.nextInt(5) == 0 ? any(layouts) : target(), /* inMaintenance= */ false);
    host.start();
  }

  private List<NodeName> anySubset(List<NodeName> nodes, int sizeMin) {
    List<NodeName> subset = new ArrayList<>(nodes);
    for (int size = random.nextInt(sizeMin, nodes.size() + 1); subset.size() > size; ) {
      subset.remove(random.nextInt(subset.size()));
    }
    return List.copyOf(subset);
  }

  // ---- healing ----

  private void heal() {
    healed = true;
    cluster.trace("world", "HEALED");
    cluster.heal();
    chaos.heal();
    if (layouts.size() > 1) {
      // A removed member stays until the record no longer needs it.
      layouts.add(new Layout(RulesCluster.HOSTS, RulesCluster.HOSTS));
    }
    load(target());
    new DatabaseOperator(database, () -> target().members(), () -> target().dataNodes()).begin();
  }

  private void load(Layout layout) {
    for (Host host : cluster.hosts()) {
      host.configure(layout, /* inMaintenance= */ false);
      host.start();
    }
  }

  private void verifyLiveness() {
    liveness().awaitProtection();
    if (layouts.size() > 1) {
      replaceMember();
    }
    liveness().verifySwitchover(ownership::switchOverTo);
    liveness().verifyLossOfReplica();
    liveness().verifyLossOfReplicaWithUnwaitedCommits();
  }

  /** In a healthy cluster, any one member may leave, and another may become a witness. */
  private void replaceMember() {
    NodeName primary = database.record().primary();
    List<NodeName> members = new ArrayList<>(target().members());
    members.remove(any(members.stream().filter(it -> !it.equals(primary)).toList()));
    List<NodeName> dataNodes = new ArrayList<>(members);
    dataNodes.remove(any(members.stream().filter(it -> !it.equals(primary)).toList()));
    layouts.add(new Layout(members, dataNodes));
    load(target());
    liveness().awaitProtection();
  }

  private DatabaseLiveness liveness() {
    return new DatabaseLiveness(database, target().members(), target().dataNodes(), HEALING_BOUND);
  }

  private <T> T any(List<T> choice) {
    return choice.get(random.nextInt(choice.size()));
  }
}
