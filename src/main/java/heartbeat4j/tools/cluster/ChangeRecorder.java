package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.tools.agent.AppliedFiles;
import heartbeat4j.tools.agent.AppliedFiles.Change;
import heartbeat4j.tools.agent.NodeFile;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Has each node remember a rollout, so that it can be undone and a node that has missed it can be
 * recognised. A rollout that only brings such a node up to date is no new change.
 */
final class ChangeRecorder {
  /** A node that has missed more changes counts as changed separately, which needs --force. */
  private static final int EARLIER_MAX = 200;

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss xx");

  private final Coordinator coordinator;
  private final List<ClusterNode> nodes;

  /** The change on which the wanted files are based. */
  private final Optional<Change> base;

  private final Map<ClusterNode, AppliedFiles> records = new LinkedHashMap<>();

  /** The records that {@link #store} has replaced. */
  private final Map<ClusterNode, Optional<AppliedFiles>> replaced = new LinkedHashMap<>();

  ChangeRecorder(Coordinator coordinator, List<ClusterNode> nodes) {
    this.coordinator = coordinator;
    this.nodes = nodes;
    base = coordinator.source().flatMap(ClusterNode::lastChange);
  }

  /** Call before the files are installed. The source comes first, so it never looks outdated. */
  void prepare(boolean undo) {
    Change change = findContinuedChange().filter(_ -> !undo).orElseGet(() -> newChange(undo));
    nodes.stream()
        .filter(it -> !it.lastChange().equals(Optional.of(change)))
        .filter(it -> !staysOutdated(it))
        .sorted(Comparator.comparing(it -> !coordinator.isSource(it)))
        .forEach(it ->
            records.put(
                it,
                new AppliedFiles(
                    change,
                    filesAfter(it),
                    undo ? Map.of() : filesBefore(it),
                    replacedChecksums(it))));
  }

  private Optional<Change> findContinuedChange() {
    return base.filter(it -> nodes.stream().noneMatch(node -> departs(node, it)))
        // Only a new change ends the wait for files that no reachable node has.
        .filter(_ -> !OfflineMembers.areAllOutdated(nodes));
  }

  boolean isRecordedEverywhere() {
    return findContinuedChange().isPresent()
        && nodes.stream().allMatch(it -> it.lastChange().equals(base));
  }

  /** {@code ha_propagate} copies too little to bring a node up to date. */
  private boolean staysOutdated(ClusterNode node) {
    return !node.wanted.containsKey(ConfigFiles.HARESOURCES)
        && coordinator.source().filter(node::hasMissedChangeOf).isPresent();
  }

  private List<Integer> replacedChecksums(ClusterNode node) {
    return Stream.concat(
            Stream.concat(
                    Stream.of(filesBefore(node)), node.applied.map(AppliedFiles::files).stream())
                .map(ChangeRecorder::checksum),
            node.applied.stream().flatMap(it -> it.replaced().stream()))
        .distinct()
        .limit(EARLIER_MAX)
        .toList();
  }

  /** Covers the texts of the three files. A collision only makes a command ask for --force. */
  static int checksum(Map<String, NodeFile> files) {
    return ClusterNode.THREE_FILES.stream()
        .map(it -> files.getOrDefault(it, NodeFile.MISSING).text())
        .toList()
        .hashCode();
  }

  /** Whether the node gets files that this change does not explain. */
  private static boolean departs(ClusterNode node, Change change) {
    return node.applied
        .filter(it ->
            it.change().equals(change)
                ? !areSame(it.files(), filesAfter(node))
                : !change.earlier().contains(it.change().id()))
        .isPresent();
  }

  /** Ignores the owners, which a generated file does not name. */
  private static boolean areSame(Map<String, NodeFile> one, Map<String, NodeFile> other) {
    return other.entrySet().stream()
        .allMatch(it -> {
          NodeFile file = one.getOrDefault(it.getKey(), NodeFile.MISSING);
          return file.text().equals(it.getValue().text())
              && file.mode().equals(it.getValue().mode());
        });
  }

  private Change newChange(boolean undo) {
    List<Change> known =
        Stream.concat(base.stream(), nodes.stream().flatMap(it -> it.lastChange().stream()))
            .toList();
    return new Change(
        UUID.randomUUID().toString(),
        Stream.concat(
                known.stream().map(Change::id), known.stream().flatMap(it -> it.earlier().stream()))
            .distinct()
            .limit(EARLIER_MAX)
            .toList(),
        coordinator.localName(),
        TIME.format(OffsetDateTime.now(ZoneId.systemDefault())),
        undo,
        HaCfText.of(filesAfter(nodes.getFirst()).get(ConfigFiles.HA_CF).text()).members());
  }

  private static Map<String, NodeFile> filesAfter(ClusterNode node) {
    Map<String, NodeFile> files = new TreeMap<>();
    node.applied.ifPresent(it -> files.putAll(it.files()));
    ClusterNode.THREE_FILES.forEach(it -> files.put(it, node.present.get(it)));
    files.putAll(node.wanted);
    return files;
  }

  /**
   * The files that were in effect on the node before the operator's edit. Empty if they are
   * unknown, or if the node was outdated or no member.
   */
  Map<String, NodeFile> filesBefore(ClusterNode node) {
    if (base.isPresent() && !node.lastChange().equals(base)) {
      return Map.of();
    }
    Map<String, NodeFile> files = new TreeMap<>();
    if (base.isPresent()) {
      files.putAll(node.applied.orElseThrow().files());
    } else if (!coordinator.isSource(node)) {
      files.putAll(node.files.read(node.files.namedFiles()));
      ClusterNode.THREE_FILES.forEach(it -> files.put(it, node.present.get(it)));
    }
    // The files may have been changed and reloaded by hand since the last command.
    if (!areSame(filesAfter(node), node.loaded)) {
      files.putAll(node.loaded);
    }
    files.values().removeIf(it -> !it.exists());
    boolean wasMember =
        files.keySet().containsAll(ClusterNode.THREE_FILES)
            && HaCfText.of(files.get(ConfigFiles.HA_CF).text()).members().contains(node.name);
    return wasMember ? files : Map.of();
  }

  void store() {
    records.forEach((node, record) -> {
      replaced.put(node, node.applied);
      node.files.remember(Optional.of(record));
      node.applied = Optional.of(record);
    });
  }

  /** Takes back what {@link #store} has done on the node. */
  void restore(ClusterNode node) {
    if (replaced.containsKey(node)) {
      node.applied = replaced.get(node);
      node.files.remember(node.applied);
    }
  }
}
