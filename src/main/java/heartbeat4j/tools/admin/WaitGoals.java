package heartbeat4j.tools.admin;

import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What {@code --wait} waits for, for each command. */
public final class WaitGoals {
  private WaitGoals() {}

  /** The cluster state that a command should bring about. */
  @FunctionalInterface
  public interface Goal {
    /** A group that is not in the requested state; empty when the goal is reached. */
    Optional<GroupView> firstPendingGroup(StatusDocument status);
  }

  static final Goal NONE = _ -> Optional.empty();

  /** Dead owners that have not been fenced or timed out yet. */
  static List<String> deadOwners(StatusDocument status, GroupView group) {
    return group.ownership().stream()
        .flatMap(it -> it.owners().stream())
        .filter(status::isDead)
        .toList();
  }

  /**
   * The goal that each of these groups is disabled, or runs on exactly one node that the filter
   * accepts.
   */
  public static Goal allRunningOn(List<String> groups, Predicate<String> nodeFilter) {
    return status ->
        status.groups().stream()
            .filter(it -> groups.contains(it.name()) && !status.isDisabled(it))
            .filter(it -> !isSingleMatch(it.cluster().running(), nodeFilter))
            .findFirst();
  }

  private static boolean isSingleMatch(List<String> nodes, Predicate<String> predicate) {
    return nodes.size() == 1 && predicate.test(nodes.getFirst());
  }

  static Goal allStopped(List<String> groups) {
    return status ->
        status.groups().stream()
            .filter(it -> groups.contains(it.name()))
            .filter(it ->
                !status.isDisabled(it)
                    || isInTransition(status, it)
                    || !deadOwners(status, it).isEmpty())
            .findFirst();
  }

  private static boolean isInTransition(StatusDocument status, GroupView group) {
    return status.admin().transitions().stream().anyMatch(it -> it.group().equals(group.name()));
  }

  /** The one group that an operator has named; none if the daemon will refuse the name. */
  static List<String> groupsNamed(StatusDocument status, String name) {
    return status.findGroup(name).map(GroupView::name).stream().toList();
  }

  public static List<String> groupsMatching(StatusDocument status, Predicate<GroupView> predicate) {
    return status.groups().stream().filter(predicate).map(GroupView::name).toList();
  }
}
