package heartbeat4j.protocol.node;

import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.AddressReport;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.message.FencingState;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.ownership.HeartbeatSource;
import heartbeat4j.protocol.ownership.LocalCondition;
import heartbeat4j.protocol.resources.Checks;
import heartbeat4j.protocol.resources.MissedChanges;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.resources.StopFailures;
import heartbeat4j.protocol.safety.resourcechange.ResourceExclusion;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/** Builds the content of this node's heartbeats. */
final class HeartbeatBuilder {
  private final Membership membership;
  private final HeartbeatSource ownership;
  private final LocalCondition condition;
  private final StopFailures stopFailures;
  private final PlannedRestart restart;
  private final ResourceExclusion exclusion;
  private final ResourceTable resources;
  private OptionalInt lease = OptionalInt.empty();

  /** Set and cleared by the shell, while ntpd has not bound a new address. */
  private boolean scanPending;

  HeartbeatBuilder(
      Membership membership,
      HeartbeatSource ownership,
      LocalCondition condition,
      StopFailures stopFailures,
      PlannedRestart restart,
      ResourceExclusion exclusion,
      ResourceTable resources) {
    this.membership = membership;
    this.ownership = ownership;
    this.condition = condition;
    this.stopFailures = stopFailures;
    this.restart = restart;
    this.exclusion = exclusion;
    this.resources = resources;
  }

  Body.Status build(Moment now, Policy policy, String state) {
    int health = condition.health().score();
    Duration deadtime = condition.health().deadtimeWithWarmUp(policy.timing().deadtime());
    Checks checks = condition.checks();
    MissedChanges changes = condition.missedChanges();
    HealthPenalty penalty = changes.outdatedNodes().restrict(policy.self(), checks.penalty());
    HealthReport baseReport =
        new HealthReport(
            health, Holdings.NONE, Optional.empty(), penalty, checks.isAnyUndecided(now));
    Body.Status heartbeat =
        restart.withExtendedTimeouts(
            ownership
                .buildHeartbeat(state, deadtime)
                .withAddresses(
                    new AddressReport(
                        advertisedLease(lease, configuredLease(policy)), policy.probesAddresses()))
                .withHealth(ownership.completeHealthReport(baseReport))
                .withFencingState(
                    new FencingState(
                        policy.fenceDevice().isPresent(),
                        stopFailures.requestsOwnFencing(),
                        ownership.fences().peerFencingStates(),
                        condition.selfFence().state()))
                .withConfigDigest(configDigest())
                .withChange(changes.buildReport()));
    heartbeat
        .deadtimeMillis()
        .ifPresent(
            millis -> ownership.fences().onDeadtimeAdvertised(now, Duration.ofMillis(millis)));
    return heartbeat;
  }

  /** A removed node stops a resource when it learns that the resource also runs here. */
  private ConfigDigest configDigest() {
    return condition.memberChange().isRemovedNodeRunningGroups()
        ? exclusion.buildDigestWithResources(resources)
        : exclusion.buildHeartbeatDigest(resources);
  }

  private OptionalInt configuredLease(Policy policy) {
    boolean peersProbe = membership.allPeersProbeAddresses();
    OptionalInt usual = policy.lease().effectiveSeconds(policy.timing(), peersProbe);
    // A peer that does not probe may take an address after deadtime, whatever its lease is.
    return scanPending && peersProbe && policy.lease() instanceof AddressLease.Auto
        ? OptionalInt.of(Math.max(usual.orElseThrow(), AddressLease.SCAN_SECONDS))
        : usual;
  }

  void setScanPending(boolean pending) {
    scanPending = pending;
  }

  /** Records that a heartbeat was sent, which a lease renewal follows. */
  void onHeartbeatSent(Policy policy, Body.Status heartbeat, long sequence) {
    exclusion.onHeartbeatSent(heartbeat.files(), sequence);
    lease = configuredLease(policy);
  }

  /** The previous lease stays in force until the renewal that follows this heartbeat. */
  private static OptionalInt advertisedLease(OptionalInt previous, OptionalInt configured) {
    return previous.isPresent()
            && configured.isPresent()
            && previous.getAsInt() > configured.getAsInt()
        ? previous
        : configured;
  }

  /** The lease to grant after the last heartbeat, which may have advertised a longer one. */
  OptionalInt addressLeaseSeconds() {
    return lease;
  }
}
