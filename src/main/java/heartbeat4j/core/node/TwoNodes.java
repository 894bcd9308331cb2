package heartbeat4j.core.node;

import static heartbeat4j.core.Notice.Level.INFO;

import heartbeat4j.core.Body;
import heartbeat4j.core.Event;
import heartbeat4j.core.Fitness;
import heartbeat4j.core.GroupMoves;
import heartbeat4j.core.GroupName;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Message;
import heartbeat4j.core.Moment;
import heartbeat4j.core.Outbox;
import heartbeat4j.core.Policy;
import heartbeat4j.core.Status;
import heartbeat4j.core.Wait;
import heartbeat4j.core.groups.Accord;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.heartbeat3.Pair;
import heartbeat4j.core.membership.Membership.LifeChange;
import heartbeat4j.core.membership.OwnPulse;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.ownership.Fences;
import heartbeat4j.core.ownership.Listeners;
import heartbeat4j.core.ownership.Motive;
import heartbeat4j.core.ownership.OnlyPeer;
import heartbeat4j.core.ownership.OwnCondition;
import heartbeat4j.core.ownership.Phase;
import heartbeat4j.core.ownership.RuleBook;
import heartbeat4j.core.ownership.Stage;
import heartbeat4j.core.ownership.Takeover;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Two nodes of ours share their groups by the rules of larger clusters; a Heartbeat, and an older
 * program of ours, by those of a Heartbeat. The other node's heartbeats tell what it is and what
 * its ha.cf wants. What runs here when that changes runs on, and is found as after a restart.
 */
final class TwoNodes implements Takeover {
    private final Transmitter transmitter;
    private final Outbox outbox;
    private final ResourceTable resources;
    private final Peer peer;
    private final Accord accord;
    private final OwnCondition condition;
    private final Stage stage;
    private Policy policy;
    private Takeover rules;
    private GroupMoves wanted;
    private GroupMoves moves;
    private Moment now;
    private Optional<OwnPulse> pulse = Optional.empty();
    private Event event = new Event.TimePassed();

    TwoNodes(
            Policy policy,
            Transmitter transmitter,
            Outbox outbox,
            ResourceTable resources,
            Peer peer,
            Accord accord,
            OwnCondition condition,
            Stage stage,
            Moment now) {
        this.policy = policy;
        this.transmitter = transmitter;
        this.outbox = outbox;
        this.resources = resources;
        this.peer = peer;
        this.accord = accord;
        this.condition = condition;
        this.now = now;
        this.stage = stage;
        this.wanted = policy.moves();
        this.moves = wanted;
        this.rules = rules();
    }

    private Takeover rules() {
        return moves == GroupMoves.AS_HEARTBEAT
                ? new Pair(
                        policy, transmitter, outbox, resources, peer, accord, condition, stage, now)
                : new RuleBook(
                        policy,
                        transmitter,
                        outbox,
                        resources,
                        List.of(peer),
                        accord,
                        condition,
                        stage,
                        now);
    }

    // ---- which rules hold ----

    /**
     * Whoever is about to leave goes on as it began: it says what any node understands.
     *
     * @param theirs what the other node says, as far as is known
     */
    private void choose(GroupMoves theirs) {
        GroupMoves next = wanted.and(theirs);
        // New rules would not know that an absent peer has left or was reset, and reset it.
        if (next == moves || leaving() || peer.dead() || peer.leaves()) {
            return;
        }
        moves = next;
        outbox.decide(
                INFO,
                switch (moves) {
                    case AS_HEARTBEAT -> "Groups move as with Heartbeat 3.";
                    case TOGETHER -> "The groups of a node move together.";
                    case ALONE -> "Each group moves by itself.";
                },
                because(theirs));
        boolean ordered = rules.retire();
        policy = policy.with(moves);
        resources.setPolicy(policy);
        stage.beginAnew(ordered);
        rules = rules();
        pulse.ifPresent(it -> rules.beginStep(now, it, event));
        if (peer.heard()) {
            rules.peerChangedLife(peer, LifeChange.FIRST_HEARD);
        }
    }

    private String because(GroupMoves theirs) {
        if (moves == GroupMoves.AS_HEARTBEAT) {
            return peer.name() + " runs it, or an older heartbeat4j";
        }
        return moves == theirs
                ? "%s says the same".formatted(peer.name())
                : "the configuration says so";
    }

    /** Only a Heartbeat, and who speaks as one, says such things. */
    private static boolean speaksOfSides(Body body) {
        return switch (body) {
            case Body.Starting _,
                    Body.ResourceReport _,
                    Body.AskResources _,
                    Body.TakeoverRequest _,
                    Body.GroupRequest _,
                    Body.GroupRequestAnswer _ ->
                    true;
            case Body.Status _,
                    Body.Ack _,
                    Body.Retransmit _,
                    Body.CannotRetransmit _,
                    Body.PingStatus _,
                    Body.RequestNodes _,
                    Body.ReplyNodes _,
                    Body.MoveRequest _,
                    Body.FenceReport _,
                    Body.ShutdownDone _,
                    Body.ClientQuery _,
                    Body.ClientAnswer _,
                    Body.Custom _,
                    Body.Unreadable _ ->
                    false;
        };
    }

    @Override
    public void peerChangedLife(Peer changed, LifeChange change) {
        rules.peerChangedLife(changed, change);
        choose(accord.moves(peer).orElse(moves));
    }

    @Override
    public void arrived(Message message) {
        if (accord.moves(peer).isEmpty() && speaksOfSides(message.body())) {
            choose(GroupMoves.AS_HEARTBEAT);
        }
        rules.arrived(message);
    }

    @Override
    public Policy adapt(Policy changed) {
        wanted = changed.moves();
        return changed.with(moves);
    }

    @Override
    public void setPolicy(Policy changed) {
        policy = changed;
        rules.setPolicy(changed);
    }

    @Override
    public void beginStep(Moment moment, OwnPulse own, Event about) {
        now = moment;
        pulse = Optional.of(own);
        event = about;
        rules.beginStep(moment, own, about);
    }

    // ---- as those rules say ----

    @Override
    public boolean retire() {
        return rules.retire();
    }

    @Override
    public boolean concerns(Peer whom) {
        return rules.concerns(whom);
    }

    @Override
    public void peerDied(Peer whom) {
        rules.peerDied(whom);
    }

    @Override
    public List<GroupName> coming() {
        return rules.coming();
    }

    @Override
    public List<GroupName> inheritance(Peer silent) {
        return rules.inheritance(silent);
    }

    @Override
    public Moment inherited(Peer silent, Moment death) {
        return rules.inherited(silent, death);
    }

    @Override
    public Optional<String> begin(Holdings scope, Motive motive, String because) {
        return rules.begin(scope, motive, because);
    }

    @Override
    public Optional<String> holdsBack(Holdings scope, Motive motive) {
        return rules.holdsBack(scope, motive);
    }

    @Override
    public Optional<String> askForTakeover(String scope) {
        return rules.askForTakeover(scope);
    }

    @Override
    public Optional<String> move(Event.Order.Move order) {
        return rules.move(order);
    }

    @Override
    public void leave(String why) {
        rules.leave(why);
    }

    @Override
    public void assumeTakenOver(String why) {
        rules.assumeTakenOver(why);
    }

    @Override
    public void heedPings(boolean home, boolean away) {
        rules.heedPings(home, away);
    }

    @Override
    public void settle(boolean communicationUp) {
        choose(accord.moves(peer).orElse(moves));
        rules.settle(communicationUp);
    }

    @Override
    public Moment wakeAt() {
        return rules.wakeAt();
    }

    @Override
    public List<Wait> waits() {
        return rules.waits();
    }

    @Override
    public Listeners listeners() {
        return rules.listeners();
    }

    @Override
    public Duration gathers() {
        return rules.gathers();
    }

    @Override
    public Body.Status heartbeat(String state, Duration deadtime) {
        return rules.heartbeat(state, deadtime);
    }

    @Override
    public Fitness fitness(Fitness alone) {
        return rules.fitness(alone);
    }

    @Override
    public String tiebreakers() {
        return rules.tiebreakers();
    }

    @Override
    public boolean bySides() {
        return rules.bySides();
    }

    @Override
    public Phase phase() {
        return stage.phase();
    }

    @Override
    public Holdings mine() {
        return rules.mine();
    }

    @Override
    public boolean settled() {
        return rules.settled();
    }

    @Override
    public boolean handOverIdle() {
        return rules.handOverIdle();
    }

    @Override
    public Optional<OnlyPeer> other() {
        return rules.other();
    }

    @Override
    public Optional<Holdings> heldBy(Peer whom) {
        return rules.heldBy(whom);
    }

    @Override
    public Fences fences() {
        return rules.fences();
    }

    @Override
    public Optional<Status.Quorate> quorum() {
        return rules.quorum();
    }

    @Override
    public List<Status.GroupView> explained(List<Status.GroupView> views) {
        return rules.explained(views);
    }
}
