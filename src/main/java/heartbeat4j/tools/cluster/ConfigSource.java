package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.linux.ByteText;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.remote.NodeException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** One node's files, from which those of the other nodes are derived. */
public final class ConfigSource {
  private final Coordinator coordinator;
  private final ClusterNode source;
  private final Set<String> names;
  private final String directory;

  /** Makes these the wanted files of the source. */
  ConfigSource(Coordinator coordinator, ClusterNode source, Map<String, NodeFile> files) {
    this.coordinator = coordinator;
    this.source = source;
    names = new TreeSet<>(files.keySet());
    directory = source.files.directory();
    source.readFiles(names);
    source.wanted.putAll(files);
  }

  /** The present files with these names. */
  static ConfigSource of(Coordinator coordinator, ClusterNode source, List<String> names) {
    source.readFiles(names);
    Map<String, NodeFile> files = new TreeMap<>(source.present);
    files.keySet().retainAll(names);
    return new ConfigSource(coordinator, source, files);
  }

  /** This node's three files and those that they name. */
  public static ConfigSource all(Coordinator coordinator) {
    return of(coordinator, coordinator.local(), allNames(coordinator.local()));
  }

  static List<String> allNames(ClusterNode node) {
    return Stream.concat(ClusterNode.THREE_FILES.stream(), node.files.namedFiles().stream())
        .toList();
  }

  /** Sets the wanted files of the members, unless that would replace newer files or split them. */
  public void offerTo(List<ClusterNode> members) {
    offerToPeers(members);
    for (ClusterNode peer : members) {
      if (source.hasMissedChangeOf(peer) && !peer.changedFiles().isEmpty()) {
        throw new NodeException(
            NewestFiles.describeOutdated(source, peer)
                + "\nnothing was changed; run the command on "
                + peer.name);
      }
    }
    requireCompatibleKeys(source, members);
  }

  void offerToPeers(List<ClusterNode> members) {
    members.stream()
        .filter(it -> !it.equals(source))
        .forEach(it -> offerTo(it, HaCfText.of(it.presentText(ConfigFiles.HA_CF))));
  }

  /** Outdated nodes may be in contact with each other, but not with those that count. */
  static void requireCompatibleKeys(ClusterNode source, List<ClusterNode> members) {
    KeyFile.parse(source.wanted.get(ConfigFiles.AUTHKEYS).text())
        .ifPresent(keys ->
            members.stream()
                .filter(it -> !it.hasMissedChangeOf(source))
                .forEach(it -> KeyFile.requireCompatible(keys, it)));
  }

  void offerTo(ClusterNode peer, HaCfText own) {
    peer.readFiles(names);
    peer.wanted.putAll(source.wanted);
    FilePrivacy privacy = new FilePrivacy(coordinator, source);
    names.forEach(it -> privacy.protect(peer, it));
    HaCfText file = HaCfText.of(source.wanted.get(ConfigFiles.HA_CF).text());
    // The lines of a sample file are not the peer's own.
    PeerHaCf derived =
        new PeerHaCf(
            file,
            source.network,
            own.members().contains(peer.name) ? own : HaCfText.of(""),
            peer.network);
    peer.edit(
        ConfigFiles.HA_CF, text -> derived.result().equals(file) ? text : derived.result().text());
    derived
        .keptDirectives()
        .forEach(it ->
            coordinator.print(
                "%s: keeps its own %s lines; to change them, edit ha.cf there"
                    .formatted(peer.name, it)));
    for (String name : peer.changedFiles()) {
      String path = ByteText.of(ByteText.resolve(Path.of(directory), name));
      if (peer.present.get(name).exists()
          && !file.select(it -> namesNodeSpecificScript(it, peer) && it.text().contains(path))
              .isEmpty()) {
        peer.wanted.remove(name);
        coordinator.print(
            "%s: keeps its own %s, which may be specific to that node"
                .formatted(peer.name, ConfigText.printable(name)));
      }
    }
  }

  /** A fence script often contains the address of the other node's device. */
  private boolean namesNodeSpecificScript(HaCfText.Line line, ClusterNode peer) {
    return line.is(DirectiveKinds.FENCE_SCRIPTS)
        || !(line.limitedTo().isEmpty()
            || line.limitedTo().containsAll(List.of(source.name, peer.name)));
  }

  /** Refuses a member list that differs from a daemon's in more than the names that may change. */
  public static void requireSameMembers(
      List<ClusterNode> nodes, List<String> members, Set<String> changing) {
    for (ClusterNode node : nodes) {
      List<String> loaded = node.daemon.map(DaemonView::members).orElse(members);
      if (changing.containsAll(differentNames(members, loaded))) {
        continue;
      }
      for (ClusterNode other : nodes) {
        if (other.daemon.isPresent()
            && changing.containsAll(differentNames(members, other.daemon.get().members()))) {
          throw node.failure(
              "its daemon has the members %s, unlike that of %s; run ha apply on %s first"
                  .formatted(String.join(" ", loaded), other.name, other.name));
        }
      }
      throw memberChangeRefusal(node, members, changing);
    }
  }

  static NodeException memberChangeRefusal(
      ClusterNode node, List<String> members, Set<String> changing) {
    List<String> loaded = node.daemon.orElseThrow().members();
    List<String> different = differentNames(members, loaded);
    List<String> edited = different.stream().filter(it -> !changing.contains(it)).toList();
    String name = edited.getFirst();
    Optional<String> replacement = replacementCommand(loaded, members);
    if (replacement.isPresent()) {
      return node.failure(
          ("its daemon has the members %s, but this ha.cf has %s; take back the edit of"
                  + " the members, or run %s")
              .formatted(String.join(" ", loaded), String.join(" ", members), replacement.get()));
    }
    return node.failure(
        ("its daemon has the members %s, but this ha.cf has %s; %schange one"
                + " member at a time, with ha node %s %s")
            .formatted(
                String.join(" ", loaded),
                String.join(" ", members),
                different.size() > 1 ? "take back the edit of the members, and then " : "",
                members.contains(name) ? "add" : "remove",
                name));
  }

  /** Present if the second list has another name in place of exactly one of the first. */
  static Optional<String> replacementCommand(List<String> from, List<String> to) {
    List<String> different = differentNames(from, to);
    return Optional.of("ha node replace " + String.join(" ", different))
        .filter(_ -> different.size() == 2 && from.size() == to.size());
  }

  /** The names that are in only one of the lists. */
  static List<String> differentNames(List<String> one, List<String> other) {
    return Stream.concat(one.stream(), other.stream())
        .filter(it -> one.contains(it) != other.contains(it))
        .toList();
  }
}
