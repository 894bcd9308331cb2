package heartbeat4j.tools.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.status.StatusEditor;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.daemon.control.status.StatusSchema;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblems;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The views of a status in which a labelled group has failed. */
class LabelledStatusTest {
  private static final String NAME = "192.0.2.10/24/eth0";

  private final StatusDocument status =
      new StatusEditor()
          .group("primary", NAME + " nginx")
          .set("groups.0.state", "failed")
          .document()
          .withLabels(new GroupLabels(new TreeMap<>(Map.of(NAME, "web"))));

  @Test
  void problemsUseTheLabelAndTheTableKeepsTheAddress() {
    String text = new ShortView(status, StatusProblems.of(status), false).render();

    assertTrue(text.contains("group web has failed") && text.contains("ha clear web"), text);
    assertTrue(text.lines().toList().getLast().matches("web .* 192.0.2.10 nginx"), text);
    assertFalse(text.contains("group " + NAME), text);
  }

  @Test
  void explainAndNagiosAcceptAndShowTheLabel() {
    String explained = new ExplainView(status, List.of()).explain("web").orElseThrow();
    var answer = new ControlResult.Answered(List.of(StatusJson.write(status)));
    String line = NagiosResult.of(answer, Optional.of("web")).line();

    assertTrue(explained.startsWith("group web, which prefers primary"), explained);
    assertTrue(line.contains("group web has failed"), line);
  }

  @Test
  void jsonKeepsTheNameAndTheSubject() {
    String json = StatusJson.write(status);

    StatusSchema.assertValid(json);
    assertTrue(json.contains("\"name\":\"" + NAME + "\",\"label\":\"web\""), json);
    assertEquals(NAME, status.problems().getFirst().subject());
  }
}
