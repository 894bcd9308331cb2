package heartbeat4j.core.ownership;

import heartbeat4j.core.CommandResult;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.fencing.Fences;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.HealthReport;
import heartbeat4j.core.placement.MoveReason;
import heartbeat4j.core.placement.PingLimits;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.Wait;
import heartbeat4j.core.voting.OnlyPeer;
import heartbeat4j.core.voting.Phase;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A base for decorators of an {@link OwnershipProtocol}: it delegates every method that is not
 * overridden.
 */
public abstract class ForwardingOwnership implements OwnershipProtocol {
    protected abstract OwnershipProtocol rules();

    @Override
    public boolean retire() {
        return rules().retire();
    }

    @Override
    public boolean concerns(Peer whom) {
        return rules().concerns(whom);
    }

    @Override
    public void peerDied(Peer whom) {
        rules().peerDied(whom);
    }

    @Override
    public List<GroupName> incomingGroups() {
        return rules().incomingGroups();
    }

    @Override
    public List<GroupName> takeoverGroups(Peer silent) {
        return rules().takeoverGroups(silent);
    }

    @Override
    public Moment takeoverAt(Peer silent, Moment death) {
        return rules().takeoverAt(silent, death);
    }

    @Override
    public CommandResult begin(Holdings scope, MoveReason motive, String because) {
        return rules().begin(scope, motive, because);
    }

    @Override
    public Optional<String> holdsBack(Holdings scope) {
        return rules().holdsBack(scope);
    }

    @Override
    public CommandResult askForTakeover(String scope) {
        return rules().askForTakeover(scope);
    }

    @Override
    public CommandResult move(Event.OperatorCommand.Move order) {
        return rules().move(order);
    }

    @Override
    public void leave(String why) {
        rules().leave(why);
    }

    @Override
    public void assumeTakenOver(String why) {
        rules().assumeTakenOver(why);
    }

    @Override
    public void setPingLimits(PingLimits limits) {
        rules().setPingLimits(limits);
    }

    @Override
    public void settle(boolean communicationUp) {
        rules().settle(communicationUp);
    }

    @Override
    public Moment wakeAt() {
        return rules().wakeAt();
    }

    @Override
    public List<Wait> waits() {
        return rules().waits();
    }

    @Override
    public PeerAcknowledgements acknowledgements() {
        return rules().acknowledgements();
    }

    @Override
    public Duration batchDelay() {
        return rules().batchDelay();
    }

    @Override
    public Moment extraBeatAt(Moment lastBeat) {
        return rules().extraBeatAt(lastBeat);
    }

    @Override
    public Body.Status heartbeat(String state, Duration deadtime) {
        return rules().heartbeat(state, deadtime);
    }

    @Override
    public HealthReport healthReport(HealthReport alone) {
        return rules().healthReport(alone);
    }

    @Override
    public String tiebreakers() {
        return rules().tiebreakers();
    }

    @Override
    public boolean usesLegacyProtocol() {
        return rules().usesLegacyProtocol();
    }

    @Override
    public Phase phase() {
        return rules().phase();
    }

    @Override
    public Holdings mine() {
        return rules().mine();
    }

    @Override
    public boolean settled() {
        return rules().settled();
    }

    @Override
    public boolean handOverIdle() {
        return rules().handOverIdle();
    }

    @Override
    public Optional<OnlyPeer> other() {
        return rules().other();
    }

    @Override
    public Optional<Holdings> heldBy(Peer whom) {
        return rules().heldBy(whom);
    }

    @Override
    public Fences fences() {
        return rules().fences();
    }

    @Override
    public RestartRules restartRules() {
        return rules().restartRules();
    }

    @Override
    public Optional<Status.Quorate> quorum() {
        return rules().quorum();
    }

    @Override
    public List<Status.GroupView> explained(List<Status.GroupView> views) {
        return rules().explained(views);
    }

    @Override
    public Map<GroupName, List<NodeName>> ownersByGroup() {
        return rules().ownersByGroup();
    }
}
