package heartbeat4j.live.heartbeat3;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.Interop;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Comes after all other live tests, writes their table and finds the cells that nobody filled. */
@LabTest
@Isolated("runs alone, and therefore last")
class InteropIT {
  @Test
  void everyRowWasTestedWithEveryPair() {
    LabCondition.need(Pair.HEARTBEAT3_PRIMARY);
    assertEquals(List.of(), Interop.write());
  }
}
