package heartbeat4j.live.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class NamedCommandTest {
  @Test
  void shellCommandExtendsToTheEndOfTheStep() {
    assertEquals(
        Optional.of(new NamedCommand(Optional.of("bob"), "psql -c 'select 1, 2'; true")),
        NamedCommand.in("correct the file, then on bob, run: psql -c 'select 1, 2'; true"));
  }

  @Test
  void commandThatAsksIsConfirmed() {
    assertEquals(
        Optional.of(new NamedCommand(Optional.of("bob"), "ha replica copy primary::x --yes")),
        NamedCommand.in("run ha replica copy primary::x on bob"));
  }

  @Test
  void commandWithoutNodeEndsWithItsClause() {
    assertEquals(
        Optional.of(new NamedCommand(Optional.empty(), "ha online bob")),
        NamedCommand.in("start alice, or run\nha online bob; until then, wait"));
  }

  @Test
  void commandSufficesUnlessARepairPrecedesIt() {
    assertTrue(NamedCommand.suffices("let that session finish, or on bob, run: kill 7"));
    assertFalse(NamedCommand.suffices("correct the file, then on bob, run: true"));
    assertFalse(NamedCommand.suffices("free space on bob"));
  }

  @Test
  void commitsAreNeverGivenUp() {
    assertEquals(
        Optional.empty(),
        NamedCommand.in(
            "start alice; to give those commits up, run ha replica accept-loss x on bob"));
  }
}
