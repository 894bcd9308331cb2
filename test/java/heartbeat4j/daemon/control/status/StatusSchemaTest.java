package heartbeat4j.daemon.control.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import heartbeat4j.protocol.model.status.StatusProblem;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pins the keys of {@code ha status --json}, their order, and which of them may be absent. */
class StatusSchemaTest {
  private static final String HEAD =
      """
      {"schema":1,"version":"4.5.0","pid":7,"self":"alice","state":"active","phase":"stable",
      "settled":true,"holdings":"local","failback":"on","generation":3,
      """;

  private static final String LEASED =
      """
      {"address":"192.0.2.1","group":"web","on":"eth0","state":"here","reason":"<a&b='c'>",
      "attention":true,"seconds":3,"refreshedMillis":400,"lost":1},
      {"address":"192.0.2.2","group":"web","on":"eth0","state":"here","reason":"",
      "attention":false,"lost":0}
      """;

  /** Has every key, and each optional key of a list element both present and absent. */
  private static final String FULL =
      HEAD
          + """
          "nodes":[{"name":"bob","type":"normal","self":false,"state":"up","generation":4,
          "silentMillis":5,"holdings":"none","links":[{"name":"eth0","state":"up"}],
          "version":"4.5.0"},
          {"name":"gw","type":"ping","self":false,"state":"ping","generation":0,
          "links":[]}],
          "groups":[{"name":"web","preferred":"alice","claimed":true,"state":"running",
          "reason":"r","standing":{"owners":["alice"],"words":"w"},
          "wanted":{"node":"alice","because":"b"},
          "resources":[{"text":"web","lastRun":"ok"}],"ageMillis":19,
          "cluster":{"state":"running","nodes":["alice"],"owners":["alice"],
          "running":["alice"],"local":"running"}},
          {"name":"db","preferred":"bob","claimed":false,"state":"stopped","reason":"",
          "resources":[],"cluster":{"state":"starting","nodes":["bob"],"owners":[],
          "running":[],"local":"stopped"}}],
          "pings":"p","quorum":{"present":true,"words":"2 of 3"},
          "decisions":[{"agoMillis":6,"what":"w","because":"b"}],
          "parameters":{"deadtime":"6","udpport":"694"},
          "links":[{"link":"eth0","counters":{"received":11,"sent":12}}],
          "helpers":[{"name":"watchdog","state":"armed","reason":"r","attention":false}],
          "balancer":{"services":2,"withoutServer":["s"],"problems":["p"],"notes":["n"],
          "findings":[{"code":"load_balancer_failed","text":"p"},{"code":"sync_on","text":"n"}]},
          "overlaps":[{"when":"w","atMostMillis":8,"because":"b"},
          {"when":"x","because":"c"}],
          "condition":{"health":1,"words":"w","tiebreaker":"t","waits":["a in 1.0 s"],
          "untimedWaits":["a"],"unheard":{"bob":"u"}},
          "fences":[{"node":"bob","device":"d","attempt":2,"lastFailure":"f",
          "nextMillis":9,"waitsFor":"w"},
          {"node":"carol","device":"d","attempt":1,"lastFailure":"","waitsFor":""}],
          "addresses":[%1$s,{"address":"192.0.2.3","group":"db","on":"","state":"missing",
          "reason":"","attention":false}],
          "leases":[%1$s],
          "checks":[{"name":"c","good":false,"sinceMillis":10,"row":1,"fall":3,"rise":2,
          "weight":20,"groups":["web"],"words":"w","answeredMillis":11,"nextMillis":12},
          {"name":"d","row":0,"fall":1,"rise":1,"groups":[],"words":""}],
          "notified":[{"group":"web","role":"MASTER","command":"c","outcome":"o",
          "failed":true,"endedMillis":13},
          {"group":"db","role":"BACKUP","command":"c","outcome":"","failed":false}],
          "admin":{"settings":[{"kind":"standby","target":"bob","user":"root",
          "node":"alice","setAt":14,"leftMillis":15},
          {"kind":"maintenance","user":"root","node":"alice","setAt":16}],
          "unconfirmed":["a"],"ignoring":["b"],"unmanaged":["c"],"disabled":["d"],
          "probing":true,"transitions":[{"group":"db","node":"bob","state":"starting"}],
          "transitionsComplete":false},
          "dropped":{"malformed":17},"ignored":{"duplicate":18},
          "observed":{"differences":["d"],"wanted":{"web":"alice"}}}
          """
              .formatted(LEASED);

  private static final String SMALLEST =
      HEAD
          + """
          "nodes":[],"groups":[],"pings":"","decisions":[],"parameters":{},"links":[],
          "helpers":[],"overlaps":[],
          "condition":{"health":0,"words":"","tiebreaker":"","waits":[],"unheard":{}},
          "fences":[],"addresses":[],"leases":[],
          "checks":[],"notified":[],"admin":{"settings":[],"unconfirmed":[],"ignoring":[],
          "unmanaged":[],"disabled":[],"probing":false,"transitions":[],
          "transitionsComplete":true},"dropped":{},"ignored":{}}
          """;

  @Test
  void everyKeyKeepsItsNameAndPosition() {
    assertRewritten(FULL, FULL);
  }

  @ParameterizedTest
  @ValueSource(strings = {"state", "type", "holdings", "failback", "kind"})
  void unknownEnumValueSurvivesARoundTrip(String key) {
    String text = rewritten(FULL).replace(key + "\":\"", key + "\":\"Future_");

    var read = assertInstanceOf(StatusJson.Read.Valid.class, StatusJson.read(text));
    assertEquals(text, StatusJson.write(read.document()));
  }

  @Test
  void unknownKeysAreIgnored() {
    assertRewritten(SMALLEST, SMALLEST.replace("\"pid\":7,", "\"pid\":7,\"future\":[1],"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"pid", "self", "settled", "nodes", "parameters", "dropped"})
  void aMissingRequiredKeyIsAnError(String key) {
    String text = rewritten(SMALLEST).replace('"' + key + "\":", "\"other\":");

    assertInstanceOf(StatusJson.Read.Invalid.class, StatusJson.read(text));
  }

  @Test
  void verdictAndProblemsAreTheLastKeys() {
    assertEquals(
        """
        "verdict":"warning","problems":[{"code":"observer_difference","severity":"warning",
        "subject":"alice","text":"d",
        "remedy":{"advice":"run","command":"ha explain --observe",
        "rest":" before you migrate"},
        "nextStep":"run ha explain --observe before you migrate"}]}
        """
            .replace("\n", ""),
        rewritten(FULL).substring(FULL.replace("\n", "").length()));
  }

  @Test
  void documentsMatchTheShippedSchema() {
    StatusSchema.assertValid(rewritten(FULL));
    StatusSchema.assertValid(rewritten(SMALLEST));
    StatusSchema.assertValid(StatusJson.write(StatusFixture.peerDead()));
    StatusSchema.assertValid(StatusJson.write(StatusFixture.observed(List.of("d"))));
  }

  @ParameterizedTest
  @CsvSource({"\"pid\":7, \"pid\":true", "ageMillis, age", "observer_difference, other"})
  void schemaRejectsAWrongTypeKeyOrCode(String right, String wrong) {
    assertEquals(1, StatusSchema.errors(rewritten(FULL).replace(right, wrong)).size());
  }

  @Test
  void schemaListsEveryProblemCode() {
    JsonObject code = StatusSchema.read();
    for (String key : List.of("properties", "problems", "items", "properties", "code")) {
      code = code.getAsJsonObject(key);
    }

    assertEquals(
        Stream.of(StatusProblem.Code.values()).map(StatusProblem.Code::id).toList(),
        code.getAsJsonArray("enum").asList().stream().map(JsonElement::getAsString).toList());
  }

  /** Compares all keys but the derived ones at the end. */
  private static void assertRewritten(String expected, String text) {
    assertEquals(expected.replace("\n", ""), rewritten(text).replaceFirst(",\"verdict\":.*", "}"));
  }

  private static String rewritten(String text) {
    return StatusJson.write(StatusEditor.assess(text));
  }
}
