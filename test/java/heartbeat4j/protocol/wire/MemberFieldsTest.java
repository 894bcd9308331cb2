package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.MemberReport;
import heartbeat4j.protocol.model.message.MemberReport.Stage;
import heartbeat4j.protocol.model.message.OwnershipReport.Echo;
import heartbeat4j.protocol.model.policy.MemberList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The member list and the state of its change, as fields of a heartbeat. */
class MemberFieldsTest {
  private static final NodeName ALICE = NodeName.of("alice");
  private static final NodeName BOB = NodeName.of("bob");
  private static final NodeName CAROL = NodeName.of("carol");
  private static final NodeName DAVE = NodeName.of("dave");
  private static final MemberList PAIR = new MemberList(set(ALICE, BOB), set(), false);
  private static final Field PAIR_FIELD = members("0 0 alice bob");

  @Test
  void settledNodeSendsOnlyItsListWithTheWitnessesFirst() {
    MemberList list = new MemberList(set(ALICE, BOB, CAROL), set(CAROL), true);

    assertRoundTrip(MemberReport.settled(list), members("1 1 carol alice bob"));
  }

  @ParameterizedTest
  @CsvSource({"HOLDING, holding", "PROPOSED, proposed", "ACCEPTED, accepted"})
  void changeStageWithoutNodeEntriesSurvivesARoundTrip(Stage stage, String word) {
    MemberReport report = new MemberReport(PAIR, stage, set(), List.of(), new TreeMap<>());

    assertRoundTrip(report, PAIR_FIELD, change(word));
  }

  @Test
  void changeWithEveryKindOfNodeEntrySurvivesARoundTrip() {
    MemberReport report =
        new MemberReport(
            PAIR,
            Stage.ACCEPTED,
            set(BOB, CAROL),
            List.of(
                new Echo(CAROL, new Generation(0x5f), Long.MAX_VALUE),
                new Echo(BOB, new Generation(0x10), 0x2a)),
            new TreeMap<>(Map.of(DAVE, new Generation(0xab))));

    assertRoundTrip(
        report,
        PAIR_FIELD,
        change(
            "accepted u bob 0 0 u carol 0 0 e carol 5f 7fffffffffffffff e bob 10 2a"
                + " s dave ab 0"));
  }

  @Test
  void settledNodeStillReportsAStoppedNode() {
    var stopped = new TreeMap<>(Map.of(CAROL, new Generation(7)));
    MemberReport report = new MemberReport(PAIR, Stage.SETTLED, set(), List.of(), stopped);

    assertRoundTrip(report, PAIR_FIELD, change("settled s carol 7 0"));
  }

  @Test
  void heartbeatOfAnEarlierReleaseHasNoReportAndNoProblem() {
    FieldMap map = new FieldMap(List.of(Field.text("st", "active")));

    assertEquals(Optional.empty(), MemberFields.read(map));
    assertEquals(Optional.empty(), map.firstError());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "1 0",
        "2 0 alice bob",
        "1 x alice bob",
        "1 -1 alice bob",
        "1 3 alice bob",
        "1 99999999999 alice bob",
        "1 0 alice b=b",
        "1 0 alice  bob",
        "1 0 alice bob "
      })
  void malformedListIsRejected(String text) {
    assertRejected("h4j_members", members(text));
    assertRejected("h4j_members", members(text), change("proposed"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "finished",
        "PROPOSED",
        "proposed ",
        "u carol 0 0",
        "proposed u carol 0",
        "proposed u carol 0 0 e",
        "proposed x carol 0 0",
        "proposed u c=c 0 0",
        "proposed u  0 0",
        "proposed e carol xyz 1",
        "proposed e carol 1 xyz",
        "proposed e carol 1 8000000000000000",
        "proposed s carol -1 0",
        "proposed s carol 8000000000000000 0"
      })
  void malformedChangeIsRejectedAndNotReadAsSettled(String text) {
    assertRejected("h4j_change", PAIR_FIELD, change(text));
  }

  private static void assertRoundTrip(MemberReport report, Field... expected) {
    List<Field> fields = new ArrayList<>();
    MemberFields.write(report, fields);
    assertEquals(List.of(expected), fields);

    FieldMap map = new FieldMap(fields);
    assertEquals(Optional.of(report), MemberFields.read(map));
    assertEquals(Optional.empty(), map.firstError());
  }

  private static void assertRejected(String name, Field... fields) {
    FieldMap map = new FieldMap(List.of(fields));

    assertEquals(Optional.empty(), MemberFields.read(map));
    assertTrue(map.firstError().orElse("").contains(name), map.firstError().toString());
  }

  private static Field members(String text) {
    return Field.text("h4j_members", text);
  }

  private static Field change(String text) {
    return Field.text("h4j_change", text);
  }

  private static SortedSet<NodeName> set(NodeName... nodes) {
    return new TreeSet<>(List.of(nodes));
  }
}
