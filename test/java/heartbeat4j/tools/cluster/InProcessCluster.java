package heartbeat4j.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.model.AuthKeys;
import heartbeat4j.daemon.config.ConfigReader;
import heartbeat4j.daemon.config.LoadedChangeReader;
import heartbeat4j.daemon.config.LoadedFiles;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.step.LoadedChange;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.agent.FileStore;
import heartbeat4j.tools.agent.HostInspection;
import heartbeat4j.tools.agent.LocalNodeChecks;
import heartbeat4j.tools.agent.LocalNodeFiles;
import heartbeat4j.tools.agent.LocalNodeReplication;
import heartbeat4j.tools.agent.NodeChecks;
import heartbeat4j.tools.agent.NodeControl;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeFiles;
import heartbeat4j.tools.agent.NodeNetwork;
import heartbeat4j.tools.agent.NodePostgresql;
import heartbeat4j.tools.agent.NodeReplication;
import heartbeat4j.tools.agent.UdpProbe;
import heartbeat4j.tools.remote.Connector;
import heartbeat4j.tools.remote.HaCommands;
import heartbeat4j.tools.remote.NodeException;
import heartbeat4j.tools.remote.Services;
import heartbeat4j.tools.remote.Session;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Nodes with real files, locks and validation, but with mock daemons and connections. */
public final class InProcessCluster {
  public static final String VIP = "198.51.100.100";

  private static final Set<String> CHANGES =
      Set.of(
          "install",
          "reload",
          "tryReload",
          "enableAndStart",
          "disableAndStop",
          "prepareHost",
          "preparePrimary",
          "adopt",
          "dropSlots",
          "startCopy",
          "createRecord");

  final Map<String, Host> hosts = new TreeMap<>();
  public final StringWriter output = new StringWriter();

  /** Starts, stops and reloads, such as "start bob". */
  public final List<String> events = new ArrayList<>();

  public Runnable confirmation = () -> {};
  UnaryOperator<Connector> decorator = UnaryOperator.identity();

  /** Runs after each call that changes a node, before the caller has the reply. */
  Runnable afterChange = () -> {};

  /** These nodes answer {@link #callsUntilLoss} calls, and carry out the next without an answer. */
  public Set<String> losing = Set.of();

  public int callsUntilLoss;
  public GroupStatus groupState = GroupStatus.RUNNING;
  List<DaemonView.MonitorResult> monitorResults = List.of();
  public boolean replicates = true;
  public List<String> recordProblems = List.of();
  private boolean querying;
  private final Path root;

  public InProcessCluster(Path root) {
    this.root = root;
    List.of("alice", "bob", "carol").forEach(this::addHost);
  }

  public Host addHost(String name) {
    Host host = new Host(root.resolve(name), name, "198.51.100." + (5 + hosts.size()));
    hosts.put(name, host);
    return host;
  }

  public Host host(String name) {
    return hosts.get(name);
  }

  static Consumer<Coordinator> init(String... nodes) {
    return it -> new ClusterCreation(it, files(List.of(nodes)), false).run();
  }

  static InitialFiles files(List<String> nodes, String... resources) {
    return new InitialFiles(
        nodes, List.of(), InitialFiles.Vip.parse(VIP).orElseThrow(), List.of(resources));
  }

  public void run(String local, Consumer<Coordinator> command) {
    Connector connector =
        new Connector() {
          @Override
          public String localNode() {
            return local;
          }

          @Override
          public Session connect(String node) {
            return open(node);
          }
        };
    try (Coordinator coordinator =
        new Coordinator(
            decorator.apply(connector), new PrintWriter(output), confirmation, () -> {})) {
      command.accept(coordinator);
    }
  }

  private Session open(String node) {
    if (host(node).off) {
      throw new NodeException(NodeException.Kind.UNREACHABLE, node + ": no route to host");
    }
    if (host(node).refusesLogin) {
      throw new NodeException(node + ": cannot log in");
    }
    LocalNodeFiles files = new LocalNodeFiles(host(node).paths);
    Services services =
        new Services()
            .with(NodeFiles.class, files)
            .with(NodeChecks.class, new LocalNodeChecks(host(node).paths, files))
            .with(NodeControl.class, host(node))
            .with(HostInspection.class, host(node).inspection)
            .with(NodeReplication.class, new LocalNodeReplication(host(node).paths))
            .with(NodePostgresql.class, host(node).postgresql)
            .with(UdpProbe.class, host(node))
            .with(
                HaCommands.class,
                it ->
                    new HaCommands.Output(
                        0, it.equals(List.of("status")) ? ("status of " + node) : ""));
    return new Session(
        node,
        host(node).version,
        call -> {
          String method =
              JsonParser.parseString(call).getAsJsonObject().get("method").getAsString();
          if (method.equals(host(node).failingRequest)) {
            return services.answer(call.replace(method, "unknown"));
          }
          boolean changes = CHANGES.contains(method);
          int left = losing.contains(node) ? countCall(changes) : 1;
          String reply = left >= 0 ? services.answer(call) : "";
          if (changes) {
            assertDaemonsAcceptEachOther();
            afterChange.run();
          }
          if (left <= 0) {
            throw new NodeException(NodeException.Kind.UNREACHABLE, node + ": connection lost");
          }
          return reply;
        },
        services::close);
  }

  /** Consecutive queries count once, because a loss at any of them leaves the same state. */
  private int countCall(boolean changes) {
    boolean repeated = querying && !changes;
    querying = !changes;
    return repeated && callsUntilLoss >= 0 ? 1 : callsUntilLoss--;
  }

  /** Sets up a running cluster, faster than ha init does. */
  public void startWith(List<String> nodes) {
    List<NodeNetwork> networks = nodes.stream().map(it -> host(it).network()).toList();
    var files = files(nodes).of(networks.getFirst(), networks, InitialFiles.newKeys());
    for (String node : nodes) {
      new FileStore(host(node).paths.configuration()).replace(files);
      host(node).enableAndStart();
    }
  }

  /** Also if any of them rebooted now, and so loaded the keys on its disk. */
  private void assertDaemonsAcceptEachOther() {
    List<AuthKeys> all =
        running().stream()
            .filter(it -> !it.hasOldKey)
            .flatMap(it ->
                Stream.of(
                    it.loaded.get("authkeys"),
                    it.edited ? it.loaded.get("authkeys") : it.read("authkeys")))
            .map(it -> KeyFile.parse(it).orElseThrow())
            .toList();
    all.forEach(sender ->
        all.forEach(receiver ->
            assertTrue(receiver.keys().contains(sender.signingKey()), output::toString)));
  }

  public List<Host> running() {
    return hosts.values().stream().filter(it -> !it.loaded.isEmpty()).toList();
  }

  /** A node whose daemon only remembers the files that it has loaded. */
  public final class Host implements NodeControl, UdpProbe {
    public final String name;
    public final RuntimePaths paths;
    final MockInspection inspection = new MockInspection();
    public final MockPostgresql postgresql = new MockPostgresql(this, events);
    public String address;
    boolean refusesLogin;
    boolean ignoresReloads;
    boolean off;
    public String version = Version.text();
    String failingRequest = "";
    boolean reportsOutdated;
    public boolean awaitsRestart;

    /** Set by a test that has restored its files; cleared by a reload. */
    boolean hasOldKey;

    Optional<String> removalObstacle = Optional.empty();

    /** Whether its firewall drops heartbeats and test packets. */
    boolean firewalled;

    private boolean listening;
    private final List<String> packets = new ArrayList<>();

    /** Empty while the daemon is stopped. */
    public Map<String, String> loaded = Map.of();

    /** What its daemon has last read about the applied changes. */
    LoadedChange loadedChange;

    /** The answers to the next reloads. */
    final Deque<ControlResult.Refused> refusals = new ArrayDeque<>();

    /** Whether the test has written authkeys itself. */
    private boolean edited;

    Host(Path root, String name, String address) {
      this.name = name;
      this.address = address;
      paths =
          RuntimePaths.of(
              Map.of(
                  "HA_DIR",
                  root + "/etc",
                  "HA_RUN_DIR",
                  root + "/run",
                  "HA_LIB_DIR",
                  root + "/lib"));
      write("nodeinfo", "rw-r--r--", name + "\n");
      write("resource.d/IPaddr", "rwxr-xr-x", "#!/bin/sh\n");
    }

    Path path(String file) {
      return paths.configuration().resolve(file);
    }

    NodeFile file(String file) {
      return new LocalNodeFiles(paths).read(List.of(file)).get(file);
    }

    public String read(String file) {
      return file(file).text();
    }

    public void write(String file, String mode, String text) {
      edited |= file.equals("authkeys");
      new FileStore(paths.configuration()).replace(Map.of(file, NodeFile.of(text, mode)));
    }

    public void append(String file, String line) {
      write(file, file(file).mode(), read(file) + line + "\n");
    }

    public void replace(String file, String from, String to) {
      write(file, file(file).mode(), read(file).replace(from, to));
    }

    public Map<String, String> onDisk() {
      return ClusterNode.THREE_FILES.stream().collect(Collectors.toMap(it -> it, this::read));
    }

    public void powerOff() {
      loaded = Map.of();
      off = true;
    }

    void boot() {
      off = false;
      enableAndStart();
    }

    List<String> members() {
      return HaCfText.of(loaded.get("ha.cf")).members();
    }

    @Override
    public NodeNetwork network() {
      return new NodeNetwork(name, List.of(new NodeNetwork.Address("lan7", address, 24)));
    }

    @Override
    public Optional<DaemonView> status() {
      if (loaded.isEmpty()) {
        return Optional.empty();
      }
      Map<String, Long> peers =
          running().stream()
              .filter(it -> !it.equals(this) && members().contains(it.name))
              .filter(it -> !firewalled && it.hasOldKey == hasOldKey)
              .collect(Collectors.toMap(it -> it.name, _ -> 0L));
      return Optional.of(
          new DaemonView(
              members(),
              peers,
              KeyFile.parse(loaded.get("authkeys")).map(KeyFile::numbers),
              List.of(
                  new DaemonView.Placed(
                      VIP + "/24/lan7", groupState, List.of(running().getFirst().name))),
              running().stream()
                  .filter(it -> !it.members().equals(members()))
                  .map(it -> it.name + " has other members")
                  .toList(),
              reportsOutdated,
              false,
              List.of(),
              monitorResults,
              groupState == GroupStatus.MAINTENANCE,
              ReplicatedDatabases.namedIn(
                      Map.of("haresources", NodeFile.of(loaded.get("haresources"), "")))
                  .stream()
                  .map(it -> new DaemonView.Database(it.resource(), replicates, recordProblems))
                  .toList()));
    }

    @Override
    public boolean runsInstalledVersion() {
      return !awaitsRestart;
    }

    @Override
    public boolean listen(int port) {
      listening = true;
      return true;
    }

    @Override
    public void send(String destination, int port, String text) {
      hosts.values().stream()
          .filter(it -> it.address.equals(destination) && it.listening && !it.firewalled)
          .forEach(it -> it.packets.add(text));
    }

    @Override
    public List<String> receive() {
      return packets;
    }

    @Override
    public void close() {
      listening = false;
    }

    @Override
    public Optional<ControlResult.Refused> tryReload() {
      if (ignoresReloads) {
        throw new NodeException(NodeException.Kind.UNREACHABLE, "no answer");
      }
      if (refusals.isEmpty() && !loaded.isEmpty()) {
        loaded = onDisk();
        hasOldKey = false;
        new LoadedFiles(paths.configuration(), paths.state()).saveAfterReload();
        loadChange();
        events.add("reload " + name);
      }
      return Optional.ofNullable(refusals.poll());
    }

    @Override
    public Optional<String> removalObstacle() {
      return removalObstacle;
    }

    @Override
    public boolean enableAndStart() {
      assertTrue(!listening, "the probe still has the port");
      if (loaded.isEmpty()) {
        loaded = onDisk();
        new LoadedFiles(paths.configuration(), paths.state()).saveAtStart();
        loadChange();
        events.add("start " + name);
      }
      return true;
    }

    private void loadChange() {
      if (ConfigReader.read(paths.configuration(), Optional.empty())
          instanceof ConfigResult.Accepted files) {
        loadedChange =
            LoadedChangeReader.read(
                paths.configuration(), paths.state(), files.configuration().policy());
      }
    }

    @Override
    public void disableAndStop() {
      loaded = Map.of();
      events.add("stop " + name);
    }
  }
}
