package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Lets {@code ha apply} give an outdated daemon the member list that is in force. Any other change
 * of the members is left to {@code ha node}.
 *
 * @param members the list that all nodes are to have
 */
record MemberRepair(ReachedMembers reached, ClusterNode source, List<String> members) {
  /** Refuses a list that no daemon has loaded, or that is one step of a change by hand. */
  void requireNoChange() {
    boolean loaded = reached.among(members).stream().anyMatch(it -> it.runsWith(members));
    findObstacle()
        .filter(it -> !loaded || ConfigSource.differentNames(members, loadedBy(it)).size() == 1)
        .ifPresent(it -> {
          throw ConfigSource.memberChangeRefusal(it, members, Set.of());
        });
  }

  /** The repair needs --force if the nodes do not show that this list is in force. */
  List<String> findRisks() {
    return findObstacle().stream().map(this::describe).toList();
  }

  /** A node whose daemon has another list, which may be the one in force. */
  private Optional<ClusterNode> findObstacle() {
    List<ClusterNode> nodes = reached.among(members);
    List<ClusterNode> differing =
        nodes.stream()
            .filter(it -> it.daemon.isPresent() && !it.runsWith(members))
            .filter(it -> !it.hasMissedChangeOf(source) || !isRecorded())
            .toList();
    boolean supported = nodes.stream().anyMatch(it -> it.runsWith(members) && reached.hasHalf(it));
    return differing.stream()
        .filter(reached::hasMajority)
        .findFirst()
        .or(() -> differing.stream().filter(_ -> !supported).findFirst());
  }

  private String describe(ClusterNode other) {
    return "%s: its daemon has the members %s, but %s has %s; %s"
        .formatted(
            other.name,
            String.join(" ", loadedBy(other)),
            source.name,
            String.join(" ", members),
            reached.hasMajority(other)
                ? "most nodes have the former, so run ha apply on " + other.name
                : "too few nodes run to tell which is right, so start the others");
  }

  private static List<String> loadedBy(ClusterNode node) {
    return node.daemon.orElseThrow().members();
  }

  /** Whether a command has brought this list into force. */
  private boolean isRecorded() {
    return source
        .applied
        .map(it -> HaCfText.of(it.files().get(ConfigFiles.HA_CF).text()).members())
        .filter(it -> ConfigSource.differentNames(it, members).isEmpty())
        .isPresent();
  }

  /** An outdated node that keeps its own unicast lines has none for the members it has missed. */
  static void completeLinks(List<ClusterNode> nodes) {
    for (ClusterNode node : nodes) {
      List<String> known = node.members();
      for (ClusterNode peer : nodes) {
        boolean sendsUnicast =
            !HaCfText.of(node.wanted.get(ConfigFiles.HA_CF).text()).unicastLinks().isEmpty();
        if (known.contains(node.name) && !known.contains(peer.name) && sendsUnicast) {
          node.edit(
              ConfigFiles.HA_CF, text -> MemberEdits.add(text, node.network, peer.network, false));
        }
      }
    }
  }
}
