package heartbeat4j.core;

import static heartbeat4j.core.Notice.Level.INFO;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * Where nodes have a fence device: a member that has fallen silent and may run something stays in
 * the way of others until it is known to be off. One node resets it, the first of ha.cf that is
 * ready and has quorum; the others wait for its word, which stands in its heartbeats, and which all
 * repeat. Of two nodes each could reset the other one: there {@link FenceTurn} says who goes first.
 */
public final class Resets {
    /**
     * What hangs on a peer, by its last words.
     *
     * @param mayHold it did not tell this life of ours that it runs nothing
     * @param groups so many it has
     */
    public record Stakes(OtherNode peer, boolean mayHold, IntSupplier groups) {}

    private final Electorate electorate;
    private final Function<Member, Stakes> stakes;
    private final Transmitter transmitter;
    private final Outbox outbox;
    private final Map<NodeName, Reset> resets = new TreeMap<>();
    private final Map<NodeName, Generation> lives = new TreeMap<>();
    private final Optional<FenceTurn> turn;
    private List<GroupName> held = List.of();
    private boolean holdsAll;
    private Policy policy;
    private Moment punctualSince = Moment.NEVER;
    private long attempts;
    private boolean silent;

    public Resets(
            Policy policy,
            Electorate electorate,
            Function<Member, Stakes> stakes,
            LocalHealth health,
            Transmitter transmitter,
            Outbox outbox,
            Moment now) {
        boolean first = policy.nodes().getFirst().equals(policy.self());
        this.turn = electorate.onlyOther().map(_ -> new FenceTurn(first, health, now));
        this.policy = policy;
        this.electorate = electorate;
        this.stakes = stakes;
        this.transmitter = transmitter;
        this.outbox = outbox;
    }

    public void setPolicy(Policy changed) {
        policy = changed;
        if (changed.fence().isEmpty()) {
            // Whoever takes the device away wants to go on without it.
            resets.values().stream()
                    .filter(it -> it.pending() && !silent)
                    .forEach(it -> FenceOrder.unprotected(transmitter, outbox, it.victim()));
            end();
        }
    }

    /** The other one of two nodes has died; a reset that follows tells its own result. */
    public void died(Member member) {
        if (member.off()) {
            // It was heard when its reset began; its silence is what was to be expected.
            return;
        }
        if (member.left() || certain(member)) {
            FenceOrder.report(transmitter, outbox, member.name(), "unneeded");
        } else if (policy.fence().isEmpty()) {
            FenceOrder.unprotected(transmitter, outbox, member.name());
        }
    }

    /** Nobody is reset by these rules any more. */
    public void end() {
        resets.values().forEach(Reset::end);
    }

    public void beginStep(OwnPulse pulse) {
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
    public void holds(Moment now, List<GroupName> groups, boolean all) {
        holdsAll = all;
        if (!groups.equals(held)) {
            held = groups;
            turn.ifPresent(it -> it.tellsAnew(now));
        }
    }

    /** Whatever its silence means, it runs nothing: it was reset, or had told so. */
    public boolean certain(Member member) {
        return member.off() || (holdsAll && !delays() && !stakes.apply(member).mayHold());
    }

    /**
     * Derives anew who is in the way, and lets the attempts that are due begin.
     *
     * @param undecided this node may be the one that is cut off: it resets nobody
     */
    public void settle(Moment now, boolean undecided) {
        for (Member member : electorate.members()) {
            learn(member);
            boolean needed = policy.fence().isPresent() && needsReset(member);
            member.awaitReset(needed && member.peer().dead());
            boolean ours = needed && electorate.resetter(now, member).equals(ours());
            settle(now, member, ours, undecided);
        }
    }

    private Optional<NodeName> ours() {
        return Optional.of(policy.self());
    }

    /** What a member says counts for the life that it speaks of, and for those before it. */
    private void learn(Member member) {
        if (member.off() || !(member.peer().dead() || member.asksForReset())) {
            return;
        }
        Optional<Generation> known =
                electorate.members().stream()
                        .flatMap(teller -> teller.silent(member.name()).stream())
                        .filter(FenceWords.Silent::off)
                        .map(FenceWords.Silent::generation)
                        .max(Comparator.naturalOrder());
        if (known.filter(life -> !beyond(member.peer().generation(), life)).isPresent()) {
            member.confirmOff(known.get());
            outbox.decide(
                    INFO, "Node %s is off".formatted(member.name()), "another node has reset it");
        }
    }

    private static boolean beyond(Generation one, Generation other) {
        return one.compareTo(other) > 0;
    }

    private boolean needsReset(Member member) {
        boolean witness = policy.quorum().witnesses().contains(member.name());
        if (witness || settled(member)) {
            return false;
        }
        // If it was off, another node has heard a later life of it.
        member.returned();
        if (member.asksForReset()) {
            return true;
        }
        boolean lost = member.peer().dead() && !electorate.heardElsewhere(member);
        // Where no majority decides it may have taken something since its last word; and one that
        // holds nothing may be about to reset this node.
        boolean open = !electorate.majority().decides() && (!holdsAll || delays());
        return lost && (open || stakes.apply(member).mayHold() || wantedElsewhere(member));
    }

    private boolean delays() {
        return policy.fence().filter(device -> device.delay().isPositive()).isPresent();
    }

    /** It was reset or has left, and nobody knows of a later life of it. */
    private boolean settled(Member member) {
        Generation life = member.off() ? member.offUpTo() : member.peer().generation();
        return (member.off() || member.left()) && !beyond(lastLife(member), life);
    }

    /** The last life of it of which this node has heard or been told. */
    private Generation lastLife(Member member) {
        Stream<Generation> told =
                electorate.members().stream()
                        .flatMap(teller -> teller.silent(member.name()).stream())
                        .map(FenceWords.Silent::generation);
        return Stream.concat(Stream.of(member.peer().generation()), told)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Also by one that knows only an older life of it, or none at all. */
    private boolean wantedElsewhere(Member member) {
        return electorate.members().stream()
                .flatMap(teller -> teller.silent(member.name()).stream())
                .anyMatch(word -> !word.off());
    }

    private void settle(Moment now, Member member, boolean ours, boolean undecided) {
        Reset reset = resets.get(member.name());
        boolean pending = reset != null && reset.pending();
        if (ours && !pending) {
            reset = of(member.name());
            begin(now, member, reset);
            pending = true;
        } else if (!ours && pending && !goesOn(member, reset)) {
            outbox.decide(
                    INFO,
                    "Resetting node %s ends".formatted(member.name()),
                    member.peer().alive()
                            ? "it is heard"
                            : "this node has to leave that to others");
            reset.end();
            pending = false;
        }
        if (pending && !undecided && policy.fence().isPresent()) {
            if (!reset.running()) {
                lives.put(member.name(), lastLife(member));
            }
            reset.settle(now, evidence(member), policy.fence().get());
        }
    }

    /** What has begun is not broken off for another node's sake. */
    private static boolean goesOn(Member member, Reset reset) {
        return reset.ordered() || (reset.running() && !member.peer().alive());
    }

    private void begin(Moment now, Member member, Reset reset) {
        FenceDevice device = policy.fence().orElseThrow();
        if (!member.peer().dead()) {
            FenceOrder.begins(outbox, device, member.name(), "", FenceOrder.ASKS);
            reset.ask(now, FenceOrder.ASKS);
            return;
        }
        Stakes theirs = stakes.apply(member);
        Duration wait =
                turn.map(
                                it ->
                                        it.wait(
                                                device,
                                                theirs.peer(),
                                                held.size(),
                                                theirs.groups().getAsInt()))
                        .orElse(Duration.ZERO);
        FenceOrder.beginsAfter(outbox, device, member.name(), wait);
        reset.want(now.plus(wait), FenceOrder.DEAD, FenceOrder.goesFirst(wait));
    }

    /** Nobody is reset for a silence in which this node may have been deaf itself. */
    private Moment evidence(Member member) {
        return punctualSince.plus(member.peer().deadtime());
    }

    private Reset of(NodeName node) {
        return resets.computeIfAbsent(node, name -> new Reset(name, this::nextNumber, outbox));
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
        for (Reset reset : resets.values()) {
            if (reset.finished(now, attempt, result)) {
                report(reset.victim(), result.verdict());
                if (reset.confirmed()) {
                    electorate
                            .member(reset.victim())
                            .orElseThrow()
                            .confirmOff(lives.get(reset.victim()));
                }
            }
        }
    }

    private void report(NodeName node, FenceResult.Verdict verdict) {
        if (!silent) {
            FenceOrder.report(transmitter, outbox, node, verdict.word());
        }
    }

    /** An operator vouches for the node being off; returns why that changes nothing, if so. */
    public Optional<String> confirm(NodeName node) {
        Optional<Member> member = electorate.member(node).filter(Member::awaitsReset);
        if (member.isEmpty()) {
            return FenceOrder.notAwaited(node);
        }
        FenceOrder.vouched(outbox, node);
        report(node, FenceResult.Verdict.OK);
        Optional.ofNullable(resets.get(node)).ifPresent(Reset::confirm);
        member.get().confirmOff(lastLife(member.get()));
        return Optional.empty();
    }

    /** An operator wants it reset, whatever is heard of it; returns why not, if not. */
    public Optional<String> order(Moment now, NodeName node) {
        Optional<String> refusal = FenceOrder.refusal(policy, node);
        if (refusal.isEmpty()) {
            FenceOrder.announce(outbox, node);
            of(node).order(now);
        }
        return refusal;
    }

    /** Whether that node would be reset without an order now, and why not; a sentence. */
    public String advice(Moment now, NodeName node) {
        Member member = electorate.member(node).orElseThrow();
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
        Optional<NodeName> by = electorate.resetter(now, member);
        if (!by.equals(ours())) {
            return by.map(other -> "no: %s would do it".formatted(other))
                    .orElse("no: no node with a device is ready");
        }
        return member.asksForReset()
                ? "yes: it asks for it"
                : FenceOrder.advice(now, member.peer(), member.left(), evidence(member));
    }

    /** Those that do not begin, since this node may have been deaf itself. */
    public List<Wait> waits(Moment now) {
        return resets.values().stream().flatMap(it -> it.waits(now).stream()).toList();
    }

    public Moment wakeAt() {
        Moment wake = Moment.NEVER;
        for (Reset reset : resets.values()) {
            wake = Moment.earlier(wake, reset.wakeAt());
        }
        return wake;
    }

    // ---- what others may know ----

    /** Of the members that this node does not hear, that are reset, or that have left. */
    public List<FenceWords.Silent> words() {
        List<FenceWords.Silent> words = new ArrayList<>();
        for (Member member : electorate.members()) {
            boolean nothing = member.off() || member.left();
            if (nothing || member.awaitsReset()) {
                Generation life = member.off() ? member.offUpTo() : member.peer().generation();
                words.add(new FenceWords.Silent(member.name(), life, nothing));
            }
        }
        return words;
    }

    /** Those that are waited for. */
    public List<Status.Fence> view(Moment now) {
        List<Status.Fence> views = new ArrayList<>();
        for (Member member : electorate.members()) {
            Optional<Reset> own = Optional.ofNullable(resets.get(member.name()));
            if (own.filter(Reset::pending).isPresent()) {
                policy.fence().flatMap(by -> own.get().view(now, by)).ifPresent(views::add);
            } else if (member.awaitsReset()) {
                views.add(waiting(now, member));
            }
        }
        return views;
    }

    private Status.Fence waiting(Moment now, Member member) {
        Optional<NodeName> by = electorate.resetter(now, member);
        return new Status.Fence(
                member.name(),
                by.map(NodeName::text).orElse("nobody"),
                1,
                "",
                Optional.empty(),
                by.isPresent() ? "that node does it" : "no node with a device has quorum");
    }
}
