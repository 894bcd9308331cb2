package heartbeat4j.tools.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GetoptTest {
  private static Getopt parse(String... arguments) {
    return Getopt.parse("tool", "mvp:", List.of(arguments));
  }

  @Test
  void optionsMayFollowOperandsAndBeCombined() {
    Getopt parsed = parse("node", "-mv", "eth0");

    assertTrue(parsed.has('m') && parsed.has('v'));
    assertEquals(List.of("node", "eth0"), parsed.operands());
    assertEquals(Optional.empty(), parsed.firstError());
  }

  @Test
  void optionArgumentMayBeAttachedOrSeparate() {
    assertEquals(Optional.of("deadtime"), parse("-pdeadtime").argument('p'));
    assertEquals(Optional.of("deadtime"), parse("-mp", "deadtime").argument('p'));
    assertEquals(Optional.of("b"), parse("-pa", "-p", "b").argument('p'));
  }

  @Test
  void doubleDashEndsTheOptions() {
    Getopt parsed = parse("-m", "--", "-v");

    assertEquals(List.of("-v"), parsed.operands());
    assertEquals(0, parsed.count('v'));
  }

  @Test
  void repeatedOptionsAreCounted() {
    assertEquals(3, parse("-v", "-vv").count('v'));
  }

  @Test
  void singleDashIsAnOperand() {
    assertEquals(List.of("-"), parse("-").operands());
  }

  @Test
  void errorMessagesMatchGetopt() {
    assertEquals(Optional.of("tool: invalid option -- 'x'"), parse("-x").firstError());
    assertEquals(Optional.of("tool: invalid option -- ':'"), parse("-:").firstError());
    assertEquals(Optional.of("tool: invalid option -- '-'"), parse("--verbose").firstError());
    assertEquals(Optional.of("tool: option requires an argument -- 'p'"), parse("-p").firstError());
  }
}
