package heartbeat4j.core.voting;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.OwnershipReport.Handover;
import heartbeat4j.core.message.OwnershipReport.Stance;

import java.util.Optional;

/** Decides which nodes are allowed and able to take a bundle now, without ranking them. */
public record Eligibility(Electorate electorate, AdminRules admin, WatchdogGuard watchdog) {
    /** Whether the node is allowed and able to take the group now. */
    public boolean eligible(Moment now, NodeName node, ClaimState claim) {
        return claim.mayBeOwnedBy(node) && unable(now, node, claim).isEmpty();
    }

    /** Why an allowed owner cannot take the bundle: a predicate, as in "bob is dead". */
    public Optional<String> unable(Moment now, NodeName node, ClaimState claim) {
        if (watchdog.lacksWatchdog(electorate.member(node))) {
            return Optional.of("has no armed watchdog");
        }
        Optional<String> unready =
                node.equals(electorate.self())
                        ? PeerOwnershipState.unready(electorate.willing(), electorate.quorate(now))
                        : electorate.peer(node).unready();
        if (unready.isPresent()) {
            return unready;
        }
        return electorate.stance(now, node, claim) == Stance.UNFIT
                ? Optional.of("recently failed to start it")
                : excludes(node, claim);
    }

    /** Why the node may not take the bundle: a predicate, as in "bob is in standby". */
    public Optional<String> excludes(NodeName node, ClaimState claim) {
        return electorate.memberChange().holdsStarts()
                ? Optional.of("waits for a change of the cluster settings")
                : admin.excludes(node, claim);
    }

    /**
     * The only peer if it is ready, ignoring recent start failures, which a manual move overrides.
     */
    public Optional<NodeName> readyOther(ClaimState claim) {
        return electorate
                .onlyPeer()
                .filter(PeerOwnershipState::ready)
                .map(PeerOwnershipState::name)
                .filter(node -> claim.mayBeOwnedBy(node) && excludes(node, claim).isEmpty());
    }

    /** Whether the target of the handover will take the group. */
    boolean takes(Moment now, Handover handover, ClaimState claim) {
        return eligible(now, handover.to(), claim)
                || (handover.manual() && readyOther(claim).equals(Optional.of(handover.to())));
    }

    /** Whether a live peer is an allowed owner, even if it is not eligible yet. */
    public boolean otherPresent(ClaimState claim) {
        return claim.bundle().order().stream()
                .filter(node -> !node.equals(electorate.self()))
                .anyMatch(node -> electorate.peer(node).present());
    }

    /** Whether any peer could take the bundle now. */
    public boolean otherEligible(Moment now, ClaimState claim) {
        return claim.bundle().order().stream()
                .anyMatch(
                        node ->
                                !node.equals(electorate.self())
                                        && unable(now, node, claim).isEmpty());
    }
}
