package heartbeat4j.tools.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.status.StatusEditor;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblems;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShortViewTest {
  private static StatusEditor sixGroups(String secondOwner) {
    return new StatusEditor()
        .group("primary", "192.0.2.10/24/eth0 nginx MailTo::ops::web")
        .group("primary", "drbddisk::r0 Filesystem::/dev/drbd0::/srv::ext4 postgresql")
        .group("primary", "192.0.2.12")
        .group(secondOwner, "192.0.2.13 a-service b-service c-service d-service e-service")
        .group(secondOwner, "192.0.2.14 named")
        .group(secondOwner, "192.0.2.15 ldirectord::lb.cf");
  }

  private static String text(StatusEditor status, boolean coloured) {
    StatusDocument document = status.document();
    return new ShortView(document, StatusProblems.of(document), coloured).render() + "\n";
  }

  private static String screen(StatusEditor status) {
    String text = text(status, false);
    assertTrue(text.lines().count() <= 24, text);
    assertTrue(text.lines().allMatch(line -> line.length() <= 80), text);
    return text;
  }

  @Test
  void twoNodesAndSixGroupsFitOneScreen() {
    assertEquals(
        """
        OK: 2 of 2 nodes online, 6 of 6 groups started

        NODE       STATE   GROUPS  LAST SEEN  LINKS
        primary    active  3       this node  eth0 up
        secondary  active  3       0.4 s ago  eth0 up

        GROUP               STATE    NODE       AGE  RESOURCES
        192.0.2.10/24/eth0  running  primary    3 h  192.0.2.10 nginx MailTo::ops::web
        drbddisk::r0        running  primary    3 h  drbddisk Filesystem postgresql
        192.0.2.12          running  primary    3 h  192.0.2.12
        192.0.2.13          running  secondary  3 h  192.0.2.13 a-service b-service +3
        192.0.2.14          running  secondary  3 h  192.0.2.14 named
        192.0.2.15          running  secondary  3 h  192.0.2.15 ldirectord::lb.cf
        """,
        screen(sixGroups("secondary")));
  }

  @Test
  void commandThatDoesNotFitItsLineStartsANewOne() {
    String group = "Filesystem::/dev/drbd0::/srv/database::ext4";

    String text =
        text(new StatusEditor().group("primary", group).set("groups.0.state", "failed"), false);

    assertTrue(
        text.contains("    next: fix the cause, then run\n      ha clear " + group + "\n"), text);
  }

  @Test
  void longCauseIsShownWhole() {
    String cause = "the start failed with exit code 1: " + "because of this, ".repeat(25) + "sorry";
    StatusEditor status = new StatusEditor().group("primary", "web");
    status.set("groups.0.state", "failed").set("groups.0.reason", "'" + cause + "'");

    String text = text(status, false);

    assertTrue(text.replaceAll("\\s+", " ").contains(cause), text);
  }

  @Test
  void deadPeerComesFirstWithItsNextStep() {
    String text = screen(sixGroups("primary").peerDead());

    assertEquals(
        """
        WARNING: 1 of 2 nodes online, 6 of 6 groups started

        Needs attention
          node secondary is dead
            next: check the power, network and heartbeat service of secondary

        NODE       STATE   GROUPS  LAST SEEN  LINKS
        primary    active  6       this node  eth0 up
        secondary  dead    0       45 s ago   eth0 dead

        """,
        text.substring(0, text.indexOf("GROUP ")));
  }

  @Test
  void groupsOfADeadNodeAreNotShownAsRunningWhileFencingFails() {
    String fence = "[{node:secondary,device:ipmi,attempt:2,lastFailure:timeout,waitsFor:''}]";

    String text =
        screen(sixGroups("secondary").peerDead().set("settled", "false").set("fences", fence));

    assertTrue(
        text.startsWith("CRITICAL: 1 of 2 nodes online, 3 of 6 groups started, in transition\n"),
        text);
    assertTrue(text.contains(" run\n      ha fence-confirm secondary\n"), text);
    assertTrue(text.contains("3 groups of secondary have not been taken over\n"), text);
    assertTrue(text.contains("192.0.2.14          unknown  secondary"), text);
  }

  @Test
  void stateOnThePeerAndSettingsAreShown() {
    String text =
        screen(
            sixGroups("secondary")
                .set("admin.transitions", "[{group:'192.0.2.13',node:secondary,state:starting}]")
                .set("admin.unmanaged", "['192.0.2.14']")
                .set("admin.disabled", "['192.0.2.15']")
                .set("admin.settings", "[{kind:standby,target:primary,user:u,node:n,setAt:0}]"));

    assertTrue(text.contains(" groups started, 1 starting, 1 disabled\n"), text);
    assertTrue(text.contains("\nNode primary is in standby: set by u on n at 19"), text);
    assertTrue(text.contains("\nprimary    standby"), text);
    assertTrue(text.contains("192.0.2.13          starting     secondary"), text);
    assertTrue(text.contains("192.0.2.14          maintenance  secondary"), text);
    assertTrue(text.contains("192.0.2.15          disabled     -"), text);
  }

  @Test
  void longNamesAreShortenedInTheMiddle() {
    String node = "database-2.intensive-care.north-wing.hospital.example.org";
    String group = "Filesystem::/dev/disk/by-id/scsi-3600508b1001c4d41::/srv/patients::xfs";

    String text = screen(new StatusEditor().set("nodes.1.name", node).group(node, group + " pg"));

    assertTrue(
        text.endsWith(
            "\nFilesystem...tients::xfs  running  database-2...example.org"
                + "  3 h  Filesystem pg\n"),
        text);
  }

  @Test
  void longGroupListIsTruncatedWithStoppedGroupsFirst() {
    StatusEditor status = new StatusEditor();
    for (int i = 0; i < 500; i++) {
      status.group(i < 490 ? "primary" : "", "svc::" + i);
    }

    String text = text(status, false);

    List<String> lines = text.lines().toList();
    assertEquals("CRITICAL: 2 of 2 nodes online, 490 of 500 groups started", lines.getFirst());
    assertEquals(
        "  group svc::490 runs nowhere: the reason (and 9 more; see ha status --verbose)",
        lines.get(3));
    assertEquals("svc::490  stopped  -        3 h  svc", lines.get(11));
    assertEquals("and 480 more; see ha status --verbose", lines.getLast());
    assertEquals(12 + ShortView.GROUPS_MAX, lines.size());
  }

  @Test
  void scriptOutputIsBoundedAndCannotControlTheTerminal() {
    String reason = "'\\u001b[2J\\n" + "word ".repeat(1000) + "'";

    String text =
        screen(
            sixGroups("secondary").set("groups.0.state", "failed").set("groups.0.reason", reason));

    assertFalse(text.contains("\033"), text);
  }

  @Test
  void coloursDoNotChangeTheLayout() {
    StatusEditor status = sixGroups("primary").peerDead();

    String coloured = text(status, true);

    assertTrue(coloured.startsWith("\033[33mWARNING\033[0m"), coloured);
    assertEquals(text(status, false), coloured.replaceAll("\033\\[\\d+m", ""));
  }

  @ParameterizedTest
  @CsvSource({"999, 0 s", "119999, 119 s", "120000, 2 min", "7200000, 2 h", "172800000, 2 d"})
  void ageIsFormattedInASingleUnit(long millis, String text) {
    assertEquals(text, GroupTable.formatAge(OptionalLong.of(millis)));
  }

  @Test
  void witnessIsMarked() {
    String text = screen(new StatusEditor().set("nodes.1.witness", "true"));

    assertTrue(text.contains("secondary  active  witness  0.4 s ago"), text);
  }

  @Test
  void nodeThatHasShutDownIsOfflineBeforeDeadtime() {
    String text = screen(new StatusEditor().set("nodes.1.shutDown", "true"));

    assertTrue(text.startsWith("WARNING: 1 of 2 nodes online"), text);
    assertTrue(text.contains("node secondary has shut down"), text);
    assertTrue(text.contains("secondary  stopped"), text);
  }

  @Test
  void cleanShutdownIsNoFailureAfterDeadtimeEither() {
    String text = screen(new StatusEditor().peerDead().set("nodes.1.shutDown", "true"));

    assertTrue(
        text.contains("node secondary has shut down\n    next: when the work on secondary is done"),
        text);
    assertTrue(text.contains("secondary  stopped"), text);
  }
}
