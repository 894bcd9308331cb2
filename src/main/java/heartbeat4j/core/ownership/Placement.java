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
 * Where a group belongs, and why, by what is known of the nodes that may own it. The votes, the
 * observer and {@code ha explain} all ask here.
 *
 * @param places as haresources orders them
 */
public record Placement(List<Place> places) {
    /**
     * One node that may own the group.
     *
     * @param unable why it would not take it now, such as "is dead"
     * @param points what speaks against it
     */
    public record Place(NodeName node, boolean owns, Optional<String> unable, int points) {
        boolean able() {
            return unable.isEmpty();
        }
    }

    /** What decides. */
    public enum Rule {
        /** Several have it. */
        DOUBLED,
        /** Nobody has it. */
        UNOWNED,
        /** Its owner keeps it. */
        STAYS,
        /** Its owner hands it to a node that comes before. */
        GOES_HOME
    }

    /** The group belongs on that node; the reason is a sentence. */
    public record Verdict(NodeName node, Rule rule, String because) {
        public Status.Wanted wanted() {
            return new Status.Wanted(node, because);
        }
    }

    /** The fittest first; those that are alike stay in this order. */
    static List<NodeName> byFitness(List<NodeName> order, ToIntFunction<NodeName> points) {
        List<NodeName> sorted = new ArrayList<>(order);
        sorted.sort(Comparator.comparingInt(points));
        return sorted;
    }

    /** Those that would take it, best first. */
    Stream<NodeName> takers(List<NodeName> order) {
        Map<NodeName, Place> byName = new LinkedHashMap<>();
        places.forEach(place -> byName.put(place.node(), place));
        return byFitness(order, node -> byName.get(node).points()).stream()
                .filter(node -> byName.get(node).able());
    }

    /** Where those that are alike take it in the order of haresources. */
    public Optional<Verdict> verdict(Function<NodeName, Optional<String>> stays) {
        return verdict(places.stream().map(Place::node).toList(), stays);
    }

    /** Of several owners the first one keeps it; one that is unfit comes last. */
    Optional<NodeName> keeper() {
        return places.stream()
                .filter(Place::owns)
                .min(Comparator.comparing(place -> place.points() == HealthPenalty.UNFIT))
                .map(Place::node);
    }

    /** Where it goes home to from that owner: the first before it that is fit, and no worse. */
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
     * Absent where nobody has it, and nobody would take it.
     *
     * @param order of those that would take it and are alike
     * @param stays why an owner does not hand it home although that could be; empty when it does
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
                    "it has more than one owner, and %s comes first".formatted(owner));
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
                                        "auto_failback on: %s is back".formatted(first)));
    }

    private String whyOn(NodeName node) {
        Place first = places.getFirst();
        if (first.node().equals(node)) {
            return "it is its own node, "
                    + first.unable().map(why -> "which " + why).orElse("and alive");
        }
        return first.node()
                + " "
                + first.unable()
                        .orElseGet(() -> "is " + HealthPenalty.words(first.points()) + " for it");
    }

    /** Why a group stays away from a home that could have it, as far as any node can tell. */
    public static String stays(Failback failback, NodeName owner) {
        return failback == Failback.OFF
                ? "auto_failback off: it stays until it is moved or %s fails".formatted(owner)
                : "an order or a wait keeps it there; the log of %s says which".formatted(owner);
    }
}
