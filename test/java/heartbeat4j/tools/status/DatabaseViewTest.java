package heartbeat4j.tools.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.status.StatusFixture;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.OutsideReader;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblems;
import heartbeat4j.protocol.replication.model.SlotStatus;
import heartbeat4j.protocol.replication.status.DatabaseFixture;
import heartbeat4j.tools.common.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class DatabaseViewTest {
  private final DatabaseFixture cluster = new DatabaseFixture();
  private final StringWriter output = new StringWriter();

  @Test
  void tableShowsRolesLagAndWhoCanTakeOver() {
    assertEquals(ExitCode.OK, show(cluster.withThirdDataNode().lagging(1536).document(), false));

    assertEquals(
        """
        postgresql::15/main: every commit is on alice and bob

        NODE   ROLE                 STATE      BEHIND   CAN TAKE OVER
        alice  primary              running    -        -
        bob    synchronous replica  streaming  1.5 KiB  yes
        carol  replica              streaming  1.5 KiB  no
        """,
        output.toString());
  }

  @Test
  void boundOnTheKeptLogIsShownAsTextAndAsJson() {
    cluster.keepingLogFor(DatabaseFixture.BOB, 18L << 30);

    show(cluster.document(), false);
    show(cluster.document(), true);

    String text = output.toString();
    assertTrue(text.contains("\n\nalice keeps up to 18.0 GiB of log for bob\n"), text);
    assertTrue(text.contains("\"keptLog\":{\"bytes\":19327352832,\"nodes\":[\"bob\"]}"), text);
  }

  @Test
  void outsideReadersAreListedButNotServedWithoutAuthentication() {
    List<OutsideReader> readers =
        List.of(
            new OutsideReader("feed", "", true, false, OptionalLong.of(3 << 20)),
            new OutsideReader("", "dave at 203.0.113.10", false, true, OptionalLong.of(0)));
    cluster.slots(DatabaseFixture.ALICE, new SlotStatus(readers, 2, List.of()));

    show(cluster.document(), false);
    show(cluster.document(), true);

    String text = output.toString();
    String table =
        """
        SLOT  TYPE      BEHIND   READER
        feed  logical   3.0 MiB  not connected
        -     physical  0 B      dave at 203.0.113.10

          note: 2 readers that are less far behind are not listed
        """;
    assertTrue(text.contains(table), text);
    assertTrue(
        text.contains("\"readers\":[{\"slot\":\"feed\",\"client\":\"\",\"logical\":true"), text);
    assertEquals(List.of(), cluster.document().databases().getFirst().redacted("db").readers());
  }

  @Test
  void problemsFollowTheTable() {
    assertEquals(ExitCode.DEGRADED, show(cluster.withOnlyStaleNode().document(), false));

    assertEquals(
        """
        postgresql::15/main: only alice has the commits since 10:12:31, and it is dead

        NODE   ROLE     STATE          BEHIND   CAN TAKE OVER
        alice  primary  offline        -        no
        bob    replica  not streaming  2.0 MiB  no

        Needs attention
          group 192.0.2.10 runs nowhere: only alice has the commits since 10:12:31, and
            it is dead
            next: start alice; to give those commits up, run
              ha replica accept-loss postgresql::15/main on bob
        """,
        output.toString());
  }

  @Test
  void clusterWithoutADatabaseIsToldHowToSetOneUp() {
    assertEquals(ExitCode.OK, show(StatusFixture.peerDead(), false));

    assertEquals(DatabaseView.NO_DATABASE + "\n", output.toString());
  }

  @Test
  void jsonHasTheDatabasesAndTheirProblemsAsInTheStatus() {
    StatusDocument status = cluster.withoutReplica().document();

    assertEquals(ExitCode.DEGRADED, show(status, true));

    JsonObject whole = JsonParser.parseString(StatusJson.write(status)).getAsJsonObject();
    whole.keySet().retainAll(List.of("schema", "databases", "verdict", "problems"));
    assertEquals(whole, JsonParser.parseString(output.toString()));
  }

  @Test
  void statusEndsWithTheRolesAndTheLag() {
    StatusDocument status = cluster.document();

    String text = new ShortView(status, StatusProblems.of(status), false).render();

    assertContains(
        text + "\n",
        """

        database postgresql::15/main
          primary alice (running), synchronous replica bob (streaming, 0 B behind)
        """);
  }

  @Test
  void verboseStatusHasTheTable() {
    assertContains(
        new StatusView(cluster.document(), false).render(),
        "bob    synchronous replica  streaming  0 B     yes\n");
  }

  @Test
  void explainSaysWhyTheStaleNodeDoesNotTakeOver() {
    StatusDocument status = cluster.withOnlyStaleNode().document();

    assertContains(
        new ExplainView(status, List.of()).explainAll().orElseThrow(),
        """
          database      postgresql::15/main: only alice has the commits since \
        10:12:31, and it is dead
                        bob may lack commits, so it cannot become primary
          next          start alice; to give those commits up, run ha replica accept-loss \
        postgresql::15/main on bob
        """);
  }

  private ExitCode show(StatusDocument status, boolean json) {
    PrintWriter out = new PrintWriter(output);
    return DatabaseView.show(
        _ -> new ControlResult.Answered(List.of(StatusJson.write(status))), out, out, json, false);
  }

  private static void assertContains(String text, String part) {
    assertTrue(text.contains(part), text);
  }
}
