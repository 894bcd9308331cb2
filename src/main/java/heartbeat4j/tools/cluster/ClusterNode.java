package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.protocol.membership.VersionFloor;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import heartbeat4j.tools.agent.AppliedFiles;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.agent.FileHistory;
import heartbeat4j.tools.agent.HostInspection;
import heartbeat4j.tools.agent.NodeChecks;
import heartbeat4j.tools.agent.NodeControl;
import heartbeat4j.tools.agent.NodeDirectory;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeFiles;
import heartbeat4j.tools.agent.NodeLink;
import heartbeat4j.tools.agent.NodeNetwork;
import heartbeat4j.tools.agent.NodePostgresql;
import heartbeat4j.tools.agent.NodeReplication;
import heartbeat4j.tools.agent.NodeSettings;
import heartbeat4j.tools.agent.UdpProbe;
import heartbeat4j.tools.remote.HaCommands;
import heartbeat4j.tools.remote.NodeException;
import heartbeat4j.tools.remote.Session;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** One node during a command: its services, its files, and the files that it is to get. */
public final class ClusterNode {
  static final List<String> THREE_FILES =
      List.of(ConfigFiles.HA_CF, ConfigFiles.HARESOURCES, ConfigFiles.AUTHKEYS);

  public final String name;
  public final NodeFiles files;
  public final NodeControl control;
  final NodeNetwork network;
  final UdpProbe probe;
  final HostInspection inspection;
  public final NodeChecks checks;
  public final NodeReplication replication;
  public final NodePostgresql postgresql;
  public final NodeSettings settings;
  private final Session session;

  /** The files before the present step, to which a rollback returns. */
  public final Map<String, NodeFile> present = new TreeMap<>();

  public final Map<String, NodeFile> wanted = new TreeMap<>();

  /** By file name, the permissions for directories that are created above it. */
  final Map<String, List<NodeDirectory>> wantedDirectories = new TreeMap<>();

  /** The last cluster-wide change in which the node took part. */
  Optional<AppliedFiles> applied = Optional.empty();

  /** The three files that its running daemon has loaded; empty if they are unknown. */
  public Map<String, NodeFile> loaded = Map.of();

  private boolean reloaded;

  /** The daemon when the node was locked; empty if it was not running. */
  public Optional<DaemonView> daemon = Optional.empty();

  /** The links of the wanted files, once they are validated. */
  List<NodeLink> links = List.of();

  /** The warnings about the wanted files, once they are validated. */
  List<String> warnings = List.of();

  ClusterNode(Session session) {
    this.session = session;
    name = session.node();
    files = session.service(NodeFiles.class);
    control = session.service(NodeControl.class);
    probe = session.service(UdpProbe.class);
    inspection = session.service(HostInspection.class);
    checks = session.service(NodeChecks.class);
    replication = session.service(NodeReplication.class);
    postgresql = session.service(NodePostgresql.class);
    settings = session.service(NodeSettings.class);
    network = control.network();
    if (!network.name().equals(name)) {
      throw failure(
          "the host calls itself %s; a node's name must match uname -n"
              .formatted(ConfigText.quoted(network.name())));
    }
  }

  void requireSupportedVersion() {
    if (VersionFloor.excludes(session.version())) {
      throw NodeException.refusal(
          ("%s: it has version %s, but version %s needs %s or later on every node; upgrade"
                  + " heartbeat4j there")
              .formatted(
                  name,
                  ConfigText.printable(session.version()),
                  Version.text(),
                  VersionFloor.RELEASE));
    }
  }

  public boolean supportsLayouts() {
    return VersionFloor.supportsLayouts(session.version());
  }

  /** The command with which an operator starts or stops the database's server on this node. */
  public String serverCommand(PostgresqlName database, String action) {
    return findNamedCommand(database, action)
        .orElse(database.command("pg_ctlcluster") + " " + action);
  }

  /** Empty for Debian's layout, and for a node without the database. */
  Optional<String> findNamedCommand(PostgresqlName database, String action) {
    return supportsLayouts()
        ? postgresql.findNamedCommand(database.resource(), action)
        : Optional.empty();
  }

  /** Call after {@link #daemon} is set. */
  void readHistory() {
    FileHistory history = files.history();
    applied = history.applied();
    loaded = daemon.isPresent() ? history.loaded() : Map.of();
    reloaded = history.reloaded();
  }

  /** Adds these files to the present ones, unless they have been read. */
  void readFiles(Collection<String> names) {
    List<String> unread = names.stream().filter(it -> !present.containsKey(it)).toList();
    if (!unread.isEmpty()) {
      present.putAll(files.read(unread));
    }
  }

  Optional<AppliedFiles.Change> lastChange() {
    return applied.map(AppliedFiles::change);
  }

  boolean hasMissedChangeOf(ClusterNode other) {
    return other
        .lastChange()
        .filter(it -> !(it.node().equals(name) && other.hasYetToLoadLastChange()))
        .filter(change ->
            lastChange()
                .map(it -> change.earlier().contains(it.id()))
                .orElse(change.recipients().contains(name)))
        .isPresent();
  }

  /** Whether each of the two nodes has a change that the other one has missed. */
  boolean wasChangedSeparatelyFrom(ClusterNode other) {
    return applied.isPresent()
        && other.applied.isPresent()
        && !lastChange().equals(other.lastChange())
        && !hasMissedChangeOf(other)
        && !other.hasMissedChangeOf(this);
  }

  /** Such a change may have been rolled back everywhere else, after this node was lost. */
  private boolean hasYetToLoadLastChange() {
    return !loaded.isEmpty() && !hasTextsOf(loaded) && hasTextsOf(applied.orElseThrow().files());
  }

  /** Whether its three files are known to be unchanged since its daemon has started. */
  boolean hasStartedWithItsFiles() {
    return !reloaded && hasTextsOf(loaded);
  }

  /** Compares the three files. */
  public boolean hasTextsOf(Map<String, NodeFile> others) {
    return THREE_FILES.stream()
        .allMatch(it -> others.containsKey(it) && others.get(it).text().equals(presentText(it)));
  }

  /** The members in its present ha.cf. */
  List<String> members() {
    return HaCfText.of(presentText(ConfigFiles.HA_CF)).members();
  }

  /** The members that its daemon has loaded, or else those in its ha.cf. */
  List<String> membersInEffect() {
    return daemon.map(DaemonView::members).orElseGet(this::members);
  }

  /** Whether its daemon runs, and has loaded these members. */
  boolean runsWith(List<String> members) {
    return daemon.filter(it -> Set.copyOf(it.members()).equals(Set.copyOf(members))).isPresent();
  }

  String presentText(String file) {
    return present.get(file).text();
  }

  public void edit(String file, UnaryOperator<String> change) {
    NodeFile before = wanted.get(file);
    wanted.put(file, before.withText(change.apply(before.text())));
  }

  public List<String> changedFiles() {
    return wanted.keySet().stream().filter(it -> !wanted.get(it).equals(present.get(it))).toList();
  }

  /** The three files in which the command would replace an operator's text. */
  List<String> overwrittenFiles() {
    return files.configuredFiles().stream()
        .filter(it -> !wanted.get(it).text().equals(presentText(it)))
        .toList();
  }

  public HaCommands.Output ha(String... arguments) {
    return session.service(HaCommands.class).run(List.of(arguments));
  }

  public NodeException failure(String cause) {
    return new NodeException(name + ": " + cause);
  }
}
