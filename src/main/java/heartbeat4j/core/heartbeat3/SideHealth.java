package heartbeat4j.core.heartbeat3;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.Points;
import heartbeat4j.core.Status;
import heartbeat4j.core.groups.Checks;
import heartbeat4j.core.groups.Homecoming;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.ownership.Motive;
import heartbeat4j.core.ownership.OwnCondition;
import heartbeat4j.core.ownership.Phase;
import heartbeat4j.core.ownership.Placement;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Compares the two nodes of a pair by their points, for the groups of each side, which move
 * together: the worst of them counts.
 */
final class SideHealth {
    private static final List<Holdings> SIDES = List.of(Holdings.LOCAL, Holdings.FOREIGN);

    private final Checks checks;
    private final Homecoming homecoming;
    private final ResourceTable resources;
    private final PeerSides other;
    private final Map<Holdings, Integer> borne = new TreeMap<>();
    private final Map<Holdings, Moment> homeWellSince = new TreeMap<>();
    private Points own = Points.NONE;
    private Moment now;

    SideHealth(OwnCondition condition, ResourceTable resources, PeerSides other, Moment now) {
        this.checks = condition.checks();
        this.homecoming = condition.homecoming();
        this.resources = resources;
        this.other = other;
        this.now = now;
    }

    /** Notes what has changed; called before anything is decided by it. */
    void compare(Moment moment) {
        now = moment;
        own = checks.points();
        boolean there = !other.absent();
        for (Holdings side : SIDES) {
            int lead = lead(side);
            borne.merge(side, Math.max(lead, 0), Math::min);
            boolean noWorse = side == Holdings.LOCAL ? lead <= 0 : lead >= 0;
            boolean homeIsWell = noWorse && atHome(side) < Points.UNFIT;
            Moment since = homeWellSince.getOrDefault(side, Moment.NEVER);
            homeWellSince.put(
                    side, there && homeIsWell ? Moment.earlier(since, now) : Moment.NEVER);
        }
    }

    /** By how much the other node is better; nobody is better than a node that is alone. */
    private int lead(Holdings side) {
        return other.absent() ? 0 : Points.lead(here(side), there(side));
    }

    /** Unfit everywhere means stay, so an unfit home is none. */
    private int atHome(Holdings side) {
        return side == Holdings.LOCAL ? here(side) : there(side);
    }

    private int here(Holdings side) {
        return worst(side, own);
    }

    /** A Heartbeat 3 tells nothing, and counts as fit. */
    private int there(Holdings side) {
        return worst(side, other.peer().fitness().points());
    }

    private int worst(Holdings side, Points points) {
        return points.none()
                ? 0
                : resources.names(side).stream().mapToInt(points::of).max().orElse(0);
    }

    /**
     * An operator wants these groups here although the other node may be better: that holds until
     * something gets worse than it is now.
     */
    void ordered(Holdings asMine) {
        for (Holdings side : SIDES) {
            if (!side.disjoint(asMine)) {
                borne.put(side, Math.max(lead(side), 0));
            }
        }
    }

    /** Why these groups should be on the other node, if they should. */
    Optional<Motive> better(Holdings side) {
        int lead = lead(side);
        return lead <= borne.getOrDefault(side, 0)
                ? Optional.empty()
                : Optional.of(lead == Points.UNFIT ? Motive.UNFIT : Motive.POINTS);
    }

    /** What speaks for that, a clause. */
    String because(Holdings side) {
        int worst = here(side);
        String reasons =
                resources.names(side).stream()
                        .filter(group -> own.of(group) == worst)
                        .map(checks::against)
                        .findFirst()
                        .orElse("");
        return "%s; %s is %s".formatted(reasons, other.name(), Points.words(there(side)));
    }

    /** Where these groups can run, if it is on one of the two nodes only. */
    Optional<NodeName> onlyFit(Holdings side, NodeName self) {
        boolean fitHere = here(side) < Points.UNFIT;
        boolean fitThere = there(side) < Points.UNFIT;
        return fitHere == fitThere ? Optional.empty() : Optional.of(fitHere ? self : other.name());
    }

    /** Some of these groups would be worse off on the other node. */
    boolean worseThere(Holdings scope) {
        return SIDES.stream().anyMatch(side -> !side.disjoint(scope) && lead(side) < 0);
    }

    /** Why the groups of that side do not go home now, to the other node or to this one. */
    Optional<String> awayFromHome(Holdings side, NodeName home) {
        if (homeWellSince.getOrDefault(side, Moment.NEVER).equals(Moment.NEVER)) {
            return Optional.of("%s is %s for them".formatted(home, Points.words(atHome(side))));
        }
        return homecoming.held(now, home, homeWellSince.get(side));
    }

    Moment wakeAt() {
        Moment wake = Moment.NEVER;
        for (Moment since : homeWellSince.values()) {
            wake = Moment.earlier(wake, homecoming.wakeAt(now, since));
        }
        return wake;
    }

    /** For operators: what speaks against this node for that group, and why it is here anyhow. */
    String words(Status.GroupView view) {
        String against = checks.against(view.name());
        if (against.isEmpty() || !view.claimed()) {
            return against;
        }
        boolean local = resources.within(view.name(), Holdings.LOCAL);
        int lead = lead(local ? Holdings.LOCAL : Holdings.FOREIGN);
        boolean stays = better(local ? Holdings.LOCAL : Holdings.FOREIGN).isEmpty();
        String why = other.name() + (other.absent() ? " is not there" : " is no better");
        return against + (lead <= 0 ? "; " + why : stays ? "; an operator wants it here" : "");
    }

    /** What the rule book has to know of the groups of that side. */
    Placement placement(Holdings side, NodeName self, Holdings mine, Phase phase) {
        Optional<String> absent =
                Optional.of(other.peer().dead() ? "is dead" : "has left")
                        .filter(_ -> other.absent());
        boolean theirs = absent.isEmpty() && !side.disjoint(other.holdings().swapped());
        List<Placement.Place> places =
                List.of(
                        new Placement.Place(
                                self,
                                !side.disjoint(mine),
                                Optional.of("is " + phase.word()).filter(_ -> !phase.stable()),
                                here(side)),
                        new Placement.Place(other.name(), theirs, absent, there(side)));
        return new Placement(side == Holdings.LOCAL ? places : places.reversed());
    }
}
