package heartbeat4j.protocol.model.status;

import java.util.List;

/**
 * A group's state in the cluster, as opposed to its state on this node.
 *
 * @param state unknown if its owner is dead, or before the initial probe
 * @param nodes where it is in that state; empty if it is stopped or disabled
 * @param owners the nodes known to hold it; more than one means split brain
 * @param running the live owners on which it has completely started
 * @param local its state on this node, in which it counts as stopped if a resource is missing
 * @param down it is known not to run, even if it has an owner
 */
public record GroupSummary(
    OpenEnum<GroupStatus> state,
    List<String> nodes,
    List<String> owners,
    List<String> running,
    OpenEnum<GroupStatus> local,
    boolean down) {
  /** Stands in until the status has been assessed. */
  public static final GroupSummary UNKNOWN =
      new GroupSummary(
          OpenEnum.of(GroupStatus.UNKNOWN),
          List.of(),
          List.of(),
          List.of(),
          OpenEnum.of(GroupStatus.UNKNOWN),
          /* down= */ false);

  public GroupSummary {
    nodes = List.copyOf(nodes);
    owners = List.copyOf(owners);
    running = List.copyOf(running);
  }

  /** Whether it runs, or has an owner that leaves it alone during maintenance. */
  public boolean isStarted() {
    return state.is(GroupStatus.RUNNING) || (state.is(GroupStatus.MAINTENANCE) && !nodes.isEmpty());
  }
}
