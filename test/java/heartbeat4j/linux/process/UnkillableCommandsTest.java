package heartbeat4j.linux.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UnkillableCommandsTest {
  private final UnkillableCommands commands = new UnkillableCommands();

  @Test
  void commandIsRefusedWhileItsPreviousProcessIsAlive() throws Exception {
    Process held = new ProcessBuilder("setsid", "sleep", "100000").start();
    try {
      while (!ProcessGroup.isAlive(held.pid())) {
        Thread.onSpinWait();
      }
      commands.recordSurvivors("/bin/look", List.of(held.pid()));

      String reason = commands.runRefusalReason("/bin/look").orElseThrow();
      assertTrue(reason.startsWith("not run: the previous run (pid " + held.pid() + ")"), reason);
      assertEquals(Optional.empty(), commands.runRefusalReason("/bin/other"));
    } finally {
      held.destroyForcibly().waitFor();
    }
    assertEquals(Optional.empty(), commands.runRefusalReason("/bin/look"));
  }
}
