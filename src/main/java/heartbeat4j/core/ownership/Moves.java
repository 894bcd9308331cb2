package heartbeat4j.core.ownership;

import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.NodeUuid;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.message.OwnershipReport.Handing;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.Outbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Judges and carries out what operators want to have moved, group by group. */
public final class Moves {
    /** Why a single group is not moved; the reason is to be added. */
    public static final String TOGETHER =
            "the groups of a node move together here: %s; say hb_standby or hb_takeover";

    public static final String NOTHING = "nothing is asked for: say all, local or foreign";

    private final Electorate electorate;
    private final Function<GroupName, Optional<Candidacy>> candidacies;
    private final Transmitter transmitter;
    private final Outbox outbox;

    Moves(
            Electorate electorate,
            Function<GroupName, Optional<Candidacy>> candidacies,
            Transmitter transmitter,
            Outbox outbox) {
        this.electorate = electorate;
        this.candidacies = candidacies;
        this.transmitter = transmitter;
        this.outbox = outbox;
    }

    /**
     * Gives groups of this node to the best of the others; returns why not, if not.
     *
     * @param ordered an operator wants it: they stay there
     */
    Optional<String> giveAway(
            Moment now, Phase phase, List<Candidacy> groups, boolean ordered, String because) {
        List<Candidacy> owned =
                groups.stream().filter(each -> each.stance() == Stance.OWNING).toList();
        if (!phase.stable()) {
            return Optional.of("this node is " + phase.word());
        }
        Optional<PeerOwnershipState> other = electorate.onlyPeer();
        if (electorate.members().isEmpty()) {
            return Optional.of("there is no other node to take over");
        }
        if (other.filter(it -> !it.present()).isPresent()) {
            return Optional.of(
                    "node %s is not there to take over".formatted(other.orElseThrow().name()));
        }
        if (other.isPresent() && groups.stream().anyMatch(this::changesHands)) {
            return Optional.of("a hand-over is going on");
        }
        if (owned.isEmpty()) {
            // Of two nodes a state is wanted, and that is the one there is.
            return other.isPresent()
                    ? Optional.empty()
                    : Optional.of("this node owns none of these groups");
        }
        List<Candidacy> movable = new ArrayList<>();
        for (Candidacy candidacy : owned) {
            if (candidacy.nextOwner(now, ordered).isPresent()) {
                movable.add(candidacy);
            }
        }
        Optional<String> barred =
                electorate.admin().refusal(owned, other.map(PeerOwnershipState::name));
        if (barred.isPresent() && (ordered || movable.isEmpty())) {
            return barred;
        }
        if (movable.isEmpty()) {
            return Optional.of("no other node can take them over now");
        }
        movable.forEach(each -> each.release(now, each.nextOwner(now, ordered), because));
        return Optional.empty();
    }

    /**
     * Asks the only other node for groups, as Heartbeat does; returns why not, if not.
     *
     * @param scope as the other node reads it
     */
    Optional<String> fetch(Moment now, Phase phase, String scope, List<Candidacy> groups) {
        if (electorate.onlyPeer().filter(PeerOwnershipState::present).isEmpty()) {
            return Optional.of("there is no other node to take over from");
        }
        if (!phase.stable()) {
            return Optional.of("this node is in transition: " + phase.word());
        }
        Optional<String> barred =
                electorate.admin().refusal(groups, Optional.of(electorate.self()));
        if (barred.isEmpty()) {
            groups.forEach(each -> each.tryAgain(now));
            sendTakeover(transmitter, outbox, scope);
        }
        return barred;
    }

    private boolean changesHands(Candidacy candidacy) {
        return candidacy.stance() == Stance.RELEASING
                || (candidacy.stance() != Stance.OWNING
                        && electorate.handedToUs(candidacy.name()).isPresent());
    }

    /** The only other node asks for these groups. */
    void otherWants(Moment now, Phase phase, List<Candidacy> groups) {
        PeerOwnershipState asker = electorate.onlyPeer().orElseThrow();
        groups.forEach(each -> asker.wants(each.name()));
        NodeName other = asker.name();
        giveAway(now, phase, groups, true, other + " asked for them with hb_takeover")
                .ifPresent(
                        refusal ->
                                outbox.announce(
                                        WARN,
                                        "hb_takeover from %s ignored: %s"
                                                .formatted(other, refusal)));
    }

    /** Asks the owners of these groups to hand them to this node; returns why not, if not. */
    Optional<String> fetch(Phase phase, List<Candidacy> groups) {
        if (!phase.stable()) {
            return Optional.of("this node is " + phase.word());
        }
        List<Candidacy> foreign =
                groups.stream().filter(each -> each.stance() == Stance.IDLE).toList();
        if (foreign.isEmpty()) {
            return Optional.of("this node owns these groups already");
        }
        Optional<String> barred =
                electorate.admin().refusal(foreign, Optional.of(electorate.self()));
        if (barred.isEmpty()) {
            foreign.forEach(each -> request(each, electorate.self(), Duration.ZERO, "hb_takeover"));
        }
        return barred;
    }

    /** Returns why not, if not. */
    Optional<String> order(Moment now, Phase phase, Event.Order.Move order) {
        Candidacy candidacy = candidacies.apply(order.group()).orElse(null);
        if (candidacy == null) {
            return Optional.of(order.group().notAmong(electorate.groups()));
        }
        if (candidacy.bundle().excludes(order.to(), order.group())) {
            return Optional.of(
                    "%s cannot own group %s; its line in haresources does not list that node"
                            .formatted(order.to(), order.group()));
        }
        Optional<String> refusal = refusal(now, phase, candidacy, order.to());
        if (refusal.isPresent()) {
            return refusal;
        }
        if (candidacy.stance() == Stance.OWNING) {
            handOver(now, candidacy, order.to(), order.left(), order.reason());
        } else {
            request(candidacy, order.to(), order.left(), order.reason());
        }
        return Optional.empty();
    }

    /** For each part, since the owner may hold them separately. */
    private void request(Candidacy candidacy, NodeName to, Duration left, String reason) {
        for (GroupName part : candidacy.bundle().parts()) {
            transmitter.send(new Body.MoveRequest(part, to, left, reason));
        }
    }

    /** Requests a part without which this node cannot take what a peer is handing over. */
    void takeAlong(GroupName part, Handing handing) {
        String reason = "it shares a resource with a group that moves";
        transmitter.send(new Body.MoveRequest(part, handing.to(), handing.left(), reason));
    }

    private Optional<String> refusal(Moment now, Phase phase, Candidacy candidacy, NodeName to) {
        if (!phase.stable()) {
            return Optional.of("this node is " + phase.word());
        }
        Bundle bundle = candidacy.bundle();
        if (bundle.empty()
                || (bundle.wholeSide() && bundle.groups().size() > bundle.parts().size())) {
            return Optional.of(TOGETHER.formatted("groups_move alone in ha.cf ends that"));
        }
        GroupName group = bundle.names().getFirst();
        if (!electorate.mayOwn(to, candidacy)) {
            return Optional.of(
                    "%s cannot own group %s; these can: %s"
                            .formatted(to, group, electorate.candidates(candidacy)));
        }
        Optional<String> barred = electorate.admin().refusal(List.of(candidacy), Optional.of(to));
        if (barred.isPresent()) {
            return barred;
        }
        Optional<NodeName> owner = electorate.owners(now, candidacy).stream().findFirst();
        if (owner.isEmpty()) {
            return Optional.of("nobody owns group %s now".formatted(group));
        }
        if (owner.get().equals(to)) {
            return Optional.of("%s owns group %s already".formatted(to, group));
        }
        return electorate.eligible(now, to, candidacy)
                ? Optional.empty()
                : Optional.of(
                        "%s cannot take group %s now: it is dead, leaving, without quorum, or"
                                        .formatted(to, group)
                                + " could not start it lately");
    }

    /** Another node passes on what an operator wants. */
    void wanted(Moment now, Phase phase, NodeName asker, Body.MoveRequest request) {
        Candidacy candidacy = candidacies.apply(request.group()).orElse(null);
        if (candidacy == null || candidacy.stance() != Stance.OWNING) {
            return;
        }
        Optional<String> refusal = refusal(now, phase, candidacy, request.to());
        if (refusal.isPresent()) {
            outbox.announce(
                    WARN,
                    "move of %s to %s, asked for at %s, ignored: %s"
                            .formatted(request.group(), request.to(), asker, refusal.get()));
            return;
        }
        handOver(now, candidacy, request.to(), request.left(), request.reason());
    }

    private static void handOver(
            Moment now, Candidacy candidacy, NodeName to, Duration left, String reason) {
        String because = "an operator wants it there" + (reason.isEmpty() ? "" : ": " + reason);
        candidacy.release(now, Optional.of(new Handing(to, true, left)), because);
    }

    /** To the other node, and to the programs of this one that are called for it. */
    public static void sendTakeover(Transmitter transmitter, Outbox outbox, String scope) {
        Message sent =
                transmitter.sendForScript(
                        new Body.TakeoverRequest(scope),
                        Optional.empty(),
                        NodeUuid.UNKNOWN,
                        List.of());
        outbox.add(new Action.RunHandler("hb_takeover", sent));
    }

    /** Why hb_takeover cannot ask for that, if not. */
    public static Optional<String> unknown(String scope) {
        return Holdings.asked(scope).isPresent()
                ? Optional.empty()
                : Optional.of(
                        "unknown resources \"%s\": say all, local, foreign or failback"
                                .formatted(scope));
    }
}
