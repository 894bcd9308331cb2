package heartbeat4j.protocol.replication.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.replication.model.UnmetCondition.Kind;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServerReadinessTest {
  /** A report that is full drops the last conditions. */
  @Test
  void everyWarningPrecedesEveryNote() {
    ServerReadiness readiness =
        ServerReadiness.of(
            Stream.of(Kind.values()).map(it -> new UnmetCondition(it, "", "")).toList());

    List<Kind> kinds = readiness.unmet().stream().map(UnmetCondition::kind).toList();

    assertEquals(Kind.values().length, kinds.size());
    assertEquals(
        List.of(), kinds.stream().dropWhile(Kind::isWarning).filter(Kind::isWarning).toList());
  }
}
