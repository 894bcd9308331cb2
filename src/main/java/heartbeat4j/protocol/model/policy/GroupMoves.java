package heartbeat4j.protocol.model.policy;

import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Group;
import java.util.List;

/**
 * Whether a node's groups move together; if two nodes differ, the constant listed first applies.
 */
public enum GroupMoves {
  /** Together, using the Heartbeat 3 protocol, because the peer supports no other. */
  AS_HEARTBEAT,
  /** Between two nodes they move as one; among more, as with {@link #LINKED}. */
  TOGETHER,
  /** They fail over and back together; an operator or a per-group check may separate them. */
  LINKED,
  /** Independently; among more than two nodes they are spread. */
  ALONE;

  /** An isolated node of a pair lists each group in its heartbeats, which limits their number. */
  private static final int ALONE_IN_A_PAIR_MAX = 250;

  /**
   * The default. Heartbeat configurations rely on a node's lines staying together: a service in one
   * line needs the address in another, and a router needs its addresses on both networks. Lines can
   * therefore separate only if each has an address and all use the same interfaces; a failure
   * separates them only if they contain nothing but addresses.
   */
  public static GroupMoves defaultFor(int nodes, List<Group> groups) {
    boolean several = groups.stream().map(Group::preferredNode).distinct().count() < groups.size();
    boolean few = nodes > 2 || groups.size() <= ALONE_IN_A_PAIR_MAX;
    if (!several || !few) {
      return TOGETHER;
    }
    List<List<String>> kinds =
        groups.stream().map(GroupMoves::addressInterfacesOf).distinct().toList();
    if (kinds.size() != 1 || kinds.getFirst().isEmpty()) {
      return TOGETHER;
    }
    return haveOnlyAddresses(groups) ? ALONE : LINKED;
  }

  public static boolean haveOnlyAddresses(List<Group> groups) {
    return groups.stream()
        .flatMap(group -> group.resources().stream())
        .allMatch(resource -> AddressArgument.of(resource).isPresent());
  }

  private static List<String> addressInterfacesOf(Group group) {
    return group.resources().stream()
        .flatMap(resource -> AddressArgument.of(resource).stream())
        .map(AddressArgument::interfaceName)
        .distinct()
        .sorted()
        .toList();
  }

  /** The mode advertised to peers, which only need to know if lines are owned separately. */
  public GroupMoves advertisedMode() {
    return this == LINKED ? ALONE : this;
  }

  public GroupMoves stricterOf(GroupMoves other) {
    return compareTo(other) < 0 ? this : other;
  }
}
