package heartbeat4j.core.policy;

import heartbeat4j.core.resource.AddressArgument;
import heartbeat4j.core.resource.Group;

import java.util.List;

/**
 * Whether a node's groups move together; if two nodes differ, the constant listed first applies.
 */
public enum GroupMoves {
    /** Together, and in the words of a Heartbeat: the other node knows no others. */
    AS_HEARTBEAT,
    /** Of two nodes they move as one; among more, as with {@link #LINKED}. */
    TOGETHER,
    /** They fail over and back together; an operator or a check for one group may part them. */
    LINKED,
    /** Each by itself; among more than two nodes they are spread. */
    ALONE;

    /** One of two nodes that hears nobody names each in its heartbeats: more stay together. */
    private static final int ALONE_IN_A_PAIR_MAX = 250;

    /**
     * Where ha.cf says nothing. Files for Heartbeat rely on the lines of a node staying together: a
     * service in one needs the address in another, a router its addresses on both sides. So lines
     * can part only where each has an address, and all on the same interfaces; and a failure parts
     * them only if they hold nothing else.
     */
    public static GroupMoves usual(int nodes, List<Group> groups) {
        boolean several = groups.stream().map(Group::preferred).distinct().count() < groups.size();
        boolean few = nodes > 2 || groups.size() <= ALONE_IN_A_PAIR_MAX;
        if (!several || !few) {
            return TOGETHER;
        }
        List<List<String>> kinds = groups.stream().map(GroupMoves::interfaces).distinct().toList();
        if (kinds.size() != 1 || kinds.getFirst().isEmpty()) {
            return TOGETHER;
        }
        return onlyAddresses(groups) ? ALONE : LINKED;
    }

    public static boolean onlyAddresses(List<Group> groups) {
        return groups.stream()
                .flatMap(group -> group.resources().stream())
                .allMatch(resource -> AddressArgument.of(resource).isPresent());
    }

    private static List<String> interfaces(Group group) {
        return group.resources().stream()
                .flatMap(resource -> AddressArgument.of(resource).stream())
                .map(AddressArgument::interfaceName)
                .distinct()
                .sorted()
                .toList();
    }

    /** What peers are told. They need to know only whether lines are owned separately. */
    public GroupMoves advertised() {
        return this == LINKED ? ALONE : this;
    }

    public GroupMoves and(GroupMoves other) {
        return compareTo(other) < 0 ? this : other;
    }
}
