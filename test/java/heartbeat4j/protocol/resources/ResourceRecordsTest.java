package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.resources.ResourceState.Transition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Two lines that name the same disk. */
class ResourceRecordsTest {
  private static final Resource DISK = Resource.parse("disk");
  private static final Group WEB = Fixture.group(ALICE, "web", "disk");
  private static final Group MAIL = Fixture.group(ALICE, "mail", "disk");
  private static final int NOT_INSTALLED = 5;
  private static final int NOT_RUNNING = 3;
  private static final int STATUS_UNKNOWN = 4;

  private final ResourceRecords records = new ResourceRecords(Fixture.LIMITS, new Outbox());

  private void finish(Group group, Verb verb, int exitCode) {
    Action.RunScript call =
        new Action.RunScript(
            new JobId(1),
            group.name(),
            DISK,
            verb,
            Fixture.seconds(1),
            Action.RunScript.Purpose.TRANSITION);
    records.recordResult(call, new ScriptResult(exitCode, false, "", ""), false);
  }

  @Test
  void startThatTheRecordOfADatabaseForbidsIsNoFailureOfThisNode() {
    Resource database = Resource.parse("primary::postgresql::15/main");
    ScriptResult refusal = new ScriptResult(NOT_RUNNING, false, "", "");

    records.recordStartOutcome(database, refusal);
    records.recordStartOutcome(DISK, refusal);

    assertFalse(records.hasAnyStartFailed(List.of(database)));
    assertTrue(records.hasAnyStartFailed(List.of(DISK)));

    records.recordStartOutcome(database, new ScriptResult(1, false, "", ""));

    assertTrue(records.hasAnyStartFailed(List.of(database)));
  }

  @Test
  void resourceThatMovesToAnotherGroupStaysStarted() {
    finish(WEB, Verb.START, 0);

    records.setLines(List.of(MAIL), Fixture.LIMITS);
    records.of(DISK).assumeActive(MAIL.name());
    records.releaseAllExcept(WEB.name(), List.of());

    assertTrue(records.of(DISK).isStarted());
    assertEquals(Set.of(MAIL.name()), records.of(DISK).users());
  }

  @Test
  void resultOfAnotherGroupDoesNotEndTheWaitForAKnownStatus() {
    records.of(DISK).assumeActive(WEB.name());
    finish(WEB, Verb.STATUS, STATUS_UNKNOWN);

    finish(MAIL, Verb.STATUS, NOT_RUNNING);

    assertEquals(List.of(DISK), records.withUnknownStatus(WEB));
  }

  @Test
  void groupThatFindsAnotherGroupsResourceRunningUsesItToo() {
    finish(MAIL, Verb.STATUS, 0);
    assertFalse(records.of(DISK).isUsedBy(MAIL.name()));
    finish(WEB, Verb.START, 0);

    finish(MAIL, Verb.STATUS, 0);

    assertTrue(records.of(DISK).isUsedBy(MAIL.name()));
  }

  @Test
  void rejectedStartAndStopLeaveTheResourceToTheGroupThatStartedIt() {
    finish(WEB, Verb.START, 0);

    finish(MAIL, Verb.START, NOT_INSTALLED);
    finish(MAIL, Verb.STOP, NOT_INSTALLED);

    assertFalse(records.of(DISK).isUsedBy(MAIL.name()));
    assertTrue(records.of(DISK).isStarted());
  }

  @Test
  void rejectedStopDoesNotReleaseAnInheritedResource() {
    finish(WEB, Verb.START, 0);
    finish(MAIL, Verb.START, NOT_INSTALLED);
    records.of(DISK).assumeActive(MAIL.name());
    records.of(DISK).release(WEB.name());

    finish(MAIL, Verb.STOP, NOT_INSTALLED);

    assertTrue(records.of(DISK).isUsedBy(MAIL.name()));
  }

  @Test
  void removedResourceIsForgottenOnlyOnceItHasStopped() {
    finish(WEB, Verb.START, 0);
    records.recordStartOutcome(DISK, new ScriptResult(1, false, "", ""));

    records.setLines(List.of(), Fixture.LIMITS);
    assertTrue(records.of(DISK).isUsedBy(WEB.name()));
    finish(WEB, Verb.STOP, 0);
    records.setLines(List.of(WEB), Fixture.LIMITS);

    assertFalse(records.hasAnyStartFailed(WEB.resources()));
  }

  @Test
  void transitionThatTheTableDoesNotListIsRejected() {
    assertThrows(
        IllegalStateException.class, () -> Transition.ASSUME_ACTIVE.apply(ResourceState.STARTED));
  }
}
