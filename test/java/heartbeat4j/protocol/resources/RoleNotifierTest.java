package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.Role;
import heartbeat4j.protocol.safety.resourcechange.ConfigConsistency;
import heartbeat4j.protocol.safety.resourcechange.ResourceExclusion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class RoleNotifierTest {
  private final Outbox outbox = new Outbox();
  private final CurrentPolicy policy = new CurrentPolicy(Fixture.policy(Failback.ON));
  private final ResourceTable resources =
      new ResourceTable(
          policy,
          List.of(),
          new ResourceExclusion(new ConfigConsistency(policy, List.of())),
          outbox);
  private final List<String> notifications = new ArrayList<>();
  private final Checks checks = new Checks(START, HealthRules.NONE, resources, outbox);
  private boolean startsFail;
  private final RoleNotifier notifier = new RoleNotifier(policy, resources, checks, outbox);

  private void setHealthy(boolean good) {
    Check check = new Check(new CheckName("chk_nginx"), 1, 1, OptionalInt.empty(), List.of());
    checks.onBuiltInCheck(START, new Event.BuiltInCheck(check, good, ""));
  }

  private void reloadWithRequiredCheck(CheckName name) {
    Check check = new Check(name, 1, 1, OptionalInt.empty(), List.of(), /* required= */ true);
    checks.setRules(
        START, new HealthRules(List.of(check), List.of(), Duration.ZERO, Optional.empty()));
  }

  /** Drives the group "ip" to the target state, and updates the roles after each script. */
  private void driveTo(TargetState target) {
    resources.setTargetStates(group -> group.equals(WEB) ? target : TargetState.UNWANTED);
    resources.evaluate(START);
    updateRoles(false);
  }

  private void updateRoles(boolean exiting) {
    notifier.notifyChanges(exiting);
    for (Action action : outbox.drainActions()) {
      if (action instanceof Action.RunScript run) {
        boolean fails = startsFail && run.verb() == Verb.START;
        resources.onJobFinished(START, run.job(), new ScriptResult(fails ? 1 : 0, false, "", ""));
        resources.evaluate(START);
        updateRoles(exiting);
      } else if (action instanceof Action.NotifyRole role && role.group().equals(WEB)) {
        notifications.add(role.before().map(Role::name).orElse("?") + " " + role.role());
      }
    }
  }

  @Test
  void initialRoleAndEachChangeAreNotifiedOnce() {
    driveTo(TargetState.UNWANTED);
    driveTo(TargetState.UNWANTED);
    assertEquals(List.of("? BACKUP"), notifications);

    driveTo(TargetState.WANTED);
    driveTo(TargetState.WANTED);
    driveTo(TargetState.UNWANTED);
    assertEquals(List.of("? BACKUP", "BACKUP MASTER", "MASTER BACKUP"), notifications);
  }

  @Test
  void failedStartIsNotifiedAsFault() {
    startsFail = true;
    driveTo(TargetState.UNWANTED);
    driveTo(TargetState.WANTED);
    assertEquals(List.of("? BACKUP", "BACKUP FAULT"), notifications);
  }

  @Test
  void unhealthyNodeIsInFaultUntilItRecovers() {
    driveTo(TargetState.UNWANTED);
    setHealthy(false);
    updateRoles(false);
    setHealthy(true);
    updateRoles(false);
    assertEquals(List.of("? BACKUP", "BACKUP FAULT", "FAULT BACKUP"), notifications);
  }

  @Test
  void firstRoleWaitsForTheResultOfARequiredCheck() {
    CheckName primary = new CheckName("primary");
    reloadWithRequiredCheck(primary);
    driveTo(TargetState.UNWANTED);
    checks.recordResult(START, new Event.CheckFinished(primary, false, ""));
    updateRoles(false);
    assertEquals(List.of("? FAULT"), notifications);
  }

  @Test
  void masterRoleEndsEvenBeforeTheResultOfARequiredCheck() {
    driveTo(TargetState.UNWANTED);
    driveTo(TargetState.WANTED);
    reloadWithRequiredCheck(new CheckName("primary"));
    driveTo(TargetState.UNWANTED);
    assertEquals("MASTER BACKUP", notifications.getLast());
  }

  @Test
  void unhealthyNodeThatRunsTheGroupIsMaster() {
    setHealthy(false);
    driveTo(TargetState.UNWANTED);
    driveTo(TargetState.WANTED);
    assertEquals(List.of("? FAULT", "FAULT MASTER"), notifications);
  }

  @Test
  void stopIsNotifiedOnlyAfterTheGroupHasStopped() {
    driveTo(TargetState.WANTED);
    updateRoles(true);
    assertEquals("? MASTER", notifications.getLast());

    driveTo(TargetState.UNWANTED);
    updateRoles(true);
    assertEquals("BACKUP STOP", notifications.getLast());
  }

  @Test
  void stopIsNotifiedBeforeTheProcessExits() {
    driveTo(TargetState.UNWANTED);
    outbox.add(new Action.Exit("an operator asked for it"));
    notifier.notifyChanges(true);

    List<Action> actions = outbox.drainActions();
    assertEquals(Action.Exit.class, actions.getLast().getClass());
    assertEquals(3, actions.size());
  }

  @Test
  void groupRemovedFromHaresourcesIsNotifiedAsStop() {
    driveTo(TargetState.WANTED);
    policy.replace(policy.get().withoutGroups(), policy.get().moves());
    resources.onPolicyChanged();
    notifier.onPolicyChanged();
    driveTo(TargetState.WANTED);
    assertEquals("MASTER STOP", notifications.getLast());
  }

  /** A daemon that has crashed may have left any role, including MASTER. */
  @Test
  void exitBeforeTheFirstRoleIsNotifiedAsStop() {
    reloadWithRequiredCheck(new CheckName("primary"));
    driveTo(TargetState.UNWANTED);

    notifier.notifyExit();

    assertEquals(
        List.of(new Action.NotifyRole(WEB, Role.STOP, Optional.empty(), "the daemon is exiting")),
        outbox.drainActions().stream()
            .filter(it -> it instanceof Action.NotifyRole role && role.group().equals(WEB))
            .toList());
  }

  @Test
  void groupRemovedBeforeItsFirstRoleIsNotifiedAsStop() {
    reloadWithRequiredCheck(new CheckName("primary"));
    driveTo(TargetState.UNWANTED);

    policy.replace(policy.get().withoutGroups(), policy.get().moves());
    resources.onPolicyChanged();
    notifier.onPolicyChanged();
    driveTo(TargetState.UNWANTED);

    assertEquals(List.of("? STOP"), notifications);
  }

  @Test
  void ineligibleNodeSendsNoNotification() {
    NodeName carol = NodeName.of("carol");
    CurrentPolicy three = threeNodePolicy(carol);
    RoleNotifier carolsNotifier = new RoleNotifier(three, resources, checks, outbox);
    driveTo(TargetState.UNWANTED);

    carolsNotifier.notifyChanges(false);
    assertEquals(List.of(), outbox.drainActions());
  }

  @Test
  void roleEndsIfTheNodeHasBecomeIneligibleDuringARestart() {
    RoleNotifier carolsNotifier =
        new RoleNotifier(threeNodePolicy(NodeName.of("carol")), resources, checks, outbox);
    driveTo(TargetState.UNWANTED);

    carolsNotifier.inheritRoles(Map.of(WEB, Role.BACKUP));
    carolsNotifier.notifyChanges(false);

    assertEquals(
        List.of(
            new Action.NotifyRole(
                WEB, Role.STOP, Optional.empty(), "this node is not an allowed owner")),
        outbox.drainActions());
  }

  private CurrentPolicy threeNodePolicy(NodeName self) {
    Group pinned =
        new Group(WEB, List.of(ALICE, Fixture.BOB), policy.get().groups().getFirst().resources());
    return new CurrentPolicy(
        policy.get().toBuilder()
            .self(self)
            .nodes(List.of(ALICE, Fixture.BOB, self))
            .groups(List.of(pinned))
            .build());
  }
}
