package heartbeat4j.core.ownership;

import static heartbeat4j.core.Notice.Level.INFO;

import heartbeat4j.core.Generation;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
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
import heartbeat4j.core.step.Wait;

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
 * Where nodes have a fence device: a member that has fallen silent and may run something stays in
 * the way of others until it is known to be off. One node resets it, the first of ha.cf that is
 * ready and has quorum; the others wait for its word, which stands in its heartbeats, and which all
 * repeat. Of two nodes each could reset the other one: there {@link FenceTurn} says who goes first.
 */
public final class Fences {
    private final Electorate electorate;
    private final ToIntFunction<PeerOwnershipState> groupsHeldBy;
    private final Transmitter transmitter;
    private final Outbox outbox;
    private final Map<NodeName, Fence> fences = new TreeMap<>();
    private final Map<NodeName, Generation> lives = new TreeMap<>();
    private final SortedMap<NodeName, Generation> stored = new TreeMap<>();
    private final Optional<FenceTurn> turn;
    private List<GroupName> held = List.of();
    private boolean holdsAll;
    private Policy policy;
    private Moment punctualSince = Moment.NEVER;
    private long attempts;
    private boolean silent;

    Fences(
            Policy policy,
            Electorate electorate,
            ToIntFunction<PeerOwnershipState> groupsHeldBy,
            LocalHealth health,
            Transmitter transmitter,
            Outbox outbox,
            Moment now) {
        boolean first = policy.nodes().getFirst().equals(policy.self());
        this.turn = electorate.onlyPeer().map(_ -> new FenceTurn(first, health, now));
        this.policy = policy;
        this.electorate = electorate;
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

    void setPolicy(Policy changed) {
        policy = changed;
        if (changed.fence().isEmpty()) {
            // Whoever takes the device away wants to go on without it.
            fences.values().stream()
                    .filter(it -> it.pending() && !silent)
                    .forEach(it -> FenceLog.unprotected(transmitter, outbox, it.victim()));
            end();
        }
    }

    /** The other one of two nodes has died; a reset that follows tells its own result. */
    void died(PeerOwnershipState member) {
        if (member.off()) {
            // It was heard when its reset began; its silence is what was to be expected.
            return;
        }
        if (member.left() || certain(member)) {
            FenceLog.report(transmitter, outbox, member.name(), "unneeded");
        } else if (policy.fence().isEmpty()) {
            FenceLog.unprotected(transmitter, outbox, member.name());
        }
    }

    /** Nobody is reset by these rules any more. */
    void end() {
        fences.values().forEach(Fence::end);
    }

    void beginStep(StallDetector pulse) {
        punctualSince = pulse.punctualSince();
    }

    /** This life says nothing any more, whatever still ends in it. */
    void fallSilent() {
        silent = true;
        if (turn.isPresent()) {
            // The other one of two is about to take over.
            end();
        }
    }

    // ---- what follows ----

    /**
     * What this node says from now on that it has.
     *
     * @param all that is every group that there is
     */
    void holds(Moment now, List<GroupName> groups, boolean all) {
        holdsAll = all;
        if (!groups.equals(held)) {
            held = groups;
            turn.ifPresent(it -> it.tellsAnew(now));
        }
    }

    /** Whatever its silence means, it runs nothing: it was reset, or had told so. */
    boolean certain(PeerOwnershipState member) {
        return member.off() || (holdsAll && !delays() && !member.asHeard().mayHold());
    }

    /**
     * Derives anew who is in the way, and lets the attempts that are due begin.
     *
     * @param undecided this node may be the one that is cut off: it resets nobody
     */
    void settle(Moment now, boolean undecided) {
        for (PeerOwnershipState member : electorate.members()) {
            learn(member);
            if (turn.isPresent() && member.peer().alive()) {
                turn.get().setSameFiles(electorate.sameFiles());
            }
            boolean fenceable = fenceable(member);
            member.setFenceable(fenceable);
            boolean needed = fenceable && needsFence(member);
            member.awaitFence(needed && member.peer().dead());
            boolean ours =
                    needed
                            && !electorate.admin().defersFencing()
                            && (needsOwnProof(member)
                                    ? mayFence(now, policy.self())
                                    : fencer(now, member).equals(ours()));
            settle(now, member, ours, undecided);
            if (turn.isEmpty() && (fenceable || member.peer().fence().able())) {
                store(member);
            }
        }
    }

    /** The first in ha.cf that is ready, has quorum and a device. */
    private Optional<NodeName> fencer(Moment now, PeerOwnershipState victim) {
        return policy.nodes().stream()
                .filter(node -> !node.equals(victim.name()) && mayFence(now, node))
                // A node that does not receive the victim's request does not act on it.
                .filter(
                        node ->
                                !victim.asksForFence()
                                        || electorate
                                                .member(node)
                                                .filter(it -> it.misses(victim.name()))
                                                .isEmpty())
                .findFirst();
    }

    private boolean mayFence(Moment now, NodeName node) {
        if (node.equals(policy.self())) {
            return electorate.willing() && electorate.quorate(now) && policy.fence().isPresent();
        }
        PeerOwnershipState member = electorate.member(node).orElseThrow();
        return member.ready() && member.peer().fence().able() && !member.asksForFence();
    }

    private void store(PeerOwnershipState member) {
        Generation known = member.generation();
        if (!known.equals(stored.getOrDefault(member.name(), Generation.UNKNOWN))) {
            stored.put(member.name(), known);
            outbox.addBeforeEnd(new Action.StorePeerGenerations(new TreeMap<>(stored)));
        }
    }

    /** A node without a device, such as a witness, waits for the peers that have one. */
    private boolean fenceable(PeerOwnershipState member) {
        return !policy.quorum().witnesses().contains(member.name())
                && (policy.fence().isPresent()
                        || electorate.any(
                                each ->
                                        each != member
                                                && each.present()
                                                && each.peer().fence().able()));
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

    /** What a member says counts for the life that it speaks of, and for those before it. */
    private void learn(PeerOwnershipState member) {
        if (electorate.backElsewhere(member)) {
            member.returnedElsewhere();
            return;
        }
        if (member.off()
                || needsOwnProof(member)
                || !(member.peer().dead() || member.asksForFence())) {
            return;
        }
        Optional<Generation> known = reportedOff(member);
        if (known.filter(life -> !beyond(member.generation(), life)).isPresent()) {
            member.confirmOff(known.get());
            outbox.decide(
                    INFO, "Node %s is off".formatted(member.name()), "another node has reset it");
        }
    }

    /** The newest generation of it that another node reports as fenced or shut down. */
    private Optional<Generation> reportedOff(PeerOwnershipState member) {
        return electorate.members().stream()
                .flatMap(teller -> teller.silent(member.name()).stream())
                .filter(FencingState.Silent::off)
                .map(FencingState.Silent::generation)
                .max(Comparator.naturalOrder());
    }

    private static boolean beyond(Generation one, Generation other) {
        return one.compareTo(other) > 0;
    }

    private boolean needsFence(PeerOwnershipState member) {
        if (settled(member)) {
            return false;
        }
        // If it was off, another node has heard a later life of it.
        member.returned();
        if (member.asksForFence()) {
            return true;
        }
        boolean lost = member.peer().dead() && !electorate.heardElsewhere(member);
        // Where no majority decides it may have taken something since its last word; and one that
        // holds nothing may be about to reset this node.
        boolean open = !electorate.majority().decides() && (!holdsAll || delays());
        return lost && (open || member.asHeard().mayHold() || wantedElsewhere(member));
    }

    private boolean delays() {
        return policy.fence().filter(device -> device.delay().isPositive()).isPresent();
    }

    /** It was reset or has left, and nobody knows of a later life of it. */
    private boolean settled(PeerOwnershipState member) {
        Generation life = member.off() ? member.offUpTo() : member.peer().generation();
        return (member.off() || member.left()) && !beyond(lastLife(member), life);
    }

    /** The last life of it of which this node has heard or been told. */
    private Generation lastLife(PeerOwnershipState member) {
        Stream<Generation> told =
                electorate.members().stream()
                        .flatMap(teller -> teller.silent(member.name()).stream())
                        .map(FencingState.Silent::generation);
        return Stream.concat(Stream.of(member.generation()), told)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Also by one that knows only an older life of it, or none at all. */
    private boolean wantedElsewhere(PeerOwnershipState member) {
        return electorate.members().stream()
                .flatMap(teller -> teller.silent(member.name()).stream())
                .anyMatch(word -> !word.off());
    }

    private void settle(Moment now, PeerOwnershipState member, boolean ours, boolean undecided) {
        Fence fence = fences.get(member.name());
        boolean pending = fence != null && fence.pending();
        // A node that returns and asks to be fenced is fenced for that reason, without a delay.
        if (ours && (!pending || (member.asksForFence() && fence.dueForSilence()))) {
            fence = of(member.name());
            begin(now, member, fence);
            pending = true;
        } else if (!ours && pending && !goesOn(member, fence)) {
            outbox.decide(
                    INFO,
                    "Resetting node %s ends".formatted(member.name()),
                    member.peer().alive()
                            ? "it is heard"
                            : deferral().orElse("this node has to leave that to others"));
            fence.end();
            pending = false;
        }
        if (pending && !undecided && policy.fence().isPresent()) {
            if (!fence.running()) {
                lives.put(member.name(), lastLife(member));
            }
            fence.settle(now, evidence(member), policy.fence().get());
        }
    }

    /** What has begun is not broken off for another node's sake. */
    private static boolean goesOn(PeerOwnershipState member, Fence fence) {
        return fence.ordered() || (fence.running() && !member.peer().alive());
    }

    private void begin(Moment now, PeerOwnershipState member, Fence fence) {
        FenceDevice device = policy.fence().orElseThrow();
        if (!member.peer().dead()) {
            FenceLog.begins(outbox, device, member.name(), "", FenceLog.ASKS);
            fence.ask(now, FenceLog.ASKS);
            return;
        }
        int theirs = groupsHeldBy.applyAsInt(member);
        Duration wait =
                turn.map(it -> it.wait(device, member.asHeard(), held.size(), theirs))
                        .orElse(Duration.ZERO);
        FenceLog.beginsAfter(outbox, device, member.name(), wait);
        fence.want(now.plus(wait), FenceLog.DEAD, FenceLog.goesFirst(wait));
    }

    /** Nobody is reset for a silence in which this node may have been deaf itself. */
    private Moment evidence(PeerOwnershipState member) {
        return punctualSince.plus(member.peer().deadtime());
    }

    private Fence of(NodeName node) {
        return fences.computeIfAbsent(node, name -> new Fence(name, this::nextNumber, outbox));
    }

    private FenceId nextNumber() {
        return new FenceId(transmitter.generation(), ++attempts);
    }

    // ---- what happened ----

    /** Among more than two nodes votes decide who resets, whoever judges first. */
    public void tells(Moment now, Duration deadtime) {
        turn.ifPresent(it -> it.tells(now, deadtime));
    }

    /** An attempt has ended. */
    public void finished(Moment now, FenceId attempt, FenceResult result) {
        for (Fence fence : fences.values()) {
            if (fence.finished(now, attempt, result)) {
                report(fence.victim(), result.verdict());
                if (fence.confirmed()) {
                    electorate
                            .member(fence.victim())
                            .orElseThrow()
                            .confirmOff(lives.get(fence.victim()));
                }
            }
        }
    }

    private void report(NodeName node, FenceResult.Verdict verdict) {
        if (!silent) {
            FenceLog.report(transmitter, outbox, node, verdict.word());
        }
    }

    /** An operator vouches for the node being off; returns why that changes nothing, if so. */
    public Optional<String> confirm(NodeName node) {
        Optional<PeerOwnershipState> member =
                electorate
                        .member(node)
                        .filter(
                                it ->
                                        it.awaitsFence()
                                                || electorate.selfFence().awaitsOperator(it));
        if (member.isEmpty()) {
            return FenceLog.notAwaited(node);
        }
        FenceLog.vouched(outbox, node);
        report(node, FenceResult.Verdict.OK);
        Optional.ofNullable(fences.get(node)).ifPresent(Fence::confirm);
        member.get().confirmOff(lastLife(member.get()));
        return Optional.empty();
    }

    /** An operator wants it reset, whatever is heard of it; returns why not, if not. */
    public Optional<String> order(Moment now, NodeName node) {
        Optional<String> refusal = FenceLog.refusal(policy, node);
        if (refusal.isEmpty()) {
            FenceLog.announce(outbox, node);
            of(node).order(now);
        }
        return refusal;
    }

    /** Whether that node would be reset without an order now, and why not; a sentence. */
    public String advice(Moment now, NodeName node) {
        PeerOwnershipState member = electorate.member(node).orElseThrow();
        if (member.off()) {
            return "no: it was reset and has not been heard since";
        }
        if (member.peer().dead() && turn.isPresent() && certain(member)) {
            return "no: it is known to run nothing";
        }
        if (member.peer().dead() && electorate.heardElsewhere(member)) {
            return "no: another node hears it";
        }
        if (!electorate.quorate(now)) {
            return "no: this node has no quorum";
        }
        if (deferral().isPresent()) {
            return "no: " + deferral().get();
        }
        Optional<NodeName> by = fencer(now, member);
        if (!by.equals(ours())) {
            return by.map(other -> "no: %s would do it".formatted(other))
                    .orElse("no: no node with a device is ready");
        }
        return member.asksForFence()
                ? "yes: it asks for it"
                : FenceLog.advice(now, member.peer(), member.left(), evidence(member));
    }

    /** Those that do not begin, since this node may have been deaf itself. */
    List<Wait> waits(Moment now) {
        return fences.values().stream().flatMap(it -> it.waits(now).stream()).toList();
    }

    Moment wakeAt() {
        Moment wake = Moment.NEVER;
        for (Fence fence : fences.values()) {
            wake = Moment.earlier(wake, fence.wakeAt());
        }
        return wake;
    }

    // ---- what others may know ----

    /** Of the members that this node does not hear, that are reset, or that have left. */
    public List<FencingState.Silent> words() {
        List<FencingState.Silent> words = new ArrayList<>();
        for (PeerOwnershipState member : electorate.members()) {
            boolean nothing = member.off() || member.left();
            if (nothing || member.awaitsFence()) {
                Generation life = member.off() ? member.offUpTo() : member.generation();
                words.add(new FencingState.Silent(member.name(), life, nothing));
            }
        }
        return words;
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
                if (beyond(member.generation(), current)) {
                    used.add(new OwnershipReport.Echo(member.name(), member.generation(), 0));
                }
                reportedOff(member)
                        .filter(off -> !beyond(current, off))
                        .ifPresent(
                                off ->
                                        used.add(
                                                new OwnershipReport.Echo(
                                                        member.name(), off, Long.MAX_VALUE)));
            }
        }
        return used;
    }

    /** Those that are waited for. */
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
                                        ? "that node does it"
                                        : "no node with a device has quorum"));
    }

    private Optional<String> deferral() {
        return Optional.of("the cluster is in maintenance")
                .filter(_ -> electorate.admin().defersFencing());
    }
}
