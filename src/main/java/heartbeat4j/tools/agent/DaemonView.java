package heartbeat4j.tools.agent;

import heartbeat4j.protocol.model.status.Finding;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.MemberObstacle;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The part of a daemon's status that a cluster-wide command waits for.
 *
 * @param silentMillis for each active peer, the time since its last heartbeat
 * @param differences how the nodes or the resources differ from the loaded files
 * @param outdated whether this node knows that it has missed a change; false before 4.4.0
 * @param busy whether a group is starting or stopping
 * @param problems all problems of {@code ha status}, each with its remedy
 */
public record DaemonView(
    List<String> members,
    Map<String, Long> silentMillis,
    Optional<StatusDocument.Keys> keys,
    List<Placed> groups,
    List<String> differences,
    boolean outdated,
    boolean busy,
    List<String> problems) {
  /** A group, its state in the cluster, and the nodes on which it has that state. */
  public record Placed(String name, GroupStatus state, List<String> nodes) {}

  static DaemonView of(StatusDocument status) {
    List<StatusDocument.Node> members =
        status.nodes().stream().filter(it -> !it.isPingNode()).toList();
    Map<String, Long> silent = new TreeMap<>();
    members.stream()
        .filter(it -> !it.self() && it.state().is(NodeStatus.ACTIVE))
        .forEach(it -> it.silentMillis().ifPresent(millis -> silent.put(it.name(), millis)));
    List<Placed> groups = status.groups().stream().map(DaemonView::toPlaced).toList();
    List<String> differences =
        Stream.concat(
                status.condition().memberObstacles().stream().map(MemberObstacle::text),
                Stream.of(Finding.Kind.CONFIGURATION_DIFFERS, Finding.Kind.RELOAD_INCOMPLETE)
                    .flatMap(it -> status.findings(it).stream())
                    .map(Finding::text))
            .toList();
    boolean busy =
        !status.findings(Finding.Kind.TRANSITION).isEmpty()
            || groups.stream()
                .anyMatch(
                    it -> it.state() == GroupStatus.STARTING || it.state() == GroupStatus.STOPPING);
    return new DaemonView(
        members.stream().map(StatusDocument.Node::name).toList(),
        silent,
        status.keys(),
        groups,
        differences,
        status.findings(Finding.Kind.NODE_OUTDATED).stream()
            .anyMatch(it -> it.subject().equals(status.self())),
        busy,
        Stream.concat(
                status.problems().stream().map(it -> it.text() + "; next: " + it.nextStep()),
                status.settled() ? Stream.empty() : Stream.of("in transition: " + status.phase()))
            .toList());
  }

  private static Placed toPlaced(StatusDocument.GroupView group) {
    GroupStatus state = group.cluster().state().constant().orElse(GroupStatus.UNKNOWN);
    return new Placed(group.name(), state, group.cluster().nodes());
  }
}
