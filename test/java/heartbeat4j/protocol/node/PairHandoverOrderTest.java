package heartbeat4j.protocol.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.step.Event;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The order of stops and starts in a pair whose groups are not handed over singly. */
class PairHandoverOrderTest {
  @ParameterizedTest
  @CsvSource({"TOGETHER", "LINKED"})
  void allGroupsStopBeforeAnyStartsOnThePeer(GroupMoves moves) {
    ReloadCluster hosts =
        new ReloadCluster(
            1,
            Failback.OFF,
            Optional.of(moves),
            List.of("alice", "bob"),
            "alice 192.0.2.1",
            "alice 192.0.2.2 disk mail spool filter");
    hosts.run(20);
    hosts.drainScriptCalls();

    hosts.host("alice").sendCommand(new Event.OperatorCommand.Standby(Holdings.ALL));
    hosts.run(20);

    List<String> callers =
        hosts.drainScriptCalls().stream().map(call -> call.split(" ")[0]).toList();
    assertEquals(callers.lastIndexOf("alice") + 1, callers.indexOf("bob"), callers::toString);
  }
}
