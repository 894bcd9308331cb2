package heartbeat4j.core.ownership;

import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.HealthPenalty;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.status.Status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Computes which node a group belongs on, and why. The voting, the observer and {@code ha explain}
 * all use it.
 *
 * @param places the allowed owners, in haresources order
 */
public record Placement(List<Place> places) {
    /**
     * One allowed owner of the group.
     *
     * @param unable why the node would not take it now, such as "is dead"
     * @param points the node's health penalty
     */
    public record Place(NodeName node, boolean owns, Optional<String> unable, int points) {
        boolean able() {
            return unable.isEmpty();
        }
    }

    /** The rule that produced a verdict. */
    public enum Rule {
        /** The group has several owners. */
        DOUBLED,
        /** The group has no owner. */
        UNOWNED,
        /** The owner keeps the group. */
        STAYS,
        /** The group fails back to the preferred node. */
        GOES_HOME
    }

    /** The node on which the group belongs, with the reason for operators. */
    public record Verdict(NodeName node, Rule rule, String because) {
        public Status.Wanted wanted() {
            return new Status.Wanted(node, because);
        }
    }

    /** Sorts the healthiest node first; equally healthy nodes keep their order. */
    static List<NodeName> byFitness(List<NodeName> order, ToIntFunction<NodeName> points) {
        List<NodeName> sorted = new ArrayList<>(order);
        sorted.sort(Comparator.comparingInt(points));
        return sorted;
    }

    /** The eligible nodes, best first. */
    Stream<NodeName> takers(List<NodeName> order) {
        Map<NodeName, Place> byName = new LinkedHashMap<>();
        places.forEach(place -> byName.put(place.node(), place));
        return byFitness(order, node -> byName.get(node).points()).stream()
                .filter(node -> byName.get(node).able());
    }

    /** The verdict when equally healthy nodes take over in haresources order. */
    public Optional<Verdict> verdict(Function<NodeName, Optional<String>> stays) {
        return verdict(places.stream().map(Place::node).toList(), stays);
    }

    /** The owner that keeps the group: the first one, except that unhealthy nodes come last. */
    Optional<NodeName> keeper() {
        return places.stream()
                .filter(Place::owns)
                .min(Comparator.comparing(place -> place.points() == HealthPenalty.UNFIT))
                .map(Place::node);
    }

    /**
     * The failback target: the first node before the owner that is eligible, not unhealthy, and has
     * no higher penalty.
     */
    Optional<NodeName> home(NodeName owner) {
        int now =
                places.stream()
                        .filter(it -> it.node().equals(owner))
                        .mapToInt(Place::points)
                        .findFirst()
                        .orElse(HealthPenalty.UNFIT);
        return places.stream()
                .takeWhile(place -> !place.node().equals(owner))
                .filter(
                        place ->
                                place.able()
                                        && place.points() < HealthPenalty.UNFIT
                                        && place.points() <= now)
                .map(Place::node)
                .findFirst();
    }

    /**
     * The verdict; absent if the group has no owner and no eligible node.
     *
     * @param order the takeover order of equally healthy nodes
     * @param stays why an owner does not fail back although it could; empty if it does
     */
    public Optional<Verdict> verdict(
            List<NodeName> order, Function<NodeName, Optional<String>> stays) {
        return keeper().map(owner -> owned(owner, stays))
                .or(
                        () ->
                                takers(order)
                                        .findFirst()
                                        .map(node -> new Verdict(node, Rule.UNOWNED, whyOn(node))));
    }

    private Verdict owned(NodeName owner, Function<NodeName, Optional<String>> stays) {
        if (places.stream().filter(Place::owns).count() > 1) {
            return new Verdict(
                    owner,
                    Rule.DOUBLED,
                    "it has more than one owner, and %s has priority".formatted(owner));
        }
        NodeName first = places.getFirst().node();
        if (home(owner).filter(first::equals).isEmpty()) {
            return new Verdict(owner, Rule.STAYS, whyOn(owner));
        }
        return stays.apply(owner)
                .map(why -> new Verdict(owner, Rule.STAYS, why))
                .orElseGet(
                        () ->
                                new Verdict(
                                        first,
                                        Rule.GOES_HOME,
                                        "auto_failback on: preferred node %s is available again"
                                                .formatted(first)));
    }

    private String whyOn(NodeName node) {
        Place first = places.getFirst();
        if (first.node().equals(node)) {
            return node
                    + " is the preferred node in haresources"
                    + first.unable().map(why -> ", but " + why).orElse("");
        }
        return "preferred node "
                + first.node()
                + " "
                + first.unable().orElseGet(() -> "is " + HealthPenalty.words(first.points()));
    }

    /** Why a group does not fail back to an eligible node, as far as any node can know. */
    public static String stays(Failback failback, NodeName owner) {
        return failback == Failback.OFF
                ? "auto_failback off: it stays until it is moved or %s fails".formatted(owner)
                : "a manual move or a failback delay keeps it there; see the log on %s"
                        .formatted(owner);
    }
}
