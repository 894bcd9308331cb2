package heartbeat4j.protocol.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.BalancerFinding.Note;
import heartbeat4j.protocol.model.status.StatusProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The codes of the load balancer's problems and notes. */
class BalancerFindingTest {
  @Test
  void everyFindingHasACodeThatTheSchemaAndTheManualList() throws IOException {
    String schema = Files.readString(Path.of("src/main/schema/status.schema.json"));
    String manual = Files.readString(Path.of("src/site/markdown/problem-codes.md"));
    List<BalancerFinding> notes = Stream.of(Note.values()).map(it -> it.of("a note")).toList();

    List<BalancerFinding> findings = BalancerFinding.listOf(List.of("a problem"), notes);

    assertEquals(
        new BalancerFinding(StatusProblem.Code.LOAD_BALANCER_FAILED.id(), "a problem"),
        findings.getFirst());
    assertEquals(notes, findings.subList(1, findings.size()));
    for (BalancerFinding finding : findings) {
      assertTrue(schema.contains('"' + finding.code() + '"'), finding.code());
      assertTrue(manual.contains('`' + finding.code() + '`'), finding.code());
    }
  }
}
