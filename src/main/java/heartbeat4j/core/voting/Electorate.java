package heartbeat4j.core.voting;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Generation;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.ConfigConsistency;
import heartbeat4j.core.memberchange.MemberChange;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.HealthPenalty;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.message.OwnershipReport.Handover;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.policy.VoteLease;
import heartbeat4j.core.resource.GroupName;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The members of the cluster as this node knows them: their reports, votes and reachability. */
public final class Electorate {
    private final Map<NodeName, PeerOwnershipState> members = new LinkedHashMap<>();
    private final Transmitter transmitter;
    private final ConfigConsistency consistency;
    private final MemberChange memberChange;
    private final VoteLease term;
    private final Majority majority;
    private Policy policy;
    private LocalView local =
            new LocalView(
                    /* willing= */ false,
                    HealthPenalty.NONE,
                    /* identicalFiles= */ false,
                    /* sameFiles= */ false);

    /** What {@link #updateSelf} computes once in each step, because every group needs it. */
    private record LocalView(
            boolean willing, HealthPenalty penalty, boolean identicalFiles, boolean sameFiles) {}

    Electorate(
            Policy policy,
            List<PeerOwnershipState> peers,
            ConfigConsistency consistency,
            Transmitter transmitter,
            MemberChange memberChange) {
        this.policy = policy;
        this.consistency = consistency;
        this.transmitter = transmitter;
        this.memberChange = memberChange;
        this.term = new VoteLease(policy);
        this.majority = new Majority(policy, members.values(), term, memberChange);
        peers.forEach(peer -> members.put(peer.name(), peer));
    }

    public void setPolicy(Policy changed) {
        policy = changed;
        majority.setPolicy(changed);
        members.values().forEach(member -> member.setPolicy(changed));
        term.change(changed, nextBeat());
    }

    /** Records whether this node takes groups (quorum aside), and its health penalties. */
    public void updateSelf(boolean willing, HealthPenalty penalty) {
        local = new LocalView(willing, penalty, consistency.identical(), consistency.agreed());
    }

    public Policy policy() {
        return policy;
    }

    public HealthPenalty ownPenalty() {
        return local.penalty();
    }

    /** See {@link ConfigConsistency#identical}. */
    public boolean hasIdenticalFiles() {
        return local.identicalFiles();
    }

    /** Whether the only peer uses Heartbeat 3's protocol. */
    public boolean translated() {
        return members.size() == 1 && any(PeerOwnershipState::translated);
    }

    /** The state of a node that is known to be a peer. */
    public PeerOwnershipState peer(NodeName name) {
        return members.get(name);
    }

    /** The peer, if there is exactly one. */
    public Optional<PeerOwnershipState> onlyPeer() {
        return members.size() == 1
                ? Optional.of(members.values().iterator().next())
                : Optional.empty();
    }

    /** Whether all live nodes have the same haresources. */
    public boolean sameFiles() {
        return local.sameFiles();
    }

    public boolean willing() {
        return local.willing();
    }

    public NodeName self() {
        return policy.self();
    }

    public Optional<PeerOwnershipState> member(NodeName name) {
        return Optional.ofNullable(members.get(name));
    }

    public Collection<PeerOwnershipState> members() {
        return members.values();
    }

    /** The sequence number of the first heartbeat that can carry a decision made now. */
    public long nextBeat() {
        return transmitter.lastSent() + 1;
    }

    public Duration voteTimeout() {
        return term.length();
    }

    /** The longest vote timeout of any member. */
    public Duration longestVoteTimeout() {
        Duration longest = voteTimeout();
        for (PeerOwnershipState member : members.values()) {
            longest = Durations.longer(longest, member.voteTimeout());
        }
        return longest;
    }

    // ---- votes ----

    /** The vote and quorum arithmetic. */
    public Majority majority() {
        return majority;
    }

    public boolean quorate(Moment now) {
        return majority.quorate(now);
    }

    Moment wakeAt(Moment now) {
        Moment wake = quorate(now) ? majority.quorateUntil() : Moment.NEVER;
        for (PeerOwnershipState member : members.values()) {
            if (member.peer().dead() && !member.gone(now)) {
                wake = Moment.earlier(wake, member.goneAt());
            }
        }
        return wake;
    }

    /** Whether a peer votes for a node that is unreachable from here and may own the group. */
    boolean votesForUnreachable(GroupName group) {
        return any(
                voter ->
                        voter.vote(group)
                                .flatMap(this::member)
                                .filter(it -> !it.peer().alive())
                                .isPresent());
    }

    /** The peers that vote for a node other than this one. */
    public Stream<PeerOwnershipState> votersElsewhere(GroupName group) {
        return members.values().stream()
                .filter(each -> each.vote(group).filter(to -> !to.equals(self())).isPresent());
    }

    // ---- fencing ----

    /** Whether a peer has received newer heartbeats from the node: it is only unreachable here. */
    public boolean reachableElsewhere(PeerOwnershipState silent) {
        return echoes(silent)
                .anyMatch(echo -> silent.peer().isNewer(echo.generation(), echo.beat()));
    }

    /**
     * Such a node is not fenced, so only the votes of the peers that reach it protect its groups.
     */
    boolean reachableOnlyElsewhere(PeerOwnershipState member) {
        return member.peer().dead() && reachableElsewhere(member);
    }

    /** Whether only fencing prevents dual ownership, so that all nodes must know who is off. */
    public boolean reliesOnFences() {
        return !majority.decides() && policy.fence().isPresent();
    }

    /** Whether a peer receives a newer generation of the node than any known here to have ended. */
    public boolean backElsewhere(PeerOwnershipState silent) {
        Generation over = silent.off() ? silent.offUpTo() : silent.peer().generation();
        return reliesOnFences()
                && silent.peer().dead()
                && echoes(silent).anyMatch(echo -> echo.generation().compareTo(over) > 0);
    }

    private Stream<OwnershipReport.Echo> echoes(PeerOwnershipState silent) {
        return members.values().stream()
                .filter(each -> each != silent)
                .flatMap(each -> each.ownershipReport().stream())
                .flatMap(entries -> entries.echo(silent.name()).stream());
    }

    /** Whether a peer still considers the node off, and would take over without fencing it. */
    boolean believedOff(Moment now, NodeName node) {
        return reliesOnFences() && any(each -> !each.gone(now) && each.reportsOff(node));
    }

    // ---- claims ----

    /** Whether another node owns the group or may still be running it. */
    boolean occupiedByOther(Moment now, GroupName group) {
        return any(member -> member.mayRun(now, group));
    }

    /** Whether a current report says that a peer runs or is stopping the group. */
    public boolean takenByOther(Moment now, GroupName group) {
        return any(member -> member.hasTaken(now, group));
    }

    /** Whether another node requests or holds the group. */
    boolean wantedByOther(Moment now, GroupName group) {
        return any(member -> member.stance(now, group).holdsVotes());
    }

    /** A loop, because this runs for each group in each step, which is too often for a stream. */
    public boolean any(Predicate<PeerOwnershipState> rule) {
        for (PeerOwnershipState member : members.values()) {
            if (rule.test(member)) {
                return true;
            }
        }
        return false;
    }

    /** The known owners of the group; there can be two only without quorum. */
    public List<NodeName> owners(Moment now, ClaimState claim) {
        return policy.nodes().stream()
                .filter(node -> stance(now, node, claim) == Stance.OWNING)
                .toList();
    }

    public Stance stance(Moment now, NodeName node, ClaimState claim) {
        return node.equals(self()) ? claim.stance() : members.get(node).stance(now, claim.name());
    }

    /** Whether the only peer has a different haresources, and so may not know a group. */
    public boolean peerMayLackLines() {
        return members.size() == 1 && !policy.pair() && !sameFiles();
    }

    /** The node's health penalty for the bundle: the highest of its groups. */
    public int penalty(NodeName node, ClaimState claim) {
        HealthPenalty penalty =
                node.equals(self()) ? local.penalty() : members.get(node).peer().health().penalty();
        return penalty.none()
                ? 0
                : claim.bundle().names().stream().mapToInt(penalty::of).max().orElse(0);
    }

    public MemberChange memberChange() {
        return memberChange;
    }

    /** The groups that peers report handing over to this node. */
    public List<GroupName> handedToUs() {
        return members.values().stream()
                .flatMap(member -> member.handedTo(self()).stream())
                .toList();
    }

    /** A peer's handover of the group to this node. */
    public Optional<Handover> handedToUs(GroupName group) {
        return members.values().stream()
                .flatMap(member -> member.handover(group).stream())
                .filter(handover -> handover.to().equals(self()))
                .findFirst();
    }
}
