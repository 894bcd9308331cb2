package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.remote.Connector;
import heartbeat4j.tools.remote.NodeException;
import heartbeat4j.tools.remote.Session;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The context of one cluster-wide command: its sessions and locks, and the operator's terminal. */
public final class Coordinator implements AutoCloseable {
  static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** Enough for the sessions of an interrupted command to end; then the command is refused. */
  private static final int LOCK_POLLS_MAX = 10;

  public final CommandReport report = new CommandReport();

  private final Connector connector;
  private final PrintWriter out;
  private final Runnable confirmation;
  private final Runnable pause;
  private final List<Session> sessions = new ArrayList<>();
  private final Map<String, ClusterNode> nodes = new HashMap<>();

  /** The node whose files the others get; {@code ha apply} may choose another than this one. */
  private String source;

  /** Whether the source has the change on disk already, as an edit. Cleared for an undo. */
  private boolean sourceHoldsEdit = true;

  /** Set by {@link #printNothingToDo}. */
  private boolean nothingToDo;

  /**
   * Creates a coordinator without sessions.
   *
   * @param confirmation throws unless the operator agrees to the change
   * @param pause waits for {@link #POLL_INTERVAL}
   */
  Coordinator(Connector connector, PrintWriter out, Runnable confirmation, Runnable pause) {
    this.connector = connector;
    this.out = out;
    this.confirmation = confirmation;
    this.pause = pause;
    source = connector.localNode();
  }

  public String localName() {
    return connector.localNode();
  }

  public void setSource(ClusterNode node, boolean holdsEdit) {
    source = node.name;
    sourceHoldsEdit = holdsEdit;
  }

  /** Empty if the command has not connected to it, as on a host that is no member. */
  Optional<ClusterNode> source() {
    return Optional.ofNullable(nodes.get(source));
  }

  boolean isSource(ClusterNode node) {
    return node.name.equals(source);
  }

  /** Whether the node's present files are not those from before the change. */
  boolean holdsEdit(ClusterNode node) {
    return sourceHoldsEdit && isSource(node);
  }

  public ClusterNode local() {
    return connect(connector.localNode());
  }

  boolean isLocal(ClusterNode node) {
    return node.name.equals(connector.localNode());
  }

  public ClusterNode connect(String name) {
    return nodes.computeIfAbsent(
        name,
        _ -> {
          Session session = connector.connect(name);
          sessions.add(session);
          return new ClusterNode(session);
        });
  }

  /** The members in this node's ha.cf. */
  public List<String> members() {
    ClusterNode local = local();
    local.present.putAll(local.files.read(ClusterNode.THREE_FILES));
    List<String> members = HaCfText.of(local.presentText(ConfigFiles.HA_CF)).members();
    if (!members.contains(local.name)) {
      throw local.failure(
          local.files.directory()
              + "/ha.cf is missing or does not list this host; run the command"
              + " on a member, or create a cluster with ha init");
    }
    return members;
  }

  /** Connects to the nodes and locks them by name, so that one of two commands gets all locks. */
  public List<ClusterNode> lockAll(Collection<String> names) {
    ReachedMembers reached = new ReachedMembers(this);
    reached.connect(List.copyOf(names));
    Map<String, NodeException> failures = reached.failuresAmong(names);
    if (!failures.isEmpty()) {
      throw new AbsentMembers(this, failures).refusal();
    }
    return reached.all();
  }

  /**
   * Locks the node, and then reads its three files and its status. A node below the version floor
   * is refused here and not when connecting, where a failure lets it count as absent or dead.
   */
  void lock(ClusterNode node) {
    node.requireSupportedVersion();
    for (int polls = 0; !node.files.tryLock(); polls++) {
      if (polls == LOCK_POLLS_MAX) {
        throw node.failure(
            "another ha command is changing the configuration; run this one again"
                + " when it has finished");
      }
      pause();
    }
    Map<String, NodeFile> files = node.files.read(ClusterNode.THREE_FILES);
    if (!files.entrySet().containsAll(node.present.entrySet())) {
      throw node.failure(
          "its files have just been changed by someone else; check them, and run"
              + " the command again");
    }
    node.present.putAll(files);
    node.daemon = node.control.status();
    node.readHistory();
  }

  /** Refuses for these reasons, or only prints them if the operator has given --force. */
  void refuseUnlessForced(List<String> risks, boolean force) {
    if (!force && !risks.isEmpty()) {
      throw new NodeException(
          String.join("\n", risks) + "\nnothing was changed; --force continues anyway");
    }
    risks.forEach(it -> print("warning: " + it));
  }

  /**
   * States that the goal is already reached, unless an earlier step has changed something. The
   * remaining steps then only verify that, without a question or reports of progress.
   */
  public void printNothingToDo(String state) {
    nothingToDo = !report.begun;
    print((nothingToDo ? CommandResult.NOTHING_TO_DO : "") + state);
  }

  void printProgress(String text) {
    if (!nothingToDo) {
      print(text);
    }
  }

  public void confirm() {
    if (!nothingToDo) {
      confirmation.run();
      report.begun = true;
    }
  }

  public void pause() {
    pause.run();
  }

  public void print(String text) {
    out.println(text.stripTrailing());
    out.flush();
  }

  @Override
  public void close() {
    sessions.forEach(Session::close);
  }
}
