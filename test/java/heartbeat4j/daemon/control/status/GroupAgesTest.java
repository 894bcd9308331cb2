package heartbeat4j.daemon.control.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.GroupPlacement;
import heartbeat4j.protocol.model.status.Status.GroupState;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class GroupAgesTest {
  private static final GroupName WEB = new GroupName("web");

  private final GroupAges ages = new GroupAges();

  private static Moment at(int seconds) {
    return new Moment(Duration.ofSeconds(seconds).toNanos());
  }

  private void sample(int seconds, String owner, GroupState state) {
    ages.sample(
        at(seconds),
        false,
        _ -> List.of(new GroupPlacement(WEB, List.of(NodeName.of(owner)), List.of(state), false)));
  }

  @Test
  void changeJustBeforeASteadyStateIsSampledOnce() {
    sample(1, "alice", GroupState.STARTING);
    List<GroupPlacement> running =
        List.of(
            new GroupPlacement(
                WEB, List.of(NodeName.of("alice")), List.of(GroupState.RUNNING), false));

    ages.sample(at(2), true, _ -> running);
    ages.sample(at(3), true, _ -> List.of());

    assertEquals(OptionalLong.of(8000), ages.ageMillis(at(10), WEB));
  }

  @Test
  void ageRestartsWhenTheOwnerOrTheStateChanges() {
    sample(1, "alice", GroupState.RUNNING);
    sample(5, "alice", GroupState.RUNNING);
    assertEquals(OptionalLong.of(9000), ages.ageMillis(at(10), WEB));

    sample(20, "bob", GroupState.RUNNING);
    assertEquals(OptionalLong.of(1000), ages.ageMillis(at(21), WEB));

    sample(30, "bob", GroupState.STOPPING);
    assertEquals(OptionalLong.of(2000), ages.ageMillis(at(32), WEB));
  }

  @Test
  void restartIsNotTakenForAnAdoption() {
    sample(1, "alice", GroupState.RUNNING);
    sample(20, "alice", GroupState.STARTING);
    sample(21, "alice", GroupState.RUNNING);
    assertEquals(OptionalLong.of(1000), ages.ageMillis(at(22), WEB));

    ages.recordMemberChange(at(30));
    sample(30, "alice", GroupState.STOPPING);
    sample(31, "alice", GroupState.STARTING);
    sample(32, "alice", GroupState.RUNNING);
    assertEquals(OptionalLong.of(1000), ages.ageMillis(at(33), WEB));
  }

  @Test
  void removedGroupIsForgotten() {
    sample(1, "alice", GroupState.RUNNING);

    ages.update(at(2), List.of());

    assertEquals(OptionalLong.empty(), ages.ageMillis(at(3), WEB));
  }

  @Test
  void busyEventLoopDoesNotSampleInEveryIteration() {
    sample(1, "alice", GroupState.RUNNING);

    ages.sample(at(1), false, _ -> List.of());

    assertEquals(OptionalLong.of(0), ages.ageMillis(at(1), WEB));
  }

  @Test
  void groupThatWasFoundRunningIsBackdatedOnce() {
    sample(100, "alice", GroupState.RUNNING);

    ages.backdate(ages.takeUndated().getFirst(), at(10), at(101));
    sample(105, "alice", GroupState.RUNNING);

    assertEquals(OptionalLong.of(100_000), ages.ageMillis(at(110), WEB));
    assertEquals(List.of(), ages.takeUndated());
  }

  @Test
  void restartDuringTheSearchForTheStartPrevails() {
    sample(100, "alice", GroupState.RUNNING);
    sample(102, "alice", GroupState.STARTING);
    sample(103, "alice", GroupState.RUNNING);

    ages.backdate(ages.takeUndated().getFirst(), at(10), at(101));

    assertEquals(OptionalLong.of(7000), ages.ageMillis(at(110), WEB));
  }

  @Test
  void adoptionAfterTheFirstSearchIsBackdatedToo() {
    sample(100, "alice", GroupState.RUNNING);
    ages.backdate(ages.takeUndated().getFirst(), at(10), at(101));
    sample(102, "alice", GroupState.STARTING);
    sample(103, "alice", GroupState.RUNNING);

    ages.backdate(ages.takeUndated().getFirst(), at(10), at(104));

    assertEquals(OptionalLong.of(100_000), ages.ageMillis(at(110), WEB));
  }
}
