package heartbeat4j.core.ownership;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.admin.Administration;
import heartbeat4j.core.admin.Restrictions;
import heartbeat4j.core.groups.TargetState;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Wait;

import java.util.List;
import java.util.Optional;

/**
 * Applies maintenance, standby and disabled groups to bundles. Votes, quorum and the rules that
 * stop a group to protect data work as always.
 */
final class AdminRules {
    private final Electorate electorate;
    private final Administration admin;
    private Restrictions restrictions = Restrictions.NONE;

    AdminRules(Electorate electorate, Administration admin) {
        this.electorate = electorate;
        this.admin = admin;
    }

    /** Updates the restrictions; returns true if they have changed. */
    boolean settle(Moment now, boolean leaving) {
        Restrictions before = restrictions;
        Restrictions current = admin.settle(now, peer -> gone(now, peer.name()), leaving);
        // Heartbeat 3 takes over any group that this node does not run, and waits for groups that
        // this node has agreed to run, so restrictions cannot apply.
        restrictions = electorate.translated() ? Restrictions.NONE : current;
        admin.limitLines(restrictions);
        return !restrictions.equals(before);
    }

    private boolean gone(Moment now, NodeName node) {
        return electorate.member(node).orElseThrow().gone(now);
    }

    Optional<Wait> waits() {
        return admin.waits();
    }

    /** One group in maintenance pins its whole bundle to the current node. */
    boolean pinned(Candidacy candidacy) {
        return !restrictions.unmanaged().isEmpty()
                && candidacy.bundle().any(restrictions.unmanaged()::contains);
    }

    /** Whether maintenance is ending and this node has probed the bundle's resources. */
    boolean probed(Candidacy candidacy) {
        return pinned(candidacy) && !candidacy.bundle().any(restrictions.unprobed()::contains);
    }

    /** Why the node may not take the bundle: a predicate, as in "bob is in standby". */
    Optional<String> excludes(NodeName node, Candidacy candidacy) {
        if (pinned(candidacy)) {
            return Optional.of("cannot take over during maintenance");
        }
        return restrictions.standby().contains(node)
                ? Optional.of("is in standby")
                : Optional.empty();
    }

    /** Whether this node must release the bundle because of standby. Maintenance postpones that. */
    boolean evicts(Candidacy candidacy) {
        return restrictions.standby().contains(electorate.self()) && !pinned(candidacy);
    }

    /** A disabled group stays stopped, although this node may own it. */
    boolean disabled(GroupName group) {
        return restrictions.disabled().contains(group);
    }

    /** Applies the restrictions to the target state that the ownership rules set for a group. */
    TargetState restrict(GroupName group, TargetState wish) {
        if (restrictions.unmanaged().contains(group)) {
            return wish == TargetState.WANTED ? TargetState.UNMANAGED : wish;
        }
        return disabled(group) ? TargetState.UNWANTED : wish;
    }

    /** No group would be started after fencing, so it waits until maintenance is switched off. */
    boolean defersFencing() {
        return restrictions.wholeCluster();
    }

    /** Why an operator cannot move these bundles (to the given node, if any). */
    Optional<String> refusal(List<Candidacy> moved, Optional<NodeName> to) {
        return moved.stream()
                .filter(this::pinned)
                .findFirst()
                .map(it -> it.bundle() + " cannot move during maintenance; see ha status")
                .or(
                        () ->
                                to.filter(restrictions.standby()::contains)
                                        .map("%1$s is in standby; run: ha online %1$s"::formatted));
    }

    /** The restriction on the group, for status output; may be empty. */
    String explain(GroupName group, Candidacy candidacy) {
        if (restrictions.unmanaged().contains(group)) {
            return "in maintenance";
        }
        if (disabled(group)) {
            return "disabled";
        }
        if (pinned(candidacy)) {
            return "it moves with a group that is in maintenance";
        }
        return evicts(candidacy) ? "this node is in standby" : "";
    }
}
