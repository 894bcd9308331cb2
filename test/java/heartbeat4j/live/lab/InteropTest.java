package heartbeat4j.live.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the {@link Interop} table reports both verified and missing cells. */
class InteropTest {
  private final Interop table = new Interop();

  @Test
  void restoredTableKeepsItsCellsAndCanBeCompleted() {
    table.fill(
        AcceptanceRow.CLEAN_SHUTDOWN,
        Pair.HEARTBEAT3_PRIMARY,
        "ok, better: nobody waits ten seconds");
    table.fill(AcceptanceRow.STANDBY_ALL, Pair.BOTH_HEARTBEAT3, "ok 1.5 s");

    Interop restored = Interop.restore(table.save());
    assertEquals(table.text(), restored.text());

    restored.fill(AcceptanceRow.CLEAN_SHUTDOWN, Pair.HEARTBEAT4J_PRIMARY, "ok");
    assertEquals(46 * 4 - 3, restored.emptyCells().size());
  }

  @Test
  void cellThatNobodyFilledIsEmpty() {
    table.fill(AcceptanceRow.CLEAN_SHUTDOWN, Pair.HEARTBEAT3_PRIMARY, "ok");

    assertEquals(46 * 4 - 1, table.emptyCells().size());
    assertFalse(table.emptyCells().contains("CLEAN_SHUTDOWN HEARTBEAT3_PRIMARY"));
    assertTrue(table.emptyCells().contains("CLEAN_SHUTDOWN HEARTBEAT4J_PRIMARY"));
  }

  @Test
  void remarkAppearsBelowItsRowWithItsPairs() {
    table.fill(
        AcceptanceRow.COLD_START_OF_BOTH,
        Pair.HEARTBEAT3_PRIMARY,
        "ok, better: nobody waits ten seconds");
    table.fill(
        AcceptanceRow.COLD_START_OF_BOTH,
        Pair.BOTH_HEARTBEAT4J,
        "ok, better: nobody waits ten seconds");
    table.fill(AcceptanceRow.COLD_START_OF_BOTH, Pair.BOTH_HEARTBEAT4J, "ok 1.5 s");

    String[] lines = table.text().split("\n");

    assertEquals("ok, better; ok 1.5 s", lines[1].split("\\|")[4].strip(), () -> table.text());
    assertEquals(
        "HEARTBEAT3_PRIMARY, BOTH_HEARTBEAT4J: nobody waits ten seconds",
        lines[2].split("\\|")[1].strip());
  }

  @Test
  void malformedRemarkIsRefused() {
    for (String remark : new String[] {"", "done", "ok, better:", "n/a", "failed: no"}) {
      assertThrows(
          IllegalArgumentException.class,
          () -> table.fill(AcceptanceRow.COLD_START_OF_BOTH, Pair.BOTH_HEARTBEAT3, remark),
          remark);
    }
  }

  @Test
  void mixedPairIsFineWhenItsFirstTwentyRowsAre() {
    for (AcceptanceRow row : List.of(AcceptanceRow.values()).subList(0, 19)) {
      table.fill(row, Pair.HEARTBEAT3_PRIMARY, "ok");
    }
    table.fillMixed();
    assertTrue(table.emptyCells().contains("MIXED_PAIR HEARTBEAT3_PRIMARY"));
    assertFalse(table.emptyCells().contains("MIXED_PAIR BOTH_HEARTBEAT4J"));

    table.fill(AcceptanceRow.SHUTDOWN_OF_BOTH, Pair.HEARTBEAT3_PRIMARY, "ok 1.0 s");
    table.fillMixed();

    assertFalse(table.emptyCells().contains("MIXED_PAIR HEARTBEAT3_PRIMARY"));
  }
}
