package heartbeat4j.daemon.storage;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.BOB;
import static heartbeat4j.protocol.model.Fixture.CAROL;
import static heartbeat4j.protocol.model.Fixture.group;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfiguredMountsTest {
  private static final Resource FIRST = Resource.parse("a.mount");

  private static ConfiguredMounts aroundFirst(Group... lines) {
    return ConfiguredMounts.around(FIRST, Fixture.threeNodePolicy(List.of(lines)));
  }

  @Test
  void onlyMountsInLinesWithAnotherOwnerAreSeparable() {
    ConfiguredMounts mounts =
        aroundFirst(
            group(ALICE, "d.mount", "web"),
            group(ALICE, "a.mount", "b.mount", "db"),
            group(ALICE, "c.mount", "db", "web"),
            group(ALICE, "e.mount", "mail"));

    assertEquals(List.of(Resource.parse("e.mount")), mounts.separable());
  }

  @Test
  void removedMountWaitsForNoOther() {
    assertEquals(List.of(), aroundFirst(group(ALICE, "b.mount")).separable());
  }

  @Test
  void mountsOfOtherNodesAreNotLocal() {
    Group foreign = new Group(new GroupName("a.mount"), List.of(BOB, CAROL), List.of(FIRST));

    assertEquals(List.of(), aroundFirst(foreign).local());
  }
}
