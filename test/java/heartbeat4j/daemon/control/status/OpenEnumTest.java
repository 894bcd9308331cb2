package heartbeat4j.daemon.control.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.LinkStatus;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.SettingKind;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblems;
import heartbeat4j.protocol.model.status.VipStatus;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OpenEnumTest {
  @Test
  void constantsKeepTheirPublishedTexts() {
    assertTexts("init,up,active,ping,dead,stopped,observing", NodeStatus.values());
    assertTexts("up,dead", LinkStatus.values());
    assertTexts("normal,ping", Status.Kind.values());
    assertTexts("none,local,foreign,all", Holdings.values());
    assertTexts("on,off,legacy", Failback.values());
    assertTexts("maintenance,standby,disabled", SettingKind.values());
    assertTexts(
        "unknown,stopped,starting,running,stopping,failed,blocked,observed,partial,"
            + "maintenance,disabled,failing",
        GroupStatus.values());
    assertTexts(
        "starting,announced,confirmed,not confirmed,not announced,conflict,missing,"
            + "not kept,here",
        VipStatus.values());
    assertTexts(
        "starting,runs,ended,given up,armed,not armed,not fed,not used,ready,"
            + "not operational,unsafe,listening,not listening,retrying,inconclusive,"
            + "at risk,unusable,not writable,not loaded,unfinished,in use,incomplete",
        HelperStatus.values());
  }

  @Test
  void unknownTextMatchesNoConstant() {
    OpenEnum<GroupStatus> state = OpenEnum.parse(GroupStatus.values(), "migrating");

    assertFalse(state.is(GroupStatus.UNKNOWN), "is unknown");
    assertFalse(state.isAnyOf(Set.of(GroupStatus.values())), "is any constant");
    assertEquals("migrating", state.toString());
  }

  @Test
  void unknownStateOfAPeerIsShownInAWarning() {
    StatusDocument document = new StatusEditor().set("nodes.1.state", "asleep").document();

    assertEquals(
        List.of("node secondary is asleep, but has not joined the cluster"),
        StatusProblems.of(document).list().stream().map(StatusProblem::text).toList());
  }

  private static <E extends Enum<E>> void assertTexts(String expected, E[] constants) {
    assertEquals(
        Stream.of(expected.split(",", -1)).map(it -> OpenEnum.parse(constants, it)).toList(),
        Stream.of(constants).map(OpenEnum::of).toList());
  }
}
