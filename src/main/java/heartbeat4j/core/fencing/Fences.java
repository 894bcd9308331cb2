package heartbeat4j.core.fencing;

import static heartbeat4j.core.Notice.Level.INFO;

import heartbeat4j.core.CommandResult;
import heartbeat4j.core.Generation;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.memberchange.ManualConfirmation;
import heartbeat4j.core.memberchange.MemberChange;
import heartbeat4j.core.membership.LocalHealth;
import heartbeat4j.core.membership.StallDetector;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.FencingState;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.policy.FenceDevice;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.FenceId;
import heartbeat4j.core.step.FenceResult;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.StateChange;
import heartbeat4j.core.step.Wait;
import heartbeat4j.core.voting.Electorate;
import heartbeat4j.core.voting.PeerOwnershipState;
import heartbeat4j.core.voting.Voting;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Decides when and by which node a peer is fenced. With a fence device, a dead peer that may be
 * running resources blocks takeover until it is known to be off. The first node in ha.cf that is
 * ready and has quorum fences it; the others wait for the result in that node's heartbeats and
 * repeat it in theirs. In a pair each node could fence the other, so {@link FenceDelay} decides who
 * goes first.
 */
public final class Fences {
    private final Voting voting;
    private final Electorate electorate;
    private final ToIntFunction<PeerOwnershipState> groupsHeldBy;
    private final Transmitter transmitter;
    private final Outbox outbox;
    private final Map<NodeName, Fence> fences = new TreeMap<>();
    private final Map<NodeName, Generation> fencedGenerations = new TreeMap<>();
    private final SortedMap<NodeName, Generation> stored = new TreeMap<>();
    private final Optional<FenceDelay> turn;
    private List<GroupName> held = List.of();

    /** Updated together with {@link #held}: this node owns every group. */
    private boolean holdsAll;

    private Policy policy;
    private Moment stallFreeSince = Moment.NEVER;
    private long attempts;

    /** Set for the rest of this generation by {@link #stopReporting}. */
    private boolean silent;

    public Fences(
            Policy policy,
            Voting voting,
            ToIntFunction<PeerOwnershipState> groupsHeldBy,
            LocalHealth health,
            Transmitter transmitter,
            Outbox outbox,
            Moment now) {
        this.voting = voting;
        this.electorate = voting.electorate();
        boolean first = policy.nodes().getFirst().equals(policy.self());
        this.turn = electorate.onlyPeer().map(_ -> new FenceDelay(first, health, now));
        this.policy = policy;
        this.groupsHeldBy = groupsHeldBy;
        this.transmitter = transmitter;
        this.outbox = outbox;
    }

    /**
     * A former daemon may have voted for these generations. A peer that was cut off meanwhile may
     * still report an earlier one as off, which then proves nothing.
     */
    public void restore(SortedMap<NodeName, Generation> generations) {
        stored.putAll(generations);
        generations.forEach(
                (node, known) -> electorate.member(node).ifPresent(it -> it.restore(known)));
    }

    public void setPolicy(Policy changed) {
        policy = changed;
        if (changed.fence().isEmpty()) {
            // Removing the device means that the operator wants to continue without fencing.
            fences.values().stream()
                    .filter(it -> it.pending() && !silent)
                    .forEach(it -> FenceLog.unprotected(transmitter, outbox, it.victim()));
            end();
        }
    }

    /** Handles the death of the only peer; fencing that follows reports its own result. */
    public void died(PeerOwnershipState member) {
        if (member.off()) {
            // The peer was fenced while it was alive, so its silence is expected.
            return;
        }
        if (member.left() || runsNothing(member)) {
            FenceLog.report(transmitter, outbox, member.name(), "unneeded");
        } else if (policy.fence().isEmpty()) {
            FenceLog.unprotected(transmitter, outbox, member.name());
        }
    }

    /** Cancels all fencing operations. */
    public void end() {
        fences.values().forEach(Fence::end);
    }

    public void beginStep(StallDetector pulse) {
        stallFreeSince = pulse.punctualSince();
    }

    /** Stops sending reports in this generation, even for attempts that finish later. */
    public void stopReporting() {
        silent = true;
        if (turn.isPresent()) {
            // The only peer is about to take over.
            end();
        }
    }

    // ---- evaluation ----

    /**
     * Records the groups that this node reports holding from now on.
     *
     * @param all this node owns every group
     */
    public void holds(Moment now, List<GroupName> groups, boolean all) {
        holdsAll = all;
        if (!groups.equals(held)) {
            held = groups;
            turn.ifPresent(it -> it.groupsChanged(now));
        }
    }

    /** Whether the peer is known to run nothing: it was fenced, or it reported so. */
    public boolean runsNothing(PeerOwnershipState member) {
        return member.off() || (holdsAll && !delays() && !member.asOnlyPeer().mayHold());
    }

    /**
     * Recomputes which peers must be fenced, and starts the attempts that are due.
     *
     * @param undecided this node may be the isolated one, so it starts no attempt
     */
    public void settle(Moment now, boolean undecided) {
        for (PeerOwnershipState member : electorate.members()) {
            learn(member);
            if (turn.isPresent() && member.peer().alive()) {
                turn.get().setSameFiles(electorate.sameFiles());
            }
            boolean fenceable = fenceable(member);
            member.setFenceable(fenceable);
            boolean mayBeRunning = fenceable && !settled(member);
            if (mayBeRunning) {
                // If the peer was off, another node has seen a newer generation of it.
                member.returned();
            }
            boolean needed = mayBeRunning && needsFence(member);
            member.awaitFence(needed && member.peer().dead());
            reportToMemberChange(now, member);
            boolean ours =
                    needed
                            && !voting.admin().defersFencing()
                            && (needsOwnProof(member)
                                    ? mayFence(now, policy.self())
                                    : fencer(now, member).equals(ours()));
            settle(now, member, ours, undecided);
            if (turn.isEmpty() && (fenceable || member.peer().fence().hasDevice())) {
                store(member);
            }
        }
    }

    /** A later change of the members need not wait for a node that is known to run nothing. */
    private void reportToMemberChange(Moment now, PeerOwnershipState member) {
        MemberChange change = electorate.memberChange();
        if (settled(member)) {
            change.memberStopped(
                    member.name(), member.off() ? member.offUpTo() : member.generation());
        } else if (member.gone(now)
                && !electorate.reachableElsewhere(member)
                && !voting.watchdog().awaitsOperator(member)) {
            change.memberReleased(member.name());
        }
    }

    /** The first node in ha.cf that is ready and has quorum and a fence device. */
    private Optional<NodeName> fencer(Moment now, PeerOwnershipState victim) {
        return policy.nodes().stream()
                .filter(node -> !node.equals(victim.name()) && mayFence(now, node))
                // A node that does not receive the victim's request does not act on it.
                .filter(
                        node ->
                                !victim.requestsFencing()
                                        || electorate
                                                .member(node)
                                                .filter(it -> it.misses(victim.name()))
                                                .isEmpty())
                .findFirst();
    }

    private boolean mayFence(Moment now, NodeName node) {
        if (!electorate.memberChange().mayFence(node)) {
            return false;
        }
        if (node.equals(policy.self())) {
            return electorate.willing() && electorate.quorate(now) && policy.fence().isPresent();
        }
        PeerOwnershipState member = electorate.member(node).orElseThrow();
        return member.ready() && member.peer().fence().hasDevice() && !member.requestsFencing();
    }

    private void store(PeerOwnershipState member) {
        Generation known = member.generation();
        if (!known.equals(stored.getOrDefault(member.name(), Generation.UNKNOWN))) {
            stored.put(member.name(), known);
            outbox.addBeforeEnd(new Action.StorePeerGenerations(new TreeMap<>(stored)));
        }
    }

    /**
     * A witness is fenced only while it may still run groups from before it became one. A node
     * without a device waits for the peers that have one.
     */
    private boolean fenceable(PeerOwnershipState member) {
        return (!policy.quorum().witnesses().contains(member.name()) || isUnaccounted(member))
                && (policy.fence().isPresent()
                        || electorate.any(
                                each ->
                                        each != member
                                                && each.present()
                                                && each.peer().fence().hasDevice()));
    }

    private boolean isUnaccounted(PeerOwnershipState member) {
        return electorate.memberChange().isUnaccounted(member.name());
    }

    /**
     * Without quorum, only fencing that is newer than this generation counts. Otherwise two nodes
     * that have restarted behind a cut could each trust a report that the other is off.
     */
    private boolean needsOwnProof(PeerOwnershipState member) {
        return electorate.reliesOnFences() && !member.peer().heard();
    }

    private Optional<NodeName> ours() {
        return Optional.of(policy.self());
    }

    /** Accepts a peer's report that the node is off, for that generation and earlier ones. */
    private void learn(PeerOwnershipState member) {
        if (electorate.backElsewhere(member)) {
            member.returnedElsewhere();
            return;
        }
        if (member.off()
                || needsOwnProof(member)
                || !(member.peer().dead() || member.requestsFencing())) {
            return;
        }
        Optional<Generation> known = reportedOff(member);
        if (known.filter(generation -> !newer(member.generation(), generation)).isPresent()) {
            member.confirmOff(known.get());
            outbox.decide(
                    INFO, "Node %s is off".formatted(member.name()), "another node has fenced it");
            if (!member.peer().departed()) {
                outbox.record(
                        new StateChange.FenceConfirmed(member.name(), /* byOperator= */ false));
            }
        }
    }

    /** The newest generation of it that another node reports as fenced or shut down. */
    private Optional<Generation> reportedOff(PeerOwnershipState member) {
        return electorate.members().stream()
                .flatMap(reporter -> reporter.silent(member.name()).stream())
                .filter(FencingState.Silent::off)
                .map(FencingState.Silent::generation)
                .max(Comparator.naturalOrder());
    }

    private static boolean newer(Generation one, Generation other) {
        return one.compareTo(other) > 0;
    }

    /** Whether a peer that is not known to be off must be fenced before any takeover. */
    private boolean needsFence(PeerOwnershipState member) {
        if (member.requestsFencing()) {
            return true;
        }
        boolean lost = member.peer().dead() && !electorate.reachableElsewhere(member);
        // Without majority voting, the peer may have taken groups since its last report; and a peer
        // that holds nothing may be about to fence this node.
        // Only a pair inherits that; in a larger cluster, another node has relayed the report.
        boolean inheritedIdle = turn.isPresent() && member.believed() && !member.peer().heard();
        boolean open =
                !electorate.majority().decides() && (!(holdsAll || inheritedIdle) || delays());
        return lost
                && (open
                        || member.asOnlyPeer().mayHold()
                        || isUnaccounted(member)
                        || wantedElsewhere(member));
    }

    private boolean delays() {
        return policy.fence().filter(device -> device.delay().isPositive()).isPresent();
    }

    /** Whether the peer was fenced or has shut down, and no newer generation is known. */
    public boolean settled(PeerOwnershipState member) {
        Generation generation = member.off() ? member.offUpTo() : member.peer().generation();
        return (member.off() || member.left()) && !newer(lastGeneration(member), generation);
    }

    /** The peer's newest generation, seen here or reported by another node. */
    private Generation lastGeneration(PeerOwnershipState member) {
        Stream<Generation> told =
                electorate.members().stream()
                        .flatMap(reporter -> reporter.silent(member.name()).stream())
                        .map(FencingState.Silent::generation);
        return Stream.concat(Stream.of(member.generation()), told)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Whether a node waits for the peer to be fenced, whichever generation that node knows. */
    private boolean wantedElsewhere(PeerOwnershipState member) {
        return electorate.members().stream()
                .flatMap(reporter -> reporter.silent(member.name()).stream())
                .anyMatch(word -> !word.off());
    }

    private void settle(Moment now, PeerOwnershipState member, boolean ours, boolean undecided) {
        Fence fence = fences.get(member.name());
        boolean pending = fence != null && fence.pending();
        // A node that returns and asks to be fenced is fenced for that reason, without a delay.
        if (ours && (!pending || (member.requestsFencing() && fence.dueForSilence()))) {
            fence = of(member.name());
            begin(now, member, fence);
            pending = true;
        } else if (!ours && pending && !continues(member, fence)) {
            outbox.decide(
                    INFO,
                    "Fencing of node %s cancelled".formatted(member.name()),
                    member.peer().alive()
                            ? "its heartbeats are being received"
                            : deferral()
                                    .orElse("this node is no longer responsible for fencing it"));
            fence.end();
            pending = false;
        }
        if (pending && !undecided && policy.fence().isPresent()) {
            if (!fence.running()) {
                fencedGenerations.put(member.name(), lastGeneration(member));
            }
            fence.settle(now, evidence(member), policy.fence().get());
        }
    }

    /** A manual or running attempt continues even if another node becomes responsible. */
    private static boolean continues(PeerOwnershipState member, Fence fence) {
        return fence.manual() || (fence.running() && !member.peer().alive());
    }

    private void begin(Moment now, PeerOwnershipState member, Fence fence) {
        FenceDevice device = policy.fence().orElseThrow();
        if (!member.peer().dead()) {
            FenceLog.begins(
                    outbox,
                    device,
                    member.name(),
                    "",
                    "it requested fencing because a resource failed to stop");
            fence.requestByVictim(now, FenceLog.REASON_REQUESTED);
            return;
        }
        int theirs = groupsHeldBy.applyAsInt(member);
        Duration wait =
                turn.map(it -> it.wait(device, member.asOnlyPeer(), held.size(), theirs))
                        .orElse(Duration.ZERO);
        FenceLog.beginsAfter(outbox, device, member.name(), wait);
        fence.schedule(now.plus(wait), FenceLog.REASON_DEAD, FenceLog.delayReason(wait));
    }

    /** When the peer's silence is conclusive: one deadtime after this node's last stall. */
    private Moment evidence(PeerOwnershipState member) {
        return stallFreeSince.plus(member.peer().deadtime());
    }

    private Fence of(NodeName node) {
        return fences.computeIfAbsent(node, name -> new Fence(name, this::nextNumber, outbox));
    }

    private FenceId nextNumber() {
        return new FenceId(transmitter.generation(), ++attempts);
    }

    // ---- events ----

    /** Records the advertised deadtime. Only a pair needs it; larger clusters choose one fencer. */
    public void deadtimeAdvertised(Moment now, Duration deadtime) {
        turn.ifPresent(it -> it.deadtimeAdvertised(now, deadtime));
    }

    /** Applies the result of a fencing attempt. */
    public void finished(Moment now, FenceId attempt, FenceResult result) {
        for (Fence fence : fences.values()) {
            if (fence.finished(now, attempt, result)) {
                report(fence.victim(), result.verdict());
                if (fence.confirmed()) {
                    applyConfirmation(electorate.member(fence.victim()).orElseThrow());
                }
            }
        }
    }

    /**
     * A generation that began during the attempt may have survived it, so its report stays valid.
     */
    private void applyConfirmation(PeerOwnershipState victim) {
        Generation fenced = fencedGenerations.get(victim.name());
        if (!newer(victim.peer().generation(), fenced)) {
            victim.confirmOff(fenced);
        }
    }

    private void report(NodeName node, FenceResult.Verdict verdict) {
        if (!silent) {
            FenceLog.report(transmitter, outbox, node, verdict.word());
        }
    }

    /** Applies an operator's confirmation that the node is off. */
    public CommandResult confirm(NodeName node) {
        Optional<PeerOwnershipState> member =
                electorate
                        .member(node)
                        .filter(
                                it ->
                                        it.awaitsFence()
                                                || voting.watchdog().awaitsOperator(it)
                                                || (it.peer().dead() && isUnaccounted(it)));
        if (member.isEmpty()) {
            return FenceLog.notAwaited(node);
        }
        ManualConfirmation.log(outbox, node);
        report(node, FenceResult.Verdict.OK);
        Optional.ofNullable(fences.get(node)).ifPresent(Fence::confirm);
        member.get().confirmOff(lastGeneration(member.get()));
        return CommandResult.accepted();
    }

    /** Fences a node at an operator's request, even if it is alive. */
    public CommandResult requestByOperator(Moment now, NodeName node) {
        Optional<String> refusal = FenceLog.refusal(policy, node);
        if (refusal.isPresent()) {
            return CommandResult.refused(refusal.get());
        }
        FenceLog.announce(outbox, node);
        of(node).requestByOperator(now);
        return CommandResult.accepted();
    }

    /** Whether the node would be fenced automatically now, with the reason. */
    public String advice(Moment now, NodeName node) {
        PeerOwnershipState member = electorate.member(node).orElseThrow();
        if (member.off()) {
            return "no: it has been fenced and has sent no heartbeat since";
        }
        if (member.peer().dead() && turn.isPresent() && runsNothing(member)) {
            return "no: it is known to run no resources";
        }
        if (member.peer().dead() && electorate.reachableElsewhere(member)) {
            return "no: another node still receives its heartbeats";
        }
        if (!electorate.quorate(now)) {
            return "no: this node has no quorum";
        }
        if (deferral().isPresent()) {
            return "no: " + deferral().get();
        }
        Optional<NodeName> by = fencer(now, member);
        if (!by.equals(ours())) {
            return by.map(other -> "no: %s is responsible for fencing it".formatted(other))
                    .orElse("no: no node with a fence device is ready");
        }
        return member.requestsFencing()
                ? "yes: it has requested fencing"
                : FenceLog.advice(now, member.peer(), member.left(), evidence(member));
    }

    /** The attempts that are delayed because this node has stalled. */
    public List<Wait> waits(Moment now) {
        List<Wait> waits = new ArrayList<>();
        for (Fence fence : fences.values()) {
            fence.waits(now).ifPresent(waits::add);
        }
        return waits;
    }

    public Moment wakeAt() {
        Moment wake = Moment.NEVER;
        for (Fence fence : fences.values()) {
            wake = Moment.earlier(wake, fence.wakeAt());
        }
        return wake;
    }

    // ---- queries ----

    /** The fencing state of the peers that await fencing, are fenced or have shut down. */
    public List<FencingState.Silent> reportEntries() {
        List<FencingState.Silent> reportEntries = new ArrayList<>();
        for (PeerOwnershipState member : electorate.members()) {
            boolean nothing = member.off() || member.left();
            if (nothing || member.awaitsFence()) {
                Generation generation = member.off() ? member.offUpTo() : member.generation();
                reportEntries.add(new FencingState.Silent(member.name(), generation, nothing));
            }
        }
        return reportEntries;
    }

    /**
     * Generations that a live peer has used before, according to this node's disk or to another
     * node. A peer that was restored from a backup must rejoin above them: otherwise a report that
     * such a generation is off would pass for the fencing of the present one.
     */
    public List<OwnershipReport.Echo> usedGenerations() {
        List<OwnershipReport.Echo> used = new ArrayList<>();
        for (PeerOwnershipState member : electorate.members()) {
            if (turn.isEmpty() && member.present()) {
                Generation current = member.peer().generation();
                if (newer(member.generation(), current)) {
                    used.add(new OwnershipReport.Echo(member.name(), member.generation(), 0));
                }
                reportedOff(member)
                        .filter(off -> !newer(current, off))
                        .ifPresent(
                                off ->
                                        used.add(
                                                new OwnershipReport.Echo(
                                                        member.name(), off, Long.MAX_VALUE)));
            }
        }
        return used;
    }

    /** The status of all pending fencing operations. */
    public List<Status.Fence> view(Moment now) {
        List<Status.Fence> views = new ArrayList<>();
        for (PeerOwnershipState member : electorate.members()) {
            Optional<Fence> own = Optional.ofNullable(fences.get(member.name()));
            if (own.filter(Fence::pending).isPresent()) {
                policy.fence().flatMap(by -> own.get().view(now, by)).ifPresent(views::add);
            } else if (member.awaitsFence()) {
                views.add(waiting(now, member));
            }
        }
        return views;
    }

    private Status.Fence waiting(Moment now, PeerOwnershipState member) {
        Optional<NodeName> by = fencer(now, member);
        return new Status.Fence(
                member.name(),
                by.map(NodeName::text).orElse("nobody"),
                1,
                "",
                Optional.empty(),
                deferral()
                        .orElse(
                                by.isPresent()
                                        ? "that node is responsible for fencing"
                                        : "no node with a fence device has quorum"));
    }

    private Optional<String> deferral() {
        return Optional.of("the cluster is in maintenance")
                .filter(_ -> voting.admin().defersFencing());
    }
}
