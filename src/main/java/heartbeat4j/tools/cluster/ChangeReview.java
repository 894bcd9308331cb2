package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.ParameterFiles;
import heartbeat4j.linux.ByteText;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.cluster.HaCfText.Line;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the harm that valid files can do when they replace those of the other nodes. */
record ChangeReview(Coordinator coordinator, List<ClusterNode> nodes) {
  private static final Set<GroupStatus> INACTIVE =
      Set.of(GroupStatus.DISABLED, GroupStatus.STOPPED, GroupStatus.FAILED);

  /** Prints warnings, and returns the risks that need --force. The files must be validated. */
  List<String> run() {
    List<String> risks = new ArrayList<>(new LinkChange(coordinator, nodes).findRisks());
    for (ClusterNode peer : nodes) {
      if (coordinator.holdsEdit(peer)) {
        risks.addAll(orphansWithoutPeers(peer));
        continue;
      }
      if (coordinator.holdsEdit(source())) {
        inheritedFencing(peer).forEach(it -> risks.add(describeFencing(peer, it)));
      }
      for (String name : replacedFiles(peer)) {
        warnOfLostEdit(peer, name);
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

  private void warnOfLostEdit(ClusterNode peer, String name) {
    if (peer.files.wasEditedByHand(name)
        || (ClusterNode.THREE_FILES.contains(name)
            && peer.daemon.isPresent()
            && !peer.files.validate(Map.of()).loaded())) {
      coordinator.print(
          ("warning: %s: its files were edited there, and %s will be replaced;"
                  + " a copy will be in %s on that node")
              .formatted(peer.name, ConfigText.printable(name), peer.files.backupDirectory()));
    } else if (peer.applied.isEmpty()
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
