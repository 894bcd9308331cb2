package heartbeat4j.daemon.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ControlAccessTest {
  @TempDir private Path directory;
  private ControlAccess access;

  @BeforeEach
  void writeGroupFile() throws IOException {
    Path groups = directory.resolve("group");
    Files.writeString(
        groups, "root:x:0:\nhaclient:x:105:alice,bob\nstaff:x:50:mallory\nbroken line\n");
    access = new ControlAccess(List.of("root"), "haclient", groups);
  }

  @ParameterizedTest
  @CsvSource({
    "root, root, true",
    "carol, haclient, true",
    "alice, users, true",
    "bob, users, true",
    "mallory, staff, false",
    "ali, users, false",
    "haclient, users, false",
    "nobody, nogroup, false"
  })
  void rootAndMembersOfHaclientMayReload(String user, String group, boolean expected) {
    assertEquals(expected, access.maySendCommand(new ControlRequest.Reload(), user, group));
  }

  @ParameterizedTest
  @CsvSource({
    "standby all, true",
    "takeover local, true",
    "move web bob 0, true",
    "reload, true",
    "restart 30, false",
    "fence bob yes, false",
    "fence-confirm bob, false",
    "clear web, false",
    "weigh web1 0 0, false",
    "accept-members, false"
  })
  void haclientMembersMayOnlyMoveGroupsAndReload(String line, boolean allowed) {
    var request = ((ControlRequest.Parsed.Valid) ControlRequest.parse(line)).request();

    assertEquals(allowed, access.maySendCommand(request, "alice", "users"));
    assertEquals(allowed, access.maySendCommand(request, "carol", "haclient"));
    assertEquals(allowed, access.permissionDeniedMessage(request).contains("haclient"));
    assertTrue(access.maySendCommand(request, "root", "root"));
  }

  @Test
  void supplementaryMembersAreRefusedWithoutAGroupFile() {
    ControlAccess withoutGroupFile =
        new ControlAccess(List.of("root"), "haclient", directory.resolve("none"));

    assertFalse(withoutGroupFile.maySendCommand(new ControlRequest.Reload(), "alice", "users"));
  }
}
