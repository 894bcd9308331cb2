package heartbeat4j.tools.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.tools.agent.NodeReplication.Layout;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The values that a node derives from its files for the setup of replication. */
class NodeReplicationTest {
  @ParameterizedTest
  @CsvSource({"500, 6000", "3000, 6000", "30000, 60000"})
  void connectionTimeoutIsTwiceDeadtimeButAtLeastSixSeconds(long deadtime, long timeout) {
    Layout layout = new Layout(List.of(), /* needsMajority= */ true, deadtime);

    assertEquals(timeout, layout.connectionTimeoutMillis());
  }
}
