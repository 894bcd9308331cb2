package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.linux.state.ReplicationFile;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.tools.agent.NodeFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files in a host's state directory that are valid in only one cluster. In another, they would
 * hold all starts, or bring maintenance and standby settings along. The host's UUID, generation and
 * history are not among them: peers that remember it reject a lower generation.
 */
final class ClusterState {
  private static final String LEDGER = "members";

  private static final Pattern DATABASE = Pattern.compile("primary::postgresql::\\d+/[\\w.-]+");

  static final List<String> FILES =
      List.of(
          LEDGER,
          "admin_state",
          "admin_details",
          "peer_generations",
          "peer_profiles",
          "peer_requests",
          "takeover_wait",
          "peer_waits",
          "director.orders",
          "config/applied");

  private final ClusterNode node;
  private final Path directory;
  private final Map<String, NodeFile> files = new TreeMap<>();

  ClusterState(ClusterNode node) {
    this.node = node;
    directory = Path.of(node.files.backupDirectory()).getParent().getParent();
    files.putAll(
        node.files.read(Stream.concat(FILES.stream().map(this::pathOf), recordPaths()).toList()));
    files.values().removeIf(it -> !it.exists());
  }

  /** The replication records of the databases in the host's present or future haresources. */
  private Stream<String> recordPaths() {
    return Stream.of(node.present, node.wanted)
        .map(it -> it.getOrDefault(ConfigFiles.HARESOURCES, NodeFile.MISSING).text())
        .flatMap(text -> DATABASE.matcher(text).results())
        .map(it -> new ReplicationFile(directory, it.group()).path().toString())
        .distinct();
  }

  private String pathOf(String name) {
    return directory.resolve(name).toString();
  }

  boolean isEmpty() {
    return files.isEmpty();
  }

  String ledgerPath() {
    return pathOf(LEDGER);
  }

  /** The other members of the lists that the host has stored. */
  List<String> formerPeers() {
    return files
        .getOrDefault(ledgerPath(), NodeFile.MISSING)
        .text()
        .lines()
        .filter(it -> it.startsWith("list "))
        .flatMap(it -> MemberList.parse(it.substring("list ".length())).stream())
        .flatMap(it -> it.nodes().stream())
        .map(NodeName::text)
        .filter(it -> !it.equals(node.name))
        .distinct()
        .toList();
  }

  /** Moves the files to the backup directory. The daemon must not be running. */
  void discard(Coordinator coordinator) {
    if (isEmpty()) {
      return;
    }
    Map<String, NodeFile> missing = new TreeMap<>(files);
    missing.replaceAll((_, _) -> NodeFile.MISSING);
    node.files.install(files, missing);
    node.applied = Optional.empty();
    coordinator.print(node.name + ": moved its former cluster state to its backup directory");
  }
}
