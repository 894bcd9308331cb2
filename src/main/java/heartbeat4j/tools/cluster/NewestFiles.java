package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.tools.agent.AppliedFiles;
import heartbeat4j.tools.remote.NodeException;
import java.util.List;
import java.util.Optional;

/** Finds out whether this node's files are outdated, so that they never replace newer ones. */
record NewestFiles(Coordinator coordinator, ReachedMembers reached) {
  /** The node whose files all nodes are to get: this one, unless it is outdated. */
  ClusterNode findSource() {
    ClusterNode local = coordinator.local();
    List<ClusterNode> ahead =
        reached.all().stream()
            .filter(it -> local.hasMissedChangeOf(it) || outvotes(it, local))
            .toList();
    List<ClusterNode> newest =
        ahead.stream().filter(it -> ahead.stream().noneMatch(it::hasMissedChangeOf)).toList();
    if (newest.isEmpty()) {
      return local;
    }
    ClusterNode source =
        newest.stream().filter(it -> !hasEdit(it)).findFirst().orElse(newest.getFirst());
    if (!source.members().contains(local.name)) {
      throw local.failure(
          "it was removed from the cluster; run ha node remove %s or ha node add %s on %s"
              .formatted(local.name, local.name, source.name));
    }
    return source;
  }

  /**
   * Whether the node has started with other members or keys than the peer's, which are in force.
   * That happens after a restore from a backup, or if the changes were made by hand.
   */
  private boolean outvotes(ClusterNode peer, ClusterNode node) {
    if (!node.hasStartedWithItsFiles()
        || !peer.runsWith(peer.members())
        || !peer.members().contains(node.name)
        || peer.hasMissedChangeOf(node)) {
      return false;
    }
    boolean byRecord =
        peer.applied.isPresent()
            && node.applied.isPresent()
            && editedFiles(peer).isEmpty()
            && editedFiles(node).stream().anyMatch(ClusterNode.THREE_FILES::contains);
    boolean differs = !peer.runsWith(node.members()) || !shareKey(peer, node);
    return differs && (byRecord || (reached.hasMajority(peer) && !reached.hasMajority(node)));
  }

  private static boolean shareKey(ClusterNode one, ClusterNode other) {
    return KeyFile.parse(one.presentText(ConfigFiles.AUTHKEYS))
        .flatMap(keys ->
            KeyFile.parse(other.presentText(ConfigFiles.AUTHKEYS))
                .map(it -> it.keys().contains(keys.signingKey())))
        .orElse(true);
  }

  /**
   * Refuses to give this node the source's files if that would load or discard an edit. The wanted
   * files must be set.
   */
  void requireNoConflictWith(ClusterNode source) {
    ClusterNode local = coordinator.local();
    List<String> replaced =
        local.changedFiles().stream()
            .filter(it -> !local.presentText(it).equals(local.wanted.get(it).text()))
            .toList();
    if (replaced.isEmpty()) {
      return;
    }
    String outdated = describeOutdated(local, source);
    if (hasEdit(source)) {
      throw new NodeException(
          "%s\nnothing was changed; run ha apply on %s".formatted(outdated, source.name));
    }
    List<String> edited =
        local.applied.isPresent()
            ? editedFiles(local).stream().filter(replaced::contains).toList()
            : local.hasStartedWithItsFiles() ? List.of() : replaced;
    if (!edited.isEmpty() && local.hasMissedChangeOf(source)) {
      throw new NodeException(
          ("%s, and %s may have been edited here since\nnothing was changed; run ha"
                  + " apply on %s, and then repeat the edit; --force replaces"
                  + " the newer files instead")
              .formatted(outdated, ConfigText.printable(String.join(", ", edited)), source.name));
    }
    coordinator.print(outdated + "; it gets the files of " + source.name);
  }

  static boolean hasEditOnOutdatedFiles(ClusterNode node, ClusterNode newer) {
    return node.hasMissedChangeOf(newer)
        && (node.applied.isPresent()
            ? !editedFiles(node).isEmpty()
            : !node.hasStartedWithItsFiles());
  }

  static String describeOutdated(ClusterNode node, ClusterNode newer) {
    return node.hasMissedChangeOf(newer)
        ? "%s: it has missed %s".formatted(node.name, newer.lastChange().orElseThrow())
        : "%s: it has started with outdated members or keys".formatted(node.name);
  }

  /** The cases in which only the operator can tell which files are right. */
  static List<String> findRisks(ClusterNode source, List<ClusterNode> nodes) {
    Optional<ClusterNode> peer = nodes.stream().filter(it -> !it.equals(source)).findFirst();
    if (peer.isPresent() && hasStartedWithReplacedFiles(source)) {
      return List.of(
          ("%s: it has started with files from before %s, as after a restore; to"
                  + " update it, run ha apply on %s")
              .formatted(source.name, source.lastChange().orElseThrow(), peer.get().name));
    }
    return findLostChanges(source, nodes);
  }

  /** The changes that the source has missed, and that the wanted files would discard. */
  static List<String> findLostChanges(ClusterNode source, List<ClusterNode> nodes) {
    return nodes.stream()
        .filter(it -> it.lastChange().isPresent() && source.lastChange().isPresent())
        .filter(it -> !it.lastChange().equals(source.lastChange()))
        .filter(it -> !it.hasMissedChangeOf(source) && !it.changedFiles().isEmpty())
        .map(it ->
            ("%s: it has %s, which %s has missed; add that change to the"
                    + " files of %s, or lose it")
                .formatted(it.name, it.lastChange().orElseThrow(), source.name, source.name))
        .toList();
  }

  static boolean hasStartedWithReplacedFiles(ClusterNode node) {
    return node.hasStartedWithItsFiles()
        && node.applied
            .filter(it -> !node.hasTextsOf(it.files()))
            .filter(it -> it.replaced().contains(ChangeRecorder.checksum(node.loaded)))
            .isPresent();
  }

  private static boolean hasEdit(ClusterNode node) {
    return node.applied.isPresent() ? !editedFiles(node).isEmpty() : !node.hasTextsOf(node.loaded);
  }

  /** The files that differ from those of the node's last change, which must be on record. */
  private static List<String> editedFiles(ClusterNode node) {
    AppliedFiles applied = node.applied.orElseThrow();
    return node.files.read(List.copyOf(applied.files().keySet())).entrySet().stream()
        .filter(it -> it.getValue().exists())
        .filter(it -> !it.getValue().text().equals(applied.files().get(it.getKey()).text()))
        .map(it -> it.getKey())
        .toList();
  }
}
