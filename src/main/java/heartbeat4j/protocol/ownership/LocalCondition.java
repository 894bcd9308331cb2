package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.membership.LocalHealth;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.TiebreakerMonitor;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.resources.Checks;
import heartbeat4j.protocol.resources.FailbackSchedule;
import heartbeat4j.protocol.resources.MissedChanges;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.resources.admin.Administration;
import heartbeat4j.protocol.safety.fencing.SelfFence;
import heartbeat4j.protocol.safety.memberchange.MemberChange;
import java.util.List;

/**
 * The local state that ownership decisions depend on: health, watchdog, admin settings and any
 * change of the members or of the files.
 */
public record LocalCondition(
    LocalHealth health,
    TiebreakerMonitor tiebreaker,
    Checks checks,
    FailbackSchedule failbackSchedule,
    SelfFence selfFence,
    Administration admin,
    MemberChange memberChange,
    MissedChanges missedChanges) {
  public static LocalCondition of(
      Moment now,
      CurrentPolicy policy,
      LocalHealth health,
      List<Peer> peers,
      ResourceTable resources,
      Transmitter transmitter,
      Outbox outbox) {
    return new LocalCondition(
        health,
        new TiebreakerMonitor(policy, outbox),
        new Checks(now, policy.get().health(), resources, outbox),
        new FailbackSchedule(policy.get().health()),
        new SelfFence(now, policy, resources, outbox),
        new Administration(policy, peers, resources, outbox),
        new MemberChange(now, policy, transmitter, outbox),
        new MissedChanges(policy, peers, resources, outbox));
  }

  /** Whether the event reports a check result or a setting that this node already has. */
  public boolean isAlreadyKnown(Event event) {
    return (event instanceof Event.CheckFinished result && checks.isConfirmedBy(result))
        || (event instanceof Event.AddressInterfaces(List<Check> interfaces)
            && interfaces.equals(checks.interfaceChecks()))
        || (event instanceof Event.WatchdogReport report && selfFence.isConfirmedBy(report))
        || (event instanceof Event.FailbackWindow(boolean open)
            && open == failbackSchedule.isWindowOpen());
  }

  public void onPolicyChanged(Moment now, HealthRules rules) {
    tiebreaker.onPolicyChanged();
    checks.setRules(now, rules);
    failbackSchedule.setRules(rules);
    selfFence.onPolicyChanged();
    admin.onPolicyChanged(now);
    memberChange.onPolicyChanged();
    missedChanges.onPolicyChanged();
  }
}
