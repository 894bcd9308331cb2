package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.MILLISECOND;
import static heartbeat4j.sim.world.Time.SECOND;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationSettings;
import heartbeat4j.sim.checks.Exemptions;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.SimulatedScheduler;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Five hosts whose daemons consist of the replication rules alone, on a network that can lose,
 * delay and replay any message. No ownership protocol keeps two of them from starting.
 */
final class RulesCluster implements Surroundings {
  static final List<NodeName> HOSTS = ClusterSetup.nodeNames(5).stream().map(NodeName::of).toList();

  /** Messages kept for replaying; at the bound a random one is replaced. */
  private static final int STORED_MAX = 200;

  /** What one host's ha.cf and haresources say. */
  record Layout(List<NodeName> members, List<NodeName> dataNodes) {}

  /** The shares of the messages that are lost, held for seconds or longer, and replayed. */
  record NetworkFaults(double lost, double held, double replayed) {
    static final NetworkFaults NONE = new NetworkFaults(0, 0, 0);
  }

  private record Sent(Host from, ReplicationMessage message) {}

  private final SimulatedScheduler scheduler = new SimulatedScheduler();
  private final Random random;
  private final Consumer<String> transcript;
  private final SimulatedDatabase database;
  private final Map<NodeName, Host> hosts = new TreeMap<>();
  private final List<Sent> stored = new ArrayList<>();
  private NetworkFaults faults = NetworkFaults.NONE;
  private BiConsumer<Host, ReplicationAction> afterAction = (_, _) -> {};
  private boolean calm;

  RulesCluster(
      Random random,
      SimulatedDatabase.Options options,
      Layout layout,
      Exemptions exemptions,
      Consumer<String> transcript) {
    this.random = random;
    this.transcript = transcript;
    HOSTS.forEach(name -> hosts.put(name, new Host(name, layout)));
    database = new SimulatedDatabase(this, random, options, exemptions, HOSTS);
    database.initialize(layout.members(), layout.dataNodes(), layout.dataNodes().getFirst());
  }

  SimulatedDatabase database() {
    return database;
  }

  Host host(NodeName name) {
    return hosts.get(name);
  }

  List<Host> hosts() {
    return List.copyOf(hosts.values());
  }

  void setFaults(NetworkFaults changed) {
    faults = changed;
  }

  void afterEachAction(BiConsumer<Host, ReplicationAction> observer) {
    afterAction = observer;
  }

  /** Ends all faults of the hosts and the network. Messages that are being held are lost. */
  void heal() {
    calm = true;
    faults = NetworkFaults.NONE;
    afterAction = (_, _) -> {};
    for (Host host : hosts.values()) {
      host.cutUntil.clear();
      host.pausedUntil = 0;
      host.frozenUntil = 0;
      host.fullUntil = 0;
    }
  }

  private void send(Host from, ReplicationMessage message) {
    for (Host to : hosts.values()) {
      if (!to.equals(from)
          && to.member.isPresent()
          && reaches(from.name, to.name)
          && random.nextDouble() >= faults.lost()) {
        deliver(from, to, message);
      }
    }
    if (faults.replayed() > 0) {
      stored.add(new Sent(from, message));
      Sent old = stored.get(random.nextInt(stored.size()));
      if (stored.size() > STORED_MAX) {
        stored.remove(random.nextInt(stored.size()));
      }
      Host to = host(HOSTS.get(random.nextInt(HOSTS.size())));
      if (random.nextDouble() < faults.replayed() && !to.equals(old.from())) {
        deliver(old.from(), to, old.message());
      }
    }
  }

  private void deliver(Host from, Host to, ReplicationMessage message) {
    boolean held = random.nextDouble() < faults.held();
    long delay =
        held
            ? (long) (60 * SECOND * Math.pow(random.nextDouble(), 4))
            : random.nextLong(2 * MILLISECOND);
    scheduler.schedule(
        delay,
        () -> {
          if (!(held && calm) && to.layout.members().contains(from.name)) {
            to.run(it -> it.receive(from.name, message));
          }
        });
  }

  @Override
  public SimulatedScheduler scheduler() {
    return scheduler;
  }

  @Override
  public boolean isAwake(NodeName host) {
    return scheduler.now() >= host(host).frozenUntil;
  }

  @Override
  public boolean reaches(NodeName from, NodeName to) {
    return scheduler.now() >= host(from).cutUntil.getOrDefault(to, 0L);
  }

  @Override
  public long lagNanos(NodeName from, NodeName to) {
    return 0;
  }

  @Override
  public boolean isCalm() {
    return calm;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // The same object is meant.
  public void trace(Object who, String what) {
    if (transcript != World.NO_TRANSCRIPT) {
      transcript.accept(Time.text(scheduler.now()) + " " + who + ": " + what);
    }
  }

  @Override
  public void onRoleChanged(NodeName host) {}

  /** One host, and its daemon if that runs. */
  final class Host {
    final NodeName name;
    final Map<NodeName, Long> cutUntil = new TreeMap<>();
    long pausedUntil;
    long frozenUntil;
    long fullUntil;
    private Layout layout;
    private boolean suspended;
    private Optional<SimulatedMember> member = Optional.empty();

    /** The daemon's last result of the required check. */
    private boolean eligible;

    private Host(NodeName name, Layout layout) {
      this.name = name;
      this.layout = layout;
    }

    Layout layout() {
      return layout;
    }

    Optional<SimulatedMember> member() {
      return member;
    }

    boolean isEligible() {
      return eligible;
    }

    /** Starts the daemon, unless it runs or the host's own ha.cf does not list it. */
    void start() {
      if (member.isEmpty() && layout.members().contains(name)) {
        trace(name, "daemon starts");
        Daemon daemon = new Daemon(this);
        member = Optional.of(database.startMember(daemon, settings()));
        daemon.member = member;
        member.get().begin();
        // Without a membership, each member whose reports have expired counts as offline.
        daemon.member.get().setDeadMembers(HOSTS);
      }
    }

    void crashDaemon() {
      trace(name, "DAEMON CRASH");
      member = Optional.empty();
      eligible = false;
      database.onDaemonEnded(name);
    }

    void powerCut() {
      crashDaemon();
      trace(name, "POWER CUT");
      frozenUntil = 0;
      database.onPowerCut(name);
    }

    void configure(Layout changed, boolean inMaintenance) {
      trace(name, "LOADS %s%s".formatted(changed, inMaintenance ? " in maintenance" : ""));
      layout = changed;
      suspended = inMaintenance;
      if (layout.members().contains(name)) {
        run(it -> it.configure(settings()));
      } else if (member.isPresent()) {
        crashDaemon();
      }
    }

    private ReplicationSettings settings() {
      return database.settings(name, layout.members(), layout.dataNodes(), suspended);
    }

    /** Runs the task in the present daemon, as soon as that is not stalled. */
    private void run(Consumer<SimulatedMember> task) {
      member.ifPresent(it -> runIn(it, () -> task.accept(it)));
    }

    private void runIn(SimulatedMember daemon, Runnable task) {
      long stalled = Math.max(pausedUntil, frozenUntil) - scheduler.now();
      if (member.isEmpty() || !member.get().equals(daemon)) {
        return;
      }
      if (stalled > 0) {
        scheduler.schedule(Math.min(stalled, SECOND), () -> runIn(daemon, task));
      } else {
        task.run();
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // The same object is meant.
  private final class Daemon implements DaemonHost {
    private final Host host;
    private final long clockOffset = random.nextLong(1000 * SECOND);
    private Optional<SimulatedMember> member = Optional.empty();

    Daemon(Host host) {
      this.host = host;
    }

    @Override
    public Moment now() {
      return new Moment(clockOffset + scheduler.now());
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
      scheduler.schedule(delayNanos, () -> host.runIn(member.orElseThrow(), task));
    }

    @Override
    public void broadcast(ReplicationMessage message) {
      if (!(message instanceof ReplicationMessage.Report) && transcript != World.NO_TRANSCRIPT) {
        trace(host.name, "sends " + message);
      }
      send(host, message);
    }

    @Override
    public void reportEligibility(ReplicationAction.ReportEligibility result) {
      trace(host.name, result.toString());
      host.eligible = result.eligible();
    }

    @Override
    public boolean isStateDirectoryWritable() {
      return scheduler.now() >= host.fullUntil;
    }

    @Override
    public boolean survives(ReplicationAction action) {
      afterAction.accept(host, action);
      return host.member.equals(member);
    }
  }
}
