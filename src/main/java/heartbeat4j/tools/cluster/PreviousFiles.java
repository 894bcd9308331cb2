package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.tools.agent.AppliedFiles;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeFiles;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the files from before the last change, for {@code ha apply --undo}. A node that does not
 * know its own gets those of another node, and keeps the lines that are right only there.
 *
 * @param newest a node that has the last change
 */
record PreviousFiles(Coordinator coordinator, List<ClusterNode> nodes, ClusterNode newest) {
  /** The previous files of one node, and the change that has replaced them. */
  private record Reference(ClusterNode node, Map<String, NodeFile> files, String change) {}

  /** Sets the wanted files. No file is deleted, because a resource needs its script to stop. */
  void offer() {
    Reference reference = newest.lastChange().map(this::fromRecords).orElseGet(this::fromBackups);
    requireSameMembersAndKeys(reference);
    coordinator.print("Undoing " + reference.change());
    new ConfigSource(coordinator, reference.node(), reference.files()).offerToPeers(nodes);
    for (ClusterNode node : nodes) {
      Map<String, NodeFile> own = recordedOn(node);
      if (!own.isEmpty()
          && textOf(own, ConfigFiles.HARESOURCES)
              .equals(textOf(reference.files(), ConfigFiles.HARESOURCES))) {
        offerOwnFiles(node, own);
      }
    }
  }

  private Reference fromRecords(AppliedFiles.Change change) {
    if (change.undo()) {
      throw nothingToUndo(
          "%s was an undo, and only one change can be undone; earlier files are in %s"
              .formatted(change, newest.files.backupDirectory()));
    }
    // The node with the edit may know less: its scripts were edited in place.
    return nodes.stream()
        .filter(it -> !recordedOn(it).isEmpty())
        .sorted(Comparator.comparing(it -> it.name.equals(change.node())))
        .map(it -> new Reference(it, recordedOn(it), change.toString()))
        .findFirst()
        .filter(_ -> nodes.stream().anyMatch(this::wasChanged))
        .orElseThrow(() -> nothingToUndo("no other files are known from before " + change));
  }

  private Map<String, NodeFile> recordedOn(ClusterNode node) {
    return node.applied
        .filter(_ -> node.lastChange().equals(newest.lastChange()))
        .map(AppliedFiles::previous)
        .orElse(Map.of());
  }

  private boolean wasChanged(ClusterNode node) {
    return recordedOn(node).keySet().stream().anyMatch(it -> wasChanged(node, it));
  }

  /** Ignores the owner, which a generated file does not name. */
  private static boolean wasChanged(ClusterNode node, String name) {
    AppliedFiles applied = node.applied.orElseThrow();
    NodeFile before = applied.previous().get(name);
    NodeFile after = applied.files().getOrDefault(name, before);
    return !before.text().equals(after.text()) || !before.mode().equals(after.mode());
  }

  /** A change by 4.2.0 has left no record, but a backup on each node whose files it replaced. */
  private Reference fromBackups() {
    record Found(ClusterNode node, NodeFiles.Backup backup) {}
    Found found =
        nodes.stream()
            .flatMap(it -> it.files.lastBackup().map(b -> new Found(it, b)).stream())
            .max(Comparator.comparing(it -> it.backup().time()))
            .orElseThrow(() -> nothingToUndo("no earlier files are known"));
    Map<String, NodeFile> files = new TreeMap<>(found.node().present);
    files.putAll(found.backup().files());
    if (!HaCfText.of(textOf(files, ConfigFiles.HA_CF)).members().contains(found.node().name)) {
      throw nothingToUndo("the last change gave " + found.node().name + " its first files");
    }
    return new Reference(
        found.node(),
        files,
        "the change that %s has backed up at %s"
            .formatted(found.node().name, found.backup().time()));
  }

  private NodeException nothingToUndo(String reason) {
    return new NodeException("nothing to undo: " + reason + "\nnothing was changed");
  }

  /** Such a change has several steps, and so has its reversal. */
  private void requireSameMembersAndKeys(Reference reference) {
    ClusterNode node = reference.node();
    Map<String, NodeFile> after = node.applied.map(AppliedFiles::files).orElse(node.present);
    List<String> old = HaCfText.of(textOf(reference.files(), ConfigFiles.HA_CF)).members();
    List<String> members = HaCfText.of(textOf(after, ConfigFiles.HA_CF)).members();
    List<String> different = ConfigSource.differentNames(old, members);
    if (!different.isEmpty()) {
      String name = different.getFirst();
      String command =
          ConfigSource.replacementCommand(members, old)
              .orElse((old.contains(name) ? "ha node add " : "ha node remove ") + name);
      throw new NodeException(
          "%s changed the members; to reverse it, run %s\nnothing was changed"
              .formatted(reference.change(), command));
    }
    if (!KeyFile.parse(textOf(reference.files(), ConfigFiles.AUTHKEYS))
        .equals(KeyFile.parse(textOf(after, ConfigFiles.AUTHKEYS)))) {
      throw new NodeException(
          reference.change()
              + " changed the keys, and an old key is never restored; for another"
              + " key, run ha key rotate\nnothing was changed");
    }
  }

  private static void offerOwnFiles(ClusterNode node, Map<String, NodeFile> own) {
    node.readFiles(own.keySet());
    own.forEach((name, file) -> {
      if (ClusterNode.THREE_FILES.contains(name)
          || wasChanged(node, name)
          || !node.present.get(name).exists()) {
        NodeFile present = node.present.get(name);
        boolean generated = file.owner().isEmpty() && file.mode().equals(present.mode());
        node.wanted.put(name, generated ? present.withText(file.text()) : file);
      } else {
        node.wanted.remove(name);
      }
    });
  }

  /** The edits that were never applied, and that the undo would replace. */
  List<String> findRisks() {
    List<String> risks = new ArrayList<>();
    for (ClusterNode node : nodes) {
      for (String name : node.changedFiles()) {
        if (hasEdit(node, name)) {
          risks.add(
              ("%s: %s has an edit that was not applied; the undo would revert the"
                      + " change before it, and move the edit to %s; to"
                      + " discard only the edit, run ha apply on a node"
                      + " without it")
                  .formatted(node.name, ConfigText.printable(name), node.files.backupDirectory()));
        }
      }
    }
    return risks;
  }

  private static boolean hasEdit(ClusterNode node, String name) {
    NodeFile present = node.present.get(name);
    return present.exists()
        && !present.text().equals(node.wanted.get(name).text())
        && node.applied
            .flatMap(it -> Optional.ofNullable(it.files().get(name)))
            .map(it -> !it.text().equals(present.text()))
            .orElseGet(() -> node.files.wasEditedByHand(name));
  }

  private static String textOf(Map<String, NodeFile> files, String name) {
    return files.get(name).text();
  }
}
