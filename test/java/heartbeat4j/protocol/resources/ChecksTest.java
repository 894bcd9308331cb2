package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Fixture.MAIL;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.WEB;
import static heartbeat4j.protocol.model.Fixture.after;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.HealthCheckStatus;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.safety.resourcechange.ConfigConsistency;
import heartbeat4j.protocol.safety.resourcechange.ResourceExclusion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ChecksTest {
  private static final CheckName NGINX = new CheckName("chk_nginx");
  private static final CheckName DISK = new CheckName("disk");

  private final Outbox outbox = new Outbox();
  private final CurrentPolicy policy = new CurrentPolicy(Fixture.policy(Failback.ON));
  private final ResourceTable resources =
      new ResourceTable(
          policy,
          List.of(),
          new ResourceExclusion(new ConfigConsistency(policy, List.of())),
          outbox);

  private Checks newChecks(Check... checks) {
    return new Checks(START, rules(checks), resources, outbox);
  }

  private static HealthRules rules(Check... checks) {
    return new HealthRules(List.of(checks), List.of(), Duration.ZERO, Optional.empty());
  }

  private static Check unweightedCheck(CheckName name, int fall, int rise, GroupName... groups) {
    return new Check(name, fall, rise, OptionalInt.empty(), List.of(groups));
  }

  private static Check weightedCheck(CheckName name, int weight, GroupName... groups) {
    return new Check(name, 1, 1, OptionalInt.of(weight), List.of(groups));
  }

  private void recordResults(Checks healthChecks, CheckName name, boolean... results) {
    for (boolean each : results) {
      String detail = each ? "exit code 0" : "exit code 1";
      healthChecks.recordResult(START, new Event.CheckFinished(name, each, detail));
    }
  }

  @Test
  void checkWithoutAResultHasNoPenaltyButIsUndecided() {
    Checks healthChecks = newChecks(unweightedCheck(NGINX, 3, 2));

    assertEquals(HealthPenalty.NONE, healthChecks.penalty());
    assertTrue(healthChecks.isAnyUndecided(START));
    assertFalse(healthChecks.isAnyUndecided(after(seconds(60))), "it may never answer");
    assertEquals(Optional.empty(), healthChecks.views(START).getFirst().passing());
  }

  @Test
  void namedFailuresAreOnlyTheCurrentChecksOfTheGroupWithoutArguments() {
    CheckName secret = new CheckName("Db::hunter");
    Check ofWeb = unweightedCheck(secret, 1, 1, WEB);
    Check ofMail = unweightedCheck(NGINX, 1, 1, MAIL);
    Checks healthChecks = newChecks(ofWeb, ofMail, unweightedCheck(DISK, 1, 1));
    List.of(secret, NGINX, DISK).forEach(it -> recordResults(healthChecks, it, false));

    healthChecks.setRules(START, rules(ofWeb, ofMail));

    assertEquals(List.of("Db"), healthChecks.nameFailures(WEB).toList());
  }

  @Test
  void firstResultSetsTheStateRegardlessOfTheFallCount() {
    Checks healthChecks = newChecks(unweightedCheck(NGINX, 3, 2));

    recordResults(healthChecks, NGINX, false);

    assertEquals(HealthPenalty.UNHEALTHY, healthChecks.penalty().penaltyFor(WEB));
    assertFalse(healthChecks.isAnyUndecided(START));
    assertEquals(
        List.of("Health check chk_nginx is failing"), Fixture.logLines(outbox.drainActions()));
  }

  @Test
  void addressInterfaceCountsForItsGroupUnlessAConfiguredCheckOverridesIt() {
    CheckName interfaceCheck = new CheckName("eth0");
    Checks healthChecks = newChecks();
    var known = new Event.AddressInterfaces(List.of(unweightedCheck(interfaceCheck, 1, 1, WEB)));
    healthChecks.setInterfaceChecks(START, known);

    recordResults(healthChecks, interfaceCheck, false);

    assertEquals(HealthPenalty.UNHEALTHY, healthChecks.penalty().penaltyFor(WEB));
    assertEquals(0, healthChecks.penalty().penaltyFor(MAIL));

    healthChecks.setRules(START, rules(weightedCheck(interfaceCheck, 7)));

    assertEquals(7, healthChecks.penalty().penaltyFor(WEB), "the line goes before");
    assertEquals(7, healthChecks.penalty().penaltyFor(MAIL));

    healthChecks.setRules(START, rules());
    healthChecks.setInterfaceChecks(START, new Event.AddressInterfaces(List.of()));

    assertEquals(HealthPenalty.NONE, healthChecks.penalty());
  }

  @Test
  void builtInCheckCountsForItsGroupsAcrossReloadsAndDisappearsOnRecovery() {
    Check check = unweightedCheck(DISK, 1, 1, WEB);
    Checks healthChecks = newChecks();

    healthChecks.onBuiltInCheck(START, new Event.BuiltInCheck(check, false, "refused"));
    healthChecks.onBuiltInCheck(START, new Event.BuiltInCheck(check, false, "refused"));
    healthChecks.setRules(START, rules());

    assertEquals(HealthPenalty.UNHEALTHY, healthChecks.penalty().penaltyFor(WEB));
    assertEquals(0, healthChecks.penalty().penaltyFor(MAIL));
    assertFalse(healthChecks.isAnyUndecided(START));

    healthChecks.onBuiltInCheck(START, new Event.BuiltInCheck(check, true, "works"));

    assertEquals(HealthPenalty.NONE, healthChecks.penalty());
    assertEquals(List.of(), healthChecks.views(START));
    assertEquals(
        List.of("Health check disk is failing", "Health check disk has recovered"),
        Fixture.logLines(outbox.drainActions()));
  }

  @Test
  void stateChangesAfterFallOrRiseConsecutiveResults() {
    Checks healthChecks = newChecks(unweightedCheck(NGINX, 3, 2));

    recordResults(healthChecks, NGINX, true, false, false, true, false, false);
    assertEquals(HealthPenalty.NONE, healthChecks.penalty());
    assertTrue(healthChecks.isAnyUndecided(START));

    recordResults(healthChecks, NGINX, false);
    assertEquals(HealthPenalty.UNHEALTHY, healthChecks.penalty().penaltyFor(WEB));
    Status.Decision bad = outbox.recentDecisions().getLast();
    assertEquals("exit code 1, 3 times in a row", bad.reason());

    recordResults(healthChecks, NGINX, true, false, true);
    assertEquals(HealthPenalty.UNHEALTHY, healthChecks.penalty().penaltyFor(WEB));

    recordResults(healthChecks, NGINX, true);
    assertEquals(HealthPenalty.NONE, healthChecks.penalty());
    assertEquals("Health check chk_nginx has recovered", outbox.recentDecisions().getLast().what());
  }

  @Test
  void weightsAddUpForTheGroupsThatTheyConcern() {
    Checks healthChecks = newChecks(weightedCheck(NGINX, 50, WEB), weightedCheck(DISK, 20));

    recordResults(healthChecks, NGINX, false);
    recordResults(healthChecks, DISK, false);

    assertEquals(70, healthChecks.penalty().penaltyFor(WEB));
    assertEquals(20, healthChecks.penalty().penaltyFor(MAIL));
    assertEquals(
        "health check chk_nginx is failing, health check disk is failing",
        healthChecks.describeFailures(WEB));
  }

  @Test
  void failedUnweightedCheckOutweighsTheMaximumWeight() {
    Checks healthChecks =
        newChecks(unweightedCheck(NGINX, 1, 1, WEB), weightedCheck(DISK, Check.WEIGHT_MAX));

    recordResults(healthChecks, NGINX, false);
    recordResults(healthChecks, DISK, false);

    assertEquals(HealthPenalty.UNHEALTHY, healthChecks.penalty().penaltyFor(WEB));
    assertEquals(Check.WEIGHT_MAX, healthChecks.penalty().penaltyFor(MAIL));
  }

  @Test
  void reloadKeepsResultsOfRetainedChecksAndDropsRemovedChecks() {
    Checks healthChecks = newChecks(unweightedCheck(NGINX, 1, 1), unweightedCheck(DISK, 1, 1));
    recordResults(healthChecks, NGINX, false);
    recordResults(healthChecks, DISK, false);

    healthChecks.setRules(START, rules(weightedCheck(NGINX, 30)));
    recordResults(healthChecks, DISK, false);

    assertEquals(30, healthChecks.penalty().penaltyFor(WEB));
    HealthCheckStatus view = healthChecks.views(after(seconds(4))).getFirst();
    assertEquals(OptionalLong.of(4000), view.resultAgeMillis());
    assertEquals(1, healthChecks.views(START).size());
  }
}
