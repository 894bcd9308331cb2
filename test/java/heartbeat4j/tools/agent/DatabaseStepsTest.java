package heartbeat4j.tools.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.database.LimitedCalls.Limit;
import heartbeat4j.tools.remote.NodeException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class DatabaseStepsTest {
  private static final String DATABASE = "postgresql::15/absent";

  @Test
  void stepThatHangsFailsTheCommand() {
    DatabaseSteps steps = new DatabaseSteps(new Limit(Duration.ZERO, Duration.ZERO));
    Semaphore kernel = new Semaphore(0);

    NodeException failure =
        assertThrows(
            NodeException.class, () -> steps.run(DATABASE, kernel::acquireUninterruptibly));

    kernel.release();
    assertTrue(failure.getMessage().contains("check the disks"), failure.getMessage());
  }

  @Test
  void failureOfAStepKeepsItsMessage() {
    DatabaseSteps steps = new DatabaseSteps(DatabaseSteps.LIMIT);
    DatabaseSteps.Action failing =
        () -> {
          throw new IOException("no space");
        };

    assertEquals(
        "no space",
        assertThrows(NodeException.class, () -> steps.run(DATABASE, failing)).getMessage());
  }
}
