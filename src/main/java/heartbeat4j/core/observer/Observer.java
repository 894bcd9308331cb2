package heartbeat4j.core.observer;

import static heartbeat4j.core.Invariants.check;
import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Formats;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.LinkName;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.Notice;
import heartbeat4j.core.membership.StallDetector;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Passively follows a two-node cluster: it tracks the nodes' announcements, determines where
 * heartbeat4j would run each group, and logs the differences. Like {@code Node}, it is a function
 * of time and input; it has no way to send.
 */
public final class Observer {
    /** A shutdown within this time after a partition has healed is attributed to the partition. */
    private static final Duration HEALING = Duration.ofSeconds(10);

    private final Policy policy;
    private final Outbox outbox = new Outbox();
    private final Map<NodeName, ObservedPeer> nodes = new TreeMap<>();
    private final ObservedHandover handOver = new ObservedHandover();
    private final Expectations expectations;
    private final List<ObservedResourceSet> sides = new ArrayList<>();
    private final TreeSet<NodeName> owedFailbacks = new TreeSet<>();
    private final TreeSet<NodeName> otherDeadtimes = new TreeSet<>();
    private final StallDetector stalls;
    private Moment healedAt = Moment.NEVER;
    private Moment recheckAt;
    private boolean allSilent;
    private Moment wake;

    /** Starts observing the policy's two nodes, one of which may be this machine. */
    public Observer(Moment now, Policy policy) {
        check(policy.nodes().size() == 2, "not two nodes: %s", policy.nodes());
        this.policy = policy;
        this.expectations = new Expectations(policy.failback(), handOver);
        this.stalls = new StallDetector(now);
        this.recheckAt = now;
        for (NodeName name : policy.nodes()) {
            nodes.put(name, new ObservedPeer(name, now, policy.timing().deadtime()));
            List<GroupName> groups =
                    policy.groups().stream()
                            .filter(group -> group.preferred().equals(name))
                            .map(Group::name)
                            .toList();
            if (!groups.isEmpty()) {
                sides.add(new ObservedResourceSet(name, groups, outbox));
            }
        }
        wake = nextWake();
        stalls.expect(wake);
    }

    /** Processes a correctly signed message. */
    public List<Notice> received(Moment now, Message message, LinkName link) {
        begin(now);
        ObservedPeer node = nodes.get(message.header().source());
        if (node != null) {
            receive(now, node, message, link);
        }
        return end(now);
    }

    /** Call at {@link #wakeAt}, when no received message is queued. */
    public List<Notice> timePassed(Moment now) {
        begin(now);
        evaluate(now);
        handOver.timePassed(now).ifPresent(this::handOverEnded);
        return end(now);
    }

    public Moment wakeAt() {
        return wake;
    }

    private void begin(Moment now) {
        outbox.beginStep(now);
        if (stalls.observe(now, policy) != StallDetector.Lateness.PUNCTUAL) {
            outbox.announce(
                    WARN,
                    "The observer was stalled (%s late): processing the backlog first."
                            .formatted(Formats.tenths(stalls.late())));
        }
    }

    private List<Notice> end(Moment now) {
        compare(now);
        wake = nextWake();
        stalls.expect(wake);
        List<Notice> notices = new ArrayList<>();
        for (Action action : outbox.drain()) {
            if (action instanceof Action.Announce(Notice notice)) {
                notices.add(notice);
            }
        }
        return notices;
    }

    private Moment nextWake() {
        Moment next = handOver.wakeAt();
        for (ObservedPeer node : nodes.values()) {
            next = Moment.earlier(next, Moment.later(node.diesAt(), detectFrom()));
        }
        for (ObservedResourceSet side : sides) {
            next = Moment.earlier(next, side.wakeAt());
        }
        return next;
    }

    // ---- received messages ----

    private void receive(Moment now, ObservedPeer node, Message message, LinkName link) {
        ObservedPeer.Presence lifeBefore = node.presence();
        String stateBefore = node.word();
        ObservedPeer.Significance significance =
                node.receive(now, message, link, retransmitDelay());
        switch (significance) {
            case NOTHING -> {
                return;
            }
            case NEWS -> {}
            case NEW_GENERATION -> {
                handOver.interrupted(now).ifPresent(this::handOverEnded);
                if (lifeBefore != ObservedPeer.Presence.UNHEARD) {
                    outbox.decide(
                            INFO,
                            "Heartbeat restart on node " + node.name(),
                            "its generation is " + node.peer().generation());
                }
            }
            case RETURNED -> returned(now, node);
        }
        if (allSilent) {
            allSilent = false;
            if (significance == ObservedPeer.Significance.NEWS) {
                healedAt = now;
            }
            outbox.decide(
                    INFO, "Heartbeats are received again.", "one arrived from " + node.name());
        }
        dispatch(now, node, message);
        if (!node.word().equals(stateBefore)) {
            outbox.decide(
                    INFO,
                    "Status update for node %s: status %s".formatted(node.name(), node.word()),
                    "");
        }
    }

    private Duration retransmitDelay() {
        return policy.timing().retransmitDelay();
    }

    private void returned(Moment now, ObservedPeer node) {
        healedAt = now;
        outbox.decide(
                WARN,
                "Cluster node %s returning after partition.".formatted(node.name()),
                "it has not restarted; heartbeat4j would keep each group running on its preferred"
                        + " node and stop it only on the other node");
    }

    private void dispatch(Moment now, ObservedPeer node, Message message) {
        long sequence = message.header().sequence();
        switch (message.body()) {
            case Body.Status status -> checkDeadtime(node, status.deadtimeMillis());
            case Body.Starting _ -> node.starting();
            case Body.ResourceReport report -> reported(now, node, sequence, report);
            case Body.AskResources words -> handoverMessage(now, node, words);
            case Body.TakeoverRequest(String scope) ->
                    outbox.decide(
                            INFO,
                            "%s requests groups [%s]".formatted(node.name(), scope),
                            "hb_takeover was run there");
            case Body.ShutdownDone _ -> {
                handOver.interrupted(now).ifPresent(this::handOverEnded);
                node.left(now);
                mayOweFailback(node);
            }
            case Body.Ack _,
                    Body.Retransmit _,
                    Body.CannotRetransmit _,
                    Body.PingStatus _,
                    Body.RequestNodes _,
                    Body.ReplyNodes _,
                    Body.MoveRequest _,
                    Body.FenceReport _,
                    Body.GroupRequest _,
                    Body.GroupRequestAnswer _,
                    Body.ClientQuery _,
                    Body.ClientAnswer _,
                    Body.Custom _,
                    Body.Unreadable _ -> {}
        }
    }

    /** Warns of a differing deadtime, with which the nodes would disagree about who is dead. */
    private void checkDeadtime(ObservedPeer node, OptionalLong announced) {
        long ours = policy.timing().deadtime().toMillis();
        // Heartbeat 3 adds two seconds during its first five seconds.
        boolean same =
                announced.isEmpty()
                        || announced.getAsLong() == ours
                        || announced.getAsLong() == ours + 2_000;
        if (!same && otherDeadtimes.add(node.name())) {
            outbox.decide(
                    WARN,
                    "%s advertises a deadtime of %s; ha.cf here has %s"
                            .formatted(
                                    node.name(),
                                    Formats.seconds(Duration.ofMillis(announced.getAsLong())),
                                    Formats.seconds(policy.timing().deadtime())),
                    "the configurations differ; ha.cf should be the same on all nodes");
        }
    }

    private void reported(
            Moment now, ObservedPeer node, long sequence, Body.ResourceReport report) {
        Optional<Holdings> before = node.holdings();
        boolean live = node.live();
        node.reported(now, sequence, report);
        if (live && !node.live()) {
            stops(now, node, before);
        } else if (!node.holdings().equals(before) && node.holdings().isPresent()) {
            outbox.decide(
                    INFO,
                    "%s announces that it holds [%s]"
                            .formatted(node.name(), node.holdings().get().word()),
                    report.info().isEmpty() ? "" : report.info());
        }
        if (node.stable()) {
            handOver.stable(now, node.name(), nodes.size()).ifPresent(this::handOverEnded);
        }
    }

    private void stops(Moment now, ObservedPeer node, Optional<Holdings> held) {
        handOver.interrupted(now).ifPresent(this::handOverEnded);
        boolean healing = !healedAt.equals(Moment.NEVER) && !now.reached(healedAt.plus(HEALING));
        if (healing) {
            outbox.decide(
                    WARN,
                    "Difference: %s stops all its groups after the partition"
                            .formatted(node.name()),
                    "heartbeat4j would have kept [local] running there");
        } else {
            outbox.decide(
                    INFO,
                    "%s stops its groups [%s]"
                            .formatted(node.name(), held.map(Holdings::word).orElse("unknown")),
                    "it is shutting down");
        }
    }

    private void handoverMessage(Moment now, ObservedPeer node, Body.AskResources words) {
        boolean begins = words.step() == Body.AskResources.Step.ME && handOver.idle();
        handOver.received(now, node.name(), words).ifPresent(this::handOverEnded);
        if (!begins) {
            return;
        }
        ObservedPeer other = otherThan(node.name());
        if (other.absent()) {
            outbox.decide(
                    WARN,
                    "Difference: %s waits for %s to answer its handover request"
                            .formatted(node.name(), other.name()),
                    "%s is %s; heartbeat4j refuses such a request at once"
                            .formatted(other.name(), other.word()));
        } else {
            outbox.decide(
                    INFO,
                    "%s wants to go standby [%s]".formatted(node.name(), words.scope().word()),
                    "an operator, ipfail or auto_failback requested it");
        }
    }

    private void handOverEnded(ObservedHandover.Ended ended) {
        String what = "%s handing over [%s]".formatted(ended.releaser(), ended.scope().word());
        String took = Formats.tenths(ended.took());
        switch (ended.how()) {
            case COMPLETED -> {
                nodes.keySet().stream()
                        .filter(n -> ObservedHandover.touches(ended.releaser(), ended.scope(), n))
                        .forEach(owedFailbacks::remove);
                outbox.decide(INFO, "Completed: " + what, "it took " + took);
            }
            case UNANSWERED ->
                    outbox.decide(
                            INFO,
                            "Timed out: " + what,
                            "the other node did not answer for " + took);
            case ABORTED -> outbox.decide(INFO, "Aborted: " + what, "it had lasted " + took);
        }
    }

    // ---- failure detection ----

    private void evaluate(Moment now) {
        List<ObservedPeer> silent =
                nodes.values().stream().filter(node -> now.reached(node.diesAt())).toList();
        if (silent.isEmpty() || !now.reached(detectFrom())) {
            return;
        }
        if (nodes.values().stream().anyMatch(node -> node.recentlySeen(now))) {
            silent.forEach(node -> die(now, node));
        } else if (nodes.values().stream().allMatch(n -> n.absent() || silent.contains(n))) {
            suspendComparison(now);
        } else {
            // The other node is overdue as well, so the fault may be local.
            recheckAt = now.plus(policy.timing().keepalive());
        }
    }

    private Moment detectFrom() {
        return Moment.later(stalls.detectFrom(), recheckAt);
    }

    private void die(Moment now, ObservedPeer node) {
        handOver.interrupted(now).ifPresent(this::handOverEnded);
        boolean received = node.peer().heard();
        outbox.decide(
                WARN,
                "node %s: is dead".formatted(node.name()),
                "no heartbeat for " + Formats.tenths(now.since(node.peer().lastStatus())));
        node.die(now);
        if (received) {
            mayOweFailback(node);
        }
    }

    /** A cut local cable looks like the death of all nodes, so no conclusion is drawn. */
    private void suspendComparison(Moment now) {
        if (!allSilent) {
            allSilent = true;
            outbox.decide(
                    WARN,
                    "No heartbeats are received: comparison is suspended.",
                    "all nodes are silent at once; check the cable, the link in ha.cf, and that"
                            + " a node is running");
        }
        handOver.interrupted(now).ifPresent(this::handOverEnded);
        nodes.values().forEach(node -> node.missed(now));
    }

    /** Notes that the peer takes this node's groups only because of its absence. */
    private void mayOweFailback(ObservedPeer absent) {
        boolean heldBefore =
                otherThan(absent.name()).holdings().map(Holdings::foreign).orElse(false);
        if (!heldBefore) {
            owedFailbacks.add(absent.name());
        }
    }

    // ---- comparison ----

    private void compare(Moment now) {
        for (ObservedResourceSet side : sides) {
            ObservedPeer preferred = nodes.get(side.preferred());
            ObservedPeer other = otherThan(side.preferred());
            List<NodeName> holders = new ArrayList<>();
            if (preferred.holdings().map(Holdings::local).orElse(false)) {
                holders.add(preferred.name());
                owedFailbacks.remove(preferred.name());
            }
            if (other.holdings().map(Holdings::foreign).orElse(false)) {
                holders.add(other.name());
            }
            boolean owed = owedFailbacks.contains(preferred.name());
            Expected expected = expectations.expected(now, side, preferred, other, owed);
            boolean known =
                    expected.owner()
                            .map(owner -> nodes.get(owner).holdings().isPresent())
                            .orElse(false);
            side.settle(now, expected, holders, known);
        }
    }

    private ObservedPeer otherThan(NodeName name) {
        return nodes.values().stream()
                .filter(node -> !node.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    public Observation observation(Moment now) {
        return ObserverSnapshot.of(now, policy, nodes, sides, handOver.word(), outbox.decisions());
    }
}
