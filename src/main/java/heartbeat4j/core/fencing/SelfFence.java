package heartbeat4j.core.fencing;

import static heartbeat4j.core.Notice.Level.CRIT;
import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.INFO;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Moment;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.message.SelfFenceState;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.policy.WatchdogTiming;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.voting.ClaimState;
import heartbeat4j.core.voting.Electorate;
import heartbeat4j.core.voting.PeerOwnershipState;
import heartbeat4j.core.voting.WatchdogGuard;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Decides when the device of {@code self_fence watchdog} is fed: while this node holds no group, or
 * a majority has recently renewed its votes for every group that it holds. Opening the device and
 * setting its timeout feed it too, so they follow the same rule.
 *
 * <pre>
 * last heartbeat answered with votes
 *   |-- feed window --|-- timeout --|-- timeout --|- margin -|
 *                stops begin      reset     reset if the     the votes are free
 *                                         daemon was killed
 * </pre>
 *
 * Voters learn the whole wait from the heartbeats. A new term therefore applies only after a
 * majority has answered a heartbeat that advertised it.
 */
public final class SelfFence implements WatchdogGuard {
    private static final int FEEDS_PER_TIMEOUT = 8;

    /**
     * A term, and the time after which all heartbeats have advertised it.
     *
     * @param enabled false once the directive has been removed
     */
    private record Advertised(WatchdogTiming term, boolean enabled, Moment since) {}

    private final ResourceTable resources;
    private final Outbox outbox;
    private final HeldGroups held;
    private final PeerWatchdogs peers;
    private Policy policy;

    /** Set by the directive; cleared once the voters know that it was removed. */
    private boolean active;

    /** A reload has added the directive, and the device has not been fed since. */
    private boolean arming;

    private int restartSeconds;
    private Optional<Advertised> wanted = Optional.empty();
    private Optional<Advertised> applied = Optional.empty();

    /** The timeout that the device reported last; 0 before it has been opened. */
    private int deviceSeconds;

    private Optional<String> fault = Optional.empty();
    private Moment fedAt = Moment.LONG_AGO;
    private Moment starvedSince = Moment.NEVER;

    /** Set for good when this class requests a reboot, so that it does so only once. */
    private boolean rebooting;

    public SelfFence(Moment now, Policy policy, ResourceTable resources, Outbox outbox) {
        this.policy = policy;
        this.resources = resources;
        this.outbox = outbox;
        this.held = new HeldGroups(resources);
        this.peers = new PeerWatchdogs(now, outbox);
        this.active = enabled();
    }

    /** Takes over from the former daemon or generation; called before the rules are built. */
    public void inherit(List<Group> leftRunning, Duration storedWait) {
        held.inherit(leftRunning);
        peers.inherit(storedWait);
    }

    public void setPolicy(Policy changed) {
        policy = changed;
        if (enabled() && !active) {
            active = true;
            arming = true;
            held.adoptRunning();
        }
    }

    private boolean enabled() {
        return policy.quorum().selfFence() && !policy.quorum().witnesses().contains(policy.self());
    }

    // ---- the device ----

    /** Applies the result of a feed. */
    public void reported(Event.WatchdogReport report) {
        Optional<String> before = fault;
        boolean wasArmed = armed();
        arming = false;
        switch (report) {
            case Event.WatchdogFailed(String reason) -> fault = Optional.of(reason);
            case Event.WatchdogFed(int requested, int actual) -> {
                // A device that cannot follow a reload keeps a timeout that the voters wait for.
                boolean covered = actual <= requested || (wasArmed && actual <= deviceSeconds);
                fault = covered ? Optional.empty() : Optional.of(tooLong(requested, actual));
                deviceSeconds = actual;
            }
        }
        if (fault.isPresent() && before.isEmpty()) {
            outbox.decide(ERROR, "No armed watchdog: this node cannot own groups", fault.get());
        } else if (armed() && !wasArmed) {
            outbox.announce(INFO, "The watchdog is armed for self-fencing.");
        }
    }

    private static String tooLong(int requested, int actual) {
        return "the device keeps a timeout of %d s instead of %d s; set deadtime to %d"
                .formatted(actual, requested, actual);
    }

    private boolean armed() {
        return deviceSeconds > 0 && fault.isEmpty();
    }

    /** Feeds the device when that is due and permitted; called after the scripts were started. */
    public void settle(Moment now, Electorate electorate, Collection<ClaimState> claims) {
        if (active) {
            held.update(electorate, claims);
            advertise(now);
            if (now.reached(nextFeed()) || !wanted.equals(applied)) {
                held.renew(electorate, claims);
                feed(now);
            }
        }
        peers.settle(now, policy, electorate, advertisedWait());
    }

    private WatchdogTiming wantedTerm() {
        WatchdogTiming term = WatchdogTiming.of(policy.timing());
        return held.any() ? term.atLeast(term.timeoutSeconds() + restartSeconds) : term;
    }

    private void advertise(Moment now) {
        WatchdogTiming term = wantedTerm();
        boolean same =
                wanted.filter(it -> it.term().equals(term) && it.enabled() == enabled())
                        .isPresent();
        // Until the first probes have ended, heartbeats carry no vote timeout.
        if (!same && (wanted.isPresent() || resources.probed())) {
            wanted = Optional.of(new Advertised(term, enabled(), now));
        }
    }

    private void feed(Moment now) {
        Moment renewed = held.renewedAt();
        if (wanted.filter(it -> permits(it, now, renewed)).isPresent() && !wanted.equals(applied)) {
            applied = wanted;
        } else if (!now.reached(nextFeed())) {
            return;
        }
        if (held.any() && applied.filter(it -> permits(it, now, renewed)).isEmpty()) {
            starve(now);
            return;
        }
        if (starved() && deviceSeconds > 0) {
            outbox.decide(
                    INFO,
                    "Feeding the watchdog again",
                    held.any() ? "a majority votes for this node" : "its groups have stopped");
        }
        starvedSince = Moment.NEVER;
        if (applied.filter(it -> !it.enabled()).isPresent()) {
            deactivate();
            return;
        }
        WatchdogTiming term = applied.map(Advertised::term).orElseGet(this::wantedTerm);
        fedAt = now;
        outbox.addBeforeEnd(
                new Action.FeedWatchdog(term.timeoutSeconds(), renewed.plus(term.feedWindow())));
    }

    private static boolean permits(Advertised advertised, Moment now, Moment renewed) {
        return renewed.compareTo(advertised.since()) > 0
                && !now.reached(renewed.plus(advertised.term().feedWindow()));
    }

    private void starve(Moment now) {
        if (!starved()) {
            starvedSince = now;
            if (deviceSeconds > 0) {
                outbox.decide(
                        CRIT,
                        "Not feeding the watchdog: it will reset this node unless its groups stop",
                        "no majority has renewed its votes");
            }
        }
        if (now.reached(rebootAt())) {
            rebooting = true;
            String why = "groups run without a majority, and the watchdog has failed";
            outbox.decide(CRIT, "Rebooting this node", why);
            outbox.addBeforeEnd(new Action.Reboot(why));
        }
    }

    /** The daemon stands in for a device that failed while groups were running. */
    private Moment rebootAt() {
        return fault.isEmpty() || rebooting
                ? Moment.NEVER
                : starvedSince.plus(Duration.ofSeconds(appliedSeconds()));
    }

    private int appliedSeconds() {
        return applied.map(Advertised::term).orElseGet(this::wantedTerm).timeoutSeconds();
    }

    private void deactivate() {
        active = false;
        wanted = Optional.empty();
        applied = Optional.empty();
        deviceSeconds = 0;
        fault = Optional.empty();
        outbox.addBeforeEnd(new Action.EndSelfFence());
    }

    private boolean starved() {
        return !starvedSince.equals(Moment.NEVER);
    }

    private Moment nextFeed() {
        if (starved()) {
            return Moment.LONG_AGO;
        }
        int usual = WatchdogTiming.of(policy.timing()).timeoutSeconds();
        int seconds = deviceSeconds > 0 ? Math.min(deviceSeconds, usual) : usual;
        return fedAt.plus(Durations.part(Duration.ofSeconds(seconds), FEEDS_PER_TIMEOUT));
    }

    public Moment wakeAt() {
        if (!active) {
            return Moment.NEVER;
        }
        return starved() ? rebootAt() : nextFeed();
    }

    /** Groups may be running, so the device must stay armed if the daemon ends now. */
    public boolean guardsGroups() {
        return active && held.any();
    }

    // ---- ownership ----

    @Override
    public Optional<String> unarmed() {
        return fault.filter(_ -> enabled()).map(why -> "this node has no armed watchdog: " + why);
    }

    @Override
    public Optional<String> objection(Moment now, Electorate electorate, ClaimState claim) {
        if (!enabled()) {
            return Optional.empty();
        }
        if (!armed() || starved() || !backs(now, electorate, claim)) {
            return Optional.of("waiting for watchdog protection");
        }
        boolean accountedFor =
                claim.stance() == Stance.FOUND || electorate.handedToUs(claim.name()).isPresent();
        return accountedFor ? Optional.empty() : peers.objection(now, electorate, claim);
    }

    /** A majority keeps the group for this node until its watchdog would have reset it. */
    private boolean backs(Moment now, Electorate electorate, ClaimState claim) {
        return applied.filter(it -> permits(it, now, HeldGroups.votedAt(electorate, claim)))
                .isPresent();
    }

    @Override
    public boolean awaitsOwnVote(
            Moment now, Moment found, Electorate electorate, ClaimState claim) {
        return backs(now, electorate, claim)
                && !now.reached(found.plus(electorate.longestVoteTimeout()));
    }

    @Override
    public boolean lacksWatchdog(Optional<PeerOwnershipState> member) {
        if (member.isEmpty()) {
            return state() == SelfFenceState.UNARMED;
        }
        return member.get().informed()
                && member.get().peer().fence().selfFence() == SelfFenceState.UNARMED;
    }

    @Override
    public boolean awaitsOperator(PeerOwnershipState member) {
        return enabled() && PeerWatchdogs.unguarded(member);
    }

    // ---- planned restarts ----

    /** Extends the timeout by the time that a planned restart may take; zero cancels that. */
    public void planRestart(Duration within) {
        restartSeconds = Math.toIntExact(within.toSeconds());
    }

    /** The device would not expire before the next daemon has its votes. */
    public boolean coversRestart() {
        return !guardsGroups()
                || (armed() && !starved() && deviceSeconds >= wantedTerm().timeoutSeconds());
    }

    // ---- what peers and the next daemon learn ----

    public SelfFenceState state() {
        if (!policy.quorum().selfFence() || arming) {
            return SelfFenceState.OFF;
        }
        return enabled() && fault.isEmpty() ? SelfFenceState.ARMED : SelfFenceState.UNARMED;
    }

    @Override
    public Duration advertisedWait() {
        if (!active) {
            return Duration.ZERO;
        }
        int actual = armed() || held.any() ? deviceSeconds : 0;
        Duration wait = wantedTerm().atLeast(actual).takeoverWait();
        if (applied.isPresent()) {
            wait = Durations.longer(wait, applied.get().term().atLeast(actual).takeoverWait());
        }
        // The device still runs with the timeout that the former daemon set.
        return deviceSeconds == 0 && held.any() ? Durations.longer(wait, peers.inherited()) : wait;
    }

    @Override
    public Duration initialWait() {
        return peers.initialWait(policy);
    }

    /** The value of the last {@link Action.StoreTakeoverWait}. */
    public Duration storedWait() {
        return peers.stored();
    }
}
