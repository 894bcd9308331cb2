package heartbeat4j.daemon.control.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.status.StatusDocument;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatusJsonTest {
  @Test
  void documentSurvivesARoundTrip() {
    for (StatusDocument document :
        List.of(StatusFixture.healthy(), StatusFixture.peerDead(), StatusFixture.handOver())) {
      String text = StatusJson.write(document);

      assertEquals(new StatusJson.Read.Valid(document), StatusJson.read(text));
      assertFalse(text.contains("\n"), "one line");
    }
  }

  @Test
  void documentStartsWithTheSchemaVersion() {
    String text = StatusJson.write(StatusFixture.healthy());

    assertTrue(text.startsWith("{\"schema\":1,"), text);
  }

  @Test
  void unknownSchemaVersionIsRejected() {
    String text = StatusJson.write(StatusFixture.healthy()).replace("\"schema\":1", "\"schema\":2");

    var read = assertInstanceOf(StatusJson.Read.Invalid.class, StatusJson.read(text));

    assertTrue(read.reason().contains("schema 2"), read.reason());
  }

  @Test
  void daemonBelowTheVersionFloorIsToBeRestarted() {
    assertEquals(
        new StatusJson.Read.Invalid(
            "the running daemon has version 4.4.0 (heartbeat4j), but this command needs 4.5.0 or"
                + " later; run ha restart"),
        StatusJson.read("{\"schema\":1,\"version\":\"4.4.0 (heartbeat4j)\"}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "{}", "{\"schema\":1}", "{\"schema\":\"x\"}", "gibberish {"})
  void malformedDocumentIsInvalid(String text) {
    assertInstanceOf(StatusJson.Read.Invalid.class, StatusJson.read(text));
  }

  @Test
  void decisionsIncludeTheirAge() {
    assertEquals(60_000, StatusFixture.healthy().decisions().getFirst().agoMillis());
  }

  @Test
  void ownersComeFromTheLocalStateOrThePeersReport() {
    StatusDocument healthy = StatusFixture.healthy();
    StatusDocument alone = StatusFixture.peerDead();

    assertEquals(List.of("primary"), healthy.groups().get(0).cluster().owners());
    assertEquals(List.of("secondary"), healthy.groups().get(1).cluster().owners());
    assertEquals(List.of("primary"), alone.groups().get(1).cluster().owners());
  }
}
