package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.MILLISECOND;
import static heartbeat4j.sim.world.Time.SECOND;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationSettings;
import heartbeat4j.protocol.replication.model.StoredCopy;
import heartbeat4j.protocol.replication.model.Voters;
import heartbeat4j.sim.checks.Exemption;
import heartbeat4j.sim.checks.Exemptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * One replicated database: a server and a copy of the record on each host, the rules in each
 * daemon, and clients that write to every server that runs as a primary.
 */
public final class SimulatedDatabase {
  public static final String RESOURCE = "primary::postgresql::15/main";
  private static final String SYSTEM_ID = "7001";
  private static final long TICK = 200 * MILLISECOND;

  /** The options of the directive {@code replication}. */
  public record Options(boolean alone, Duration timeout, boolean rewind) {
    public static Options draw(Random random, Duration timeout) {
      return new Options(random.nextInt(3) > 0, timeout, random.nextInt(10) > 0);
    }
  }

  private final Surroundings surroundings;
  private final Random random;
  private final Options options;
  private final Exemptions exemptions;
  private final Map<NodeName, SimulatedServer> servers = new TreeMap<>();
  private final Map<NodeName, RecordFile> files = new TreeMap<>();
  private final Map<NodeName, SimulatedMember> members = new TreeMap<>();
  private CommitLedger ledger;
  private ReplicationSabotage sabotage = ReplicationSabotage.NONE;
  private List<NodeName> readOnlyNodes = List.of();
  private double slowShare;
  private double failureShare;
  private long idleUntil;
  private double unwaitedShare;

  /** No host has data before {@link #initialize}. */
  public SimulatedDatabase(
      Surroundings surroundings,
      Random random,
      Options options,
      Exemptions exemptions,
      List<NodeName> hosts) {
    this.surroundings = surroundings;
    this.random = random;
    this.options = options;
    this.exemptions = exemptions;
    for (NodeName host : hosts) {
      servers.put(host, new SimulatedServer(this, host));
      files.put(host, new RecordFile(this, host));
    }
  }

  /** Leaves the hosts as {@code ha replica init} on the primary does, with stopped servers. */
  public void initialize(List<NodeName> voters, List<NodeName> dataNodes, NodeName primary) {
    WalRecord log = new WalRecord();
    for (NodeName node : dataNodes) {
      Data data = node.equals(primary) ? Data.PRIMARY : Data.REPLICA;
      server(node).replaceDirectory(new DataDirectory(data, SYSTEM_ID, log));
    }
    Map<NodeName, Long> ids = new TreeMap<>();
    voters.forEach(it -> ids.put(it, random.nextLong()));
    ReplicationRecord record =
        new ReplicationRecord(
            1,
            primary,
            server(primary).address(),
            Optional.empty(),
            ReplicationRecord.Lineage.of(1, SYSTEM_ID, dataNodes),
            log.position(),
            Voters.of(ids),
            0);
    ledger = new CommitLedger(this, record, log);
    ids.forEach((node, id) -> file(node).write(StoredCopy.initial(id, record, 1000)));
    tick();
    write();
    new ReplicationStatusCheck(this).begin();
  }

  private void tick() {
    for (SimulatedServer server : servers.values()) {
      server.tick();
    }
    schedule(TICK, this::tick);
  }

  private void write() {
    for (SimulatedServer server : servers.values()) {
      if (now() >= idleUntil && server.acceptsWrites()) {
        if (random.nextInt(12) == 0) {
          server.writeWithoutCommit(200 + random.nextInt(30_000));
        } else if (unwaitedShare > 0 && random.nextDouble() < unwaitedShare) {
          server.commitWithoutWaiting(50 + random.nextInt(200));
        } else {
          server.commit(50 + random.nextInt(200));
        }
      }
    }
    // Bursts leave several commits under way at once.
    long pause = random.nextBoolean() ? 10 * MILLISECOND : 600 * MILLISECOND;
    schedule(random.nextLong(pause), this::write);
  }

  // ---- daemons and hosts ----

  /** Applies to the daemons that start or reload afterwards. */
  public void setReadOnlyNodes(List<NodeName> nodes) {
    readOnlyNodes = nodes;
  }

  public ReplicationSettings settings(
      NodeName self, List<NodeName> nodes, List<NodeName> dataNodes, boolean suspended) {
    return new ReplicationSettings(
        RESOURCE,
        self,
        nodes,
        dataNodes,
        readOnlyNodes,
        options.alone(),
        options.timeout(),
        Duration.ofSeconds(30),
        options.rewind(),
        suspended);
  }

  /** Creates the rules of a new daemon; they take their first step soon afterwards. */
  public SimulatedMember startMember(DaemonHost host, ReplicationSettings settings) {
    SimulatedMember member = new SimulatedMember(this, host, settings);
    members.put(settings.self(), member);
    return member;
  }

  /** The server keeps running. */
  public void onDaemonEnded(NodeName host) {
    if (members.remove(host) != null) {
      file(host).endWrite(random.nextBoolean());
    }
  }

  public void onPowerCut(NodeName host) {
    onDaemonEnded(host);
    server(host).powerCut();
  }

  /** Empty while no daemon runs on the host. */
  public Optional<SimulatedMember> member(NodeName host) {
    return Optional.ofNullable(members.get(host));
  }

  List<SimulatedMember> members() {
    return new ArrayList<>(members.values());
  }

  public SimulatedServer server(NodeName host) {
    return servers.get(host);
  }

  Collection<SimulatedServer> servers() {
    return servers.values();
  }

  RecordFile file(NodeName host) {
    return files.get(host);
  }

  /** Whether the node's disk really holds every commit, whatever the record says. */
  public boolean hasAllCommits(NodeName node) {
    return ledger.hasEveryCommit(node) && !ledger.isSubstituted(node);
  }

  /**
   * Whether the node has all commits, and the cluster can know that: the record names it, or did so
   * before a claim that no promotion has followed. An interrupted acceptance must be repeated.
   */
  public boolean mayBePrimary(NodeName node) {
    return hasAllCommits(node)
        && !server(node).directory().acceptanceUnfinished
        && (ledger.record().names(node)
            || ledger.primaryBeforeUnusedClaim().equals(Optional.of(node)));
  }

  /** Whether these hosts have the copies of a majority of the voters. */
  public boolean isMajority(Collection<NodeName> hosts) {
    return CommitLedger.isMajority(copyIds(hosts), ledger.record().voters());
  }

  /** Whether the other copies are a majority for each record that is or may come into force. */
  boolean survivesLossOfCopy(NodeName host) {
    Map<NodeName, Long> others = copyIds(files.keySet());
    others.remove(host);
    return ledger.possibleVoters().stream().allMatch(it -> CommitLedger.isMajority(others, it));
  }

  private Map<NodeName, Long> copyIds(Collection<NodeName> hosts) {
    Map<NodeName, Long> copies = new TreeMap<>();
    hosts.forEach(host -> file(host).content().ifPresent(it -> copies.put(host, it.id())));
    return copies;
  }

  /** The record in force. */
  public ReplicationRecord record() {
    return ledger.record();
  }

  /** How many commits have been acknowledged. */
  public long commits() {
    return ledger.commits();
  }

  // ---- the network ----

  /** The server that the client reaches at that address, if it is a primary that works. */
  Optional<SimulatedServer> findPrimary(SimulatedServer client, String address) {
    for (SimulatedServer server : servers.values()) {
      if (server.acceptsWrites() && server.address().equals(address)) {
        return Optional.of(server).filter(it -> areConnected(it, client));
      }
    }
    return Optional.empty();
  }

  boolean areConnected(SimulatedServer one, SimulatedServer other) {
    return !one.isPortBlocked()
        && !other.isPortBlocked()
        && surroundings.reaches(one.name(), other.name())
        && surroundings.reaches(other.name(), one.name());
  }

  long latency(SimulatedServer from, SimulatedServer to) {
    return duration(MILLISECOND) + surroundings.lagNanos(from.name(), to.name());
  }

  /** As {@code ha replica init} sets the timeouts of the senders and receivers. */
  long connectionTimeoutNanos() {
    return 2 * options.timeout().toNanos();
  }

  // ---- faults ----

  /** The time that a step takes this time; some take seconds, however short they usually are. */
  long duration(long usualNanos) {
    return random.nextDouble() < slowShare
        ? (long) (5 * SECOND * Math.pow(random.nextDouble(), 3))
        : (long) (usualNanos * (0.2 + 1.6 * random.nextDouble()));
  }

  boolean fails() {
    return random.nextDouble() < failureShare;
  }

  void setFaultShares(double slow, double failing) {
    slowShare = slow;
    failureShare = failing;
  }

  void pauseClientsUntil(long time) {
    idleUntil = time;
  }

  /** The share of the commits that have a lowered synchronous_commit. */
  void setUnwaitedShare(double share) {
    unwaitedShare = share;
  }

  void setSabotage(ReplicationSabotage chosen) {
    sabotage = chosen;
  }

  ReplicationSabotage sabotage() {
    return sabotage;
  }

  // ---- for its parts ----

  public Options options() {
    return options;
  }

  CommitLedger ledger() {
    return ledger;
  }

  Surroundings surroundings() {
    return surroundings;
  }

  Random random() {
    return random;
  }

  boolean excuse(Exemption exemption, boolean applies) {
    return exemptions.excuse(exemption, applies);
  }

  long now() {
    return surroundings.scheduler().now();
  }

  void schedule(long delay, Runnable task) {
    surroundings.scheduler().schedule(delay, task);
  }

  void runFor(long nanos) {
    surroundings.scheduler().runUntil(now() + nanos);
  }

  void trace(Object who, String what) {
    surroundings.trace(who, what);
  }
}
