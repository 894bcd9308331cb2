package heartbeat4j.sim.checks;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.sim.world.PhysicalDisk;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/** Finds the lines of a haresources that depend on one of them, directly or in a chain. */
public final class TiedLines {
  private TiedLines() {}

  /** The line and those that share a resource with it. */
  static List<Group> sharingResources(List<Group> file, Group line) {
    return closure(file, line, TiedLines::shareResource);
  }

  /** These, and the lines of the same nodes, which move with it in some configurations. */
  static List<Group> sharingResourcesOrNode(List<Group> file, Group line) {
    return closure(
        file,
        line,
        (one, other) ->
            one.preferredNode().equals(other.preferredNode()) || shareResource(one, other));
  }

  /** The lines of the newest haresources that move with the line in this cluster. */
  public static List<Group> movingTogether(World world, Group line) {
    return world.clusterSetup().moves() == GroupMoves.ALONE
        ? sharingResources(world.groups(), line)
        : sharingResourcesOrNode(world.groups(), line);
  }

  /** The names under which a resource of these lines has run or may run, in any haresources. */
  static Set<GroupName> namesOf(World world, List<Group> lines) {
    Set<GroupName> names = new TreeSet<>();
    for (Group line : lines) {
      line.resources().forEach(it -> names.addAll(world.groupsEverWith(it.key())));
    }
    return names;
  }

  /**
   * The names of the groups that move with the line, or did so before a reload. A node's groups
   * share one claim, whose failures and releases outlast a change of its lines.
   */
  static Set<GroupName> namesMovingTogether(World world, Group line) {
    Set<GroupName> names = namesOf(world, movingTogether(world, line));
    if (world.clusterSetup().moves() != GroupMoves.ALONE) {
      List<NodeName> nodes =
          world.allLines().stream()
              .filter(it -> names.contains(it.name()))
              .map(Group::preferredNode)
              .toList();
      world.allLines().stream()
          .filter(it -> nodes.contains(it.preferredNode()))
          .forEach(it -> names.add(it.name()));
    }
    return names;
  }

  private static List<Group> closure(List<Group> file, Group line, BiPredicate<Group, Group> tie) {
    List<Group> tied = new ArrayList<>(List.of(line));
    for (int i = 0; i < tied.size(); i++) {
      for (Group other : file) {
        if (!tied.contains(other) && tie.test(tied.get(i), other)) {
          tied.add(other);
        }
      }
    }
    return tied;
  }

  static boolean shareResource(Group one, Group other) {
    return one.resources().stream()
        .anyMatch(it -> other.resources().stream().anyMatch(each -> areSame(it, each)));
  }

  private static boolean areSame(Resource one, Resource other) {
    return one.isSameAs(other)
        || (PhysicalDisk.mountedBy(one).isPresent()
            && PhysicalDisk.mountedBy(one).equals(PhysicalDisk.mountedBy(other)));
  }
}
