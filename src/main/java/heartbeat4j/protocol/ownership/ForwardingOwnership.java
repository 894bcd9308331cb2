package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.MemberObstacle;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Wait;
import heartbeat4j.protocol.placement.MoveReason;
import heartbeat4j.protocol.placement.PingLimits;
import heartbeat4j.protocol.safety.fencing.Fences;
import heartbeat4j.protocol.safety.voting.OnlyPeer;
import heartbeat4j.protocol.safety.voting.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A base for decorators of an {@link OwnershipProtocol}: it delegates every method that is not
 * overridden.
 */
public abstract class ForwardingOwnership implements OwnershipProtocol {
  protected abstract OwnershipProtocol delegate();

  @Override
  public boolean stopForProtocolSwitch() {
    return delegate().stopForProtocolSwitch();
  }

  @Override
  public boolean hasAcknowledgedSince(NodeName member, Moment moment) {
    return delegate().hasAcknowledgedSince(member, moment);
  }

  @Override
  public Optional<String> findStartObstacleAfterReload() {
    return delegate().findStartObstacleAfterReload();
  }

  @Override
  public boolean isMember(Peer peer) {
    return delegate().isMember(peer);
  }

  @Override
  public void onPeerDied(Peer peer) {
    delegate().onPeerDied(peer);
  }

  @Override
  public List<GroupName> incomingHandoverGroups() {
    return delegate().incomingHandoverGroups();
  }

  @Override
  public List<GroupName> groupsToTakeOverFrom(Peer silent) {
    return delegate().groupsToTakeOverFrom(silent);
  }

  @Override
  public Moment takeoverAt(Peer silent, Moment deadAt) {
    return delegate().takeoverAt(silent, deadAt);
  }

  @Override
  public CommandResult beginHandover(Holdings scope, MoveReason moveReason, String reason) {
    return delegate().beginHandover(scope, moveReason, reason);
  }

  @Override
  public Optional<String> moveDeferralReason(Holdings scope) {
    return delegate().moveDeferralReason(scope);
  }

  @Override
  public CommandResult requestTakeover(String scope) {
    return delegate().requestTakeover(scope);
  }

  @Override
  public CommandResult move(Event.OperatorCommand.Move command) {
    return delegate().move(command);
  }

  @Override
  public void beginShutdown(String reason) {
    delegate().beginShutdown(reason);
  }

  @Override
  public void releaseAndRejoin(String reason) {
    delegate().releaseAndRejoin(reason);
  }

  @Override
  public void setPingLimits(PingLimits limits) {
    delegate().setPingLimits(limits);
  }

  @Override
  public void evaluate(boolean communicationUp) {
    delegate().evaluate(communicationUp);
  }

  @Override
  public Moment wakeAt() {
    return delegate().wakeAt();
  }

  @Override
  public boolean isAtRest() {
    return !usesLegacyProtocol() && delegate().isAtRest();
  }

  @Override
  public List<Wait> acquisitionWaits() {
    return delegate().acquisitionWaits();
  }

  @Override
  public Optional<NodeName> findUnconfirmedSilentPeer() {
    return delegate().findUnconfirmedSilentPeer();
  }

  @Override
  public List<MemberObstacle> takeoverObstacles() {
    return delegate().takeoverObstacles();
  }

  @Override
  public PeerAcknowledgements acknowledgements() {
    return delegate().acknowledgements();
  }

  @Override
  public Duration batchDelay() {
    return delegate().batchDelay();
  }

  @Override
  public Moment extraHeartbeatAt(Moment lastSentAt) {
    return delegate().extraHeartbeatAt(lastSentAt);
  }

  @Override
  public Body.Status buildHeartbeat(String state, Duration deadtime) {
    return delegate().buildHeartbeat(state, deadtime);
  }

  @Override
  public HealthReport completeHealthReport(HealthReport base) {
    return delegate().completeHealthReport(base);
  }

  @Override
  public String describeTiebreakers() {
    return delegate().describeTiebreakers();
  }

  @Override
  public boolean usesLegacyProtocol() {
    return delegate().usesLegacyProtocol();
  }

  @Override
  public Phase phase() {
    return delegate().phase();
  }

  @Override
  public Holdings ownHoldings() {
    return delegate().ownHoldings();
  }

  @Override
  public boolean isSettled() {
    return delegate().isSettled();
  }

  @Override
  public boolean isHandoverIdle() {
    return delegate().isHandoverIdle();
  }

  @Override
  public Optional<OnlyPeer> onlyPeer() {
    return delegate().onlyPeer();
  }

  @Override
  public Optional<Holdings> holdingsOf(Peer peer) {
    return delegate().holdingsOf(peer);
  }

  @Override
  public Fences fences() {
    return delegate().fences();
  }

  @Override
  public CleanStops cleanStops() {
    return delegate().cleanStops();
  }

  @Override
  public RestartRules restartRules() {
    return delegate().restartRules();
  }

  @Override
  public Optional<Status.Quorate> quorum() {
    return delegate().quorum();
  }

  @Override
  public List<Status.GroupView> withExplanations(List<Status.GroupView> views) {
    return delegate().withExplanations(views);
  }

  @Override
  public Map<GroupName, List<NodeName>> ownersByGroup() {
    return delegate().ownersByGroup();
  }
}
