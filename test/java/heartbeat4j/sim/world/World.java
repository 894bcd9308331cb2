package heartbeat4j.sim.world;

import heartbeat4j.daemon.engine.EngineConfig;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Exclusivity;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.FenceRules;
import heartbeat4j.protocol.model.policy.FlapLimit;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.Quorum;
import heartbeat4j.protocol.model.policy.ScriptLimits;
import heartbeat4j.protocol.model.policy.Tiebreaker;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceKey;
import heartbeat4j.protocol.placement.PlacementFactory;
import heartbeat4j.protocol.resources.address.AddressPolicy;
import heartbeat4j.protocol.wire.EncodingOptions;
import heartbeat4j.protocol.wire.auth.Key;
import heartbeat4j.protocol.wire.auth.Keyring;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.checks.Verifier;
import heartbeat4j.sim.database.ReplicatedGroup;
import heartbeat4j.sim.sabotage.Forger;
import heartbeat4j.sim.sabotage.Sabotage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * One simulated cluster: its machines, network, clock, configuration and verifier. All its
 * behaviour follows from one seed.
 */
public final class World {
  /** The transcript consumer that discards everything, so that no lines are formatted. */
  public static final Consumer<String> NO_TRANSCRIPT = _ -> {};

  private static final long WALL_START = 1_800_000_000L;
  private static final EncodingOptions ENCODING_OPTIONS =
      new EncodingOptions(false, EncodingOptions.DEFAULT.compression(), 2048, false);
  private static final byte[] SECRET = "simulated".getBytes(StandardCharsets.US_ASCII);

  private final SimulatedScheduler scheduler = new SimulatedScheduler();
  private final Keyring keyring;
  private final DecodedPackets decodedPackets = new DecodedPackets();
  private final List<Machine> machines = new ArrayList<>();
  private final List<NodeName> names;
  private final List<Group> allLines = new ArrayList<>();
  private final Map<ResourceKey, Set<GroupName>> groupsByResource = new HashMap<>();
  private final Map<Resource, List<Group>> newestFiles = new HashMap<>();
  private List<Group> groups;
  private final SimulatedNetwork network;
  private final Verifier verifier;
  private final HostHistory hostHistory = new HostHistory();
  private final AppliedChanges changes = new AppliedChanges(this);
  private final Faults faults;
  private final Sabotage sabotage;
  private PlacementFactory placement = PlacementFactory.STANDARD;
  private final Timing timing;
  private final ClusterSetup clusterSetup;
  private final TreeSet<GroupName> unreliableStatusGroups = new TreeSet<>();
  private final Map<GroupName, Long> statusRepairedAt = new TreeMap<>();
  private final Consumer<String> transcript;
  private SimulatedPings pings = new SimulatedPings(this, List.of(), false);
  private Consumer<Machine> whenExited = _ -> {};
  private Consumer<Machine> whenFenced = _ -> {};
  private Optional<SimulatedFences> fences = Optional.empty();
  private AddressLease lease = new AddressLease.Auto();
  private boolean probesAddresses = true;
  private boolean waitForAll;
  private Exclusivity exclusivity = Exclusivity.RECOGNISED;
  private boolean movedManually;
  private FlapLimit flaps = FlapLimit.OFF;
  private ScriptLimits limits =
      new ScriptLimits(
          Duration.ofSeconds(20),
          Duration.ofSeconds(20),
          Duration.ofSeconds(5),
          3,
          Duration.ofSeconds(1));
  private Tiebreaker tiebreaker = Tiebreaker.NONE;
  private SimulatedChecks checks = new SimulatedChecks(this, HealthRules.NONE, Time.SECOND);
  private long traceHash = 0xcbf29ce484222325L;
  private final long seed;
  private long processCount;
  private long heartbeats;
  private long packets;
  private Optional<Random> versions = Optional.empty();
  private final GroupMoves[] moves;
  private Optional<ReplicatedGroup> database = Optional.empty();
  private Optional<Row> row = Optional.empty();

  public World(
      Random random,
      Faults faults,
      Timing timing,
      ClusterSetup clusterSetup,
      List<Group> groups,
      Sabotage sabotage,
      Method method,
      Consumer<String> transcript) {
    this.keyring =
        Keyring.of(1, List.of(Key.of(1, method, method.needsSecret() ? SECRET : new byte[0])));
    this.faults = faults;
    this.timing = timing;
    this.clusterSetup = clusterSetup;
    this.moves = new GroupMoves[clusterSetup.size()];
    Arrays.fill(moves, clusterSetup.moves());
    this.names = clusterSetup.names();
    setGroups(groups);
    this.sabotage = sabotage;
    this.transcript = transcript;
    this.verifier = new Verifier(this);
    this.network = new SimulatedNetwork(this, faults, new Random(random.nextLong()));
    if (faults.scriptLies() > 0) {
      unreliableStatusGroups.add(groups.get(random.nextInt(groups.size())).name());
    }
    for (int i = 0; i < names.size(); i++) {
      Random own = new Random(random.nextLong());
      machines.add(new Machine(this, i, names.get(i), faults, own));
    }
    this.seed = clusterSetup.hasHeartbeat3() ? random.nextLong() : 0;
  }

  /** A line of haresources: its nodes, separated by commas, and its resources. */
  public static Group group(String nodes, String... resources) {
    List<NodeName> order = Arrays.stream(nodes.split(",")).map(NodeName::of).toList();
    List<Resource> parsed = Arrays.stream(resources).map(Resource::parse).toList();
    return new Group(new GroupName(resources[0]), order, parsed);
  }

  public EngineConfig engineConfig(int index) {
    Timing own = machines.get(index).watchdog().timing();
    if (sabotage == Sabotage.DEADTIME_IS_HALVED) {
      own =
          new Timing(
              timing.keepalive().dividedBy(2),
              timing.warntime(),
              timing.deadtime().dividedBy(2),
              timing.initdead(),
              timing.retransmitDelay());
    }
    Optional<ClusterFile> file = machines.get(index).file();
    List<LinkName> links = new ArrayList<>();
    for (int i = 0; i < faults.links(); i++) {
      links.add(linkName(i));
    }
    Policy policy =
        Policy.builder(names.get(index), file.map(ClusterFile::nodes).orElse(names), own)
            .links(links)
            .groups(machines.get(index).groups())
            .failback(clusterSetup.failbacks().get(index))
            .limits(limits)
            .pings(pings.policy(own.deadtime()))
            .quorum(file.map(ClusterFile::quorumRules).orElseGet(() -> quorum(index)))
            .fencing(file.map(it -> it.fenceRules(fenceRules())).orElseGet(this::fenceRules))
            .lease(
                sabotage == Sabotage.LEASE_IS_NOT_AWAITED && fixedLeaseSeconds().isPresent()
                    ? new AddressLease.Fixed(1)
                    : lease)
            .flaps(sabotage == Sabotage.MOVES_ARE_NOT_COUNTED ? FlapLimit.OFF : flaps)
            .tiebreaker(sabotage == Sabotage.TIEBREAKER_IS_SKIPPED ? Tiebreaker.NONE : tiebreaker)
            .health(healthRules(machines.get(index)))
            .probesAddresses(probesAddresses)
            .moves(moves[index])
            .build();
    return new EngineConfig(
        policy,
        addressPolicy(),
        keyringOf(index),
        ENCODING_OPTIONS,
        new NodeUuid(index + 1, 7),
        placement);
  }

  private HealthRules healthRules(Machine machine) {
    HealthRules rules =
        sabotage == Sabotage.HEALTH_CHECKS_ARE_IGNORED ? HealthRules.NONE : checks.rules();
    return database.map(it -> it.addCheck(machine, rules)).orElse(rules);
  }

  /** Called before any daemon starts. */
  public void setDatabase(ReplicatedGroup group) {
    database = Optional.of(group);
  }

  public Optional<ReplicatedGroup> database() {
    return database;
  }

  /** The database, if it is a resource of this line. */
  public Optional<ReplicatedGroup> databaseOf(Group line) {
    return database.filter(_ -> ReplicatedGroup.isIn(line));
  }

  /** For the machines that have the keys of the whole cluster. */
  DecodedPackets decodedPackets() {
    return decodedPackets;
  }

  Keyring keyringOf(int index) {
    return machines.get(index).keyring().orElse(keyring);
  }

  private Quorum quorum(int index) {
    boolean required = clusterSetup.quorum() && sabotage != Sabotage.MINORITY_MAY_OWN;
    return new Quorum(
        required,
        names.subList(names.size() - clusterSetup.witnesses(), names.size()),
        machines.get(index).watchdog().isConfigured());
  }

  /** Sets the guarantee to check where the machines have files of their own: the weakest. */
  public void setRow(Row weakest) {
    row = Optional.of(weakest);
  }

  Optional<Row> row() {
    return row;
  }

  /** Writes {@code self_fence watchdog} into every ha.cf, or removes it. */
  public void setSelfFence(boolean on) {
    machines.forEach(machine -> machine.watchdog().configure(on));
  }

  /** Configures ping nodes before any daemon starts; in legacy mode ipfail does nothing. */
  public void setPingNodes(String... pingNodes) {
    List<NodeName> watched = Arrays.stream(pingNodes).map(NodeName::of).toList();
    pings = new SimulatedPings(this, watched, !watched.isEmpty() && failback() != Failback.LEGACY);
  }

  public SimulatedPings pings() {
    return pings;
  }

  /** The first node's auto_failback; only a mixed pair can have different settings. */
  public Failback failback() {
    return clusterSetup.failbacks().getFirst();
  }

  private FenceRules fenceRules() {
    FenceRules rules = fences.map(SimulatedFences::rules).orElse(FenceRules.NONE);
    return new FenceRules(rules.device(), rules.stopFailure(), waitForAll, exclusivity);
  }

  public void setExclusivity(Exclusivity declared) {
    exclusivity = declared;
  }

  public void setWaitForAll(boolean on) {
    waitForAll = on;
  }

  /** Gives every machine a fence device that powers off its peers. */
  public void installFences(SimulatedFences.Quality quality, Random random) {
    fences = Optional.of(new SimulatedFences(this, quality, random));
  }

  /** Sets the address lease; called before any daemon starts. */
  public void setLease(AddressLease ordered) {
    lease = ordered;
  }

  /** Sets whether heartbeat4j sends ARP probes; called before any daemon starts. */
  public void setProbesAddresses(boolean ordered) {
    probesAddresses = ordered && !sabotage.isMaskedByProbes();
  }

  /** The defaults of ha.cf. */
  private AddressPolicy addressPolicy() {
    boolean probes = probesAddresses && sabotage != Sabotage.ADDRESS_PROBES_ARE_SKIPPED;
    Duration probe = Duration.ofMillis(Math.min(200, timing.deadtime().toMillis() * 2 / 5));
    return new AddressPolicy(Optional.of(probe).filter(_ -> probes), false, false);
  }

  /** Whether the machine's daemon adds, queries and removes the resource without a script. */
  public boolean isBuiltIn(Machine machine, Resource resource) {
    return kind(machine.index()) == NodeProgram.Kind.HEARTBEAT4J
        && resource.script().equals("IPaddr");
  }

  /** Makes each daemon start pick this release or an earlier one at random. */
  public void randomizeReleases(Random random) {
    versions = Optional.of(random);
  }

  /** Selects the release of the next daemon: this one, or one with the Heartbeat 3 protocol. */
  public void install(Machine machine, boolean current) {
    moves[machine.index()] = current ? clusterSetup.moves() : GroupMoves.AS_HEARTBEAT;
  }

  /** Called before each daemon start; picks its release if releases vary. */
  void install(Machine machine) {
    versions.ifPresent(random -> install(machine, random.nextInt(3) > 0));
  }

  /** Whether some node uses, or may have used, the Heartbeat 3 protocol of resource sets. */
  public boolean mayUseHeartbeat3Protocol() {
    return clusterSetup.hasHeartbeat3()
        || versions.isPresent()
        || clusterSetup.moves() == GroupMoves.AS_HEARTBEAT;
  }

  /** Whether each group moves independently, even in a pair. */
  public boolean movesGroupsAlone() {
    return !clusterSetup.hasHeartbeat3()
        && moves[0] == GroupMoves.ALONE
        && moves[1] == GroupMoves.ALONE;
  }

  /** Sets flap damping; called before any daemon starts. */
  public void setFlaps(FlapLimit ordered) {
    flaps = ordered;
  }

  /** Sets script timeouts and retries; called before any daemon starts. */
  public void setLimits(ScriptLimits configured) {
    limits = configured;
  }

  public ScriptLimits limits() {
    return limits;
  }

  public FlapLimit flaps() {
    return flaps;
  }

  /** Configures health checks; called before any daemon starts. */
  public void setHealthChecks(HealthRules rules, long interval) {
    checks = new SimulatedChecks(this, rules, interval);
    checks.begin();
  }

  public SimulatedChecks checks() {
    return checks;
  }

  /** Sets the tie-breaker; called before any daemon starts. */
  public void setTiebreaker(Tiebreaker ordered) {
    tiebreaker = ordered;
  }

  public Tiebreaker tiebreaker() {
    return tiebreaker;
  }

  /** How long a node that reaches neither its peer nor a tie-breaker may keep its groups. */
  public long tiebreakHoldNanos() {
    return engineConfig(0).policy().voteHoldTime().toNanos();
  }

  /** The lease in seconds, if ha.cf sets a fixed one. */
  public OptionalInt fixedLeaseSeconds() {
    return lease instanceof AddressLease.Fixed(int seconds)
        ? OptionalInt.of(seconds)
        : OptionalInt.empty();
  }

  public Optional<SimulatedFences> fences() {
    return fences;
  }

  public void whenFenced(Consumer<Machine> what) {
    whenFenced = what;
  }

  public void onFenced(Machine machine) {
    whenFenced.accept(machine);
  }

  public Forger forger() {
    return new Forger(keyring, ENCODING_OPTIONS);
  }

  public SimulatedScheduler scheduler() {
    return scheduler;
  }

  public long now() {
    return scheduler.now();
  }

  public long wallSeconds() {
    return WALL_START + now() / Time.SECOND;
  }

  public List<Machine> machines() {
    return machines;
  }

  /** The peer of a machine in a pair. */
  public Machine other(Machine machine) {
    Verifier.require(machines.size() == 2, "%d machines are no pair", machines.size());
    return machines.get(1 - machine.index());
  }

  public List<Machine> others(Machine machine) {
    return machines.stream().filter(other -> other != machine).toList();
  }

  public Machine machine(NodeName name) {
    return machines.get(names.indexOf(name));
  }

  /** The newest haresources; some machines may still have an older one. */
  public List<Group> groups() {
    return groups;
  }

  void setGroups(List<Group> changed) {
    groups = changed;
    allLines.removeAll(changed);
    allLines.addAll(0, changed);
    for (Group line : changed) {
      for (Resource resource : line.resources()) {
        newestFiles.put(resource, changed);
        groupsByResource.computeIfAbsent(resource.key(), _ -> new TreeSet<>()).add(line.name());
      }
    }
  }

  /** The groups whose line has named the resource in any haresources. */
  public Set<GroupName> groupsEverWith(ResourceKey resource) {
    return groupsByResource.getOrDefault(resource, Set.of());
  }

  /** The newest haresources that names the resource; a removed one may still start or run. */
  public List<Group> newestFileWith(Resource resource) {
    return newestFiles.getOrDefault(resource, groups);
  }

  /** Every line that any haresources has had, newest first. */
  public List<Group> allLines() {
    return allLines;
  }

  /**
   * The machines that may own the group, best first: the nodes of its line, or the ring that starts
   * at its only node. Lines with a common address all follow the one whose node has the lowest
   * name.
   */
  public List<Machine> eligibleOwners(Group line) {
    Group group = leader(line);
    List<Machine> order = new ArrayList<>(group.order().stream().map(this::machine).toList());
    for (int i = 1; i < machines.size() && group.order().size() == 1; i++) {
      order.add(machines.get((order.getFirst().index() + i) % machines.size()));
    }
    order.removeIf(machine -> clusterSetup.isWitness(machine.index()));
    return order;
  }

  private Group leader(Group line) {
    return groups.stream()
        .filter(it -> it.preferredNode().compareTo(line.preferredNode()) < 0)
        .filter(it -> shareAnAddress(it, line))
        .findFirst()
        .orElse(line);
  }

  private static boolean shareAnAddress(Group one, Group other) {
    return one.resources().stream()
        .filter(it -> it.script().equals("IPaddr"))
        .anyMatch(it -> other.resources().stream().anyMatch(it::isSameAs));
  }

  public Group group(GroupName name) {
    for (Group line : allLines) {
      if (line.name().equals(name)) {
        return line;
      }
    }
    throw new IllegalArgumentException("no such group: " + name);
  }

  public SimulatedNetwork network() {
    return network;
  }

  public AppliedChanges changes() {
    return changes;
  }

  public HostHistory hostHistory() {
    return hostHistory;
  }

  public Verifier verifier() {
    return verifier;
  }

  /** Records a manual move in a run whose {@link Faults} include no operator. */
  public void recordManualMove() {
    movedManually = true;
  }

  /** Whether a manual move may keep a group away from its preferred node. */
  public boolean mayHaveManualMoves() {
    return movedManually || faults.operatorMean() > 0;
  }

  public Faults faults() {
    return faults;
  }

  /** Applies to the daemons that start afterwards. */
  public void setPlacement(PlacementFactory factory) {
    placement = factory;
  }

  public Sabotage sabotage() {
    return sabotage;
  }

  public ClusterSetup clusterSetup() {
    return clusterSetup;
  }

  public NodeProgram.Kind kind(int index) {
    return clusterSetup.kinds().get(index);
  }

  public Timing timing() {
    return timing;
  }

  public int linkCount() {
    return faults.links();
  }

  LinkName linkName(int link) {
    return new LinkName("eth" + link);
  }

  /** Whether the group's status script never reports "running", like many a home-made one. */
  public boolean hasUnreliableStatus(GroupName group) {
    return unreliableStatusGroups.contains(group);
  }

  /** Whether the group's status script was unreliable at that time or later. */
  public boolean hadUnreliableStatusSince(GroupName group, long time) {
    return hasUnreliableStatus(group)
        || statusRepairedAt.getOrDefault(group, Long.MIN_VALUE) >= time;
  }

  public void breakStatusScript(GroupName group) {
    unreliableStatusGroups.add(group);
  }

  public void repairStatusScripts() {
    unreliableStatusGroups.forEach(group -> statusRepairedAt.put(group, now()));
    unreliableStatusGroups.clear();
  }

  long nextHeartbeat(Machine from) {
    heartbeats++;
    verifier.onHeartbeatSent(from, heartbeats);
    return heartbeats;
  }

  /** The random seed for one daemon process. */
  long seedOf(long processId) {
    return seed + processId;
  }

  long nextProcessId() {
    return ++processCount;
  }

  void countPacket() {
    packets++;
  }

  public long packets() {
    return packets;
  }

  void deliver(int from, int to, int link, byte[] packet, long heartbeat) {
    hash(now() * 31 + from * 7L + to);
    machines.get(to).receivePacket(from, link, packet, heartbeat);
  }

  public void whenExited(Consumer<Machine> what) {
    whenExited = what;
  }

  void onDaemonExited(Machine machine) {
    whenExited.accept(machine);
  }

  // ---- transcript and trace hash ----

  @SuppressWarnings("ReferenceEquality") // The same object is meant.
  public void trace(Object who, String what) {
    for (int i = 0; i < what.length(); i++) {
      hash(what.charAt(i));
    }
    hash(now());
    if (transcript != NO_TRANSCRIPT) {
      transcript.accept(Time.text(now()) + " " + who + ": " + what);
    }
  }

  private void hash(long value) {
    traceHash = (traceHash ^ value) * 0x100000001b3L;
  }

  public long traceHash() {
    return traceHash;
  }
}
