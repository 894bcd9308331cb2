package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.ParameterFiles;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.linux.ByteText;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.tools.agent.AppliedFiles;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.cluster.HaCfText.Line;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the harm that valid files can do when they replace those of the other nodes. */
record ChangeReview(Coordinator coordinator, List<ClusterNode> nodes) {
  private static final Set<GroupStatus> INACTIVE =
      Set.of(GroupStatus.DISABLED, GroupStatus.STOPPED, GroupStatus.FAILED);

  /** Prints warnings, and returns the risks that need --force. The files must be validated. */
  List<String> run() {
    return run(edit -> coordinator.print("warning: " + edit));
  }

  /** As {@link #run()}, but the caller decides about each edit of a peer that would be lost. */
  List<String> run(Consumer<String> lostEdits) {
    List<String> risks = new ArrayList<>(new LinkChange(coordinator, nodes).findRisks());
    for (ClusterNode peer : nodes) {
      if (coordinator.holdsEdit(peer)) {
        risks.addAll(orphansWithoutPeers(peer));
        continue;
      }
      if (coordinator.holdsEdit(source())) {
        inheritedFencing(peer).forEach(it -> risks.add(describeFencing(peer, it)));
      }
      findLostQuorum(peer).ifPresent(risks::add);
      for (String name : replacedFiles(peer)) {
        findLostEdit(peer, name).ifPresent(lostEdits);
        orphanedGroups(peer, name, peer.presentText(name))
            .forEach(it -> risks.add(describeOrphan(name, it)));
      }
    }
    return risks.stream().distinct().toList();
  }

  private ClusterNode source() {
    return coordinator.source().orElseThrow();
  }

  /** While all peers are offline, only the node's record shows the former parameters. */
  private List<String> orphansWithoutPeers(ClusterNode node) {
    List<String> risks = new ArrayList<>();
    if (nodes.size() == 1
        && HaCfText.of(node.wanted.get(ConfigFiles.HA_CF).text()).members().size() > 1
        && node.applied.isPresent()) {
      node.applied
          .get()
          .files()
          .forEach((name, file) -> {
            if (node.wanted.containsKey(name)) {
              orphanedGroups(node, name, file.text())
                  .forEach(it -> risks.add(describeOrphan(name, it)));
            }
          });
    }
    return risks;
  }

  /** The files of a member that differ from the edited ones, and will get another text. */
  private List<String> replacedFiles(ClusterNode peer) {
    if (peer.daemon.isEmpty()
        && !HaCfText.of(peer.presentText(ConfigFiles.HA_CF)).members().contains(peer.name)) {
      return List.of();
    }
    return peer.changedFiles().stream()
        .filter(it -> peer.present.get(it).exists())
        .filter(it -> !peer.presentText(it).equals(peer.wanted.get(it).text()))
        .filter(it ->
            !coordinator.holdsEdit(source())
                || !peer.presentText(it).equals(source().presentText(it)))
        .toList();
  }

  /** Only warns if the peer's file merely may be newer. */
  private Optional<String> findLostEdit(ClusterNode peer, String name) {
    if (hasOwnEdit(peer, name)) {
      return Optional.of(
          ("%s: its files were edited there, and its %s would be replaced; to keep that edit, make"
                  + " it on %s too. Otherwise a copy stays in %s on that node")
              .formatted(
                  peer.name,
                  ConfigText.printable(name),
                  source().name,
                  peer.files.backupDirectory()));
    }
    if (peer.applied.isEmpty()
        && source().applied.isEmpty()
        && peer.runsWith(source().members())
        && source().hasStartedWithItsFiles()
        && coordinator.holdsEdit(source())) {
      coordinator.print(
          ("warning: %s: its %s may be newer, because %s has no edit since its start;"
                  + " a copy will be in %s on that node")
              .formatted(
                  peer.name,
                  ConfigText.printable(name),
                  source().name,
                  peer.files.backupDirectory()));
    }
    return Optional.empty();
  }

  /** The files of a node that was restored or has missed a change are outdated, not edited. */
  private boolean hasOwnEdit(ClusterNode peer, String name) {
    if (NewestFiles.hasStartedWithReplacedFiles(peer) || peer.hasMissedChangeOf(source())) {
      return false;
    }
    NodeFile before = peer.applied.map(AppliedFiles::files).orElse(peer.loaded).get(name);
    if (before == null) {
      return peer.files.wasEditedByHand(name);
    }
    // An edit that the source has loaded too is not the peer's own.
    return Stream.concat(Stream.of(before), Stream.ofNullable(source().loaded.get(name)))
        .noneMatch(it -> wantsAllChanges(it.text(), peer, name));
  }

  /** Whether the wanted file has each line that the peer has added, and none that it removed. */
  private static boolean wantsAllChanges(String before, ClusterNode peer, String name) {
    Set<String> former = before.lines().collect(Collectors.toSet());
    Set<String> present = peer.presentText(name).lines().collect(Collectors.toSet());
    Set<String> wanted = peer.wanted.get(name).text().lines().collect(Collectors.toSet());
    return Stream.concat(former.stream(), present.stream())
        .filter(it -> former.contains(it) != present.contains(it))
        .allMatch(it -> wanted.contains(it) == present.contains(it));
  }

  /**
   * The line is meant for one node in an emergency; on all nodes, a partition runs groups twice.
   */
  private static Optional<String> findLostQuorum(ClusterNode peer) {
    if (hasQuorumOff(peer.presentText(ConfigFiles.HA_CF))
        || !hasQuorumOff(peer.wanted.get(ConfigFiles.HA_CF).text())
        || peer.members().size() < 3) {
      return Optional.empty();
    }
    return Optional.of(
        peer.name
            + ": it would get \"quorum off\", with which a partition can run groups on two nodes;"
            + " if that line is left from an emergency, remove it from ha.cf");
  }

  private static boolean hasQuorumOff(String haCf) {
    return HaCfText.of(haCf).select(it -> it.is(Directive.QUORUM)).stream()
        .anyMatch(it -> ValueParser.parseBoolean(it.word(1)).equals(Optional.of(false)));
  }

  /** The active groups whose stop would read other parameters than their start did. */
  private List<String> orphanedGroups(ClusterNode peer, String name, String before) {
    if (ClusterNode.THREE_FILES.contains(name)
        || ParameterFiles.instanceLines(before)
            .equals(ParameterFiles.instanceLines(peer.wanted.get(name).text()))) {
      return List.of();
    }
    List<String> groups = peer.files.groupsConfiguredBy(name);
    boolean repairsPeer =
        (peer.hasMissedChangeOf(source()) || peer.files.wasEditedByHand(name))
            && !source().files.wasEditedByHand(name);
    return nodes.stream()
        .flatMap(it -> it.daemon.stream())
        .flatMap(it -> it.groups().stream())
        .filter(it -> groups.contains(it.name()) && !INACTIVE.contains(it.state()))
        .filter(it -> !repairsPeer || it.nodes().contains(peer.name))
        .map(DaemonView.Placed::name)
        .toList();
  }

  private String describeOrphan(String name, String group) {
    if (!coordinator.holdsEdit(source())) {
      return ("%s changes while its group is active, so a stop could miss the running"
              + " instance; run ha disable --wait %s first, and ha enable afterwards")
          .formatted(ConfigText.printable(name), ConfigText.printable(group));
    }
    return ("%s: %s changes while its group is active, so a stop could miss the running"
            + " instance; undo the edit, run ha disable --wait %s, repeat the edit,"
            + " and run ha apply and ha enable")
        .formatted(source().name, ConfigText.printable(name), ConfigText.printable(group));
  }

  /** The fence scripts and lines that are new to the peer, and may not depend on the target. */
  private Stream<String> inheritedFencing(ClusterNode peer) {
    HaCfText file = HaCfText.of(peer.wanted.get(ConfigFiles.HA_CF).text());
    List<List<String>> own =
        HaCfText.of(peer.presentText(ConfigFiles.HA_CF)).lines().stream()
            .map(ChangeReview::withoutTimeout)
            .toList();
    return Stream.concat(
        file.select(it -> mayFitOneNode(it, file) && !own.contains(withoutTimeout(it))).stream()
            .map(it -> it.word(0) + " line"),
        peer.changedFiles().stream().filter(it -> isFenceScript(it, file)));
  }

  private static boolean mayFitOneNode(Line line, HaCfText file) {
    Predicate<Line> shared = it -> it.is(Directive.STONITH_HOST) && it.word(1).equals("*");
    if (shared.test(line)) {
      return !new HaCfText(file.select(shared))
          .namesOf(Directive.STONITH_HOST)
          .containsAll(file.namesOf(Directive.NODE));
    }
    return line.is(Directive.STONITH)
        || (line.is(Directive.FENCE_COMMAND) && withoutTimeout(line).size() > 2);
  }

  private static List<String> withoutTimeout(Line line) {
    return line.words().stream().filter(it -> !it.startsWith("timeout=")).toList();
  }

  private boolean isFenceScript(String name, HaCfText file) {
    String path = ByteText.of(ByteText.resolve(Path.of(source().files.directory()), name));
    return file.select(it -> it.is(DirectiveKinds.FENCE_SCRIPTS)).stream()
        .anyMatch(it -> it.text().contains(path));
  }

  private String describeFencing(ClusterNode peer, String setting) {
    return ("%s: it would get the %s of %s, which may address the wrong fence device"
            + " there; verify that it suits both nodes, or give each its own")
        .formatted(peer.name, ConfigText.printable(setting), source().name);
  }
}
