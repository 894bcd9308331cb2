package heartbeat4j.core.heartbeat3;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.Policy;
import heartbeat4j.core.Wait;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.ownership.Phase;
import heartbeat4j.core.ownership.Tiebreak;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** What this node of a pair holds, and what of that may be started now. */
final class Ownership implements Standby.Hands {
    private final ResourceTable resources;
    private final PeerSides other;
    private final BesideHeartbeat beside;
    private final SideFence fencing;
    private final LeaseEnd leaseEnd;
    private final Tiebreak tiebreak;
    private final Consumer<String> reporter;
    private Policy policy;
    private Holdings mine = Holdings.NONE;
    private Moment now;
    private boolean punctual;
    private Moment askedAnew;

    Ownership(
            Policy policy,
            ResourceTable resources,
            PeerSides other,
            BesideHeartbeat beside,
            SideFence fencing,
            Tiebreak tiebreak,
            Consumer<String> reporter,
            Moment now) {
        this.policy = policy;
        this.resources = resources;
        this.other = other;
        this.beside = beside;
        this.fencing = fencing;
        this.tiebreak = tiebreak;
        this.reporter = reporter;
        this.now = now;
        this.askedAnew = now;
        this.leaseEnd = new LeaseEnd(policy, other, fencing, now);
    }

    void setPolicy(Policy changed) {
        policy = changed;
        leaseEnd.setPolicy(changed);
    }

    void beginStep(Moment moment, boolean isPunctual) {
        now = moment;
        punctual = isPunctual;
        if (!punctual) {
            askedAnew = now;
        }
    }

    Holdings mine() {
        return mine;
    }

    /**
     * What the others may know. A node that is missed may live and go on with its groups, so that
     * they cannot be started here: they are not held against it when it is heard again.
     */
    Holdings claimed() {
        return otherAbsent() ? mine.minus(unstarted()) : mine;
    }

    /** The other node is heard again. */
    void forgetUnstarted() {
        mine = mine.minus(unstarted());
    }

    /** Of these sides nothing runs here, and a start has failed. */
    private Holdings unstarted() {
        return Stream.of(Holdings.LOCAL, Holdings.FOREIGN)
                .filter(side -> resources.failed(side).isPresent() && resources.released(side))
                .reduce(Holdings.NONE, Holdings::plus);
    }

    /** What was found or decided; {@link #want} makes it so. */
    void set(Holdings holdings) {
        mine = holdings;
    }

    boolean otherAbsent() {
        return other.absent();
    }

    /**
     * A dead node's groups must not be taken yet: it is to be reset, its lease is not over, or this
     * node may be the one that is cut off.
     */
    boolean awaitsTheDead() {
        return fencing.pending() || leaseEnd.awaited(now) || tiebreak.awaited(now);
    }

    Moment wakeAt() {
        return Moment.earlier(fencing.fences().wakeAt(), leaseEnd.wakeAt(now));
    }

    /** What keeps this node from taking what it should have. */
    List<Wait> waits(Phase phase) {
        if (!phase.joined()) {
            return List.of();
        }

        if (!otherAbsent()) {
            boolean asks = phase instanceof Phase.Starting && !groupwise();
            return asks
                    ? List.of(
                            Wait.atMostUntil(
                                    Moment.NEVER,
                                    "Groups are not taken",
                                    other.name() + " has not told this node what it holds"))
                    : List.of();
        }
        List<Wait> listening = fencing.fences().waits(now);
        if (!listening.isEmpty() || resources.names(Holdings.ALL.minus(mine)).isEmpty()) {
            return listening;
        }
        String what = "Groups of %s are not taken".formatted(other.name());
        return Stream.of(leaseEnd.waits(now, what), tiebreak.waits(now, what))
                .flatMap(Optional::stream)
                .max(Comparator.comparing(Wait::until))
                .stream()
                .toList();
    }

    /**
     * The other node told what it holds after it had heard us so lately that it cannot object, and
     * again since we were last late.
     */
    boolean mayTake() {
        return punctual
                && other.informed()
                && other.hearsUs(now, policy.timing().deadtime())
                && other.heardUsSince(askedAnew);
    }

    /** The other node speaks of single groups only. */
    boolean groupwise() {
        return beside.groupwise();
    }

    /** Lets the scripts work towards what is held now. */
    void want() {
        resources.want(mine, contested(), beside.awaited());
    }

    /**
     * Of these sides nothing may be started now: the other node holds them, or it may have taken
     * them because it has not heard us, or it is dead and may still run them.
     */
    private Holdings contested() {
        if (otherAbsent()) {
            return awaitsTheDead() ? Holdings.ALL : Holdings.NONE;
        }
        if (groupwise()) {
            boolean known = punctual && !other.doubted();
            return known ? Holdings.NONE : Holdings.ALL;
        }
        return mayTake() ? other.holdings().swapped() : Holdings.ALL;
    }

    @Override
    public Holdings release(Holdings ofMine) {
        Holdings kept = mine.minus(ofMine);
        Holdings given = mine.minus(kept);
        mine = kept;
        want();
        return given;
    }

    @Override
    public void take(Holdings asMine) {
        mine = mine.plus(asMine);
        want();
    }

    @Override
    public boolean released(Holdings ofMine) {
        return resources.released(ofMine);
    }

    @Override
    public boolean settled(Holdings ofMine) {
        return resources.settled(ofMine);
    }

    @Override
    public boolean blocked(Holdings ofMine) {
        return resources.blocked(ofMine).isPresent();
    }

    @Override
    public void report(String info) {
        reporter.accept(info);
    }
}
