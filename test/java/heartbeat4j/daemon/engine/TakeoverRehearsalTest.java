package heartbeat4j.daemon.engine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NodeName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TakeoverRehearsalTest {
  @ParameterizedTest
  @ValueSource(ints = {2, 16})
  void standbyTakesOverInEveryRound(int size) {
    NodeName[] peers = new NodeName[size - 1];
    for (int i = 0; i < peers.length; i++) {
      peers[i] = NodeName.of("node" + i);
    }

    assertTrue(TakeoverRehearsal.run(EngineTest.engineConfig(NodeName.of("alice"), peers)));
  }
}
