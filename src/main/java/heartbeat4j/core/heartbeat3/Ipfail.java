package heartbeat4j.core.heartbeat3;

import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.NodeUuid;
import heartbeat4j.core.membership.ClientPrograms;
import heartbeat4j.core.membership.Membership;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.PingMonitor;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.ownership.MoveCommands;
import heartbeat4j.core.placement.MoveReason;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.voting.OnlyPeer;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Moves groups to the node that reaches more ping nodes; compatible with Heartbeat's ipfail
 * program. The two nodes exchange their counts on each change. The node with the lower count
 * releases everything once, after a delay in which the peer may lose the same ping nodes. An
 * operator command during the delay cancels the move.
 *
 * <pre>
 * count changed, or the other joined --num_ping_nodes--> the other compares and answers:
 *   it has more: you_are_dead   --> give up all after 2 x keepalive
 *   it has as many: abort_giveup --> give up nothing
 *   it has fewer: it gives up all after 2 x keepalive
 * </pre>
 */
public final class Ipfail {
    /** A scheduled handover; it waits until both nodes are ready. */
    private record GiveUp(Holdings scope, Moment from, String because) {}

    /** How long a Heartbeat 3 peer may take to respond. */
    private static final Duration ANSWER_TIME = Duration.ofSeconds(1);

    /** How late a Heartbeat 3 peer may report that it lost the same ping nodes. */
    private static final Duration C_DELAY_MIN = Duration.ofSeconds(3);

    /** The delay before a failed handover is retried. */
    private static final Duration RETRY = Duration.ofSeconds(10);

    private final Transmitter transmitter;
    private final Outbox outbox;
    private final PingMonitor pings;
    private final MoveCommands takeover;
    private final Optional<Peer> other;
    private Policy policy;
    private Moment now = new Moment(0);

    /**
     * Whether ipfail has signed on. Set in the first step in which ipfail is enabled and the node
     * is active; cleared when the daemon stops or a reload disables ipfail.
     */
    private boolean joined;

    private int counted;
    private Moment roseAt = new Moment(0);
    private Moment failbackFrom = Moment.NEVER;

    /**
     * Whether the peer has to be sent this node's count. Set on signing on, when the count changes,
     * and when the peer's count is reset or contradicts its verdict; cleared when the count is sent
     * or the peer's ipfail signs off.
     */
    private boolean resendCount;

    private long lastSequence;
    private PingBalance balance = PingBalance.UNKNOWN;

    /**
     * Whether the counts are equal only because this node lost ping nodes, which prevents failback.
     * Set when this node's lead ends without a rise of the peer's count; cleared when that count
     * rises, when either ipfail signs off, and when the peer signs on, dies or returns.
     */
    private boolean fellToBalance;

    private int countedWhenMore;
    private OptionalInt otherCount = OptionalInt.empty();
    private Optional<GiveUp> giveUp = Optional.empty();
    private Optional<GiveUp> tried = Optional.empty();

    public Ipfail(
            Policy policy,
            Transmitter transmitter,
            Outbox outbox,
            PingMonitor pings,
            MoveCommands takeover) {
        this.policy = policy;
        this.transmitter = transmitter;
        this.outbox = outbox;
        this.pings = pings;
        this.takeover = takeover;
        this.other = takeover.other().map(OnlyPeer::peer);
    }

    /** A reload can enable or disable ipfail. */
    public void setPolicy(Policy changed) {
        policy = changed;
        if (joined && !changed.pings().ipfail()) {
            leave();
        }
    }

    /** Answers whether a client program is connected; the built-in ipfail counts as one. */
    public Body.ClientAnswer answer(Body.ClientQuery query, ClientPrograms clients) {
        return joined && query.client().equals(IpfailMessage.CLIENT)
                ? new Body.ClientAnswer(query.client(), query.asker(), "online")
                : clients.answer(query);
    }

    // ---- events ----

    /** Discards the peer's count after it started, died or returned. */
    public void forget() {
        lastSequence = 0;
        unknown();
    }

    private void unknown() {
        fellToBalance = false;
        balance = PingBalance.UNKNOWN;
        otherCount = OptionalInt.empty();
        failbackFrom = Moment.NEVER;
        resendCount = true;
        cancelHandover();
    }

    public void peerGenerationChanged(Membership.PeerChange change) {
        if (change != Membership.PeerChange.NONE) {
            forget();
        }
    }

    /** Cancels any scheduled handover, for example on an operator command. */
    public void cancelHandover() {
        giveUp = Optional.empty();
        tried = Optional.empty();
    }

    /** Treats the messages of hb_standby and hb_takeover as operator commands. */
    public void scriptCommand(String type) {
        if (type.equals("ask_resources") || type.equals("hb_takeover")) {
            cancelHandover();
        }
    }

    public void arrived(Moment moment, Message message) {
        now = moment;
        NodeName source = message.header().source();
        if (!joined || other.filter(peer -> peer.name().equals(source)).isEmpty()) {
            return;
        }
        if (message.body() instanceof Body.AskResources(Holdings scope, Body.AskResources.Step step)
                && scope == Holdings.ALL
                && step == Body.AskResources.Step.ME) {
            givenAll(message);
        }
        Optional<IpfailMessage> ipfailMessage = IpfailMessage.of(message);
        long sequence = message.header().sequence();
        // A reordered message carries an obsolete count.
        if (ipfailMessage.isPresent() && sequence > lastSequence) {
            lastSequence = sequence;
            receive(ipfailMessage.get());
        }
    }

    /** The peer releases everything, on an operator command or because its count is lower. */
    private void givenAll(Message message) {
        cancelHandover();
        if (sent(message)) {
            otherCount = OptionalInt.empty();
            reachMore();
        }
    }

    /** Whether Heartbeat's ipfail program sent the message. */
    public static boolean sent(Message message) {
        return message.extra().stream()
                .anyMatch(
                        text ->
                                text.name().equals("from_id")
                                        && text.value().equals(IpfailMessage.CLIENT));
    }

    private void receive(IpfailMessage ipfailMessage) {
        switch (ipfailMessage) {
            case IpfailMessage.Joined _ -> {
                unknown();
                awaitPeerCount();
            }
            case IpfailMessage.Left _ -> {
                unknown();
                resendCount = false;
            }
            case IpfailMessage.PingCount(int answering) -> compare(answering);
            case IpfailMessage.YouAreDead _ -> peerReachesMore();
            case IpfailMessage.AbortGiveUp _ -> {
                // The peer's count is equal. It has risen if the message with that count is still
                // late.
                boolean rose = otherCount.orElse(counted) < counted;
                otherCount = OptionalInt.of(counted);
                balanced(rose);
            }
        }
    }

    /** Unless the peer has reported a higher count, it may be answering an obsolete count. */
    private void peerReachesMore() {
        if (otherCount.isPresent() && otherCount.getAsInt() <= counted) {
            otherCount = OptionalInt.empty();
            resendCount = true;
            return;
        }
        balance = PingBalance.WE_REACH_FEWER;
        arm(Holdings.ALL, counts());
    }

    private void compare(int answering) {
        boolean rose = answering > otherCount.orElse(-1);
        fellToBalance &= !rose;
        otherCount = OptionalInt.of(answering);
        if (counted > answering) {
            reachMore();
            // Cancel a pending failback too: the peer is no longer the better node.
            cancelHandover();
            send(new IpfailMessage.YouAreDead());
            outbox.decide(
                    INFO, "Telling other node that we have more visible ping nodes.", counts());
        } else if (counted < answering) {
            balance = PingBalance.WE_REACH_FEWER;
            arm(Holdings.ALL, counts());
        } else {
            send(new IpfailMessage.AbortGiveUp());
            balanced(rose);
        }
    }

    private void reachMore() {
        balance = PingBalance.WE_REACH_MORE;
        countedWhenMore = counted;
    }

    private void balanced(boolean reportedRise) {
        boolean wasMore = balance == PingBalance.WE_REACH_MORE;
        // If the count here has not fallen, the peer's has risen, even if that message was lost.
        boolean otherRose = reportedRise || (wasMore && counted >= countedWhenMore);
        fellToBalance = (fellToBalance || wasMore) && !otherRose;
        if (balance != PingBalance.SAME) {
            outbox.decide(INFO, "Ping node count is balanced.", counts());
        }
        balance = PingBalance.SAME;
        giveUp = giveUp.filter(due -> due.scope() != Holdings.ALL);
        tried = tried.filter(failed -> failed.scope() != Holdings.ALL);
        if (wasMore && otherRose && policy.failback() == Failback.ON) {
            arm(Holdings.FOREIGN, "auto_failback: " + counts());
        }
    }

    private void arm(Holdings scope, String because) {
        Duration delay = delay();
        // A verdict that predates the recovery of a ping node here is about to be revoked.
        Moment from = Moment.later(now.plus(delay), roseAt.plus(delay.plus(ANSWER_TIME)));
        if (scope == Holdings.ALL && giveUp.isEmpty() && tried.isEmpty()) {
            outbox.decide(WARN, "Giving up because we have less visible ping nodes.", because);
        }
        giveUp = Optional.of(new GiveUp(scope, from, because));
    }

    private Duration delay() {
        Duration usual = policy.timing().keepalives(2);
        boolean ours = takeover.other().map(OnlyPeer::isHeartbeat4j).orElse(true);
        return ours ? usual : Durations.longer(usual, C_DELAY_MIN);
    }

    // ---- evaluation ----

    /** Sends a changed count, and starts a handover that is due. */
    public void settle(Moment moment) {
        now = moment;
        if (takeover.leaving()) {
            if (!takeover.phase().rejoins()) {
                leave();
            }
            return;
        }
        if (!policy.pings().ipfail() || !takeover.active()) {
            return;
        }
        if (!joined) {
            joined = true;
            counted = pings.answering();
            resendCount = true;
            awaitPeerCount();
            announce(new IpfailMessage.Joined());
        }
        if (pings.answering() != counted) {
            roseAt = pings.answering() > counted ? now : roseAt;
            counted = pings.answering();
            resendCount = true;
        }
        sendCount();
        if (tried.isPresent() && takeover.handOverIdle()) {
            giveUp = stillHeld() ? tried.map(this::later) : giveUp;
            tried = Optional.empty();
        }
        giveUp.filter(due -> now.reached(due.from())).ifPresent(this::begin);
    }

    private boolean stillHeld() {
        return !takeover.mine().disjoint(tried.get().scope());
    }

    private GiveUp later(GiveUp failed) {
        return new GiveUp(failed.scope(), now.plus(RETRY), failed.because());
    }

    private void begin(GiveUp due) {
        if (takeover.mine().disjoint(due.scope())) {
            // Keep a handover of all groups pending: groups that fail back here must return.
            giveUp = giveUp.filter(kept -> kept.scope() == Holdings.ALL);
        } else if (heldBack(due)) {
            // Retried in each step until nothing holds it back.
            return;
        } else if (takeover.begin(due.scope(), motive(due), due.because()).isAccepted()) {
            tried = giveUp;
            giveUp = Optional.empty();
        }
    }

    private boolean heldBack(GiveUp due) {
        return takeover.handOverIdle() && takeover.holdsBack(due.scope()).isPresent();
    }

    private static MoveReason motive(GiveUp due) {
        return due.scope() == Holdings.ALL ? MoveReason.PING_NODES : MoveReason.FAILBACK;
    }

    private void sendCount() {
        if (resendCount && other.map(Ipfail::listens).orElse(false)) {
            resendCount = false;
            send(new IpfailMessage.PingCount(counted));
        }
    }

    private static boolean listens(Peer peer) {
        return peer.alive() && peer.state().equals(Peer.ACTIVE);
    }

    private void send(IpfailMessage ipfailMessage) {
        transmitter.sendTo(other.get(), ipfailMessage.body(), ipfailMessage.texts());
    }

    /** Sends the message to all nodes and to the local handlers. */
    private void announce(IpfailMessage ipfailMessage) {
        Message sent =
                transmitter.sendForScript(
                        ipfailMessage.body(),
                        Optional.empty(),
                        NodeUuid.UNKNOWN,
                        ipfailMessage.texts());
        outbox.add(new Action.RunHandler("hbapi-clstat", sent));
    }

    /** Signs off when the daemon stops or ipfail is removed from ha.cf. */
    void leave() {
        if (joined) {
            joined = false;
            announce(new IpfailMessage.Left());
            forget();
        }
    }

    private void awaitPeerCount() {
        failbackFrom = now.plus(delay()).plus(Durations.times(ANSWER_TIME, 2));
    }

    /**
     * No failback to a node that reaches fewer ping nodes or has had no time to report its count,
     * nor when the counts are equal only because this node lost ping nodes too.
     */
    public boolean mayFailBack(Moment moment) {
        boolean fewer = fellToBalance || otherCount.orElse(counted) < counted;
        return mayGiveAway(moment) && !(joined && balance == PingBalance.SAME && fewer);
    }

    /** No group moves to a node that reaches fewer ping nodes, however healthy it is. */
    public boolean mayGiveAway(Moment moment) {
        now = moment;
        if (!joined) {
            return true;
        }
        if (failbackFrom.equals(Moment.NEVER) && other.map(Ipfail::listens).orElse(false)) {
            awaitPeerCount();
        }
        return switch (balance) {
            case WE_REACH_MORE -> false;
            case SAME, WE_REACH_FEWER -> true;
            case UNKNOWN -> now.reached(failbackFrom);
        };
    }

    /** Whether the ping nodes hold back no move and cause none. */
    public boolean balanced() {
        boolean alone = other.filter(Ipfail::listens).isEmpty();
        return !joined || alone || (balance == PingBalance.SAME && !fellToBalance);
    }

    /** The ping node counts for status output; empty without ping nodes. */
    public String describe() {
        if (pings.count() == 0) {
            return "";
        }
        return joined ? counts() : here();
    }

    private String counts() {
        return here() + "; " + describePeer();
    }

    private String here() {
        return "%d of %d ping nodes reachable from this node"
                .formatted(pings.answering(), pings.count());
    }

    private String describePeer() {
        String name = other.map(peer -> peer.name().text()).orElse("no peer");
        if (otherCount.isPresent()) {
            return "%s reaches %d".formatted(name, otherCount.getAsInt());
        }
        return name + balance.otherReaches();
    }

    public Moment wakeAt() {
        // A handover that is already due waits for an event, not for a timer.
        Moment wake = giveUp.map(GiveUp::from).filter(this::ahead).orElse(Moment.NEVER);
        return joined && ahead(failbackFrom) ? Moment.earlier(wake, failbackFrom) : wake;
    }

    private boolean ahead(Moment moment) {
        return !now.reached(moment);
    }
}
